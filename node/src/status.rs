//! Collects the status of all services, for administrators, the web pages and the metrics.

use std::sync::Arc;
use std::time::SystemTime;

use accounts::reconcile::AccountChecks;
use admin::HeldMail;
use backup::BackupStatus;
use cluster_config::admin::{
    CapacityWarning, HoldWarning, NodeReport, NodeSettings, ReportProblem, SeatsReport, SuspectedAccount,
    UndeliverableMail,
};
use directory_sync::SourceSync;
use dkim::Dkim;
use indexer::Indexer;
use ingress::acme::{self, Acme};
use mail_reports::outgoing::ReportCounts;
use membership::context::{NodeContext, ReportFn};
use membership::shelves::EncryptionWatch;
use migration::{MigrationStatus, OldServerAccess};
use net::certificate::ServiceCertificate;
use node_base::clock::now_ms;
use node_base::worker::Supervisor;
use outbound::Fitness;
use outbound::smtp_client::RouteHealth;
use screening::Screening;
use tokio::sync::watch;

use crate::config_watch::ConfigWatch;
use crate::every_limit;

/// A handle to the state of each service that has a status.
pub(crate) struct NodeStatus {
    pub(crate) node: Arc<NodeContext>,
    /// The certificate that mail clients see.
    pub(crate) certificate: Arc<ServiceCertificate>,
    /// The expiry of the certificate that other nodes and administrators see.
    pub(crate) node_certificate_expiry: SystemTime,
    pub(crate) acme: Acme,
    pub(crate) dkim: Dkim,
    pub(crate) screening: Screening,
    /// Which addresses of this node may send directly to MX hosts.
    pub(crate) fitness: Fitness,
    /// Which routes to other sites fail.
    pub(crate) routes: RouteHealth,
    pub(crate) config_watch: ConfigWatch,
    pub(crate) state_dir_encryption: EncryptionWatch,
    /// When the node started, in milliseconds since 1970.
    pub(crate) started_ms: u64,
    /// The mail that rate limits are holding back.
    pub(crate) held_mail: HeldMail,
    /// The accounts that are suspected of being stolen.
    pub(crate) suspected: watch::Sender<Vec<SuspectedAccount>>,
    /// The undeliverable mail of the groups that this node leads.
    pub(crate) undeliverable: watch::Sender<UndeliverableMail>,
    pub(crate) capacity_warnings: watch::Sender<Vec<CapacityWarning>>,
    pub(crate) hold_warnings: watch::Sender<Vec<HoldWarning>>,
    pub(crate) account_checks: Arc<AccountChecks>,
    /// What incoming DMARC and TLS reports show.
    pub(crate) report_problems: watch::Sender<Vec<ReportProblem>>,
    pub(crate) report_counts: Option<Arc<ReportCounts>>,
    pub(crate) backup: BackupStatus,
    pub(crate) old_server: Arc<OldServerAccess>,
    pub(crate) migration: MigrationStatus,
    /// `None` without the table `[ldap_source]`.
    pub(crate) ldap_source: Option<Arc<SourceSync>>,
    pub(crate) indexer: Arc<Indexer>,
    pub(crate) audit: admin::AuditLog,
    pub(crate) workers: Supervisor,
}

impl NodeStatus {
    /// What incoming reports show, and why outgoing ones cannot be sent.
    fn report_problems(&self) -> Vec<ReportProblem> {
        let mut problems = self.report_problems.borrow().clone();
        problems.extend(
            self.report_counts
                .as_ref()
                .and_then(|counts| counts.problem(&self.node.name)),
        );
        problems
    }

    /// Returns [`Self::report`] as a function, for the services.
    pub(crate) fn report_fn(self: &Arc<Self>) -> ReportFn {
        let status = self.clone();
        Arc::new(move || status.report())
    }

    /// Returns the status of the node and of all its services.
    pub(crate) fn report(&self) -> NodeReport {
        let node_context = &self.node;
        let health = node_context.replicator.health();
        let view = node_context.directory_view.borrow().clone();
        let backup_summary = self.backup.borrow().summary();
        let replicas = node_context.replica_rows();
        let (missing_accounts, unchecked_accounts) = self.account_checks.report(&replicas);
        NodeReport {
            cluster: node_context.plan.cluster.to_string(),
            node: node_context.name.clone(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            pid: std::process::id(),
            uptime_s: node_context.started.elapsed().as_secs(),
            shelves: node_context.shelf_rows(),
            state_dir_encrypted: self.state_dir_encryption.current(),
            spaces: node_context.shelf_spaces(|shelf| self.config_watch.written_weight(&node_context.name, shelf)),
            capacity_warnings: self.capacity_warnings.borrow().clone(),
            replicas,
            dead_nodes: health.dead.iter().map(|node| node_context.names.node(*node)).collect(),
            last_group: node_context.plan.last_contiguous_group(),
            clock: node_context.clock_warning(),
            key: node_context.key.warning(),
            inventory: node_context.machines.problem.borrow().clone(),
            workers: self.workers.rows(),
            seats: (!view.seats.is_empty()).then(|| SeatsReport {
                goal: view.reachable_goal.into(),
                groups: view.open_groups().map(|group| group.0).collect(),
                as_of: view.applied_index,
            }),
            crowding: node_context.crowding(),
            certificates: acme::problem_rows(node_context, &self.acme),
            sending: [
                self.fitness.problems(&node_context.name),
                Vec::from_iter(self.dkim.problem()),
            ]
            .concat(),
            filters: self.screening.filters().rows(&node_context.name),
            screening: self.screening.problems(
                &node_context.name,
                node_context.allowed_level.last_seen().map(|mark| mark.level),
            ),
            audit: self.audit.problems(),
            hold_warnings: self.hold_warnings.borrow().clone(),
            missing_accounts,
            unchecked_accounts,
            newer_replicas: node_context.newer_replicas(),
            groups_awaiting_repair: node_context.groups_awaiting_repair(),
            groups_with_damaged_mail: node_context.groups_with_damaged_mail(),
            incoming_copies: node_context.incoming_copies(),
            pending_repairs: node_context.pending_repairs(),
            full_groups: node_context.full_groups(),
            accounts_at_risk: node_context.accounts_at_risk(),
            report_problems: self.report_problems(),
            held: self.held_mail.rows(),
            suspected: self.suspected.borrow().clone(),
            undeliverable: *self.undeliverable.borrow(),
            backup: self.backup.borrow().problems(&node_context.names, now_ms()),
            backup_summary: Some(backup_summary),
            failing_routes: self.routes.failures(),
            stuck_transfers: self.migration.borrow().clone(),
            ldap_source: self.ldap_source.as_ref().map(|source| Box::new(source.report())),
            index: Some(Box::new(self.indexer.report())),
            config: Some(self.config_watch.state()),
            alerts_since_ms: node_context.config.alerts.as_ref().map(|_| self.started_ms),
            sites: node_context.site_report().map(Box::new),
            knows: Some(node_context.max_known_level.0),
            allowed: node_context.allowed_level.last_seen().map(Into::into),
        }
    }

    /// Returns the settings and limits that the node runs with.
    pub(crate) fn settings(&self) -> NodeSettings {
        let node_context = &self.node;
        NodeSettings {
            node: node_context.name.clone(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            settings: node_context.config.settings.clone(),
            limits: every_limit().into_iter().map(Into::into).collect(),
        }
    }
}
