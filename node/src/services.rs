//! What every session uses: the mail store, the directory, log-in, and how this node presents itself.

use std::path::PathBuf;
use std::sync::Arc;

use cluster_config::Networks;
use directory::Directory;
use mail_model::Domain;
use mailstore::Mailstore;
use tokio::sync::watch;

use crate::auth::{Access, Authenticator, MakeError};
use crate::budget::Budgets;
use crate::delivery::WayOut;
use crate::delivery_log::DeliveryLog;
use crate::dkim::Dkim;
use crate::refusals::Refusals;
use crate::screening::Screening;
use crate::time_zone::ClusterZone;

/// Shared by all sessions of a node.
pub struct Services {
    /// Mailboxes and messages.
    pub store: Mailstore,
    /// Domains, addresses and accounts.
    pub directory: Directory,
    /// Dates new mail.
    pub(crate) zone: ClusterZone,
    /// Signs mail that leaves.
    pub(crate) dkim: Dkim,
    /// Who may send to other sites.
    pub(crate) way_out: WayOut,
    /// Checks and filters mail from strangers.
    pub(crate) screening: Screening,
    /// Checks passwords.
    pub auth: Authenticator,
    /// Ends sessions of who is locked out.
    pub access: Access,
    /// One line per accepted or refused recipient.
    pub delivery_log: DeliveryLog,
    /// What one network or account may use.
    pub(crate) budgets: Budgets,
    /// Which refusals are told in the trace.
    pub(crate) refusals: Refusals,
    /// What the operator set.
    pub settings: Settings,
    /// Turns true when the node stops: sessions say good-bye then.
    pub stopping: watch::Receiver<bool>,
}

impl Services {
    /// The services of a node that neither screens, signs nor sends mail, for sessions that run without a booted node. The caller
    /// starts no worker, so no session is ever locked out.
    ///
    /// # Errors
    /// When the system has no randomness to give.
    pub fn plain(
        store: Mailstore,
        directory: Directory,
        delivery_log: DeliveryLog,
        state_dir: PathBuf,
        settings: Settings,
        stopping: watch::Receiver<bool>,
    ) -> Result<Self, MakeError> {
        Ok(Self {
            store,
            zone: ClusterZone::default(),
            dkim: Dkim::default(),
            way_out: WayOut::default(),
            screening: Screening::new(None, None, state_dir),
            auth: Authenticator::new(directory.clone())?,
            access: Access::new(directory.clone()),
            directory,
            delivery_log,
            budgets: Budgets::default(),
            refusals: Refusals::default(),
            settings,
            stopping,
        })
    }
}

/// What the operator set, as far as sessions care.
#[derive(Clone, Debug)]
pub struct Settings {
    /// Name of this node, for traces and Received fields.
    pub node: String,
    /// The name in greetings.
    pub host: Domain,
    /// Largest message taken, in bytes, without the headers that the delivery adds.
    pub message_bytes_max: u64,
    /// Clients that may send a password in clear.
    pub plaintext_passwords_from: Networks,
    /// Clients that may speak LMTP over TCP.
    pub lmtp_from: Networks,
    /// Balancers: their connections start with a PROXY header that says for whom they are.
    pub proxy_from: Networks,
    /// Relays and webmail servers: the limits for one network do not apply to them.
    pub trusted_from: Networks,
}

/// How sessions hold it.
pub type SharedServices = Arc<Services>;
