//! The cluster file and the limits that a node runs with.

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::compare::TableDigests;
use crate::settings::Setting;

/// The reply to `GetConfig`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeSettings {
    /// Name of the node.
    pub node: String,
    /// The release that the node runs.
    pub version: String,
    /// The cluster file as the node read it at startup, merged with the defaults.
    pub settings: Vec<Setting>,
    /// All built-in limits.
    pub limits: Vec<LimitRow>,
}

/// One built-in limit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LimitRow {
    /// The component that enforces the limit.
    pub part: String,
    /// The limit's name in that component.
    pub name: String,
    /// The limit's value.
    pub value: u64,
    /// The unit of the value: `bytes`, `KiB`, `ms`, `days` or `count`.
    pub unit: String,
    /// A description of what the limit restricts and protects.
    pub protects: String,
}

impl From<mail_model::Limit> for LimitRow {
    fn from(limit: mail_model::Limit) -> Self {
        Self {
            part: limit.part.to_owned(),
            name: limit.name,
            value: limit.value,
            unit: limit.unit.to_owned(),
            protects: limit.protects,
        }
    }
}

/// The state of a node's cluster file, for comparison with other nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ConfigState {
    /// The settings that the node runs with.
    pub running: TableDigests,
    /// The settings that the file has now; absent if `error` is present.
    pub on_disk: Option<TableDigests>,
    /// Why the file cannot be read or is invalid.
    pub error: Option<String>,
}

/// The output of `holdfast-node --check-startup`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StartupFindings {
    /// Errors that would keep the node from starting.
    pub fatal: Vec<String>,
    /// Errors in files that the cluster file names. The node would start, but a feature would not work.
    pub unusable_files: Vec<String>,
}

/// The input of `holdfast-node --check-startup`. A running node passes it to the installed program, which may be of another release.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StartupCheck {
    /// The path of the cluster file, against which relative paths are resolved.
    pub file: PathBuf,
    /// The text to check; if absent, the file is read.
    pub text: Option<String>,
    /// The name of the node.
    pub node: String,
    /// The TCP ports that the running node has bound.
    pub tcp_ports: Vec<u16>,
    /// The UDP ports that the running node has bound.
    pub udp_ports: Vec<u16>,
    /// The LMTP socket that the running node has bound.
    pub lmtp_socket: Option<PathBuf>,
}
