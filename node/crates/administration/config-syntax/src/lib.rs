//! The checks of the Sieve scripts, distinguished names and language tags in the cluster file.
//!
//! The node and the tool pass these checks to `cluster-config`. They are a crate of their own because nearly every crate depends on
//! `cluster-config`, and would otherwise be recompiled with each change to the Sieve interpreter, the LDAP parser or a translation.

use cluster_config::SyntaxChecks;
use ldap_tree::Dn;
use sieve::{Language, Script};

/// The checks with which both programs load the cluster file.
pub const SYNTAX: SyntaxChecks = SyntaxChecks {
    script: |text| {
        // What depends on the level or on other keys does not keep a node from starting. `holdfast config` reports it.
        Script::compile_stored(text.as_bytes(), Language::LATEST)
            .map(drop)
            .map_err(|error| error.to_string())
    },
    dn: |text| Dn::parse(text).map(drop).map_err(|error| error.to_string()),
    language: |tag| match localization::Language::from_tag(tag) {
        Some(_) => Ok(()),
        None => Err(localization::Language::ALL.map(localization::Language::tag).join(", ")),
    },
};
