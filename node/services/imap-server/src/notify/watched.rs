//! Reports events other than those of the selected mailbox's messages, as STATUS, LIST and METADATA (RFC 5465, section 5).
//!
//! A client's own changes to names, subscriptions and metadata in its personal namespace are suppressed, unless their origin is uncertain.

use imap_wire::command::{Events, Notify, StatusItem};
use imap_wire::response::{ListAttribute, write_changed_entries, write_list};
use imap_wire::{Command, MailboxPath};
use mail_model::{MailboxId, MailboxName, ModSeq, Rights};
use mailstore::front::{Change, Freshness};
use mailstore::query::{MailboxInfo, MailboxList};

use super::super::error::Failure;
use super::super::list::{attributes, write_listing};
use super::super::selected::ChangeTracking;
use super::super::session::Session;
use crate::subscription::{AccountWatchState, OwnChange};

impl OwnChange {
    fn of(command: &Command) -> Option<Self> {
        let personal = |path: &MailboxPath| path.name().filter(|_| path.is_personal()).cloned();
        Some(match command {
            Command::Create(given, _) | Command::Delete(given) => personal(&given.name).map(|_| Self::Names)?,
            Command::Rename(rename) => personal(&rename.from.name).map(|_| Self::Names)?,
            Command::Subscribe(path) => Self::Subscription(personal(path)?, true),
            Command::Unsubscribe(path) => Self::Subscription(personal(path)?, false),
            Command::SetMetadata(command) => Self::Entries(match &command.mailbox {
                Some(path) => Some(personal(path)?),
                None => None,
            }),
            _ => return None,
        })
    }

    fn explains(&self, change: &Change, list: &MailboxList) -> bool {
        match (self, change) {
            (Self::Names, Change::Name(_) | Change::Renamed { .. } | Change::Messages { before: None, .. }) => true,
            (Self::Subscription(own_name, is_subscribed), Change::Subscription(name)) => {
                own_name == name && list.is_subscribed(name.as_str()) == *is_subscribed
            }
            (Self::Entries(own_name), Change::Entries { mailbox, .. }) => own_name == mailbox,
            _ => false,
        }
    }
}

impl AccountWatchState {
    /// The events that the client wants for one of its mailboxes.
    fn events_of(&self, request: &Notify, name: &MailboxName) -> Events {
        request.events_of(self.prefix.facts(self.watch.list(), &self.prefix.join(name)))
    }

    pub(super) fn has_pending(&self, selected: Option<MailboxId>) -> bool {
        self.own_change.is_some() || self.has_deselected_deferred_mailbox(selected)
    }

    fn has_deselected_deferred_mailbox(&self, selected: Option<MailboxId>) -> bool {
        self.deferred_status
            .as_ref()
            .is_some_and(|(id, _)| Some(*id) != selected)
    }
}

impl Session {
    /// The selected mailbox, if it is in the watched account.
    pub(super) fn selected_in(&self, watched: &AccountWatchState) -> Option<MailboxId> {
        let view = &self.selected.as_ref()?.view;
        (view.account().id() == watched.account.id()).then(|| view.mailbox())
    }

    fn personal_watch(&mut self) -> Option<&mut AccountWatchState> {
        self.notify_state.as_mut()?.watches.as_mut()?.accounts.first_mut()
    }

    /// The change that a command is about to make, if the watch will see it.
    pub(in super::super) fn expected_change(&mut self, command: &Command) -> Option<(OwnChange, ModSeq)> {
        let watch = &mut self.personal_watch()?.watch;
        OwnChange::of(command).zip(watch.idle_modseq())
    }

    /// Records that the command has made the change that [`Self::expected_change`] returned.
    pub(in super::super) fn record_own_change(&mut self, own_change: (OwnChange, ModSeq)) {
        if let Some(watched) = self.personal_watch() {
            watched.own_change = Some(own_change);
        }
    }

    /// Lists the mailboxes whose messages the client has asked for, but may not read (section 3.1).
    pub(super) async fn report_unreadable(
        &mut self,
        request: &Notify,
        watched: &AccountWatchState,
    ) -> Result<(), Failure> {
        let (prefix, list) = (&watched.prefix, watched.watch.list());
        for info in &list.mailboxes {
            if !info.no_select
                && !info.rights().contains(Rights::READ)
                && let Some(path) = prefix.path(&info.name)
                && request.events_of(prefix.facts(list, &path)).messages
            {
                let mut attributes = attributes(&prefix.listing(list, &info.name));
                attributes.push(ListAttribute::NoAccess);
                write_list(&mut self.channel.out, &attributes, &path, self.machine.encoding());
                self.channel.flush_if_full().await?;
            }
        }
        Ok(())
    }

    /// The answer to NOTIFY SET STATUS (section 3.1).
    pub(super) async fn report_initial_status(
        &mut self,
        request: &Notify,
        watched: &AccountWatchState,
    ) -> Result<(), Failure> {
        let selected = self.selected_in(watched);
        for info in &watched.watch.list().mailboxes {
            if info.no_select || Some(info.id) == selected || !info.rights().contains(Rights::READ) {
                continue;
            }
            let Ok(name) = MailboxName::new(&info.name) else {
                continue;
            };
            let events = watched.events_of(request, &name);
            if events.messages {
                let mut items = vec![StatusItem::Messages, StatusItem::UidNext, StatusItem::UidValidity];
                items.extend(events.flags.then_some(StatusItem::Unseen));
                let has_modseq = (events.flags && self.offers_condstore()) || self.tracking != ChangeTracking::Off;
                items.extend(has_modseq.then_some(StatusItem::HighestModSeq));
                self.report_status(&watched.prefix.join(&name), (&watched.account, info), &items)
                    .await?;
                self.channel.flush_if_full().await?;
            }
        }
        Ok(())
    }

    /// Reports the changes that the watch of one account finds.
    pub(super) async fn report_changes(
        &mut self,
        request: &Notify,
        watched: &mut AccountWatchState,
        freshness: Freshness,
    ) -> Result<(), Failure> {
        let own_change = watched.own_change.take();
        // The event of the client's own command may not have arrived yet.
        let freshness = if own_change.is_some() {
            Freshness::Latest
        } else {
            freshness
        };
        let mut changes = watched.watch.poll_changes(freshness).await?;
        if let Some((own_change, before)) = own_change {
            let quota_after = watched.account.quota(Freshness::Seen).await;
            // If the modseq rose by more than one, another session may have changed the same thing.
            if quota_after.is_ok_and(|quota_after| quota_after.modseq.0 == before.0 + 1) {
                changes.retain(|change| !own_change.explains(change, watched.watch.list()));
            }
        }
        let selected = self.selected_in(watched);
        if watched.has_deselected_deferred_mailbox(selected)
            && let Some((mailbox, before)) = watched.deferred_status.take()
        {
            changes.retain(
                |change| !matches!(change, Change::Messages { mailbox: other, before: Some(_) } if *other == mailbox),
            );
            changes.push(Change::Messages { mailbox, before });
        }
        for change in changes {
            match change {
                Change::Messages { mailbox, before } if Some(mailbox) == selected => {
                    watched.deferred_status.get_or_insert((mailbox, before));
                }
                change => self.report_change(request, watched, change).await?,
            }
            self.channel.flush_if_full().await?;
        }
        Ok(())
    }

    async fn report_name(&mut self, watched: &AccountWatchState, name: &MailboxName, old_name: Option<&str>) {
        let path = watched.prefix.join(name);
        let listing = watched.prefix.listing(watched.watch.list(), name.as_str());
        let listing = self.with_other_accounts(&path, listing).await;
        write_listing(
            &mut self.channel.out,
            &listing,
            &path,
            old_name,
            self.machine.encoding(),
        );
    }

    async fn report_change(
        &mut self,
        request: &Notify,
        watched: &AccountWatchState,
        change: Change,
    ) -> Result<(), Failure> {
        let (prefix, list, encoding) = (&watched.prefix, watched.watch.list(), self.machine.encoding());
        let wants_name = |name: &MailboxName| watched.events_of(request, name).names;
        match change {
            Change::Name(name) if wants_name(&name) => self.report_name(watched, &name, None).await,
            Change::Renamed {
                from,
                to,
                follows_parent,
            } if wants_name(&from) || wants_name(&to) => {
                let mut parents = from.parent().into_iter().chain(to.parent());
                if !(follows_parent && parents.any(|parent| wants_name(&parent))) {
                    let old_name = prefix.text(from.as_str());
                    self.report_name(watched, &to, Some(&old_name)).await;
                }
            }
            Change::Subscription(name) => {
                // An event group for subscribed names applies if the name is subscribed before or after the change.
                let path = prefix.join(&name);
                let mut facts = prefix.facts(list, &path);
                facts.is_subscribed = true;
                if request.events_of(facts).subscriptions {
                    self.report_name(watched, &name, None).await;
                }
            }
            Change::Entries { mailbox, names } => {
                let wants_entries = |name: &MailboxName| watched.events_of(request, name).metadata;
                if mailbox.as_ref().map_or(request.server_metadata, wants_entries) {
                    let path = mailbox.map(|name| prefix.join(&name));
                    write_changed_entries(&mut self.channel.out, path.as_ref(), &names, encoding);
                }
            }
            Change::Messages { mailbox, before } => {
                let readable = watched
                    .watch
                    .mailbox(mailbox)
                    .filter(|info| info.rights().contains(Rights::READ));
                let Some(info) = readable else {
                    return Ok(());
                };
                let Ok(name) = MailboxName::new(&info.name) else {
                    return Ok(());
                };
                let items = changed_items(watched.events_of(request, &name), self.tracking, before.as_ref(), info);
                if !items.is_empty() {
                    self.report_status(&watched.prefix.join(&name), (&watched.account, info), &items)
                        .await?;
                }
            }
            Change::Name(_) | Change::Renamed { .. } => {}
        }
        Ok(())
    }
}

/// The STATUS items for a change (sections 5.1 to 5.3). Empty if the client has not subscribed to such changes.
fn changed_items(
    events: Events,
    tracking: ChangeTracking,
    before: Option<&MailboxInfo>,
    current: &MailboxInfo,
) -> Vec<StatusItem> {
    let is_tracked = tracking != ChangeTracking::Off;
    let (messages, uid_next, unseen) =
        before.map_or((0, 1, 0), |before| (before.messages, before.uid_next, before.unseen));
    let reports_counts = events.messages && (messages, uid_next) != (current.messages, current.uid_next);
    let reports_unseen = events.flags && unseen != current.unseen;
    // Report UIDVALIDITY for a new mailbox, because another mailbox may have had the same name.
    let reports_validity = (events.flags && (is_tracked || before.is_none())) || (reports_counts && before.is_none());
    let items = [
        (StatusItem::Messages, reports_counts),
        (StatusItem::UidNext, reports_counts),
        (StatusItem::UidValidity, reports_validity),
        (StatusItem::Unseen, reports_unseen),
        (
            StatusItem::HighestModSeq,
            is_tracked && (reports_counts || events.flags),
        ),
    ];
    items
        .into_iter()
        .filter_map(|(item, is_reported)| is_reported.then_some(item))
        .collect()
}
