//! Brings Sieve scripts into an account, from files or from a ManageSieve server.
//!
//! Invariant: no script of the account is replaced, and its active script stays active.

use std::collections::BTreeMap;

use futures::future::BoxFuture;

use crate::error::Error;
use crate::notice::{InactiveReason, InactiveScript};
use crate::report::Report;
use crate::source::Problem;

/// How a comparison's line on a script that does not run here begins. The tool recognizes it by this text.
pub const ACTIVE_SCRIPT: &str = "the active Sieve script";

/// The scripts of one person.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Scripts {
    /// The text of each script, by its name.
    pub texts: BTreeMap<String, Vec<u8>>,
    /// The name of the active script. Its text may be missing.
    pub active: Option<String>,
}

impl Scripts {
    /// The name and the text of the active script.
    #[must_use]
    pub fn active_script(&self) -> Option<(&String, &Vec<u8>)> {
        self.texts.get_key_value(self.active.as_ref()?)
    }
}

/// What a running server has said about a person's scripts.
#[derive(Clone, Debug)]
pub enum FetchedScripts {
    /// It has these.
    Found(Scripts),
    /// It has no ManageSieve, or its scripts are not wanted. This is the note for the report.
    Skipped(String),
}

impl FetchedScripts {
    /// How a note or an error begins if the scripts of a server could not be read.
    pub const NOT_COPIED: &str = "Sieve scripts are not copied";
}

/// The names of all scripts, and that of the active one.
pub type ScriptNames = (Vec<String>, Option<String>);

/// The scripts of an account: in this process for a node, over the admin API for the tool.
pub trait ScriptStore: Send + Sync {
    /// Lists the scripts.
    fn list_scripts(&self) -> BoxFuture<'_, Result<ScriptNames, Error>>;

    /// The text of a script.
    fn get_script<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<Vec<u8>, Error>>;

    /// Stores a script. [`Error::Permanent`] means that the account refuses it.
    fn put_script<'a>(&'a self, name: &'a str, script: &'a [u8], activates: bool) -> BoxFuture<'a, Result<(), Error>>;

    /// Why a script cannot run here, if so.
    fn script_error<'a>(&'a self, script: &'a [u8]) -> BoxFuture<'a, Result<Option<String>, Error>>;
}

/// What has become of the scripts of one person.
#[derive(Debug, Default)]
pub struct ImportedScripts {
    notes: Vec<String>,
    /// The script that was active, if it is not active now.
    pub inactive: Option<InactiveScript>,
}

impl ImportedScripts {
    /// Adds the notes to a report, and counts the inactive script as missing. Returns that script, whose owner should be told.
    pub fn add_to(self, report: &mut Report) -> Option<InactiveScript> {
        self.notes.into_iter().for_each(|note| report.note(note));
        let script = self.inactive?;
        let text = format!("the active Sieve script {:?} {}", script.name, script.reason);
        report.record(Problem::Missing(text));
        Some(script)
    }
}

/// What has become of one script.
enum Outcome {
    /// It is active, and was stored now.
    Activated,
    /// The account runs it already.
    Running,
    /// It is not active.
    Inactive(InactiveReason),
}

impl Outcome {
    /// For a script that the account has, but does not run.
    fn stored(error: Option<String>) -> Self {
        Self::Inactive(error.map_or(InactiveReason::NotActivated, InactiveReason::Invalid))
    }

    /// The rest of a sentence that begins with "the script".
    fn text(&self) -> String {
        match self {
            Self::Activated => "is imported and active".to_owned(),
            Self::Running => "is active already".to_owned(),
            Self::Inactive(reason) => reason.to_string(),
        }
    }
}

/// Stores the scripts whose names the account does not have.
///
/// # Errors
/// If the account cannot be used.
pub async fn import_scripts(
    scripts: &Scripts,
    store: &dyn ScriptStore,
    is_dry_run: bool,
) -> Result<ImportedScripts, Error> {
    let mut imported = ImportedScripts::default();
    if let Some(name) = scripts.active.clone().filter(|_| scripts.active_script().is_none()) {
        let reason = InactiveReason::NoFile;
        imported.inactive = Some(InactiveScript { name, reason });
    }
    if scripts.texts.is_empty() {
        return Ok(imported);
    }
    let (present, active_here) = store.list_scripts().await?;
    for (name, text) in &scripts.texts {
        let (was_active, error) = (scripts.active.as_ref() == Some(name), store.script_error(text).await?);
        let outcome = if present.contains(name) {
            let is_same = store.get_script(name).await? == *text;
            match error {
                _ if is_same && active_here.as_ref() == Some(name) => Outcome::Running,
                _ if !is_same => Outcome::Inactive(InactiveReason::NameTaken),
                error => Outcome::stored(error),
            }
        } else {
            let activates = was_active && active_here.is_none() && error.is_none();
            let stored = if is_dry_run {
                Ok(())
            } else {
                store.put_script(name, text, activates).await
            };
            match stored {
                Ok(()) if activates => Outcome::Activated,
                Ok(()) => Outcome::stored(error),
                Err(Error::Permanent(cause)) => Outcome::Inactive(InactiveReason::Refused(cause)),
                Err(error) => return Err(error),
            }
        };
        match outcome {
            Outcome::Inactive(reason) if was_active => {
                let name = name.clone();
                imported.inactive = Some(InactiveScript { name, reason });
            }
            outcome => imported
                .notes
                .push(format!("the Sieve script {name:?} {}", outcome.text())),
        }
    }
    Ok(imported)
}
