//! The table `[alerts]`: who gets mail about the cluster's problems.

use std::time::Duration;

use mail_model::{Address, Mailbox};

/// The settings for alert mail.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlertsConfig {
    /// The recipients, at this site or elsewhere. At least one.
    pub to: Vec<Mailbox>,
    /// The sender; if `None`, the postmaster of the default domain.
    pub from: Option<Address>,
    /// How long a problem must last before it is mailed.
    pub delay: Duration,
}
