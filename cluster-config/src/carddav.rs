//! Where clients find CardDAV.

use crate::{ClusterConfig, Listener, NodeConfig, https_origin};

/// The path that redirects to [`CARDDAV_PATH`] (RFC 6764 section 5).
pub const CARDDAV_WELL_KNOWN_PATH: &str = "/.well-known/carddav";
/// The context path, where a client asks for its principal.
pub const CARDDAV_PATH: &str = "/dav/";

impl ClusterConfig {
    /// The URL of the context path at a node, if it serves CardDAV.
    #[must_use]
    pub fn carddav_url(&self, node: &NodeConfig) -> Option<String> {
        let https = node.listeners.get(&Listener::Https).filter(|_| self.service.carddav)?;
        Some(https_origin(&self.service.names[0], https.port) + CARDDAV_PATH)
    }
}
