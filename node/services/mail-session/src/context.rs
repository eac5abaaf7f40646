//! What the sessions of all protocols need to log a client in.

use std::sync::Arc;

use auth::{Access, Authenticator};
use net::refusals::Refusals;
use node_base::settings::Settings;
use tokio::sync::watch;
/// The authentication services and settings that all protocols share.
pub struct SessionContext {
    /// Checks passwords and tokens.
    pub auth: Arc<Authenticator>,
    /// Ends the sessions of accounts that are locked out.
    pub access: Access,
    /// Limits how often refusals are logged.
    pub refusals: Arc<Refusals>,
    /// The settings from the cluster file.
    pub settings: Settings,
    /// Turns true when the node stops.
    pub stopping: watch::Receiver<bool>,
}
