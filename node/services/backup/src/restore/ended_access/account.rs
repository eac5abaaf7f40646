//! Ends the access that an account's own group stores: grants, calendar links, busy times, web sessions, push subscriptions, and
//! the forwarding of its filters.

use std::collections::BTreeSet;

use cluster_directory::{ChangeError, Directory, RemoveShare};
use mailstore::command::{CalendarOperation, GrantChange, GrantUpdate, PushChange, ScriptChange, WebSessionChange};
use mailstore::front::{Freshness, LostCommands, LostWrites};
use mailstore::query::ScriptList;
use mailstore::record::{BusyAudience, ObjectValue};
use mailstore::{Account, StoreError};
use sieve::{Language, Script, Settings, WrittenAction};

use super::{MergeMode, grantee_name};
use crate::one_line;

/// One account at both sites.
pub(in crate::restore) struct AccountAccess<'a> {
    pub(in crate::restore) directory: &'a Directory,
    pub(in crate::restore) past: &'a Account,
    pub(in crate::restore) live: &'a Account,
    /// What the live account has from before this log time, the past one has had too.
    pub(in crate::restore) fork_ms: u64,
    pub(in crate::restore) mode: MergeMode,
    /// Receives a description of the access that was ended.
    pub(in crate::restore) ended: &'a mut Vec<String>,
}

impl AccountAccess<'_> {
    pub(in crate::restore) async fn end(mut self, commands: &LostCommands, lost: &LostWrites) -> anyhow::Result<()> {
        Box::pin(self.end_grants(commands, lost)).await?;
        Box::pin(self.end_links()).await?;
        Box::pin(self.end_web_sessions()).await?;
        Box::pin(self.end_push()).await?;
        if commands.sets_scheduling {
            Box::pin(self.end_busy_times()).await?;
        }
        if lost.has_scripts() {
            Box::pin(self.end_forwarding()).await?;
        }
        Ok(())
    }

    async fn end_grants(&mut self, commands: &LostCommands, lost: &LostWrites) -> anyhow::Result<()> {
        let (owner, mut grantees) = (self.live.id(), BTreeSet::new());
        for grant in self.live.revoked_grants(self.past, commands, lost).await? {
            let reader = grantee_name(self.directory, owner, grant.grantee).await?;
            if self.mode == MergeMode::Apply {
                let update = GrantUpdate::of(grant.grantee, GrantChange::Remove(grant.rights));
                self.live.store_grants(grant.collection, update).await?;
                grantees.insert(grant.grantee);
            }
            let (rights, name) = (grant.rights, one_line(&grant.name));
            self.ended.push(format!("the rights {rights} of {reader} on {name}"));
        }
        // A share that exists only for its grants ends with the last one.
        for grantee in grantees {
            let left = self.live.all_stored_grants(Freshness::Latest).await?;
            if left.values().all(|grants| !grants.contains_key(&grantee)) {
                let command = RemoveShare {
                    owner,
                    grantee,
                    keeps_rights: true,
                };
                match self.directory.change(command).await {
                    // The directory rejects it for a removed account, which has no shares.
                    Ok(_) | Err(ChangeError::Rejected(_)) => {}
                    Err(error) => return Err(error.into()),
                }
            }
        }
        Ok(())
    }

    async fn end_links(&mut self) -> Result<(), StoreError> {
        let (calendars, past) = (
            self.live.calendars(),
            self.past.calendars().list(Freshness::Seen).await?,
        );
        for row in calendars.list(Freshness::Latest).await?.collections {
            for link in &row.links {
                let is_kept = past
                    .get(row.id)
                    .is_some_and(|old| old.links.iter().any(|kept| kept.hash == link.hash));
                if is_kept || link.created_ms > self.fork_ms {
                    continue;
                }
                if self.mode == MergeMode::Apply {
                    calendars
                        .run(CalendarOperation::RemoveLink(row.id, link.hash).into())
                        .await?;
                }
                self.ended.push(format!(
                    "a public link to the calendar {}",
                    one_line(&row.settings.title)
                ));
            }
        }
        Ok(())
    }

    async fn end_busy_times(&mut self) -> Result<(), StoreError> {
        let then = self.past.calendars().list(Freshness::Seen).await?.scheduling;
        let mut now = self.live.calendars().list(Freshness::Latest).await?.scheduling;
        if then.busy_audience == BusyAudience::Grantees && now.busy_audience == BusyAudience::Everyone {
            now.busy_audience = BusyAudience::Grantees;
            if self.mode == MergeMode::Apply {
                self.live
                    .calendars()
                    .run(CalendarOperation::SetScheduling(now).into())
                    .await?;
            }
            self.ended.push("the busy times for everyone".to_owned());
        }
        Ok(())
    }

    async fn end_web_sessions(&mut self) -> Result<(), StoreError> {
        let kept = self.past.web_sessions().await?;
        for (id, session) in self.live.web_sessions().await? {
            if session.created_ms > self.fork_ms || kept.iter().any(|(other, _)| *other == id) {
                continue;
            }
            if self.mode == MergeMode::Apply {
                self.live.change_web_sessions(WebSessionChange::End(id)).await?;
            }
            self.ended
                .push(format!("the web session of {}", one_line(&session.device)));
        }
        Ok(())
    }

    async fn end_push(&mut self) -> Result<(), StoreError> {
        let kept = self.past.push_subscriptions().await?;
        for (id, subscription) in self.live.push_subscriptions().await? {
            if subscription.created_ms > self.fork_ms || kept.iter().any(|(other, _)| *other == id) {
                continue;
            }
            if self.mode == MergeMode::Apply {
                self.live.change_push(id, PushChange::Remove).await?;
            }
            let device = one_line(&subscription.device_client_id);
            self.ended.push(format!("the push notifications to {device}"));
        }
        Ok(())
    }

    /// Leaves the filters alone if the owner has changed them since the promotion. No filter is copied, because an intruder may have
    /// written it.
    async fn end_forwarding(&mut self) -> Result<(), StoreError> {
        let (then, now) = (
            self.past.scripts(Freshness::Seen).await?,
            self.live.scripts(Freshness::Latest).await?,
        );
        if now.version > self.fork_ms {
            return Ok(());
        }
        let (mut changes, mut settings) = (Vec::new(), settings_of(&now));
        if let Some(forward) = settings.forward.take()
            && settings_of(&then).forward.is_none_or(|kept| kept.to != forward.to)
        {
            let text = format!("the forwarding to {}", one_line(&forward.to));
            changes.push((text, ScriptChange::SetSettings(settings.to_bytes().map(ObjectValue))));
        }
        let (kept, mut ended) = (redirects(self.past, &then).await?, redirects(self.live, &now).await?);
        ended.retain(|address| !kept.contains(address));
        if let Some(name) = now.active.filter(|_| !ended.is_empty()) {
            let addresses = one_line(&Vec::from_iter(ended).join(", "));
            let text = format!("the redirect to {addresses}, by deactivating the Sieve script {name:?}");
            changes.push((text, ScriptChange::Activate(None)));
        }
        for (text, change) in changes {
            if self.mode == MergeMode::Apply {
                self.live.change_scripts(change, None).await?;
            }
            self.ended.push(text);
        }
        Ok(())
    }
}

pub(in crate::restore) fn settings_of(list: &ScriptList) -> Settings {
    let stored = list.settings.as_ref();
    stored
        .and_then(|value| Settings::from_bytes(&value.0))
        .unwrap_or_default()
}

/// The addresses that the active script, or one that it includes, redirects to or notifies.
pub(in crate::restore) async fn redirects(
    account: &Account,
    list: &ScriptList,
) -> Result<BTreeSet<String>, StoreError> {
    let (mut addresses, mut visited) = (BTreeSet::new(), BTreeSet::new());
    let mut pending = Vec::from_iter(list.active.clone());
    while let Some(name) = pending.pop() {
        if !list.contains(&name) || !visited.insert(name.clone()) {
            continue;
        }
        let source = account.script(&name).await?;
        if let Ok(script) = Script::compile_stored(&source, Language::at(list.language_level(&name), true)) {
            pending.extend(script.personal_includes());
            for (_, action) in script.written_actions() {
                if let WrittenAction::Redirect(address) | WrittenAction::Notify(address) = action {
                    addresses.insert(address);
                }
            }
        }
    }
    Ok(addresses)
}
