//! Diagnoses a closed shelf. Checks that two uncached reads agree, and that written data reads back.
//!
//! From inside a database, a disk connection that corrupts data looks the same as a bad disk. This module reads and compares
//! plain files to distinguish the two (DESIGN D9). `verdict.rs` draws the conclusions.
//!
//! Invariants
//! - Only the probe file is written. Nothing is written on a shelf that belongs to another node, or that only a newer release can
//!   read.
//! - A required file that is missing counts as a link error until proven otherwise: an empty mount point is not damage.
//!
//! Must not know: RocksDB, beyond the names of its files.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::thread;

use crate::crashsafe;
use crate::database_files::{self, CURRENT, Kind};
use crate::disk_bytes;
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::fast_disk;
use crate::identity::{self, DATABASE};
use crate::limits::{PROBE_BYTES, REREAD_DELAY, REREADS_MAX};
use crate::open::ShelfConfig;
use crate::open_rollback;
use crate::renew;

const PROBE: &str = "probe";
/// The file that a requested probe writes. It differs from the examination's probe file, since an examination may run
/// concurrently.
const REQUESTED_PROBE: &str = "probe-asked";
const IDENTITY_STEP: &str = "read the identity twice";
const WRITE_STEP: &str = "write, sync and read a file";

/// One step of an examination.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// What was tried, as in "read db/CURRENT twice".
    pub step: String,
    /// The class and text of the error, if the step failed.
    pub error: Option<(ErrorClass, String)>,
}

impl Finding {
    /// The class of the error, if the step failed.
    #[must_use]
    pub fn class(&self) -> Option<ErrorClass> {
        self.error.as_ref().map(|(class, _)| *class)
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.error.as_ref().map_or("fine", |(_, text)| text);
        write!(f, "{}: {text}", self.step)
    }
}

/// The steps of one examination of a shelf, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Examination {
    /// The result of each step.
    pub findings: Vec<Finding>,
}

impl Examination {
    /// The result to use for an examination that has timed out.
    #[must_use]
    pub fn timed_out() -> Self {
        let text = "the examination has not returned".to_owned();
        Self {
            findings: vec![Finding {
                step: "look at the shelf".to_owned(),
                error: Some((ErrorClass::Stalled, text)),
            }],
        }
    }

    /// The first step that failed with this class.
    pub(crate) fn first_failure_of_class(&self, class: ErrorClass) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.class() == Some(class))
    }

    /// The steps that failed.
    pub(crate) fn failed_steps(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.error.is_some())
    }

    /// Whether all steps succeeded.
    #[must_use]
    pub fn all_passed(&self) -> bool {
        self.failed_steps().next().is_none()
    }

    /// Whether every step failed.
    pub(crate) fn all_failed(&self) -> bool {
        !self.findings.is_empty() && self.findings.iter().all(|finding| finding.error.is_some())
    }

    /// Whether this release must not write to the shelf.
    fn must_not_write(&self) -> bool {
        let mut identity = self.findings.iter().filter(|finding| finding.step == IDENTITY_STEP);
        identity.any(|finding| matches!(finding.class(), Some(ErrorClass::Refused | ErrorClass::Newer)))
    }

    /// Writes a file on each disk of the shelf.
    fn record_writes(&mut self, config: &ShelfConfig, file: &str) {
        self.record(WRITE_STEP, check_write_read_back(&config.dir, file));
        if let Some(dir) = config.fast_dir.as_ref().filter(|dir| identity::exists(dir)) {
            self.record(
                format!("{WRITE_STEP} on the fast disk"),
                check_write_read_back(dir, file),
            );
        }
    }

    fn record(&mut self, step: impl Into<String>, outcome: Result<(), StepError>) {
        self.findings.push(Finding {
            step: step.into(),
            error: outcome.err().map(|failure| (failure.class, failure.detail)),
        });
    }
}

struct StepError {
    class: ErrorClass,
    detail: String,
}

impl StepError {
    fn link(detail: impl Into<String>) -> Self {
        Self {
            class: ErrorClass::Link,
            detail: detail.into(),
        }
    }
}

impl From<io::Error> for StepError {
    fn from(error: io::Error) -> Self {
        let class = match error.kind() {
            io::ErrorKind::NotFound => ErrorClass::Link,
            _ => ErrorClass::from_io(&error),
        };
        Self {
            class,
            detail: error.to_string(),
        }
    }
}

impl From<ShelfError> for StepError {
    fn from(error: ShelfError) -> Self {
        Self {
            class: error.class(),
            detail: error.to_string(),
        }
    }
}

/// Examines a closed shelf. If part of the shelf seems damaged, repeats the examination, since an intermittent link briefly looks
/// like damage. Blocks, indefinitely if the disk hangs.
#[must_use]
pub fn examine(config: &ShelfConfig) -> Examination {
    let first = examine_once(config);
    for attempt in 0..REREADS_MAX {
        if first.first_failure_of_class(ErrorClass::Medium).is_none() || first.all_failed() {
            break;
        }
        thread::sleep(REREAD_DELAY * 5_u32.pow(attempt));
        let mut repeated = examine_once(config);
        if !repeated.failed_steps().eq(first.failed_steps()) {
            repeated.record(
                "look again",
                Err(StepError::link("the errors differ between examinations")),
            );
            return repeated;
        }
    }
    first
}

fn examine_once(config: &ShelfConfig) -> Examination {
    let mut examination = read_twice(config);
    if !examination.must_not_write() {
        examination.record_writes(config, PROBE);
    }
    examination
}

/// Reads, twice, all files that are needed to open a closed shelf.
fn read_twice(config: &ShelfConfig) -> Examination {
    let mut examination = check_metadata(config);
    let database = current_database(config.database_dir());
    for name in list_logs(&database) {
        examination.record(
            format!("read {DATABASE}/{name} twice"),
            check_reads_agree(&database.join(name)),
        );
    }
    examination
}

/// Probes a shelf on request. If it `is_open`, skips its database, which changes constantly. Writes nothing if the directory has
/// no shelf, since it may be a bare mount point. Blocks, indefinitely if the disk hangs.
#[must_use]
pub fn probe(config: &ShelfConfig, is_open: bool) -> Examination {
    let mut examination = if is_open {
        Examination::default()
    } else {
        read_twice(config)
    };
    if is_open {
        examination.record(IDENTITY_STEP, check_identity(config));
    }
    if identity::exists(&config.dir) && !examination.must_not_write() {
        examination.record_writes(config, REQUESTED_PROBE);
    }
    examination
}

/// The database directory that the next open uses. The directory has a different name after an interrupted open or renewal.
fn current_database(shelf: &Path) -> PathBuf {
    // After an error here, the steps on that directory report the cause.
    if open_rollback::needs_rollback(shelf).unwrap_or_else(|_| shelf.join(open_rollback::ROLLBACK_DIR).is_dir()) {
        return shelf.join(open_rollback::ROLLBACK_DIR);
    }
    let existing = [DATABASE, renew::NEW_DATABASE]
        .map(|name| shelf.join(name))
        .into_iter()
        .find(|path| path.is_dir());
    existing.unwrap_or_else(|| shelf.join(DATABASE))
}

/// Checks the metadata that determines the live files: the identity, the directory listing, CURRENT and the manifest.
pub(crate) fn check_metadata(config: &ShelfConfig) -> Examination {
    let database = current_database(config.database_dir());
    let mut examination = Examination::default();
    examination.record(IDENTITY_STEP, check_identity(config));
    let names = check_listing(&database);
    examination.record(
        format!("list {DATABASE} twice"),
        names.as_ref().map(drop).map_err(|failure| StepError {
            class: failure.class,
            detail: failure.detail.clone(),
        }),
    );
    examination.record(
        format!("read {DATABASE}/{CURRENT} twice"),
        check_reads_agree(&database.join(CURRENT)),
    );
    examination.record(
        format!("read {DATABASE}/MANIFEST twice"),
        check_manifest(&database, &names.unwrap_or_default()),
    );
    examination
}

fn check_identity(config: &ShelfConfig) -> Result<(), StepError> {
    let label = ShelfLabel::new(&config.name, config.epoch);
    check_reads_agree(&identity::path(&config.dir))?;
    config.check(&label)?;
    fast_disk::check(config, &label)?;
    Ok(())
}

/// Like [`check_metadata`], but returns the first problem as an error.
pub(crate) fn require_intact_metadata(config: &ShelfConfig) -> Result<(), ShelfError> {
    let examination = check_metadata(config);
    let failure = examination
        .findings
        .iter()
        .find_map(|finding| Some((finding, finding.class()?)));
    let Some((finding, class)) = failure else { return Ok(()) };
    let label = ShelfLabel::new(&config.name, config.epoch);
    Err(ShelfError::new(&label, class, "examine shelf", finding))
}

/// Lists a directory twice. Both listings must agree and include CURRENT.
fn check_listing(database: &Path) -> Result<Vec<String>, StepError> {
    let names = database_files::list_twice(database)?;
    if !names.iter().any(|name| name == CURRENT) {
        return Err(StepError::link(format!(
            "the listing has {} files, but no {CURRENT}",
            names.len()
        )));
    }
    Ok(names)
}

/// Checks that the manifest that CURRENT names is listed, and that two reads of it agree.
fn check_manifest(database: &Path, names: &[String]) -> Result<(), StepError> {
    let current = disk_bytes::read(&database.join(CURRENT))?;
    if current != disk_bytes::read(&database.join(CURRENT))? {
        return Err(StepError::link(format!("two readings of {CURRENT} differ")));
    }
    let current = String::from_utf8_lossy(&current);
    let name = current.trim_end();
    if names.iter().any(|listed| listed == name) {
        return check_reads_agree(&database.join(name));
    }
    // Both CURRENT and the listing were read twice with the same result, so one of them is damaged.
    Err(StepError {
        class: ErrorClass::Medium,
        detail: format!("{CURRENT} names {name:?}, which does not exist"),
    })
}

/// The write-ahead logs that appear in the listing of a database.
fn list_logs(database: &Path) -> Vec<String> {
    let mut names = database_files::list(database).unwrap_or_default();
    names.retain(|name| Kind::Log.number(name).is_some());
    names
}

fn check_reads_agree(path: &Path) -> Result<(), StepError> {
    // Unsynced data would be read from the page cache both times.
    crashsafe::sync_file(path)?;
    if disk_bytes::digest(path)? == disk_bytes::digest(path)? {
        Ok(())
    } else {
        Err(StepError::link("two readings differ"))
    }
}

/// Writes unique bytes and checks that they read back.
fn check_write_read_back(dir: &Path, file: &str) -> Result<(), StepError> {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    let mut written = vec![0; PROBE_BYTES];
    let seed = now.unwrap_or_default().as_nanos().to_le_bytes();
    blake3::Hasher::new().update(&seed).finalize_xof().fill(&mut written);
    crashsafe::write_file(dir, file, &written)?;
    let (read_hash, _) = disk_bytes::digest(&dir.join(file))?;
    crashsafe::remove_file(dir, file)?;
    if read_hash == blake3::hash(&written) {
        Ok(())
    } else {
        Err(StepError::link("the bytes read back differ from those written"))
    }
}
