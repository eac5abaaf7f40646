//! The inputs that a node starts with: the cluster file, the node's section of that file, the bootstrap plan and the inventory.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, anyhow, bail};
use cluster_config::{
    BootstrapPlan, ClusterConfig, Inventory, ListenerBinding, NodeConfig, NodeEntry, PLAN_FILE, Role, ShelfDir,
    ShelfEntry, tls,
};
use config_syntax::SYNTAX;
use mail_model::{GroupId, Level, NodeId, ReplicaId, ShelfId};
use membership::keys::OwnKey;
use membership::machines::Machines;
use membership::shelves::{ShelfSpec, StateFileCopies, locked_hint};
use net::certificate::ServiceCertificate;
use nix::unistd::{Uid, User};
use replication::{GroupPlan, ReplicaPlace};
use shelf::ShelfConfig;

use super::RemovedError;

/// The configuration and identity that a node starts with.
pub(crate) struct Setup {
    pub(crate) config: ClusterConfig,
    /// The text that `config` was parsed from.
    pub(crate) config_text: String,
    pub(crate) node: NodeConfig,
    pub(crate) plan: BootstrapPlan,
    /// This node's entry in the inventory, as read at startup.
    inventory_entry: NodeEntry,
    pub(crate) credentials: tls::Credentials,
    /// The key that the node presents instead of the certificate in `credentials`.
    pub(crate) key: Arc<OwnKey>,
    pub(crate) machines: Arc<Machines>,
    /// The highest level that this binary supports.
    pub(crate) supported_level: Level,
}

impl Setup {
    /// Reads everything that node `name` needs to start, for a binary that supports levels up to `max_supported_level`.
    pub(crate) fn load(file: &Path, name: &str, max_supported_level: Level) -> anyhow::Result<Self> {
        let (config, text) = ClusterConfig::load_with_text(file, SYNTAX)?;
        Self::new(config, text, name, max_supported_level)
    }

    /// Like [`Self::load`], with a cluster file that is already parsed.
    pub(crate) fn new(
        config: ClusterConfig,
        config_text: String,
        name: &str,
        max_supported_level: Level,
    ) -> anyhow::Result<Self> {
        let Some(node) = config.node(name).cloned() else {
            let node_names: Vec<_> = config.nodes.iter().map(|node| node.name.as_str()).collect();
            bail!(
                "{} has no node {name}, it has {}",
                config.file.display(),
                node_names.join(", ")
            );
        };
        let plan = BootstrapPlan::load(&node.state_dir)
            .map_err(|error| anyhow!("{error}{}", advice(error.read_kind(), &node, &current_user())))?;
        let inventory = Inventory::load_or(&node.state_dir, &plan)?;
        for line in plan.differences(&config) {
            tracing::warn!("the cluster file differs from the bootstrap plan, which takes precedence: {line}");
        }
        let credentials = tls::Credentials::load(&node.node_certificate(), &node.authority())
            .map_err(|error| anyhow!("{error}{}", advice(error.read_kind(), &node, &current_user())))?;
        let certificate_node_id = credentials.node()?;
        if inventory.has_removed(certificate_node_id) {
            bail!(RemovedError::Confirmed(name.to_owned()));
        }
        // After a recovery of the directory, another node may have the same name.
        let matching_entry = inventory
            .nodes
            .iter()
            .find(|entry| entry.id == certificate_node_id && entry.name == name);
        let Some(node_entry) = matching_entry.or_else(|| inventory.node(name)).cloned() else {
            bail!("the cluster has no node {name}: holdfast node add {name} makes its state directory");
        };
        if certificate_node_id != node_entry.id {
            bail!(
                "the certificate of node {name} is for node {certificate_node_id}, the plan says {}",
                node_entry.id
            );
        }
        let (key, node_names) = (OwnKey::load(name, &node.state_dir)?, credentials.known_keys().clone());
        let machines = Arc::new(Machines::new(
            node_entry.id,
            node.clone(),
            max_supported_level,
            &plan,
            inventory,
            node_names,
        ));
        Ok(Self {
            config,
            config_text,
            node,
            plan,
            inventory_entry: node_entry,
            credentials,
            key,
            machines,
            supported_level: max_supported_level,
        })
    }

    /// Returns the id of this node.
    pub(crate) fn id(&self) -> NodeId {
        self.inventory_entry.id
    }

    /// Loads the certificate for mail clients. Blocks.
    pub(crate) fn service_certificate(&self) -> anyhow::Result<Arc<ServiceCertificate>> {
        let (files, names) = (
            self.config.service_certificate(&self.node),
            self.config.service.certificate_names(),
        );
        ServiceCertificate::load(files, names, self.config.acme.is_some())
    }

    /// Returns the inventory entry of a shelf of this node.
    pub(crate) fn shelf(&self, name: &str) -> Option<&ShelfEntry> {
        self.inventory_entry.shelf(name)
    }

    /// Returns the settings for opening a shelf of this node.
    pub(crate) fn shelf_config(&self, dir: &ShelfDir) -> ShelfConfig {
        self.machines.shelf_config(&self.node, dir)
    }

    /// Returns the files of the state directory that each shelf keeps a copy of. `holdfast node restore` rebuilds a lost state
    /// directory from these copies.
    ///
    /// # Errors
    /// When a file cannot be read.
    pub(crate) fn state_file_copies(&self) -> anyhow::Result<StateFileCopies> {
        let copy = |name| {
            let path = self.node.state_dir.join(name);
            let bytes = std::fs::read(&path).with_context(|| format!("read {}", path.display()))?;
            Ok((name, bytes))
        };
        [PLAN_FILE, tls::AUTHORITY_FILE].into_iter().map(copy).collect()
    }

    /// Returns the shelves to manage: those that are in both the inventory and the cluster file.
    pub(crate) fn shelves(&self) -> Vec<ShelfSpec> {
        let to_spec = |dir: &ShelfDir| {
            Some(ShelfSpec {
                id: self.shelf(dir.name.as_str())?.id,
                config: self.shelf_config(dir),
            })
        };
        self.node.shelves.iter().filter_map(to_spec).collect()
    }

    /// Returns the initial replicas of a shelf.
    pub(crate) fn replicas_on(&self, shelf: ShelfId) -> impl Iterator<Item = (ReplicaId, GroupId)> {
        self.plan.groups.iter().flat_map(move |group| {
            let on_shelf = group.replicas.iter().filter(move |replica| replica.shelf == shelf);
            on_shelf.map(|replica| (replica.id, group.id))
        })
    }

    /// Returns the groups in the form that `replication` expects.
    pub(crate) fn groups(&self) -> Vec<GroupPlan> {
        let replicas_with_role = |group: &cluster_config::BootstrapGroup, role| {
            let replicas = group.replicas.iter().filter(|replica| replica.role == role);
            let place = |replica: &cluster_config::ReplicaPlan| ReplicaPlace {
                node: replica.node,
                shelf: replica.shelf,
            };
            replicas.map(|replica| (replica.id, place(replica))).collect()
        };
        let plan = |group: &cluster_config::BootstrapGroup| GroupPlan {
            group: group.id,
            voters: replicas_with_role(group, Role::Voter),
            learners: replicas_with_role(group, Role::Learner),
            level: Level::FIRST,
        };
        self.plan.groups.iter().map(plan).collect()
    }
}

/// Returns advice for a bootstrap file in the state directory that this process, running as `user`, cannot read. The advice never
/// suggests bootstrapping again, which would create a second cluster.
fn advice(kind: Option<io::ErrorKind>, node: &NodeConfig, user: &str) -> String {
    let (name, dir) = (&node.name, node.state_dir.display());
    // The files are not lost, and new ones would be written to the disk that has the mount point.
    if kind.is_some()
        && let Some(hint) = locked_hint(&node.state_dir)
    {
        return format!("; {hint}");
    }
    match kind {
        Some(io::ErrorKind::NotFound) => format!(
            "; copy into {dir} the files that the bootstrap created for {name}, which is in bundles/{name} on the machine where the \
             cluster was bootstrapped (step 6 of the manual setup); if it is lost, holdfast node restore {name} recreates it; \
             a new node gets it from holdfast node add {name}"
        ),
        Some(io::ErrorKind::PermissionDenied) => {
            format!(
                "; this node runs as {user}, who must own every file in the state directory: chown -R {user}: {dir}"
            )
        }
        _ => String::new(),
    }
}

/// Returns the name of the user that this process runs as.
fn current_user() -> String {
    let id = Uid::effective();
    let user = User::from_uid(id).ok().flatten();
    user.map_or_else(|| id.to_string(), |user| user.name)
}

/// Returns the bind address of the node transport, which uses one socket for incoming and outgoing traffic. With several
/// configured addresses, this is the dual-stack wildcard, or the IPv4 wildcard if all of them are IPv4.
pub(crate) fn node_socket(binding: &ListenerBinding) -> SocketAddr {
    let address = match binding.bind.as_slice() {
        [only] => *only,
        several if several.iter().all(IpAddr::is_ipv4) => Ipv4Addr::UNSPECIFIED.into(),
        _ => Ipv6Addr::UNSPECIFIED.into(),
    };
    SocketAddr::new(address, binding.port)
}

#[cfg(test)]
mod tests {
    use cluster_config::demo;

    use super::*;

    #[test]
    fn node_socket_covers_every_configured_address() {
        let socket = |bind: &[&str]| {
            let bind = bind.iter().map(|text| text.parse().unwrap()).collect();
            node_socket(&ListenerBinding { bind, port: 900 }).to_string()
        };
        assert_eq!(socket(&["192.0.2.1"]), "192.0.2.1:900");
        assert_eq!(socket(&["192.0.2.1", "192.0.2.2"]), "0.0.0.0:900");
        assert_eq!(socket(&["0.0.0.0", "::"]), "[::]:900");
        assert_eq!(socket(&["2001:db8::1"]), "[2001:db8::1]:900");
    }

    #[test]
    fn missing_bundle_and_wrong_owner_get_advice_without_rebootstrap() {
        let dir = tempfile::tempdir().unwrap();
        let shape = demo::DemoShape {
            nodes: 3,
            shelves: 1,
            groups: 1,
            base_port: 20_000,
        };
        let file = dir.path().join("cluster.toml");
        std::fs::write(&file, demo::cluster_file(&shape).unwrap()).unwrap();
        let error = Setup::load(&file, "n2", Level::MAX_SUPPORTED)
            .err()
            .unwrap()
            .to_string();
        for part in [
            "n2/founding.toml: No such file",
            "bundles/n2",
            "holdfast node restore n2",
        ] {
            assert!(error.contains(part), "{part}: {error}");
        }
        assert!(!error.contains("holdfast init"), "{error}");

        let config = ClusterConfig::load(&file, SYNTAX).unwrap();
        let node = config.node("n2").unwrap();
        let denied = advice(Some(io::ErrorKind::PermissionDenied), node, "holdfast");
        let remedy = format!("chown -R holdfast: {}", node.state_dir.display());
        assert!(
            denied.contains(&remedy) && !denied.contains("holdfast init"),
            "{denied}"
        );
    }
}
