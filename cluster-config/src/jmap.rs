//! Where clients find JMAP.

use crate::{ClusterConfig, Listener, NodeConfig, https_origin};

/// The path of the JMAP session (RFC 8620 section 2.2).
pub const JMAP_SESSION_PATH: &str = "/.well-known/jmap";

impl ClusterConfig {
    /// The URL of the JMAP session at a node, if it serves JMAP.
    #[must_use]
    pub fn jmap_url(&self, node: &NodeConfig) -> Option<String> {
        let https = node.listeners.get(&Listener::Https).filter(|_| self.service.jmap)?;
        Some(https_origin(&self.service.names[0], https.port) + JMAP_SESSION_PATH)
    }
}
