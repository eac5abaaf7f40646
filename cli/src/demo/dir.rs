//! The directory of a demo: locked by one demo at a time, and bootstrapped once.
//!
//! Invariant: a directory with other contents is never modified.

use std::collections::BTreeSet;
use std::fs::{self, DirBuilder, File, OpenOptions, Permissions};
use std::io::Write;
use std::net::{TcpListener, UdpSocket};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use cluster_config::demo::{
    LOCAL_PUSH_CA_FILE, PushServices, Relay, cluster_file, with_alerts, with_edit_header, with_push, with_relay,
    with_screening, with_sites,
};
use cluster_config::{ClusterConfig, Listener, PLAN_FILE, Transport};
use config_syntax::SYNTAX;
use nix::fcntl::{Flock, FlockArg};

use super::resolver;
use crate::bootstrap::{NodeLocations, PlannedCluster};

const CLUSTER_FILE: &str = "cluster.toml";
const LOCK_FILE: &str = "demo.lock";

/// The requested size and ports of the demo; `None` for options that were not given.
pub(crate) struct ShapeOptions {
    pub(crate) nodes: Option<u16>,
    pub(crate) sites: Option<u16>,
    pub(crate) shelves: Option<u16>,
    pub(crate) groups: Option<u32>,
    pub(crate) base_port: Option<u16>,
}

/// A directory that this demo has locked.
pub(crate) struct DemoDir {
    dir: PathBuf,
    _lock: Flock<File>,
}

impl DemoDir {
    /// Locks the directory, and creates it if necessary.
    pub(crate) fn lock(dir: &Path) -> anyhow::Result<Self> {
        let dir = std::path::absolute(dir)?;
        if dir.exists() {
            let is_empty = fs::read_dir(&dir)
                .with_context(|| format!("read {}", dir.display()))?
                .next()
                .is_none();
            if !is_empty && !dir.join(CLUSTER_FILE).exists() && !dir.join(LOCK_FILE).exists() {
                bail!(
                    "{} holds something else; name another directory with --dir DIR",
                    dir.display()
                );
            }
            fs::set_permissions(&dir, Permissions::from_mode(0o700))
                .with_context(|| format!("restrict access to {}", dir.display()))?;
        } else {
            let result = DirBuilder::new().recursive(true).mode(0o700).create(&dir);
            result.with_context(|| format!("make {}", dir.display()))?;
        }
        let path = dir.join(LOCK_FILE);
        let file = OpenOptions::new()
            .write(true)
            .create(true)
            .truncate(false)
            .mode(0o600)
            .open(&path);
        let file = file.with_context(|| format!("open {}", path.display()))?;
        match Flock::lock(file, FlockArg::LockExclusiveNonblock) {
            Ok(lock) => Ok(Self { dir, _lock: lock }),
            Err(_) => bail!(
                "a demo runs in {dir} already: holdfast --dir {dir} status asks it, and another one needs another --dir and \
                 --base-port",
                dir = dir.display()
            ),
        }
    }

    pub(crate) fn dir(&self) -> &Path {
        &self.dir
    }

    /// Loads the existing cluster file, which must match `shape`, or writes a new file. In both cases, applies `relay`,
    /// `has_screening`, `has_alerts` and `push`. Only a new file gets `site_name`. A file that was written for a new demo gets
    /// `editheader` too, unless it has a table `[sieve]`.
    pub(crate) fn cluster(
        &self,
        shape: &ShapeOptions,
        relay: Option<&Relay>,
        has_screening: bool,
        has_alerts: bool,
        push: Option<PushServices>,
        site_name: Option<&str>,
    ) -> anyhow::Result<ClusterConfig> {
        let file = self.dir.join(CLUSTER_FILE);
        let with_options = |text: &str, base_port| {
            with_screening(
                &with_push(&with_alerts(&with_relay(text, relay), has_alerts), push),
                has_screening.then(|| resolver::address(base_port)),
            )
        };
        if file.exists() {
            let config = ClusterConfig::load(&file, SYNTAX)?;
            if let Some(difference) = shape.differs_from(&config) {
                bail!(
                    "the demo in {} {difference}: omit the option, or name another directory with --dir DIR",
                    self.dir.display()
                );
            }
            let old_text = fs::read_to_string(&file).with_context(|| format!("read {}", file.display()))?;
            let mut text = with_options(&old_text, base_port(&config).unwrap_or(shape.or_default().base_port));
            let is_new = config.nodes.iter().all(|node| !node.state_dir.join(PLAN_FILE).exists());
            if is_new
                && config
                    .settings
                    .iter()
                    .all(|setting| !setting.key.starts_with("sieve: "))
            {
                text = with_edit_header(&text);
            }
            if text == old_text {
                return Ok(config);
            }
            let config = ClusterConfig::parse(&file, &text, SYNTAX)?;
            return self.write(&file, &text).map(|()| config);
        }
        let site = site_name.map(|name| format!("\n[site]\nname = \"{name}\"\n"));
        let mut text = cluster_file(&shape.or_default())? + &site.unwrap_or_default();
        if let Some(sites) = shape.sites {
            text = with_sites(&text, &shape.or_default(), sites)?;
        }
        let text = with_options(&text, shape.or_default().base_port);
        let config = ClusterConfig::parse(&file, &text, SYNTAX)?;
        if let Some(port) = find_port_in_use(&config) {
            bail!("{port}: choose other ports with --base-port PORT, or stop the program that uses the port");
        }
        self.write(&file, &text).map(|()| config)
    }

    /// Copies the CA of a push service on this machine to where the cluster file expects it.
    pub(crate) fn copy_push_ca(&self, source: &Path) -> anyhow::Result<()> {
        cluster_config::tls::roots(source)?;
        let certificates = fs::read(source).with_context(|| format!("read {}", source.display()))?;
        let target = self.dir.join(LOCAL_PUSH_CA_FILE);
        fs::write(&target, certificates).with_context(|| format!("write {}", target.display()))
    }

    fn write(&self, file: &Path, text: &str) -> anyhow::Result<()> {
        let temporary_path = self.dir.join("cluster.toml.new");
        let write = || {
            let mut out = File::create(&temporary_path)?;
            out.write_all(text.as_bytes())?;
            fs::rename(&temporary_path, file)
        };
        write().with_context(|| format!("write {}", file.display()))
    }

    /// Bootstraps the cluster if necessary. Returns the recovery key if `prepare` reports that the key is new.
    pub(crate) fn bootstrap(
        &self,
        config: &ClusterConfig,
        prepare: impl FnOnce(NodeLocations<'_>) -> anyhow::Result<(PlannedCluster, bool)>,
    ) -> anyhow::Result<Option<String>> {
        if config.nodes.iter().all(|node| node.state_dir.join(PLAN_FILE).exists()) {
            return Ok(None);
        }
        let bundles = self.dir.join("bundles");
        let locations = NodeLocations {
            local_nodes: &[],
            is_bundles_only: false,
            bundles: &bundles,
        };
        let (bootstrap, is_key_new) = prepare(locations)?;
        let recovery_key = is_key_new.then(|| bootstrap.recovery_key().to_string());
        bootstrap.write().context("the cluster was not created")?;
        Ok(recovery_key)
    }
}

/// Finds a port that a new demo needs but cannot bind. Only for new demos: an existing demo's own nodes may hold its ports.
fn find_port_in_use(config: &ClusterConfig) -> Option<String> {
    let listeners = config
        .nodes
        .iter()
        .flat_map(|node| node.listeners.iter().map(move |binding| (node, binding)));
    let endpoints = listeners
        .flat_map(|(node, (listener, binding))| binding.bind.iter().map(move |ip| (node, listener, *ip, binding.port)));
    endpoints.into_iter().find_map(|(node, listener, ip, port)| {
        let bind_result = [Transport::Tcp, Transport::Udp]
            .into_iter()
            .try_for_each(|transport| match transport {
                _ if !listener.uses(transport) => Ok(()),
                Transport::Tcp => TcpListener::bind((ip, port)).map(drop),
                Transport::Udp => UdpSocket::bind((ip, port)).map(drop),
            });
        let (name, node) = (listener.name(), &node.name);
        bind_result
            .err()
            .map(|error| format!("port {port}, for {name} of {node}, cannot be bound: {error}"))
    })
}

/// The base port of a demo.
fn base_port(config: &ClusterConfig) -> Option<u16> {
    let admin = config.nodes.first()?.listeners.get(&Listener::Admin)?.port;
    Some(admin.saturating_sub(Listener::Admin.standard_port() + cluster_config::limits::DEMO_PORT_STEP))
}

impl ShapeOptions {
    /// Describes how an existing demo differs from this shape.
    fn differs_from(&self, config: &ClusterConfig) -> Option<String> {
        let nodes = u16::try_from(config.nodes.len()).unwrap_or(u16::MAX);
        let first = config.nodes.first()?;
        let shelves = u16::try_from(first.shelves.len()).unwrap_or(u16::MAX);
        let base_port = base_port(config)?;
        if self.nodes.is_some_and(|requested| requested != nodes) {
            return Some(format!("has {nodes} nodes"));
        }
        let sites = config.nodes.iter().filter_map(|node| node.site.as_ref());
        let sites = BTreeSet::from_iter(sites.map(|site| &site.name)).len();
        if self.sites.is_some_and(|requested| usize::from(requested) != sites) {
            return Some(format!("has {sites} sites"));
        }
        if self.shelves.is_some_and(|requested| requested != shelves) {
            return Some(format!("has {shelves} shelves on a node"));
        }
        if self.groups.is_some_and(|requested| requested != config.groups) {
            return Some(format!("has {} mail groups", config.groups));
        }
        if self.base_port.is_some_and(|requested| requested != base_port) {
            return Some(format!("has base port {base_port}"));
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU16, Ordering};

    use super::*;

    const NO_OPTIONS: ShapeOptions = ShapeOptions {
        nodes: None,
        sites: None,
        shelves: None,
        groups: None,
        base_port: None,
    };

    /// Returns a base port at which the ports of five nodes appear to be free. Each test gets a different base port.
    fn free_base_port() -> u16 {
        static NEXT_INDEX: AtomicU16 = AtomicU16::new(0);
        let is_free = |base: &u16| {
            let shape = ShapeOptions {
                nodes: Some(5),
                base_port: Some(*base),
                ..NO_OPTIONS
            };
            let text = cluster_file(&shape.or_default()).unwrap();
            find_port_in_use(&ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, SYNTAX).unwrap()).is_none()
        };
        // Ports repeat every thousand, so a smaller step keeps two demos apart.
        let offset = NEXT_INDEX.fetch_add(1, Ordering::Relaxed) * 7 + u16::try_from(std::process::id() % 700).unwrap();
        let mut bases = (1_100 + offset..58_000).step_by(1_009);
        bases.find(is_free).expect("five thousand free ports")
    }

    #[test]
    fn new_demo_is_not_created_if_a_port_is_in_use() {
        let dir = tempfile::tempdir().unwrap();
        let demo_dir = DemoDir::lock(dir.path()).unwrap();
        let base = free_base_port();
        let holder = TcpListener::bind(("127.0.0.1", base + 2_143)).unwrap();
        let shape = ShapeOptions {
            base_port: Some(base),
            ..NO_OPTIONS
        };
        let error = demo_dir
            .cluster(&shape, None, false, false, None, None)
            .unwrap_err()
            .to_string();
        let expected = format!("port {}, for imap of n2", base + 2_143);
        assert!(error.contains(&expected) && error.contains("--base-port"), "{error}");
        drop(holder);
        assert!(demo_dir.cluster(&shape, None, false, false, None, None).is_ok());
    }

    #[test]
    fn existing_demo_rejects_different_size_options() {
        let dir = tempfile::tempdir().unwrap();
        let demo_dir = DemoDir::lock(dir.path()).unwrap();
        let base = free_base_port();
        let five_nodes = ShapeOptions {
            nodes: Some(5),
            base_port: Some(base),
            ..NO_OPTIONS
        };
        assert_eq!(
            demo_dir
                .cluster(&five_nodes, None, false, false, None, None)
                .unwrap()
                .nodes
                .len(),
            5
        );
        assert_eq!(
            demo_dir
                .cluster(&NO_OPTIONS, None, false, false, None, None)
                .unwrap()
                .nodes
                .len(),
            5
        );
        assert!(demo_dir.cluster(&five_nodes, None, false, false, None, None).is_ok());
        let other = ShapeOptions {
            base_port: Some(base + 1),
            ..NO_OPTIONS
        };
        let error = demo_dir
            .cluster(&other, None, false, false, None, None)
            .unwrap_err()
            .to_string();
        assert!(error.contains(&format!("has base port {base}")), "{error}");
    }

    #[test]
    fn prepared_file_gets_editheader_only_for_a_new_demo_that_does_not_decide_itself() {
        let generated = cluster_file(&NO_OPTIONS.or_default()).unwrap();
        let plain = generated.replace("[sieve]\neditheader = true\n", "");
        for (table, has_run, expected) in [("", false, true), ("[sieve]\n", false, false), ("", true, false)] {
            let dir = tempfile::tempdir().unwrap();
            fs::write(dir.path().join(CLUSTER_FILE), format!("{plain}{table}")).unwrap();
            if has_run {
                fs::create_dir(dir.path().join("n1")).unwrap();
                fs::write(dir.path().join("n1").join(PLAN_FILE), "").unwrap();
            }
            let config = DemoDir::lock(dir.path())
                .unwrap()
                .cluster(&NO_OPTIONS, None, false, false, None, None);
            assert_eq!(config.unwrap().sieve.editheader, expected, "{table:?} {has_run}");
        }
    }

    #[test]
    fn directory_with_other_contents_is_not_modified() {
        let dir = tempfile::tempdir().unwrap();
        fs::set_permissions(dir.path(), Permissions::from_mode(0o755)).unwrap();
        fs::write(dir.path().join("thesis"), "").unwrap();
        assert!(DemoDir::lock(dir.path()).is_err());
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
        assert_eq!(fs::metadata(dir.path()).unwrap().permissions().mode() & 0o777, 0o755);
    }

    #[test]
    fn demo_directory_is_locked_exclusively() {
        let dir = tempfile::tempdir().unwrap();
        let _demo_dir = DemoDir::lock(dir.path()).unwrap();
        assert!(DemoDir::lock(dir.path()).is_err());
    }

    #[test]
    fn demo_cluster_is_bootstrapped_only_once() {
        let dir = tempfile::tempdir().unwrap();
        let demo_dir = DemoDir::lock(dir.path()).unwrap();
        let shape = ShapeOptions {
            base_port: Some(free_base_port()),
            ..NO_OPTIONS
        };
        let config = demo_dir.cluster(&shape, None, false, false, None, None).unwrap();
        let now = std::time::SystemTime::now();
        let prepare =
            |locations: NodeLocations<'_>| Ok((crate::bootstrap::prepare(&config, locations, None, now)?, true));
        assert!(demo_dir.bootstrap(&config, prepare).unwrap().is_some());
        assert!(demo_dir.bootstrap(&config, prepare).unwrap().is_none());
    }
}
