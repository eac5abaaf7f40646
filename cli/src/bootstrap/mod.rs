//! Bootstraps a cluster: everything that is decided once, before the first node starts. Also issues later certificates.
//!
//! Invariants
//! - Nothing is overwritten: conflicting files are reported, and then nothing is written.
//! - The recovery key is never written to a file. Before anything is written, bootstrap verifies that the key decrypts the sealed
//!   CA key.
//! - A node's plan is renamed into place last, so a node that has its plan has all other files.
//!
//! Must not know: RocksDB (each node creates its own shelves), terminals.

mod issue;
mod join;
mod pki;
mod plan;
mod recovery;
mod restore;
mod write;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use cluster_config::restored::{BackupSource, BackupSurvey, NewClusterKeys, SOURCE_FILE};
use cluster_config::{BootstrapPlan, ClusterConfig, Name, NodePlan, PLAN_FILE, PlanError, tls};
use mail_model::{ClusterId, GroupId, ReplicaId};

pub use issue::{Recipient, issue};
pub(crate) use join::JoiningNode;
pub use pki::{Authority, IssuedCertificate};
pub(crate) use plan::trial_placement;
pub use recovery::{InvalidRecoveryKey, RecoveryError, RecoveryKey};
pub use restore::{LostNodeState, restore};
use write::{Files, NewFile};
pub(crate) use write::{save_inventory, save_secret};

/// Why bootstrapping failed. No files are left behind.
#[derive(Debug, thiserror::Error)]
pub enum BootstrapError {
    /// The named node is not in the cluster file.
    #[error("the cluster file has no node {0}: name one of its nodes with --node")]
    NoNode(String),
    /// The node is in the cluster file, but not in the cluster.
    #[error("the cluster has no node {0}: holdfast node add {0} adds it")]
    NotInCluster(String),
    /// The nodes have different hosts, so they cannot all be on this machine.
    #[error(
        "the nodes are on several machines: name those on this one with --node; the files of the others go to bundles"
    )]
    SeveralMachines,
    /// Files already exist.
    #[error(
        "these files exist already and are not overwritten: {}; the cluster may exist already: holdfast status shows that, and \
         another one needs directories of its own in its cluster file",
        format_paths(.0)
    )]
    Exists(Vec<PathBuf>),
    /// Files already exist where a node is being restored.
    #[error("these files exist already and are not overwritten: {}; a shelf named by --new-shelf must be empty", format_paths(.0))]
    RestoreConflict(Vec<PathBuf>),
    /// A directory for keys is accessible to other users.
    #[error("{} is in use and open to other users: make it mode 700, or choose a directory of its own", .0.display())]
    InsecureDirectory(PathBuf),
    /// A certificate could not be created.
    #[error("create {what}: {detail}")]
    Pki {
        /// The certificate that could not be created.
        what: &'static str,
        /// The cause.
        detail: String,
    },
    /// The key does not match the certificate.
    #[error("the given CA certificate is not that of this cluster's CA: is it from another cluster?")]
    OtherAuthority,
    /// The CA's key could not be sealed.
    #[error(transparent)]
    Recovery(#[from] RecoveryError),
    /// The plan is inconsistent.
    #[error(transparent)]
    Plan(#[from] PlanError),
    /// Writing a file failed.
    #[error("write {}: {error}", path.display())]
    Write {
        /// The file or directory.
        path: PathBuf,
        /// The I/O error.
        error: std::io::Error,
    },
}

/// Formats the paths, truncating a long list.
fn format_paths(paths: &[PathBuf]) -> String {
    const SHOWN_PATHS_MAX: usize = 4;
    let shown = paths
        .iter()
        .take(SHOWN_PATHS_MAX)
        .map(|path| path.display().to_string());
    let shown = shown.collect::<Vec<_>>().join(", ");
    match paths.len().checked_sub(SHOWN_PATHS_MAX) {
        None | Some(0) => shown,
        Some(omitted) => format!("{shown} and {omitted} more"),
    }
}

/// Which nodes are local, and where the files for the other nodes are written.
#[derive(Clone, Copy, Debug)]
pub struct NodeLocations<'a> {
    /// The names of the nodes on this machine. Empty means all nodes, provided that they share one host.
    pub local_nodes: &'a [String],
    /// No node is on this machine, whatever `local_nodes` says.
    pub is_bundles_only: bool,
    /// The directory in which a bundle is created for each remote node.
    pub bundles: &'a Path,
}

impl NodeLocations<'_> {
    fn is_local(&self, node: &Name) -> bool {
        let is_named = self.local_nodes.iter().any(|name| name == node.as_str());
        !self.is_bundles_only && (self.local_nodes.is_empty() || is_named)
    }
}

/// A planned cluster whose files have not been written yet.
pub struct PlannedCluster {
    plan: BootstrapPlan,
    recovery_key: RecoveryKey,
    files: Files,
    bundles: Vec<(Name, PathBuf)>,
}

/// Plans a new cluster. Writes nothing.
///
/// # Errors
/// When a target file already exists, or a certificate cannot be created.
pub fn prepare(
    config: &ClusterConfig,
    locations: NodeLocations<'_>,
    default_quota_bytes: Option<u64>,
    now: SystemTime,
) -> Result<PlannedCluster, BootstrapError> {
    ClusterDraft::new(config, locations, RecoveryKey::generate()?, now)?.plan_empty(default_quota_bytes)
}

/// The ids and keys of a new cluster, without its groups.
pub struct ClusterDraft<'a> {
    config: &'a ClusterConfig,
    locations: NodeLocations<'a>,
    now: SystemTime,
    cluster: ClusterId,
    nodes: Vec<NodePlan>,
    /// One certificate for each entry of `nodes`.
    certificates: Vec<IssuedCertificate>,
    authority: Authority,
    recovery_key: RecoveryKey,
}

impl<'a> ClusterDraft<'a> {
    /// Assigns ids, and creates the CA and the keys of the nodes.
    ///
    /// # Errors
    /// When `locations` does not match the cluster file, or a certificate cannot be created.
    pub fn new(
        config: &'a ClusterConfig,
        locations: NodeLocations<'a>,
        recovery_key: RecoveryKey,
        now: SystemTime,
    ) -> Result<Self, BootstrapError> {
        if let Some(unknown) = locations.local_nodes.iter().find(|name| config.node(name).is_none()) {
            return Err(BootstrapError::NoNode(unknown.clone()));
        }
        let hosts: BTreeSet<&str> = config.nodes.iter().map(|node| node.host.as_str()).collect();
        if locations.local_nodes.is_empty() && !locations.is_bundles_only && hosts.len() > 1 {
            return Err(BootstrapError::SeveralMachines);
        }
        let (nodes, authority) = (plan::nodes(config)?, Authority::generate(&config.name, now)?);
        let certificates = config.nodes.iter().zip(&nodes);
        let certificates = certificates.map(|(node, node_plan)| authority.node(node_plan.id, &node.host, None, now));
        Ok(Self {
            config,
            locations,
            now,
            cluster: plan::cluster_id(config)?,
            certificates: certificates.collect::<Result<_, _>>()?,
            nodes,
            authority,
            recovery_key,
        })
    }

    /// The new cluster's keys, so that secrets can be sealed to them.
    #[must_use]
    pub fn new_cluster_keys(&self) -> NewClusterKeys {
        let pair = |issued: &IssuedCertificate| (issued.certificate_pem.clone(), issued.key_pem.clone());
        NewClusterKeys {
            cluster: self.cluster,
            authority: self.authority.public_key().to_vec(),
            nodes: self.certificates.iter().map(pair).collect(),
        }
    }

    /// Plans the cluster with the empty groups of its cluster file.
    ///
    /// # Errors
    /// When a target file already exists.
    pub fn plan_empty(&self, default_quota_bytes: Option<u64>) -> Result<PlannedCluster, BootstrapError> {
        let groups = Vec::from_iter((0..=self.config.groups).map(GroupId));
        let mut plan = self.plan(&groups, plan::FIRST_REPLICA)?;
        plan.policy = Some(plan::policy(default_quota_bytes));
        self.plan_files(plan, None)
    }

    /// Plans the cluster with the groups of a backup. Each node gets `source`, from which it fills its shelves.
    ///
    /// # Errors
    /// As [`ClusterDraft::plan_empty`].
    pub fn plan_restored(
        &self,
        survey: BackupSurvey,
        mut source: BackupSource,
    ) -> Result<PlannedCluster, BootstrapError> {
        let groups = Vec::from_iter(survey.restored.groups.iter().map(|group| group.id));
        let mut plan = self.plan(&groups, survey.first_replica)?;
        plan.restored = Some(survey.restored);
        source.raises_uid_next = survey.raises_uid_next;
        source.keeps_waiting_mail = survey.keeps_waiting_mail;
        source.relocations = survey.relocations;
        self.plan_files(plan, Some(&source))
    }

    fn plan(&self, groups: &[GroupId], first_replica: ReplicaId) -> Result<BootstrapPlan, BootstrapError> {
        let sealed = self.recovery_key.seal(self.cluster, self.authority.key_der())?;
        let nodes = self.nodes.clone();
        plan::assemble(self.config, (self.cluster, sealed), nodes, (groups, first_replica))
    }

    fn plan_files(&self, plan: BootstrapPlan, source: Option<&BackupSource>) -> Result<PlannedCluster, BootstrapError> {
        let (config, locations, authority) = (self.config, self.locations, &self.authority);
        verify_recovery_key(&self.recovery_key, &plan, authority)?;
        let mut files = Files::default();
        let mut bundles = Vec::new();
        add_admin(&mut files, config, authority, self.now)?;
        let service = authority.service(config, self.now)?;
        for (node, issued) in config.nodes.iter().zip(&self.certificates) {
            let dir = if locations.is_local(&node.name) {
                files.must_be_empty(node.shelves.iter().flat_map(cluster_config::ShelfDir::dirs));
                node.state_dir.clone()
            } else {
                let dir = locations.bundles.join(node.name.as_str());
                bundles.push((node.name.clone(), dir.clone()));
                dir
            };
            if let Some(source) = source {
                files.add(NewFile::secret(dir.join(SOURCE_FILE), source.to_toml()));
            }
            add_node(&mut files, &dir, authority, issued, (config, &service), &plan)?;
        }
        files.check()?;
        Ok(PlannedCluster {
            plan,
            recovery_key: self.recovery_key.clone(),
            files,
            bundles,
        })
    }
}

/// Verifies that the printed key decrypts the stored CA key. Otherwise the cluster could never be recovered.
fn verify_recovery_key(key: &RecoveryKey, plan: &BootstrapPlan, authority: &Authority) -> Result<(), BootstrapError> {
    let read_back: RecoveryKey = key.to_string().parse().map_err(|_| RecoveryError::Seal)?;
    let opened = read_back.open(plan.cluster, &plan.sealed_authority_key)?;
    if opened == authority.key_der() {
        Ok(())
    } else {
        Err(RecoveryError::Seal.into())
    }
}

fn add_admin(
    files: &mut Files,
    config: &ClusterConfig,
    authority: &Authority,
    now: SystemTime,
) -> Result<(), BootstrapError> {
    let admin = authority.admin(&plan::first_admin_name(), now)?;
    let paths = config.admin_certificate();
    files.add(NewFile::public(config.admin_authority(), authority.certificate_pem()));
    files.add(NewFile::public(paths.chain, &admin.certificate_pem));
    files.add(NewFile::secret(paths.key, &admin.key_pem));
    Ok(())
}

fn add_node(
    files: &mut Files,
    dir: &Path,
    authority: &Authority,
    issued: &IssuedCertificate,
    (config, service): (&ClusterConfig, &IssuedCertificate),
    plan: &BootstrapPlan,
) -> Result<(), BootstrapError> {
    let node = tls::CertificateFiles::named(dir, "node");
    files.add(NewFile::public(
        dir.join(tls::AUTHORITY_FILE),
        authority.certificate_pem(),
    ));
    files.add(NewFile::public(node.chain, &issued.certificate_pem));
    files.add(NewFile::secret(node.key, &issued.key_pem));
    if config.service.certificate.is_none() {
        let service_paths = tls::CertificateFiles::named(dir, "service");
        files.add(NewFile::public(service_paths.chain, &service.certificate_pem));
        files.add(NewFile::secret(service_paths.key, &service.key_pem));
    }
    files.add(NewFile::secret(dir.join(PLAN_FILE), &plan.to_toml()?));
    Ok(())
}

impl PlannedCluster {
    /// The plan of the new cluster.
    #[must_use]
    pub fn plan(&self) -> &BootstrapPlan {
        &self.plan
    }

    /// The recovery key, which must be shown once before [`PlannedCluster::write`] is called.
    #[must_use]
    pub fn recovery_key(&self) -> &RecoveryKey {
        &self.recovery_key
    }

    /// Directories to copy to other machines, where each becomes the state directory of its node.
    #[must_use]
    pub fn bundles(&self) -> &[(Name, PathBuf)] {
        &self.bundles
    }

    /// Writes all files, durably, and returns the plan.
    ///
    /// # Errors
    /// When an I/O operation fails. The files written so far are removed.
    pub fn write(self) -> Result<BootstrapPlan, BootstrapError> {
        self.files.write()?;
        Ok(self.plan)
    }
}
