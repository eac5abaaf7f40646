//! The Sieve scripts of an account.

use std::collections::BTreeSet;

use delivery::filtering::reachable::entry_points;
use futures::future::BoxFuture;
use mail_model::ScriptName;
use mailstore::Account;
use mailstore::command::ScriptChange;
use mailstore::front::Freshness;
use mailstore::query::ScriptList;

use super::kind::{Event, Item, ItemKind, Person, Step, shell_word};
use crate::CallContext;
use crate::failure::ApiError;
use crate::script_outline::{Outline, Outlines, reachable, read_reachable};

pub(super) struct Scripts;

impl ItemKind for Scripts {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let account = person.mail(node);
            let list = account.scripts(Freshness::Latest).await?;
            let names = list.scripts.iter().map(|(name, _)| name.clone()).collect();
            let outlines = read_reachable(&node.delivery.filters, &account, &list, names).await?;
            let running = reachable(&outlines, &entry_points(&node.delivery.filters, &list));
            let item = |(name, outline): (&String, &Outline)| {
                let state = if list.active.as_ref() == Some(name) {
                    "active"
                } else if running.contains_key(name.as_str()) {
                    "included"
                } else {
                    "not active"
                };
                let mut parts = vec![state.to_owned()];
                parts.extend((!outline.is_valid).then(|| "invalid".to_owned()));
                parts.extend(outline.describe());
                Item::new(name, parts.join("; "))
            };
            Ok(outlines.iter().map(item).collect())
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            match event {
                Event::Leave { .. } | Event::Secure { .. } => {}
                Event::Rename { .. } | Event::Remove | Event::Erase => return Ok(Vec::new()),
            }
            let account = person.mail(node);
            let list = account.scripts(Freshness::Latest).await?;
            let roots = entry_points(&node.delivery.filters, &list);
            let outlines = read_reachable(&node.delivery.filters, &account, &list, roots.clone()).await?;
            let is_sending = |root: &String| {
                let scripts = reachable(&outlines, std::slice::from_ref(root));
                scripts.values().any(|outline| outline.sends_mail())
            };
            let (sending, others): (Vec<_>, Vec<_>) = roots.into_iter().partition(is_sending);
            let included_by_site = BTreeSet::from_iter(node.delivery.filters.included_by_site());
            let mut steps = Vec::new();
            for name in &sending {
                let reason = describe_sending(&outlines, name);
                if list.active.as_ref() == Some(name) {
                    let text = format!("deactivate the script {name:?} with all its rules, and keep it. {reason}");
                    steps.push(change(&account, text, ScriptChange::Activate(None)));
                }
                if included_by_site.contains(name) {
                    let (old, new) = (
                        ScriptName::new(name).map_err(ApiError::refused)?,
                        unused_name(&list, name)?,
                    );
                    let text = format!(
                        "rename the script {name:?}, which the site includes, to {:?}. {reason}",
                        new.as_str()
                    );
                    steps.push(change(&account, text, ScriptChange::Rename(old, new)));
                }
            }
            for (name, outline) in reachable(&outlines, &others) {
                if matches!(event, Event::Secure { .. }) {
                    let mut parts = vec![format!("the script {name:?} still runs")];
                    parts.extend(outline.describe());
                    let (facts, address) = (parts.join("; "), shell_word(&person.address()));
                    // The name is not part of the command, because a thief could have chosen one that a shell expands.
                    let text = format!(
                        "{facts}. holdfast sieve get {address} NAME shows it, and holdfast sieve deactivate {address} stops the active script"
                    );
                    steps.push(if outline.drops_mail() {
                        Step::warning(text)
                    } else {
                        Step::review(text)
                    });
                } else if outline.drops_mail() {
                    steps.push(Step::review(format!(
                        "the script {name:?} still discards or rejects some mail, which gets no reply"
                    )));
                }
            }
            Ok(steps)
        })
    }
}

/// What the scripts that `root` leads to do, if they send mail.
fn describe_sending(outlines: &Outlines, root: &str) -> String {
    let scripts = reachable(outlines, &[root.to_owned()]).into_iter();
    let sending = scripts.filter(|(_, outline)| outline.sends_mail());
    let texts = sending.map(|(name, outline)| format!("In {name:?}, {}", outline.describe().join("; ")));
    Vec::from_iter(texts).join(". ")
}

fn unused_name(list: &ScriptList, name: &str) -> Result<ScriptName, ApiError> {
    let (mut unused, mut number) = (format!("{name} (off)"), 1);
    while list.contains(&unused) {
        number += 1;
        unused = format!("{name} (off {number})");
    }
    ScriptName::new(&unused).map_err(ApiError::refused)
}

fn change<'a>(account: &Account, text: String, change: ScriptChange) -> Step<'a> {
    let account = account.clone();
    Step::change(text, async move { Ok(account.change_scripts(change, None).await?) })
}
