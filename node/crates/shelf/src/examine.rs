//! Diagnoses a closed shelf. Checks that two uncached reads agree, and that written data reads back.
//!
//! From inside a database, a link that corrupts data looks the same as a bad disk. This module reads and compares plain files to
//! distinguish them (DESIGN D9). `verdict.rs` draws the conclusions.
//!
//! Invariants
//! - Only the probe file is written. Nothing is written on a shelf that belongs to another node, or that only a newer program can
//!   read.
//! - A required file that is missing counts as a link error until proven otherwise: an empty mount point is not damage.
//!
//! Must not know: RocksDB, beyond the names of its files.

use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::thread;

use crate::before;
use crate::crashsafe;
use crate::database_files::{self, CURRENT, Kind};
use crate::disk_bytes;
use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::identity::{self, DATABASE};
use crate::limits::{PROBE_BYTES, REREAD_PAUSE, REREADS_MAX};
use crate::open::ShelfConfig;
use crate::renew;

const PROBE: &str = "probe";
/// The file of a requested probe. It has its own name, since an examination may run concurrently.
const PROBE_ASKED: &str = "probe-asked";
const IDENTITY: &str = "read the identity twice";
const WRITE: &str = "write, sync and read a file";

/// One step of an examination.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// What was tried, as in "read db/CURRENT twice".
    pub step: String,
    /// The class and text of the error, if the step failed.
    pub trouble: Option<(ErrorClass, String)>,
}

impl Finding {
    /// The class of the error, if the step failed.
    #[must_use]
    pub fn class(&self) -> Option<ErrorClass> {
        self.trouble.as_ref().map(|(class, _)| *class)
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.trouble.as_ref().map_or("fine", |(_, text)| text);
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
    pub fn hanging() -> Self {
        let text = "the examination has not returned".to_owned();
        Self {
            findings: vec![Finding {
                step: "look at the shelf".to_owned(),
                trouble: Some((ErrorClass::Stalled, text)),
            }],
        }
    }

    /// The first step that failed with this class.
    pub(crate) fn first_of(&self, class: ErrorClass) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.class() == Some(class))
    }

    /// The steps that failed.
    pub(crate) fn troubled(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.trouble.is_some())
    }

    /// Whether all steps succeeded.
    #[must_use]
    pub fn is_fine(&self) -> bool {
        self.troubled().next().is_none()
    }

    /// Whether every step failed.
    pub(crate) fn nothing_works(&self) -> bool {
        !self.findings.is_empty() && self.findings.iter().all(|finding| finding.trouble.is_some())
    }

    /// Whether this program must not write to the shelf.
    fn is_not_for_us(&self) -> bool {
        let mut identity = self.findings.iter().filter(|finding| finding.step == IDENTITY);
        identity.any(|finding| matches!(finding.class(), Some(ErrorClass::Refused | ErrorClass::Newer)))
    }

    fn note(&mut self, step: impl Into<String>, outcome: Result<(), StepError>) {
        self.findings.push(Finding {
            step: step.into(),
            trouble: outcome.err().map(|trouble| (trouble.class, trouble.detail)),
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
            _ => ErrorClass::of_io(&error),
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

/// Examines a closed shelf. If part of it seems damaged, repeats the examination, since an intermittent link briefly looks the
/// same. Blocks, indefinitely if the disk hangs.
#[must_use]
pub fn examine(config: &ShelfConfig) -> Examination {
    let found = examine_once(config);
    for again in 0..REREADS_MAX {
        if found.first_of(ErrorClass::Medium).is_none() || found.nothing_works() {
            break;
        }
        thread::sleep(REREAD_PAUSE * 5_u32.pow(again));
        let mut other = examine_once(config);
        if !other.troubled().eq(found.troubled()) {
            other.note(
                "look again",
                Err(StepError::link("the errors differ between examinations")),
            );
            return other;
        }
    }
    found
}

fn examine_once(config: &ShelfConfig) -> Examination {
    let mut found = read_twice(config);
    if !found.is_not_for_us() {
        found.note(WRITE, keeps(&config.dir, PROBE));
    }
    found
}

/// Reads, twice, all files that are needed to open a closed shelf.
fn read_twice(config: &ShelfConfig) -> Examination {
    let mut found = look(config);
    let database = database(&config.dir);
    for name in logs(&database) {
        found.note(
            format!("read {DATABASE}/{name} twice"),
            same_twice(&database.join(name)),
        );
    }
    found
}

/// Probes a shelf on request. If it `is_open`, skips its database, which changes constantly. Writes nothing if the directory has
/// no shelf, since it may be a bare mount point. Blocks, indefinitely if the disk hangs.
#[must_use]
pub fn probe(config: &ShelfConfig, is_open: bool) -> Examination {
    let mut found = match is_open {
        true => Examination::default(),
        false => read_twice(config),
    };
    if is_open {
        found.note(IDENTITY, identity_twice(config));
    }
    if identity::is_there(&config.dir) && !found.is_not_for_us() {
        found.note(WRITE, keeps(&config.dir, PROBE_ASKED));
    }
    found
}

/// The database directory that the next open uses. It has another name after an interrupted open or renewal.
fn database(shelf: &Path) -> PathBuf {
    let names = [before::BEFORE, DATABASE, renew::NEW];
    let there = names
        .map(|name| shelf.join(name))
        .into_iter()
        .find(|path| path.is_dir());
    there.unwrap_or_else(|| shelf.join(DATABASE))
}

/// Checks what determines the live files: the identity, the directory listing, CURRENT and the manifest.
pub(crate) fn look(config: &ShelfConfig) -> Examination {
    let database = database(&config.dir);
    let mut found = Examination::default();
    found.note(IDENTITY, identity_twice(config));
    let names = names_twice(&database);
    found.note(
        format!("list {DATABASE} twice"),
        names.as_ref().map(drop).map_err(|trouble| StepError {
            class: trouble.class,
            detail: trouble.detail.clone(),
        }),
    );
    found.note(
        format!("read {DATABASE}/{CURRENT} twice"),
        same_twice(&database.join(CURRENT)),
    );
    found.note(
        format!("read {DATABASE}/MANIFEST twice"),
        manifest(&database, &names.unwrap_or_default()),
    );
    found
}

fn identity_twice(config: &ShelfConfig) -> Result<(), StepError> {
    let label = ShelfLabel::new(&config.name, config.epoch);
    same_twice(&identity::path(&config.dir))?;
    config.check(&label)?;
    Ok(())
}

/// Like [`check_metadata`], but returns the first problem as an error.
pub(crate) fn expect_fine(config: &ShelfConfig) -> Result<(), ShelfError> {
    let found = look(config);
    let trouble = found
        .findings
        .iter()
        .find_map(|finding| Some((finding, finding.class()?)));
    let Some((finding, class)) = trouble else { return Ok(()) };
    let label = ShelfLabel::new(&config.name, config.epoch);
    Err(ShelfError::new(&label, class, "look at shelf", finding))
}

/// Lists a directory twice. Both listings must agree and include CURRENT.
fn names_twice(database: &Path) -> Result<Vec<String>, StepError> {
    let first = database_files::list_twice(database)?;
    if !first.iter().any(|name| name == CURRENT) {
        return Err(StepError::link(format!(
            "{} names and no {CURRENT} among them",
            first.len()
        )));
    }
    Ok(first)
}

/// Checks that the manifest that CURRENT names is listed, and that two reads of it agree.
fn manifest(database: &Path, names: &[String]) -> Result<(), StepError> {
    let current = disk_bytes::read(&database.join(CURRENT))?;
    if current != disk_bytes::read(&database.join(CURRENT))? {
        return Err(StepError::link(format!("two readings of {CURRENT} differ")));
    }
    let current = String::from_utf8_lossy(&current);
    let name = current.trim_end();
    if names.iter().any(|listed| listed == name) {
        return same_twice(&database.join(name));
    }
    // Both CURRENT and the listing were read twice with the same result, so one of them is damaged.
    Err(StepError {
        class: ErrorClass::Medium,
        detail: format!("{CURRENT} names {name:?}, which is not there"),
    })
}

/// The write-ahead logs of a database, as far as they are listed.
fn logs(database: &Path) -> Vec<String> {
    let mut names = database_files::list(database).unwrap_or_default();
    names.retain(|name| Kind::Log.number(name).is_some());
    names
}

fn same_twice(path: &Path) -> Result<(), StepError> {
    // Unsynced data would be read from the page cache both times.
    crashsafe::sync_file(path)?;
    if disk_bytes::digest(path)? == disk_bytes::digest(path)? {
        Ok(())
    } else {
        Err(StepError::link("two readings differ"))
    }
}

/// Writes unique bytes and checks that they read back.
fn keeps(dir: &Path, file: &str) -> Result<(), StepError> {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    let mut written = vec![0; PROBE_BYTES];
    let seed = now.unwrap_or_default().as_nanos().to_le_bytes();
    blake3::Hasher::new().update(&seed).finalize_xof().fill(&mut written);
    crashsafe::write_file(dir, file, &written)?;
    let (read, _) = disk_bytes::digest(&dir.join(file))?;
    crashsafe::remove_file(dir, file)?;
    if read == blake3::hash(&written) {
        Ok(())
    } else {
        Err(StepError::link("the bytes read back differ from those written"))
    }
}
