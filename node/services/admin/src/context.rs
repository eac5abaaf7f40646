//! The services that the admin API reads and changes.

use std::sync::Arc;

use admin_api::NodeSettings;
use auth::{Access, Authenticator};
use backup::{BackupStatus, Restores};
use cluster_directory::Directory;
use delivery::DeliveryContext;
use directory_sync::SourceSync;
use indexer::Indexer;
use list_server::Lists;
use mail_reports::outgoing::ReportCounts;
use mailbox::MailLayer;
use mailstore::Mailstore;
use membership::capacity::Meter;
use membership::context::{NodeContext, ReportFn};
use migration::{OldServerAccess, Verifications};
use scheduling::Scheduling;
use tokio::sync::Notify;

use crate::{AuditLog, GroupCopies, MoveAudit, PurgeJob, Startup, TransferAudits};

/// The services that the admin API reads and changes.
pub struct AdminContext {
    /// This node.
    pub local: Arc<NodeContext>,
    /// Mailboxes and messages.
    pub store: Mailstore,
    /// Domains, addresses and accounts.
    pub directory: Directory,
    /// Checks passwords and tokens.
    pub auth: Arc<Authenticator>,
    /// Ends the sessions of accounts that are locked out.
    pub access: Access,
    /// Delivers and queues mail.
    pub delivery: Arc<DeliveryContext>,
    /// The mailing lists.
    pub lists: Lists,
    /// Searches mail.
    pub mail: MailLayer,
    /// The groups that this node copies for a recovery.
    pub group_copies: GroupCopies,
    /// Checks the moved accounts after a recovery.
    pub move_audit: MoveAudit,
    /// Removes deleted data from this node's shelves.
    pub purge: PurgeJob,
    /// The state of the backup.
    pub backup: BackupStatus,
    /// The restores that run on this node.
    pub restores: Arc<Restores>,
    /// Logs in at the old server of a migration.
    pub old_server: Arc<OldServerAccess>,
    /// The comparisons with the old server that run on this node.
    pub verifications: Verifications,
    /// Copies accounts from another directory server; `None` without `[ldap_source]`.
    pub ldap_source: Option<Arc<SourceSync>>,
    /// What this node has counted for DMARC and TLS reports; `None` if it sends none.
    pub report_counts: Option<Arc<ReportCounts>>,
    /// Builds this node's search index.
    pub indexer: Arc<Indexer>,
    /// Records the calls.
    pub audit: AuditLog,
    /// The imports and exports that the journal has recorded lately.
    pub transfer_audits: TransferAudits,
    /// Builds the status report of this node.
    pub report: ReportFn,
    /// Measures the use of space.
    pub meter: Meter,
    /// The settings and limits that the node runs with.
    pub node_settings: NodeSettings,
    /// How this process was started.
    pub startup: Startup,
    /// Makes the node exit so that it is restarted.
    pub restart: Arc<Notify>,
}

impl AdminContext {
    /// Stores events.
    pub fn scheduling(&self) -> Scheduling {
        Scheduling::new(self.delivery.clone(), self.mail.budgets.clone())
    }
}
