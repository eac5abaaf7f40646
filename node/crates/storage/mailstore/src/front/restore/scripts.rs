//! Restores the Sieve scripts that an account lacks. One that was overwritten comes back under another name.
//!
//! Invariant: a restore changes nothing about what happens to new mail. It activates no script, replaces none, and gives none a
//! name that another one may include. Somebody may have removed a script because it redirected the mail.

use mail_model::limits::SCRIPT_NAME_BYTES_MAX;
use mail_model::{Level, ScriptName};

use super::{RestoreSelection, with_retries};
use crate::command::ScriptChange;
use crate::front::{Account, Freshness, StoreError};
use crate::record::ObjectValue;
use crate::rejection::Rejection;

/// A script to add, with the level of its language.
pub(super) type MissingScript = (ScriptName, ObjectValue, Level);

/// A name, with the text and the level of its language.
pub type Script = (String, (Vec<u8>, Level));

/// Whether one of `scripts` may include a script with this name. It errs towards yes, and so needs no parser.
fn may_be_included(name: &str, scripts: &[Script]) -> bool {
    // A name with these characters is escaped in a script, and a variable or an encoded character may stand for any name.
    let is_plain = !name.contains(['"', '\\']);
    scripts.iter().any(|(_, (source, _))| {
        let source = String::from_utf8_lossy(source);
        source.to_ascii_lowercase().contains("include")
            && (!is_plain || source.contains(&format!("\"{name}\"")) || source.contains("${"))
    })
}

/// `name (restored)`, `name (restored 2)` and so on.
fn other_name(name: &str, number: u32) -> String {
    let suffix = match number {
        1 => " (restored)".to_owned(),
        _ => format!(" (restored {number})"),
    };
    let stem = &name[..name.floor_char_boundary(SCRIPT_NAME_BYTES_MAX - suffix.len())];
    format!("{stem}{suffix}")
}

/// The past scripts whose text the account lacks, each with the name that it gets.
pub fn missing_scripts(past: &[Script], live: &[Script], has_active: bool) -> Vec<Script> {
    let has_name = |scripts: &[Script], name: &str| scripts.iter().any(|(other, _)| other == name);
    let mut missing = Vec::new();
    for (name, source) in past {
        let keeps_name = !(has_name(live, name) || has_active && may_be_included(name, live));
        if keeps_name {
            missing.push((name.clone(), source.clone()));
        } else if live.iter().all(|(_, (other, _))| *other != source.0) {
            let is_free = |name: &String| ![past, live, &missing].iter().any(|scripts| has_name(scripts, name));
            let name = (1..=u32::MAX).map(|number| other_name(name, number)).find(is_free);
            missing.extend(name.map(|name| (name, source.clone())));
        }
    }
    missing
}

impl RestoreSelection {
    /// The number of scripts to restore.
    #[must_use]
    pub fn scripts(&self) -> u64 {
        self.scripts.len() as u64
    }
}

impl Account {
    pub(super) async fn missing_scripts(&self, backup: &Account) -> Result<Vec<MissingScript>, StoreError> {
        let ((past, _), (live, has_active)) = (backup.read_scripts().await?, self.read_scripts().await?);
        let checked = |(name, (source, level)): Script| {
            let name = ScriptName::new(&name).map_err(|_| Rejection::Malformed)?;
            Ok((name, ObjectValue(source), level))
        };
        missing_scripts(&past, &live, has_active)
            .into_iter()
            .map(checked)
            .collect()
    }

    /// All scripts, and whether one is active.
    async fn read_scripts(&self) -> Result<(Vec<Script>, bool), StoreError> {
        let (list, mut scripts) = (self.scripts(Freshness::Latest).await?, Vec::new());
        for (name, _) in &list.scripts {
            let source = self.script(name).await?;
            scripts.push((name.clone(), (source, list.language_level(name))));
        }
        Ok((scripts, list.active.is_some()))
    }

    /// Restores the scripts of a selection, and returns their names. Skips those that the account has no room for, or whose name
    /// the owner has used since. Cancel safe.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn restore_scripts(&self, selection: &RestoreSelection) -> Result<Vec<String>, StoreError> {
        let mut restored = Vec::new();
        for script in &selection.scripts {
            if with_retries(|| self.add_script(script)).await? {
                restored.push(script.0.as_str().to_owned());
            }
        }
        Ok(restored)
    }

    /// Returns whether the account has the script afterwards. Safe to retry.
    async fn add_script(&self, (name, source, level): &MissingScript) -> Result<bool, StoreError> {
        let list = self.scripts(Freshness::Latest).await?;
        if list.contains(name.as_str()) {
            return Ok(self.script(name.as_str()).await? == source.0);
        }
        if list.check_room(name, source.0.len() as u64).is_err() {
            return Ok(false);
        }
        let put = if *level < list.current_language_level() {
            ScriptChange::PutLegacy(name.clone(), source.clone())
        } else {
            ScriptChange::Put(name.clone(), source.clone())
        };
        self.change_scripts(put, Some(list.version)).await.map(|()| true)
    }
}
