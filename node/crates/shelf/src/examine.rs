//! A look at a shelf that is not open: does it say the same twice, past every cache, and does it keep what is written?
//!
//! A lying link and a bad disk look alike from the inside of a database. Here plain files are read and compared, so that
//! the one can be told from the other (DESIGN D9); what follows from it is decided in `verdict.rs`.
//!
//! Invariants
//! - Nothing is changed but the probe, a file of its own; and nothing at all on a shelf that is not ours, or that only a newer
//!   program can read.
//! - What is missing and must be there is the link's fault until proven otherwise: an empty mount point is no damage.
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
/// That of somebody who asks: the shelf may be examined at the same time.
const PROBE_ASKED: &str = "probe-asked";
const IDENTITY: &str = "read the identity twice";
const WRITE: &str = "write, sync and read a file";

/// One step of an examination.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// What was tried, as in "read db/CURRENT twice".
    pub step: String,
    /// The trouble that it met, with the words of the system.
    pub trouble: Option<(ErrorClass, String)>,
}

impl Finding {
    /// The kind of trouble.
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

/// All steps of one look at a shelf, in their order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Examination {
    /// See [`Finding`].
    pub findings: Vec<Finding>,
}

impl Examination {
    /// What to hold of an examination that has not returned for so long that nobody waits for it.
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

    /// The first step that met trouble of this kind.
    pub(crate) fn first_of(&self, class: ErrorClass) -> Option<&Finding> {
        self.findings.iter().find(|finding| finding.class() == Some(class))
    }

    /// The steps that met trouble.
    pub(crate) fn troubled(&self) -> impl Iterator<Item = &Finding> {
        self.findings.iter().filter(|finding| finding.trouble.is_some())
    }

    /// Whether no step met trouble.
    #[must_use]
    pub fn is_fine(&self) -> bool {
        self.troubled().next().is_none()
    }

    /// Whether nothing worked at all.
    pub(crate) fn nothing_works(&self) -> bool {
        !self.findings.is_empty() && self.findings.iter().all(|finding| finding.trouble.is_some())
    }

    /// Whether this program has to leave the shelf as it is.
    fn is_not_for_us(&self) -> bool {
        let mut identity = self.findings.iter().filter(|finding| finding.step == IDENTITY);
        identity.any(|finding| matches!(finding.class(), Some(ErrorClass::Refused | ErrorClass::Newer)))
    }

    fn note(&mut self, step: impl Into<String>, outcome: Result<(), Trouble>) {
        self.findings.push(Finding {
            step: step.into(),
            trouble: outcome.err().map(|trouble| (trouble.class, trouble.detail)),
        });
    }
}

struct Trouble {
    class: ErrorClass,
    detail: String,
}

impl Trouble {
    fn link(detail: impl Into<String>) -> Self {
        Self {
            class: ErrorClass::Link,
            detail: detail.into(),
        }
    }
}

impl From<io::Error> for Trouble {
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

impl From<ShelfError> for Trouble {
    fn from(error: ShelfError) -> Self {
        Self {
            class: error.class(),
            detail: error.to_string(),
        }
    }
}

/// Looks at a shelf that is closed; again at once, where a part of it seems to be damaged, since a link that comes and goes
/// looks like that for a moment. Blocks, for ever if its disk does.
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
            other.note("look again", Err(Trouble::link("something else is wrong each time")));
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

/// Reads all that a closed shelf is opened by.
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

/// Looks at a shelf for somebody who asks, whether or not it `is_open`: then its database is left out, which changes all the
/// time. Nothing is written where there is no shelf, since that may be a bare mount point. Blocks, for ever if its disk does.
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

/// The database that the next opening uses. It has another name when something ended before its time.
fn database(shelf: &Path) -> PathBuf {
    let names = [before::BEFORE, DATABASE, renew::NEW];
    let there = names
        .map(|name| shelf.join(name))
        .into_iter()
        .find(|path| path.is_dir());
    there.unwrap_or_else(|| shelf.join(DATABASE))
}

/// Looks at what says which files count: identity, names, CURRENT, and the manifest.
pub(crate) fn look(config: &ShelfConfig) -> Examination {
    let database = database(&config.dir);
    let mut found = Examination::default();
    found.note(IDENTITY, identity_twice(config));
    let names = names_twice(&database);
    found.note(
        format!("list {DATABASE} twice"),
        names.as_ref().map(drop).map_err(|trouble| Trouble {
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

fn identity_twice(config: &ShelfConfig) -> Result<(), Trouble> {
    let label = ShelfLabel::new(&config.name, config.epoch);
    same_twice(&identity::path(&config.dir))?;
    config.check(&label)?;
    Ok(())
}

/// As [`look`], for those who go on only when all is well.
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

/// The names in a directory, which must be the same at the second look, and those of a database.
fn names_twice(database: &Path) -> Result<Vec<String>, Trouble> {
    let first = database_files::list_twice(database)?;
    if !first.iter().any(|name| name == CURRENT) {
        return Err(Trouble::link(format!(
            "{} names and no {CURRENT} among them",
            first.len()
        )));
    }
    Ok(first)
}

/// The manifest that CURRENT names has to be listed, and to say the same twice.
fn manifest(database: &Path, names: &[String]) -> Result<(), Trouble> {
    let current = disk_bytes::read(&database.join(CURRENT))?;
    if current != disk_bytes::read(&database.join(CURRENT))? {
        return Err(Trouble::link(format!("two readings of {CURRENT} differ")));
    }
    let current = String::from_utf8_lossy(&current);
    let name = current.trim_end();
    if names.iter().any(|listed| listed == name) {
        return same_twice(&database.join(name));
    }
    // Both said the same twice, so one of them is wrong.
    Err(Trouble {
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

fn same_twice(path: &Path) -> Result<(), Trouble> {
    // What is only in memory yet would be compared with itself.
    crashsafe::sync_file(path)?;
    if disk_bytes::digest(path)? == disk_bytes::digest(path)? {
        Ok(())
    } else {
        Err(Trouble::link("two readings differ"))
    }
}

/// Writes bytes that were never there before and looks whether they come back.
fn keeps(dir: &Path, file: &str) -> Result<(), Trouble> {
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
        Err(Trouble::link("other bytes came back than were written"))
    }
}
