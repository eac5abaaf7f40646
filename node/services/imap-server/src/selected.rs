//! The selected mailbox: the view that the client has been shown, and updates from other sessions.
//!
//! Invariants
//! - The feed starts before the view is opened, so no change is missed.
//! - A failed sync is retried: `stale` stays set until one succeeds.

use bytes::BytesMut;
use imap_wire::response::{self, Code, FetchReply, Status};
use imap_wire::{Numbering, SequenceSet};
use mail_model::{FlagSet, MailboxId, MailboxName, ModSeq, NumberRanges, SeqNum, SystemFlags, Uid};
use mail_session::channel::Channel;
use mailbox::rows::modseqs;
use mailstore::Account;
use mailstore::front::{
    AccountFeed, Expunges, FeedNotification, Freshness, MailboxView, SelectMode, Update, Updates, ViewEntry,
};
use mailstore::limits::KEYWORDS_PER_MAILBOX;
use node_base::time_zone::ClusterZone;

use super::error::{End, Failure};
use super::selection::{numbers, positions_in, ranges_of, seq_at};

/// The change-tracking extension that the client has enabled. It never decreases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ChangeTracking {
    /// Neither CONDSTORE nor QRESYNC.
    Off,
    /// CONDSTORE: new flags come with UID and MODSEQ.
    Condstore,
    /// QRESYNC: like CONDSTORE, and VANISHED replaces EXPUNGE.
    Qresync,
}

/// A session's state for its selected mailbox.
pub(super) struct Selected {
    pub(super) view: MailboxView,
    /// How changes are reported to the client.
    pub(super) tracking: ChangeTracking,
    /// Whether the client has enabled IMAP4rev2.
    pub(super) is_rev2: bool,
    /// Whether every FETCH of changed flags has the UID.
    pub(super) always_sends_uid: bool,
    /// Messages from this UID on are new for NOTIFY.
    pub(super) unfetched_from: u64,
    /// The UIDs of `$`. Those that are no longer in the view are ignored.
    pub(super) saved: NumberRanges,
    /// The time zone for SAVEDATE and WITHIN.
    pub(super) zone: ClusterZone,
    feed: AccountFeed,
    /// The view may be out of date.
    stale: bool,
    /// Expunges may be held back.
    has_pending_expunges: bool,
    /// UIDs whose flags must be resent, because the client's copy may be wrong since its STORE.
    pending_flags: NumberRanges,
}

/// Which updates may be sent, and in what form.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct UpdateMode {
    pub(super) expunges: Expunges,
    /// Whether FETCH has the UID, as in answers to UID commands (RFC 3501, section 6.4.8).
    pub(super) includes_uid: bool,
    /// Whether flag changes are reported.
    pub(super) reports_flags: bool,
}

impl UpdateMode {
    /// All updates.
    pub(super) const ALL: Self = Self {
        expunges: Expunges::Report,
        includes_uid: false,
        reports_flags: true,
    };
    /// All updates except expunges.
    pub(super) const NO_EXPUNGES: Self = Self {
        expunges: Expunges::HoldBack,
        includes_uid: false,
        reports_flags: true,
    };
    /// All updates, with the UID in each FETCH.
    pub(super) const ALL_BY_UID: Self = Self {
        expunges: Expunges::Report,
        includes_uid: true,
        reports_flags: true,
    };

    /// During FETCH, STORE and SEARCH, or their forms with UID (RFC 3501, section 7.4.1).
    pub(super) fn during(numbering: Numbering) -> Self {
        match numbering {
            Numbering::Sequence => Self::NO_EXPUNGES,
            Numbering::Uid => Self::ALL_BY_UID,
        }
    }
}

impl Selected {
    /// The positions in `view.entries()` of the messages in `set`. In an empty mailbox, `1:*`, which many clients send
    /// unconditionally, matches nothing.
    pub(super) fn positions(&self, numbering: Numbering, set: &SequenceSet) -> Result<Vec<usize>, Failure> {
        let view = &self.view;
        if numbering == Numbering::Sequence && !set.is_within(view.exists()) && !set.needs_no_count() {
            return Err(Failure::Bad("there is no message of such a number"));
        }
        Ok(positions_in(view.entries(), numbering, &self.ranges(numbering, set)))
    }

    /// The numbers in `set`, with `*` resolved. `$` means the same messages in either numbering (RFC 5182, section 2.1).
    pub(super) fn ranges(&self, numbering: Numbering, set: &SequenceSet) -> NumberRanges {
        let Self { view, saved, .. } = self;
        match numbering {
            Numbering::Uid if set.is_saved() => saved.clone(),
            Numbering::Sequence if set.is_saved() => {
                let positions = positions_in(view.entries(), Numbering::Uid, saved);
                ranges_of(numbers(view, numbering, &positions))
            }
            Numbering::Sequence => set.resolve(view.exists()),
            Numbering::Uid => set.resolve(view.entries().last().map_or(0, |last| last.uid.get())),
        }
    }

    /// Opens a mailbox.
    pub(super) async fn open(
        account: &Account,
        name: MailboxName,
        mode: SelectMode,
        zone: ClusterZone,
        is_rev2: bool,
    ) -> Result<Self, Failure> {
        let feed = account.subscribe_changes();
        let view = if is_rev2 {
            account.select_without_recent(name, mode).await?
        } else {
            account.select(name, mode).await?
        };
        Ok(Self {
            unfetched_from: view.uid_next(),
            view,
            tracking: ChangeTracking::Off,
            is_rev2,
            always_sends_uid: is_rev2,
            saved: NumberRanges::default(),
            zone,
            feed,
            stale: false,
            has_pending_expunges: false,
            pending_flags: NumberRanges::default(),
        })
    }

    pub(super) fn enable_rev2(&mut self) {
        (self.is_rev2, self.always_sends_uid) = (true, true);
        self.view.disable_recent();
    }

    pub(super) fn set_tracking(&mut self, tracking: ChangeTracking) {
        self.tracking = tracking;
        if tracking != ChangeTracking::Off {
            self.view.report_modseqs();
        }
    }

    /// Whether flags and messages may be changed.
    pub(super) fn is_writable(&self) -> bool {
        self.view.mode() == SelectMode::ReadWrite
    }

    /// Whether updates may be pending.
    pub(super) fn has_updates(&mut self, update_mode: UpdateMode) -> bool {
        while let Some(notification) = self.feed.try_next() {
            self.stale |= self.is_affected_by(&notification);
        }
        self.stale
            || !self.pending_flags.is_empty()
            || (self.has_pending_expunges && update_mode.expunges == Expunges::Report)
    }

    /// Records that this session changed a mailbox. If it is the selected one, the view is stale, even before the feed reports
    /// it.
    pub(super) fn mark_changed(&mut self, mailbox: MailboxId) {
        self.stale |= mailbox == self.view.mailbox();
    }

    /// Sends the flags of these messages with the next updates, even if the view finds no change in them.
    pub(super) fn queue_flags(&mut self, uids: impl Iterator<Item = Uid>) {
        let new_ranges = uids.map(|uid| uid.get()..=uid.get());
        self.pending_flags = self.pending_flags.iter().chain(new_ranges).collect();
    }

    /// Waits until updates may be pending. Cancel safe.
    pub(super) async fn wait_for_updates(&mut self, update_mode: UpdateMode) {
        while !self.has_updates(update_mode) {
            match self.feed.next().await {
                Some(notification) => self.stale |= self.is_affected_by(&notification),
                // The node is shutting down; the session learns that from its channel.
                None => std::future::pending().await,
            }
        }
    }

    fn is_affected_by(&self, notification: &FeedNotification) -> bool {
        match notification {
            FeedNotification::Lagged => true,
            FeedNotification::Changed(event) => {
                event.mailboxes.contains(&self.view.mailbox()) && event.modseq > self.view.synced_modseq()
            }
        }
    }

    /// Syncs the view. The caller must send the returned updates.
    pub(super) async fn sync(&mut self, freshness: Freshness, expunges: Expunges) -> Result<Updates, Failure> {
        self.stale = true;
        let updates = self
            .view
            .sync(freshness, expunges)
            .await
            .map_err(Failure::from_selected_error)?;
        self.stale = false;
        self.has_pending_expunges = expunges == Expunges::HoldBack;
        Ok(updates)
    }

    /// Syncs the view and sends the updates.
    pub(super) async fn report_updates(
        &mut self,
        channel: &mut Channel,
        freshness: Freshness,
        update_mode: UpdateMode,
    ) -> Result<(), Failure> {
        let updates = self.sync(freshness, update_mode.expunges).await?;
        // Boxed to keep an idle session's future small.
        Box::pin(self.send(channel, &updates, update_mode)).await?;
        if !self.pending_flags.is_empty() {
            Box::pin(self.send_pending_flags(channel, update_mode.includes_uid)).await?;
        }
        Ok(())
    }

    async fn send_pending_flags(&mut self, channel: &mut Channel, includes_uid: bool) -> Result<(), Failure> {
        let positions = positions_in(self.view.entries(), Numbering::Uid, &self.pending_flags);
        if self.tracking == ChangeTracking::Off {
            for position in positions {
                self.write_flags_of(&mut channel.out, seq_at(position), includes_uid, None);
                channel.flush_if_full().await?;
            }
        } else {
            self.send_flags_with_modseqs(channel, &positions).await?;
        }
        self.pending_flags = NumberRanges::default();
        Ok(())
    }

    /// Sends FETCH responses with the flags and MODSEQ at the ascending `positions`, for a CONDSTORE client.
    pub(super) async fn send_flags_with_modseqs(
        &self,
        channel: &mut Channel,
        positions: &[usize],
    ) -> Result<(), Failure> {
        for (position, modseq) in modseqs(&self.view, positions)
            .await
            .map_err(Failure::from_selected_error)?
        {
            self.write_flags_of(&mut channel.out, seq_at(position), true, Some(modseq));
            channel.flush_if_full().await?;
        }
        Ok(())
    }

    /// Writes updates, and sends them whenever the buffer is full.
    pub(super) async fn send(
        &self,
        channel: &mut Channel,
        updates: &Updates,
        update_mode: UpdateMode,
    ) -> Result<(), Failure> {
        if self.tracking == ChangeTracking::Qresync {
            send_vanished(channel, false, &ranges_of(updates.vanished().map(Uid::get))).await?;
        }
        for update in updates.iter() {
            match update {
                Update::Expunged(_) if self.tracking == ChangeTracking::Qresync => {}
                Update::Flags(_) if !update_mode.reports_flags => {}
                Update::Flags(seq) if self.tracking != ChangeTracking::Off => {
                    let modseq = self.view.entry(seq).and_then(|entry| updates.modseq_of(entry.uid));
                    self.write_flags_of(&mut channel.out, seq, true, modseq);
                }
                _ => self.write(&mut channel.out, &update, update_mode.includes_uid),
            }
            channel.flush_if_full().await?;
        }
        Ok(())
    }

    /// Syncs and sends updates after a command has taken effect. Updates that cannot be read now are sent later.
    pub(super) async fn try_report_updates(
        &mut self,
        channel: &mut Channel,
        update_mode: UpdateMode,
    ) -> Result<(), End> {
        self.report_updates(channel, Freshness::Seen, update_mode)
            .await
            .or_else(Failure::ignore_unless_fatal)
    }

    /// Writes one update in its RFC 3501 form.
    pub(super) fn write(&self, out: &mut BytesMut, update: &Update, includes_uid: bool) {
        match update {
            Update::Expunged(seq) => response::write_expunge(out, *seq),
            Update::Exists(messages) => response::write_exists(out, *messages),
            Update::Recent(messages) => response::write_recent(out, *messages),
            Update::Keywords => self.write_flags(out),
            Update::Flags(seq) => self.write_flags_of(out, *seq, includes_uid, None),
        }
    }

    /// Writes a FETCH response with the flags of one message.
    pub(super) fn write_flags_of(&self, out: &mut BytesMut, seq: SeqNum, includes_uid: bool, modseq: Option<ModSeq>) {
        let Some(entry) = self.view.entry(seq) else { return };
        let mut reply = FetchReply::begin(out, seq);
        if includes_uid || self.always_sends_uid {
            reply.uid(out, entry.uid);
        }
        reply.flags(out, &self.flags_of(entry), self.view.is_recent(entry.uid));
        if let Some(modseq) = modseq {
            reply.modseq(out, modseq);
        }
        reply.finish(out);
    }

    /// Writes the FLAGS and PERMANENTFLAGS responses.
    pub(super) fn write_flags(&self, out: &mut BytesMut) {
        let keywords = self.view.keywords();
        let mut flags = FlagSet::from(
            SystemFlags::WIRE_NAMES
                .iter()
                .fold(SystemFlags::NONE, |all, (flag, _)| all | *flag),
        );
        flags.keywords = keywords.to_vec();
        response::write_flags(out, &flags);
        let (flags, more, text) = if self.is_writable() {
            (flags, keywords.len() < KEYWORDS_PER_MAILBOX, "flags that are kept")
        } else {
            (FlagSet::default(), false, "nothing can be changed")
        };
        let code = Code::PermanentFlags {
            flags: &flags,
            allows_new_keywords: more,
        };
        response::write_untagged(out, Status::Ok, Some(&code), text);
    }

    /// The flags of a message, keywords by name.
    pub(super) fn flags_of(&self, entry: ViewEntry<'_>) -> FlagSet {
        let mailbox_keywords = self.view.keywords();
        FlagSet {
            system: entry.flags,
            keywords: entry
                .keywords
                .iter()
                .filter_map(|number| mailbox_keywords.get(number).cloned())
                .collect(),
        }
    }
}

/// Sends VANISHED, in as many lines as it takes.
pub(super) async fn send_vanished(channel: &mut Channel, earlier: bool, uids: &NumberRanges) -> Result<(), Failure> {
    let mut ranges = uids.iter();
    while response::write_vanished(&mut channel.out, earlier, &mut ranges) {
        channel.flush_if_full().await?;
    }
    Ok(())
}
