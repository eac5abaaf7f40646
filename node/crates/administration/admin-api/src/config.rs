//! Calls about the cluster file of a node.

use std::path::PathBuf;

use cluster_config::Setting;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::StartupFindings;

/// Gets a node's effective configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetConfig {}

/// Checks whether the called node could start with a new cluster file. Changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct CheckConfig {
    /// The text of the new file.
    pub text: String,
}

/// The reply to [`CheckConfig`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ConfigCheck {
    /// The path of the cluster file on the node's machine.
    pub file: PathBuf,
    /// What is wrong with the new file on that machine.
    pub findings: StartupFindings,
    /// The settings that the node runs with.
    pub running: Vec<Setting>,
    /// A cluster file with these settings, for a rollback.
    pub running_text: String,
    /// Whether the node's file has the new text already.
    pub is_installed: bool,
    /// Whether systemd would start the node again after [`crate::RestartNode`].
    pub can_restart: bool,
}
