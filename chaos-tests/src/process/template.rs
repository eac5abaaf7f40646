//! Directories of stopped clusters that tests copy, so that a test run bootstraps each shape only once.
//!
//! Invariants
//! - A template belongs to one run, so it is never older than the programs, and its keys and certificates are new.
//! - One test creates a template, under a file lock. The template is complete once its recovery key is written.

use std::env;
use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::LazyLock;

use nix::fcntl::{Flock, FlockArg};

use super::cluster::{Cluster, Shape};
use super::limits::TEMPLATE_TTL;
use super::programs::{is_test, profile_dir};

const CLUSTER_DIR: &str = "cluster";
const RECOVERY_KEY_FILE: &str = "recovery-key";

/// Identifies the test run. cargo-nextest starts a process for each test, and gives all of them one id. Under `cargo test`, a run
/// is one process. Programs that are not tests, such as `chaos`, have no id.
static RUN_ID: LazyLock<Option<String>> = LazyLock::new(|| {
    let own_id = || format!("{}-{}", std::process::id(), jiff::Timestamp::now().as_millisecond());
    is_test().then(|| env::var("NEXTEST_RUN_ID").unwrap_or_else(|_| own_id()))
});

/// A complete template.
pub(super) struct Template {
    dir: PathBuf,
}

impl Template {
    /// Returns this run's template of a shape, and creates it if necessary. Returns `None` outside of tests.
    pub(super) fn of(shape: Shape) -> Option<Self> {
        let run = RUN_ID.as_ref()?;
        let runs = profile_dir().join("cluster-templates");
        let name = format!("{}-{}-{}-{}", shape.nodes, shape.shelves, shape.groups, shape.accounts);
        let dir = runs.join(run).join(name);
        fs::create_dir_all(&dir).expect("a directory can be made");
        let lock = File::create(dir.join("lock")).expect("a file can be created");
        let _lock = Flock::lock(lock, FlockArg::LockExclusive).expect("the file can be locked");
        let template = Self { dir };
        if !template.dir.join(RECOVERY_KEY_FILE).exists() {
            remove_old_runs(&runs);
            template.create(shape);
        }
        Some(template)
    }

    fn create(&self, shape: Shape) {
        let cluster = Cluster::bootstrap_template(shape);
        for node in cluster.nodes() {
            fs::remove_file(cluster.node_dir(node).join("log")).expect("the node has a log");
        }
        let target = self.cluster_dir();
        // A test that was killed may have left a partial copy.
        if let Err(error) = fs::remove_dir_all(&target) {
            assert_eq!(error.kind(), ErrorKind::NotFound, "{}: {error}", target.display());
        }
        copy_dir(cluster.dir(), &target);
        let partial = self.dir.join("recovery-key.new");
        fs::write(&partial, cluster.recovery_key()).expect("a file can be written");
        fs::rename(partial, self.dir.join(RECOVERY_KEY_FILE)).expect("both paths are on the same disk");
    }

    pub(super) fn cluster_dir(&self) -> PathBuf {
        self.dir.join(CLUSTER_DIR)
    }

    pub(super) fn recovery_key(&self) -> String {
        fs::read_to_string(self.dir.join(RECOVERY_KEY_FILE)).expect("the template is complete")
    }
}

/// Copies a directory to a path that does not exist yet.
pub(super) fn copy_dir(source: &Path, target: &Path) {
    let mut copy = Command::new("cp");
    copy.args(["--archive", "--no-target-directory"]).args([source, target]);
    assert!(copy.status().is_ok_and(|status| status.success()), "{copy:?} fails");
}

/// Removes the templates of runs that have long ended.
fn remove_old_runs(runs: &Path) {
    for run in fs::read_dir(runs).into_iter().flatten().flatten() {
        let modified = run.metadata().and_then(|metadata| metadata.modified());
        if modified.is_ok_and(|time| time.elapsed().is_ok_and(|age| age > TEMPLATE_TTL)) {
            // Another test may remove it at the same time.
            let _ = fs::remove_dir_all(run.path());
        }
    }
}
