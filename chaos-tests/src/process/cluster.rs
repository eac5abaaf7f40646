//! A running cluster: its directory, its ports, its demo process, and the nodes that were started manually.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::{self, File, OpenOptions};
use std::io::Read;
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::mpsc;
use std::thread;

use cluster_config::{ClusterConfig, Inventory, LOCK_FILE, PID_FILE};
use nix::fcntl::{Flock, FlockArg};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tempfile::TempDir;

use super::demo::Demo;
use super::limits::{GREETING_TIMEOUT, LOG_LINES, LOGS_SHOWN_MAX, START_TIMEOUT, START_TIMEOUT_PER_NODE, WAIT_TIMEOUT};
use super::ports::Ports;
use super::programs::Programs;
use super::template::{Template, copy_dir};
use super::wait::wait_for;
use crate::fault_fs::{Calls, Fault, FaultId, Loss, LostData, Mount};

/// The size of a cluster.
#[derive(Clone, Copy, Debug)]
pub struct Shape {
    /// Nodes, `n1` and so on.
    pub nodes: u16,
    /// Shelves of each node.
    pub shelves: u16,
    /// Mail groups.
    pub groups: u32,
    /// Accounts: `user1@demo.test` and so on, with the password `demo`.
    pub accounts: u32,
}

impl Shape {
    /// Three nodes with two shelves each and a few groups, as small as a cluster of several groups can be.
    pub const SMALL: Self = Self {
        nodes: 3,
        shelves: 2,
        groups: 3,
        accounts: 2,
    };
}

/// The demo's subdirectory in the cluster's temporary directory.
const DIR: &str = "demo";
const CLUSTER_FILE: &str = "cluster.toml";

/// A cluster of real processes. Dropping it stops it, and removes its directory unless the test failed.
pub struct Cluster {
    shape: Shape,
    root: Option<TempDir>,
    pub(super) dir: PathBuf,
    ports: Ports,
    /// The programs with which the next demo and the next node start.
    programs: Programs,
    /// Environment variables for the next demo, which its nodes inherit.
    demo_environment: Vec<(&'static str, &'static str)>,
    demo: Option<Demo>,
    /// Known if a demo of this run bootstrapped the cluster.
    recovery_key: Option<String>,
    /// Whether the cluster is a copy whose nodes have not registered their own ports yet.
    has_template_ports: bool,
    /// Manually started nodes, by node number.
    children: Vec<(u16, Child)>,
    /// The mounts by node and shelf, if the shelves are on mounts.
    mounts: BTreeMap<(u16, u16), Mount>,
    /// The mounts that stand for new disks.
    new_disks: Vec<Mount>,
    /// The mounts that no shelf has any more. A node may still have files open on them.
    old_disks: Vec<Mount>,
}

impl Cluster {
    /// Starts a cluster in its own directory and returns once it is ready. It may be a copy: see [`Self::prepare`].
    ///
    /// # Panics
    /// When the cluster does not become ready.
    #[must_use]
    pub fn start(shape: Shape) -> Self {
        Self::start_with_spare_ports(shape, 0)
    }

    /// Like [`Self::start`], and reserves ports for nodes that a test adds later.
    ///
    /// # Panics
    /// When the cluster does not become ready.
    #[must_use]
    pub fn start_with_spare_ports(shape: Shape, spare_nodes: u16) -> Self {
        let mut cluster = match Template::of(shape) {
            Some(template) => Self::copy(&template, shape, spare_nodes),
            None => Self::new(shape, Ports::reserve(shape.nodes + spare_nodes), temporary_dir()),
        };
        cluster.start_demo();
        cluster
    }

    /// Returns a stopped cluster, for [`Self::start_demo`]. In a test it is a copy of the run's template of this shape.
    ///
    /// # Panics
    /// When the bootstrap fails.
    #[must_use]
    pub fn prepare(shape: Shape) -> Self {
        match Template::of(shape) {
            Some(template) => Self::copy(&template, shape, 0),
            None => Self::bootstrap(shape).stopped(),
        }
    }

    /// Like [`Self::start`], but never a copy. For tests that need a cluster without a past restart, and for shapes that only one
    /// test has.
    ///
    /// # Panics
    /// When the cluster does not become ready.
    #[must_use]
    pub fn bootstrap(shape: Shape) -> Self {
        Self::start_with(shape, Programs::under_test())
    }

    /// Like [`Self::bootstrap`], with the demo's option `--sites` if there are several.
    pub(crate) fn bootstrap_at_sites(shape: Shape, sites: u16) -> Self {
        if sites == 1 {
            return Self::bootstrap(shape);
        }
        let mut cluster = Self::new(shape, Ports::reserve(shape.nodes), temporary_dir());
        cluster.start_demo_with(&["--sites", &sites.to_string()]);
        cluster
    }

    /// Like [`Self::bootstrap`], with the programs of another release.
    ///
    /// # Panics
    /// When the cluster does not become ready.
    #[must_use]
    pub fn start_with(shape: Shape, programs: &Programs) -> Self {
        let mut cluster = Self::new(shape, Ports::reserve(shape.nodes), temporary_dir());
        cluster.install(programs);
        cluster.start_demo();
        cluster
    }

    /// Bootstraps and stops the cluster that becomes a template.
    pub(super) fn bootstrap_template(shape: Shape) -> Self {
        let mut cluster = Self::new(shape, Ports::reserve_for_template(shape.nodes), temporary_dir());
        cluster.start_demo();
        cluster.stopped()
    }

    pub(crate) fn stopped(mut self) -> Self {
        let exit_statuses = self.stop();
        assert!(exit_statuses.iter().all(ExitStatus::success), "{exit_statuses:?}");
        self
    }

    fn copy(template: &Template, shape: Shape, spare_nodes: u16) -> Self {
        let mut cluster = Self::from_dir(&template.cluster_dir(), shape, spare_nodes);
        cluster.recovery_key = Some(template.recovery_key());
        cluster
    }

    /// Returns a copy of a stopped cluster.
    pub(crate) fn duplicate(&self) -> Self {
        Self::from_dir(&self.dir, self.shape, 0)
    }

    fn from_dir(source: &Path, shape: Shape, spare_nodes: u16) -> Self {
        let mut cluster = Self::new(shape, Ports::reserve(shape.nodes + spare_nodes), temporary_dir());
        copy_dir(source, &cluster.dir);
        cluster.rewrite_ports();
        cluster.has_template_ports = true;
        cluster
    }

    /// Unpacks the directory of a demo that another release ran, for [`Self::start_demo`]. Its nodes are assigned free ports.
    ///
    /// # Panics
    /// When `archive` is not such a directory, packed by tar and zstd.
    #[must_use]
    pub fn unpack(archive: &Path) -> Self {
        let root = temporary_dir();
        let dir = root.path().join(DIR);
        fs::create_dir(&dir).expect("the directory is new");
        let mut tar = Command::new("tar");
        tar.args(["--zstd", "--strip-components=1", "--extract", "--file"]);
        let unpacked = tar.arg(archive).arg("--directory").arg(&dir).status();
        assert!(unpacked.is_ok_and(|status| status.success()), "{tar:?} fails");

        let config = ClusterConfig::load(&dir.join(CLUSTER_FILE), cluster_config::SyntaxChecks::NONE)
            .expect("the archive has a cluster file");
        let shape = Shape {
            nodes: config.nodes.len().try_into().expect("a few nodes"),
            shelves: config.nodes[0].shelves.len().try_into().expect("a few shelves"),
            groups: config.groups,
            // The demo does not create missing accounts.
            accounts: 0,
        };
        let cluster = Self::new(shape, Ports::reserve(shape.nodes), root);
        cluster.rewrite_ports();
        cluster
    }

    /// Creates a cluster that is not running yet.
    fn new(shape: Shape, ports: Ports, root: TempDir) -> Self {
        Self {
            shape,
            dir: root.path().join(DIR),
            root: Some(root),
            ports,
            programs: Programs::under_test().clone(),
            demo: None,
            recovery_key: None,
            has_template_ports: false,
            demo_environment: Vec::new(),
            children: Vec::new(),
            mounts: BTreeMap::new(),
            new_disks: Vec::new(),
            old_disks: Vec::new(),
        }
    }

    /// Installs another release: demos and nodes that start from now on run its programs. Tests keep using the tool under test.
    pub fn install(&mut self, programs: &Programs) {
        self.programs = programs.clone();
    }

    /// Replaces the ports in the cluster file with this cluster's ports.
    fn rewrite_ports(&self) {
        let file = self.file();
        let text = fs::read_to_string(&file).expect("the cluster file can be read");
        let mut nodes = self.nodes();
        let line = |line: &str| {
            if line.starts_with("base_port = ") {
                format!(
                    "base_port = {}\n",
                    self.port(nodes.next().expect("one line for each node"), 0)
                )
            } else {
                format!("{line}\n")
            }
        };
        fs::write(&file, text.lines().map(line).collect::<String>()).expect("the cluster file can be written");
    }

    /// Starts a cluster with every shelf on its own fault-injecting mount. The shelves are created in ordinary directories, which
    /// then become the backing directories of the mounts.
    ///
    /// # Panics
    /// When the cluster does not become ready, or nothing can be mounted.
    #[must_use]
    pub fn start_on_mounts(shape: Shape, seed: u64) -> Self {
        let mut cluster = Self::prepare(shape);
        cluster.mount_and_start(seed);
        cluster
    }

    /// Starts a stopped cluster as [`Self::start_on_mounts`] does.
    ///
    /// # Panics
    /// As that function.
    pub fn mount_and_start(&mut self, seed: u64) {
        // A short probation lets leaders return within the time of a test.
        self.add_setting("limits", "shelf_probation_s = 2");
        self.mount_shelves(seed, false);
        self.start_demo();
    }

    /// Starts a stopped cluster with every shelf on its own mount. The shelf's path is a symbolic link, which a test may move.
    pub(crate) fn link_mounts_and_start(&mut self, seed: u64) {
        self.mount_shelves(seed, true);
        self.start_demo();
    }

    fn mount_shelves(&mut self, seed: u64, are_linked: bool) {
        for node in self.nodes() {
            for shelf in 1..=self.shape.shelves {
                let path = self.node_dir(node).join(format!("shelf{shelf}"));
                let storage_dir = self.dir.join(format!("behind-n{node}-shelf{shelf}"));
                fs::create_dir(&storage_dir).expect("a directory can be made");
                fs::rename(&path, storage_dir.join("files")).expect("both paths are on the same disk");
                let mut mount_point = path.clone();
                if are_linked {
                    mount_point = self.dir.join(format!("mount-n{node}-shelf{shelf}"));
                    std::os::unix::fs::symlink(&mount_point, &path).expect("a link can be made");
                }
                fs::create_dir(&mount_point).expect("a directory can be made");
                let seed = seed ^ (u64::from(node) << 32) ^ (u64::from(shelf) << 48);
                let mount = Mount::new(&storage_dir, &mount_point, seed).expect("the file system can be mounted");
                self.mounts.insert((node, shelf), mount);
            }
        }
    }

    /// Mounts an empty disk of the same size as that of a shelf, and returns its mount point. `None` if the shelves are not on mounts.
    pub(crate) fn mount_new_disk(&mut self, node: u16, shelf: u16) -> Option<PathBuf> {
        let (old, number) = (
            self.mounts.get(&(node, shelf))?,
            self.new_disks.len() + self.old_disks.len(),
        );
        let old = nix::sys::statvfs::statvfs(old.mount_point()).expect("the old disk has a size");
        let mount_point = self.dir.join(format!("mount-new{number}"));
        fs::create_dir(&mount_point).expect("a directory can be made");
        let storage_dir = self.dir.join(format!("behind-new{number}"));
        let mount = Mount::new(&storage_dir, &mount_point, 0).expect("the file system can be mounted");
        mount.set_capacity(old.blocks() * old.fragment_size());
        self.new_disks.push(mount);
        Some(mount_point)
    }

    /// Makes each new disk that has stayed in the place of a shelf the mount of that shelf.
    pub(crate) fn adopt_new_disks(&mut self) {
        for new_disk in std::mem::take(&mut self.new_disks) {
            let is_its_place = |(node, shelf): &(u16, u16)| {
                let target = fs::read_link(self.node_dir(*node).join(format!("shelf{shelf}")));
                target.is_ok_and(|target| target == new_disk.mount_point())
            };
            match self.mounts.keys().copied().find(is_its_place) {
                Some(place) => self.old_disks.extend(self.mounts.insert(place, new_disk)),
                None => self.old_disks.push(new_disk),
            }
        }
    }

    /// Puts a line into a table of the cluster file, for nodes that start from now on.
    ///
    /// # Panics
    /// When the file has no such table, or cannot be changed.
    pub fn add_setting(&self, table: &str, line: &str) {
        let (file, heading) = (self.file(), format!("[{table}]\n"));
        let text = fs::read_to_string(&file).expect("the demo wrote the cluster file");
        let (before, after) = text.split_once(&heading).expect("the cluster file has the table");
        fs::write(&file, format!("{before}{heading}{line}\n{after}")).expect("the cluster file can be written");
    }

    /// Sets an environment variable for demos that start from now on, and for their nodes.
    pub fn set_demo_variable(&mut self, name: &'static str, value: &'static str) {
        self.demo_environment.push((name, value));
    }

    /// The mount that a shelf is on.
    ///
    /// # Panics
    /// When there is no such shelf, or the shelves are not on mounts.
    #[must_use]
    pub fn shelf(&self, node: u16, shelf: u16) -> &Mount {
        let mount = self.mounts.get(&(node, shelf));
        mount.unwrap_or_else(|| panic!("no mount for shelf {shelf} of n{node}"))
    }

    /// The mounts of some nodes.
    fn mounts(&self, nodes: &[u16]) -> impl Iterator<Item = &Mount> {
        let mounts = self.mounts.iter().filter(|((node, _), _)| nodes.contains(node));
        mounts.map(|(_, mount)| mount)
    }

    /// Cuts the power of some nodes at the same instant. From then on no call reaches their shelves, and data that is not durable
    /// is lost. Other faults on the shelves remain. Returns what was lost, once the nodes have exited.
    ///
    /// # Panics
    /// When one of the nodes is not running, or the shelves are not on mounts.
    pub fn cut_power(&mut self, nodes: &[u16], loss: Loss) -> LostData {
        assert!(self.mounts(nodes).next().is_some(), "there are no mounts");
        let calls = Calls::All;
        let hang_all_calls = |mount: &Mount| mount.inject(Fault::Hang { calls, duration: None });
        let hang: Vec<FaultId> = self.mounts(nodes).map(hang_all_calls).collect();
        self.kill_all(nodes);
        let mut lost = LostData::default();
        for (mount, hang) in self.mounts(nodes).zip(hang) {
            lost += mount.lose_unsynced(loss).expect("the backing directory can be written");
            mount.end(hang);
        }
        lost
    }

    /// Runs the demo on the cluster's directory, while it is stopped, and returns its `ready` line.
    ///
    /// # Panics
    /// When the demo does not become ready, or is already running.
    pub fn start_demo(&mut self) -> String {
        self.start_demo_with(&[])
    }

    /// Like [`Self::start_demo`], with additional arguments.
    ///
    /// # Panics
    /// As [`Self::start_demo`].
    pub fn start_demo_with(&mut self, arguments: &[&str]) -> String {
        assert!(self.demo.is_none(), "the demo runs already");
        let Shape {
            nodes,
            shelves,
            groups,
            accounts,
        } = self.shape;
        // Reset SIGHUP to its default: if the tests run under nohup, the demo would inherit that.
        let mut demo = Command::new("env");
        demo.arg("--default-signal=HUP").arg(&self.programs.tool);
        demo.arg("--dir").arg(&self.dir).envs(self.demo_environment.clone());
        demo.args(["demo", "--nodes", &nodes.to_string(), "--shelves", &shelves.to_string()])
            .args(["--groups", &groups.to_string(), "--accounts", &accounts.to_string()])
            .args(["--base-port", &self.ports.base.to_string()])
            .args(arguments);
        let demo = self.demo.insert(Demo::start(demo));
        let ready_line = demo.line("ready", START_TIMEOUT.max(START_TIMEOUT_PER_NODE * u32::from(nodes)));
        let mut lines = demo.skipped_lines.iter();
        if let Some(line) = lines.find(|line| line.starts_with("recovery key of this cluster")) {
            self.recovery_key = line.rsplit_once(' ').map(|(_, key)| key.to_owned());
        }
        if std::mem::take(&mut self.has_template_ports) {
            self.wait_until_ports_are_registered();
        }
        ready_line
    }

    /// Waits until every node knows the ports of all nodes. Until then, the status reports that the cluster file differs.
    fn wait_until_ports_are_registered(&self) {
        let expected = Vec::from_iter(self.nodes().map(|node| Some(self.port(node, 900))));
        for node in self.nodes() {
            wait_for(&format!("n{node} knows the ports of all nodes"), || {
                let entries = Inventory::load(&self.node_dir(node)).ok()??.nodes;
                let ports = entries.iter().map(|entry| entry.reach.as_ref()?.node_port);
                ports.eq(expected.iter().copied()).then_some(())
            });
        }
    }

    /// The recovery key that the demo showed at the bootstrap.
    ///
    /// # Panics
    /// When the cluster was unpacked.
    #[must_use]
    pub fn recovery_key(&self) -> &str {
        self.recovery_key.as_deref().expect("the demo showed a recovery key")
    }

    /// Kills all nodes and moves their directory to the returned path. The cluster is then a new demo with at most as many nodes,
    /// on the same ports, with only a cluster file.
    ///
    /// # Panics
    /// When a node does not run.
    pub fn destroy_all_nodes(&mut self, nodes: u16, shelves: u16) -> PathBuf {
        assert!(nodes <= self.shape.nodes, "there are no ports for more nodes");
        self.kill_all(&Vec::from_iter(self.nodes()));
        self.stop();
        let old_dir = self.dir.with_file_name("former");
        fs::rename(&self.dir, &old_dir).expect("both paths are on the same disk");
        fs::create_dir(&self.dir).expect("a directory can be made");
        (self.shape.nodes, self.shape.shelves) = (nodes, shelves);
        let text = cluster_config::demo::cluster_file(&cluster_config::demo::DemoShape {
            nodes,
            shelves,
            groups: self.shape.groups,
            base_port: self.ports.base,
        });
        fs::write(self.file(), text.expect("a legal shape")).expect("the cluster file can be written");
        old_dir
    }

    /// Removes webmail from the cluster file. Cargo does not build its files, and without them the self-test reports a fault.
    ///
    /// # Panics
    /// When the file cannot be changed.
    pub fn remove_webmail_from_file(&self) {
        let text = fs::read_to_string(self.file()).expect("the demo wrote it");
        let kept = text.split_inclusive('\n').filter(|line| !line.starts_with("webmail_"));
        fs::write(self.file(), String::from_iter(kept)).expect("the cluster file can be written");
    }

    /// Returns the demo's next output line that begins with `start`.
    ///
    /// # Panics
    /// On a timeout.
    pub fn line(&mut self, start: &str) -> String {
        self.demo.as_mut().expect("the demo runs").line(start, WAIT_TIMEOUT)
    }

    /// Returns the demo's output line that contains `text`, among those before the last requested line.
    ///
    /// # Panics
    /// When there is no such line.
    #[must_use]
    pub fn output_line_containing(&self, text: &str) -> &str {
        let mut seen = self.demo.as_ref().expect("the demo runs").skipped_lines.iter();
        seen.find(|line| line.contains(text))
            .unwrap_or_else(|| panic!("the demo has not said {text:?}"))
    }

    /// Returns the demo's output line that begins with `start`, among those before the last requested line.
    ///
    /// # Panics
    /// When there is no such line.
    #[must_use]
    pub fn output_line_starting_with(&self, start: &str) -> &str {
        let demo = self.demo.as_ref().expect("the demo runs");
        let line = demo.skipped_lines.iter().find(|line| line.starts_with(start));
        line.unwrap_or_else(|| panic!("no line {start:?} of the demo in {:#?}", demo.skipped_lines))
    }

    /// Returns a node's port for the service with this standard port.
    #[must_use]
    pub fn port(&self, node: u16, standard_port: u16) -> u16 {
        self.ports.base + 1_000 * node + standard_port
    }

    /// Numbers of all nodes.
    pub fn nodes(&self) -> impl Iterator<Item = u16> + use<> {
        1..=self.shape.nodes
    }

    /// The directory of the whole cluster, with its cluster file.
    #[must_use]
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// The cluster file.
    #[must_use]
    pub fn file(&self) -> PathBuf {
        self.dir.join(CLUSTER_FILE)
    }

    /// The directory of a node, with its shelves.
    #[must_use]
    pub fn node_dir(&self, node: u16) -> PathBuf {
        self.dir.join(format!("n{node}"))
    }

    /// Whether a process holds the lock on the node's directory.
    #[must_use]
    pub fn is_running(&self, node: u16) -> bool {
        let lock = File::open(self.node_dir(node).join(LOCK_FILE));
        lock.is_ok_and(|lock| Flock::lock(lock, FlockArg::LockSharedNonblock).is_err())
    }

    /// Returns the PID of a running node.
    ///
    /// # Panics
    /// When the node is not running.
    #[must_use]
    pub fn pid(&self, node: u16) -> Pid {
        assert!(self.is_running(node), "n{node} does not run");
        let path = self.node_dir(node).join(PID_FILE);
        // The lock is taken a moment before the pid is written.
        wait_for(&format!("{} holds a pid", path.display()), || {
            let pid: i32 = fs::read_to_string(&path).ok()?.trim().parse().ok()?;
            Some(Pid::from_raw(pid))
        })
    }

    /// Kills a node with SIGKILL and returns once it is gone.
    ///
    /// # Panics
    /// When the node is not running.
    pub fn kill(&mut self, node: u16) {
        self.kill_all(&[node]);
    }

    /// Kills several nodes at once with SIGKILL and returns once all are gone.
    ///
    /// # Panics
    /// When one of the nodes is not running.
    pub fn kill_all(&mut self, nodes: &[u16]) {
        let pids: Vec<Pid> = nodes.iter().map(|node| self.pid(*node)).collect();
        for pid in pids {
            kill(pid, Signal::SIGKILL).expect("the node is running");
        }
        for node in nodes {
            wait_for(&format!("n{node} is gone"), || {
                // A process cannot exit while one of its calls hangs.
                self.mounts(nodes).for_each(Mount::fail_blocked_calls);
                (!self.is_running(*node)).then_some(())
            });
        }
        self.reap(nodes);
    }

    /// Stops a node cleanly, as systemd does, and returns once it has exited.
    ///
    /// # Panics
    /// When the node is not running, or does not stop.
    pub fn stop_node(&mut self, node: u16) {
        kill(self.pid(node), Signal::SIGTERM).expect("the node is running");
        wait_for(&format!("n{node} stops"), || (!self.is_running(node)).then_some(()));
        self.reap(&[node]);
    }

    /// Waits for manually started processes to exit.
    fn reap(&mut self, nodes: &[u16]) {
        for (node, child) in &mut self.children {
            if nodes.contains(node) {
                child.wait().expect("the node has exited");
            }
        }
        self.children.retain(|(node, _)| !nodes.contains(node));
    }

    /// Starts a stopped node with the manual command that the demo documents. Does not wait.
    ///
    /// # Panics
    /// When the node cannot be started.
    pub fn start_node(&mut self, node: u16) {
        self.start_node_under(node, &[]);
    }

    /// Starts a node under another program, such as strace, which gets `wrapper` and then the node's own command line.
    ///
    /// # Panics
    /// When the node cannot be started.
    pub fn start_node_under(&mut self, node: u16, wrapper: &[&OsStr]) {
        assert!(!self.is_running(node), "n{node} runs already");
        self.reap(&[node]);
        let program = self.programs.node.as_os_str();
        let mut command = wrapper.iter().copied().chain([program]);
        let log = OpenOptions::new()
            .append(true)
            .create(true)
            .open(self.node_dir(node).join("log"));
        let log = log.expect("the node's log can be opened");
        let child = Command::new(command.next().expect("there is a program"))
            .args(command)
            .arg("--config")
            .arg(self.file())
            .args(["--node", &format!("n{node}")])
            .stdin(Stdio::null())
            .stdout(log.try_clone().expect("a descriptor is free"))
            .stderr(log)
            .spawn()
            .unwrap_or_else(|error| panic!("start n{node}: {error}"));
        self.children.push((node, child));
    }

    /// Runs a node that is expected to fail at startup, with the given cluster file. Returns its output once it exits.
    ///
    /// # Panics
    /// When the node does not exit, or not with status 1 (failed to start).
    #[must_use]
    pub fn run_failing_node(&mut self, node: u16, file: &Path) -> String {
        assert!(!self.is_running(node), "n{node} runs already");
        self.reap(&[node]);
        let mut child = Command::new(&self.programs.node)
            .arg("--config")
            .arg(file)
            .args(["--node", &format!("n{node}")])
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap_or_else(|error| panic!("start n{node}: {error}"));
        let mut stderr = child.stderr.take().expect("a pipe");
        let (sender, output) = mpsc::channel();
        thread::spawn(move || {
            let mut text = String::new();
            let read = stderr.read_to_string(&mut text);
            // The receiver is dropped when the test ends.
            let _ = sender.send(read.map(|_| text));
        });
        let Ok(output) = output.recv_timeout(WAIT_TIMEOUT) else {
            let _ = child.kill();
            let _ = child.wait();
            panic!("n{node} was expected to end, and runs");
        };
        let output = output.expect("the output is UTF-8");
        let status = child.wait().expect("the node has exited");
        assert_eq!(status.code(), Some(1), "n{node} said: {output}");
        output
    }

    /// Waits until a node greets mail clients.
    ///
    /// # Panics
    /// When the node sends no greeting, or exits.
    pub fn wait_until_up(&mut self, node: u16) {
        let port = self.port(node, 143);
        let children = &mut self.children;
        wait_for(&format!("n{node} greets on port {port}"), || {
            for (_, child) in children.iter_mut().filter(|(number, _)| *number == node) {
                if let Some(status) = child.try_wait().expect("the node's status can be polled") {
                    panic!("n{node} did not start: {status}");
                }
            }
            sends_greeting(port).then_some(())
        });
    }

    /// Stops the demo, which stops every node. Returns the exit statuses of the demo and of the manually started nodes.
    ///
    /// # Panics
    /// When the demo is not running, or does not exit.
    pub fn stop(&mut self) -> Vec<ExitStatus> {
        self.stop_by(Signal::SIGTERM)
    }

    /// Like [`Self::stop`], with another signal.
    ///
    /// # Panics
    /// As [`Self::stop`].
    pub fn stop_by(&mut self, signal: Signal) -> Vec<ExitStatus> {
        let demo = self.demo.take().expect("the demo runs");
        let mut exit_statuses = vec![demo.stop(signal)];
        exit_statuses.extend(
            self.children
                .drain(..)
                .map(|(_, mut child)| child.wait().expect("the node exits")),
        );
        exit_statuses
    }

    /// Kills all nodes, so that none outlives its test. A node is identified by the file in its command line.
    fn kill_remaining_nodes(&self) {
        let file = self.file().into_os_string().into_encoded_bytes();
        for entry in fs::read_dir("/proc").into_iter().flatten().flatten() {
            let command_line = fs::read(entry.path().join("cmdline")).unwrap_or_default();
            let pid = entry.file_name().to_str().and_then(|name| name.parse().ok());
            if let Some(pid) = pid
                && command_line.split(|byte| *byte == 0).any(|word| word == file)
            {
                // The node may have exited already.
                let _ = kill(Pid::from_raw(pid), Signal::SIGKILL);
            }
        }
    }

    /// Preserves the directory for inspection.
    pub fn preserve_dir(&mut self) -> &Path {
        if let Some(root) = self.root.take() {
            let _ = root.keep();
        }
        &self.dir
    }

    /// Shows the ends of the first nodes' logs on standard error, and says where the other logs are.
    pub fn print_log_tails(&self) {
        for node in self.nodes().take(usize::from(LOGS_SHOWN_MAX)) {
            let path = self.node_dir(node).join("log");
            let log = fs::read(&path).unwrap_or_default();
            let log = String::from_utf8_lossy(&log);
            let mut last: Vec<&str> = log.lines().rev().take(LOG_LINES).collect();
            last.reverse();
            eprintln!("the end of {}:\n{}\n", path.display(), last.join("\n"));
        }
        if self.shape.nodes > LOGS_SHOWN_MAX {
            eprintln!("the logs of the other nodes are in {}/n*/log", self.dir.display());
        }
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if thread::panicking() {
            self.print_log_tails();
            let dir = self.preserve_dir().display();
            eprintln!("the cluster is kept in {dir}");
        }
        // A node whose calls hang does not stop.
        self.mounts.values().for_each(Mount::heal);
        // A clean stop would take seconds, and nothing needs the data.
        self.kill_remaining_nodes();
        if let Some(demo) = self.demo.take() {
            demo.stop(Signal::SIGTERM);
            // A demo that was not ready may have started more nodes.
            self.kill_remaining_nodes();
        }
        for (_, child) in &mut self.children {
            let _ = child.kill();
            let _ = child.wait();
        }
        // Unmount before their parent directory is removed.
        self.mounts.clear();
        self.new_disks.clear();
        self.old_disks.clear();
    }
}

fn temporary_dir() -> TempDir {
    let dir = tempfile::Builder::new().prefix("holdfast-").tempdir();
    dir.expect("a directory can be made")
}

/// Whether a server on this port sends a greeting.
fn sends_greeting(port: u16) -> bool {
    let greet = || {
        let mut stream = TcpStream::connect(("127.0.0.1", port))?;
        stream.set_read_timeout(Some(GREETING_TIMEOUT))?;
        stream.read_exact(&mut [0])
    };
    greet().is_ok()
}
