//! The settings of the key `calendars` and of `[calendar_subscriptions]`.

use super::{DEFAULT, NONE, Rows, or_empty, span};
use crate::config::ClusterConfig;
use crate::file::ClusterFile;

pub(super) fn add(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    // A demo has calendars without the key, and then no setting: older nodes read the same file.
    if let Some(line) = span(&file.service.calendars).filter(|_| config.service.calendars) {
        rows.add("service: calendars", true, Some(line), DEFAULT);
    }
    let (Some(subscriptions), Some(table)) = (&config.calendar_subscriptions, &file.calendar_subscriptions) else {
        return;
    };
    rows.add(
        "calendar_subscriptions: allowed_networks",
        &subscriptions.allowed_networks,
        span(&table.allowed_networks),
        NONE,
    );
    let root = or_empty(subscriptions.extra_root.as_ref().map(|root| root.display()));
    rows.add(
        "calendar_subscriptions: extra_root",
        root,
        span(&table.extra_root),
        NONE,
    );
}
