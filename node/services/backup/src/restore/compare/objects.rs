//! Compares what an account has besides mail: scripts, the account page, metadata, identities and scheduled messages.

use std::collections::{BTreeMap, BTreeSet};

use cluster_config::admin::RestoredFolder;
use mail_model::{EntryName, MailboxId};
use mailstore::front::Freshness;
use mailstore::query::{MailboxList, ScriptList};
use mailstore::record::EntryValue;
use mailstore::{Account, StoreError};
use node_base::clock::now_ms;
use sieve::Settings;

use super::mail::{or_empty, targets};
use super::{CHANGED, Comparison, Findings, NO_ROOM, Reason, Side};

const ONLY_WITH_ACCOUNT: Reason = Reason::Note("only restored with the whole account, --in-place and without --to");
const FORWARDING: Reason = Reason::Note("a restore switches on no forwarding; the owner can on the account page");
const SCHEDULED: Reason = Reason::Note("a restore sends no mail; the owner can schedule it again");

impl Comparison<'_> {
    fn reason_of_absence(&self) -> Reason {
        if self.is_whole_account() {
            NO_ROOM
        } else {
            ONLY_WITH_ACCOUNT
        }
    }

    /// Returns the present name of the script that was active, unless it is active now.
    pub(super) async fn compare_scripts(&self, findings: &mut Findings) -> Result<Option<String>, StoreError> {
        let (past, past_texts) = scripts(self.past.account).await?;
        let (live, live_texts) = scripts(self.live.account).await?;
        for (name, text) in &past_texts {
            if !live_texts.values().any(|other| other == text) {
                findings.add("Sieve script", self.reason_of_absence(), name);
            }
        }
        let [then, now] = [&past, &live].map(|list| {
            let settings = list.settings.as_ref().and_then(|value| Settings::from_bytes(&value.0));
            settings.unwrap_or_default()
        });
        if let Some(forward) = then.forward.as_ref().filter(|_| then.forward != now.forward) {
            findings.add("forwarding address", FORWARDING, &forward.to);
        }
        if then.auto_reply != now.auto_reply && then.auto_reply != sieve::AutoReply::default() {
            let reason = if self.is_whole_account() {
                CHANGED
            } else {
                ONLY_WITH_ACCOUNT
            };
            findings.add("setting", reason, "the vacation reply");
        }
        let then_active = past.active.as_ref().and_then(|name| past_texts.get(name));
        let is_that = |name: &&String| then_active.is_some() && live_texts.get(*name) == then_active;
        let name = live
            .active
            .iter()
            .chain(&past.active)
            .chain(live_texts.keys())
            .find(is_that);
        Ok(name
            .filter(|name| self.is_whole_account() && live.active.as_ref() != Some(*name))
            .cloned())
    }

    pub(super) async fn compare_metadata(
        &self,
        live: &MailboxList,
        folders: &[RestoredFolder],
        findings: &mut Findings,
    ) -> Result<(), StoreError> {
        let past = self.past.account.list(Freshness::Seen).await?;
        let mut owners = vec![("the server", None, None, self.reason_of_absence())];
        for (name, target) in targets(folders, live).into_iter().filter(|_| !self.selects_by_header()) {
            owners.extend(
                past.by_name(name)
                    .map(|info| (name, Some(info.id), Some(target), NO_ROOM)),
            );
        }
        for (owner, source, target, reason_of_absence) in owners {
            let then = entries(self.past.account, source).await?;
            if then.is_empty() {
                continue;
            }
            let now = BTreeMap::from_iter(or_empty(entries(self.live.account, target).await)?);
            for (name, value) in then {
                let reason = match now.get(&name) {
                    Some(other) if *other == value => continue,
                    Some(_) => CHANGED,
                    None => reason_of_absence,
                };
                findings.add("metadata value", reason, &format!("{} of {owner}", name.as_str()));
            }
        }
        Ok(())
    }

    pub(super) async fn compare_jmap_objects(&self, findings: &mut Findings) -> Result<(), StoreError> {
        let has_level = |side: Side<'_>| side.store.supports_change_log(side.account.group());
        if !has_level(self.past) {
            return Ok(());
        }
        let (mut identities, mut submissions) = (BTreeMap::new(), BTreeSet::new());
        if has_level(self.live) {
            identities.extend(self.live.account.identities().await?);
            submissions.extend(self.live.account.submissions().await?.into_iter().map(|(id, _)| id));
        }
        for (id, value) in self.past.account.identities().await? {
            match identities.get(&id) {
                Some(other) if *other == value => {}
                Some(_) => findings.add("JMAP identity", CHANGED, &id),
                None => findings.add("JMAP identity", self.reason_of_absence(), &id),
            }
        }
        for (id, row) in self.past.account.submissions().await? {
            if row.body().is_some() && row.send_at_ms > now_ms() && !submissions.contains(&id) {
                let due = crate::restore::job::format_exact_time(row.send_at_ms);
                findings.add("scheduled message", SCHEDULED, &format!("one for {due}"));
            }
        }
        Ok(())
    }
}

/// The list of the scripts, and their texts by name.
async fn scripts(account: &Account) -> Result<(ScriptList, BTreeMap<String, Vec<u8>>), StoreError> {
    let (list, mut texts) = (account.scripts(Freshness::Latest).await?, BTreeMap::new());
    for (name, _) in &list.scripts {
        texts.insert(name.clone(), account.script(name).await?);
    }
    Ok((list, texts))
}

/// The metadata of a mailbox, or of the server.
async fn entries(
    account: &Account,
    mailbox: Option<MailboxId>,
) -> Result<Vec<(EntryName, Option<EntryValue>)>, StoreError> {
    if !account.supports_metadata() {
        return Ok(Vec::new());
    }
    let (names, mut values) = (account.entry_names(mailbox, Freshness::Seen).await?, Vec::new());
    while values.len() < names.len() {
        values.extend(account.entry_values(mailbox, &names[values.len()..]).await?);
    }
    Ok(names.into_iter().zip(values).collect())
}
