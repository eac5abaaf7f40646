//! The settings of `[push]`.

use super::{NONE, Rows, or_empty, span};
use crate::config::ClusterConfig;
use crate::file::ClusterFile;

pub(super) fn add(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (Some(push), Some(table)) = (&config.push, &file.push) else {
        return;
    };
    rows.add("push: contact", &push.contact, Some(table.contact.span()), NONE);
    rows.add(
        "push: allowed_networks",
        &push.allowed_networks,
        span(&table.allowed_networks),
        NONE,
    );
    let root = or_empty(push.extra_root.as_ref().map(|root| root.display()));
    rows.add("push: extra_root", root, span(&table.extra_root), NONE);
}
