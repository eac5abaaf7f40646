//! What the Sieve scripts of an account can do, as far as their text tells.

use std::collections::{BTreeMap, BTreeSet};

use backup::one_line;
use delivery::filtering::Filters;
use mailstore::Account;
use mailstore::query::ScriptList;
use sieve::{Script, WrittenAction};

use crate::failure::ApiError;
use crate::limits::SCRIPT_ACTIONS_SHOWN_MAX;

/// The actions and includes of one script. An invalid script has none, because it does not run.
#[derive(Default)]
pub struct Outline {
    /// Whether the script compiles.
    pub is_valid: bool,
    /// Each action with its line.
    actions: Vec<(u32, WrittenAction)>,
    includes: Vec<String>,
}

/// Outlines by the name of their script.
pub type Outlines = BTreeMap<String, Outline>;

impl Outline {
    /// The outline of a script. `None` stands for a script that does not compile.
    pub fn of(script: Option<Script>) -> Self {
        let outline = |script: Script| Self {
            is_valid: true,
            actions: script.written_actions(),
            includes: script.personal_includes(),
        };
        script.map(outline).unwrap_or_default()
    }

    /// Whether the script redirects mail, or sends a notification or a vacation reply.
    pub fn sends_mail(&self) -> bool {
        self.actions.iter().any(|(_, action)| is_sending(action))
    }

    /// Whether the script discards or rejects mail.
    pub(super) fn drops_mail(&self) -> bool {
        let mut actions = self.actions.iter();
        actions.any(|(_, action)| matches!(action, WrittenAction::Discard | WrittenAction::Reject))
    }

    /// Its includes and actions in words. Those that send mail come first, so that many others cannot hide them.
    pub fn describe(&self) -> Vec<String> {
        let mut actions = Vec::from_iter(&self.actions);
        actions.sort_by_key(|(_, action)| !is_sending(action));
        let actions = actions.into_iter().map(|(line, action)| match action {
            WrittenAction::Redirect(address) => format!("line {line} redirects to {}", one_line(address)),
            WrittenAction::Notify(address) => format!("line {line} sends notifications to {}", one_line(address)),
            WrittenAction::Vacation => format!("line {line} sends a vacation reply"),
            WrittenAction::Reject => format!("line {line} rejects mail"),
            WrittenAction::Discard => format!("line {line} discards mail"),
            WrittenAction::FileInto(folder) => format!("line {line} files into {:?}", one_line(folder)),
        });
        let includes = self.includes.iter().map(|name| format!("includes {name:?}"));
        let mut parts = Vec::from_iter(actions.chain(includes).take(SCRIPT_ACTIONS_SHOWN_MAX));
        let more = self.actions.len() + self.includes.len() - parts.len();
        parts.extend((more > 0).then(|| format!("and {more} more")));
        parts
    }
}

fn is_sending(action: &WrittenAction) -> bool {
    matches!(
        action,
        WrittenAction::Redirect(_) | WrittenAction::Notify(_) | WrittenAction::Vacation
    )
}

/// Reads the scripts `roots` of `list`, and all that they include.
pub(super) async fn read_reachable(
    filters: &Filters,
    account: &Account,
    list: &ScriptList,
    roots: Vec<String>,
) -> Result<Outlines, ApiError> {
    let scripts = delivery::filtering::reachable::read(filters, account, list, roots, None).await?;
    let outlines = scripts
        .into_iter()
        .map(|(name, script)| (name, Outline::of(script.compiled)));
    Ok(outlines.collect())
}

/// The scripts `roots` and all that they include, out of `outlines`.
pub fn reachable<'o>(outlines: &'o Outlines, roots: &[String]) -> BTreeMap<&'o str, &'o Outline> {
    let (mut found, mut pending) = (BTreeMap::new(), Vec::from_iter(roots.iter().map(String::as_str)));
    while let Some(name) = pending.pop() {
        if let Some((name, outline)) = outlines.get_key_value(name)
            && found.insert(name.as_str(), outline).is_none()
        {
            pending.extend(outline.includes.iter().map(String::as_str));
        }
    }
    found
}

/// The distinct addresses that these scripts redirect to or notify. A long list ends with the number of the others.
pub fn redirect_targets<'o>(outlines: impl Iterator<Item = &'o Outline>) -> Vec<String> {
    let targets = outlines
        .flat_map(|outline| &outline.actions)
        .filter_map(|(_, action)| match action {
            WrittenAction::Redirect(address) | WrittenAction::Notify(address) => Some(one_line(address)),
            _ => None,
        });
    let mut targets = Vec::from_iter(BTreeSet::from_iter(targets));
    let more = targets.len().saturating_sub(SCRIPT_ACTIONS_SHOWN_MAX);
    targets.truncate(SCRIPT_ACTIONS_SHOWN_MAX);
    targets.extend((more > 0).then(|| format!("and {more} more")));
    targets
}
