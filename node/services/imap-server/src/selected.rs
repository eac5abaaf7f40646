//! The selected mailbox: the view that the client has been shown, and updates from other sessions.
//!
//! Invariants
//! - The feed starts before the view is opened, so no change is missed.
//! - A failed sync is retried: `stale` stays set until one succeeds.
//! - In another account, each change of the mailbox or of the person's shares is followed by a request that needs the right to
//!   read. So the session ends once that right is lost. Other rights are shown as they were at SELECT (RFC 4314, section 5.1.1).

use bytes::BytesMut;
use cluster_directory::ShareWatch;
use imap_wire::response::{self, Code, FetchReply, Status};
use imap_wire::{Numbering, SequenceSet};
use mail_model::{FlagSet, MailboxName, ModSeq, NumberRanges, Rights, SeqNum, SystemFlags, Uid};
use mail_session::channel::Channel;
use mailbox::rows::modseqs;
use mailstore::front::{
    AccountFeed, Expunges, FeedNotification, Freshness, MailboxView, SelectMode, Update, Updates, ViewEntry,
};
use mailstore::limits::KEYWORDS_PER_MAILBOX;
use mailstore::{Account, Rejection, StoreError};
use node_base::time_zone::ClusterZone;

use super::error::{End, Failure};
use super::handle::MailboxKey;
use super::prefix::Prefix;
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
    /// Set if the client is not the owner.
    pub(super) shared: Option<Box<SharedSelection>>,
    feed: AccountFeed,
    /// The view may be out of date.
    stale: bool,
    /// Expunges may be held back.
    has_pending_expunges: bool,
    /// UIDs whose flags must be resent, because the client's copy may be wrong since its STORE.
    pending_flags: NumberRanges,
}

/// The further state for a mailbox of another account.
pub(super) struct SharedSelection {
    pub(super) prefix: Prefix,
    /// It has started before the view was opened.
    shares: Box<ShareWatch>,
    /// The right to read may have been lost since the last request.
    is_unverified: bool,
}

impl SharedSelection {
    pub(super) fn new(prefix: Prefix, shares: Box<ShareWatch>) -> Self {
        Self {
            prefix,
            shares,
            is_unverified: false,
        }
    }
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
            shared: None,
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

    pub(super) fn key(&self) -> MailboxKey {
        MailboxKey::of_view(&self.view)
    }

    /// The client's rights when the mailbox was opened.
    pub(super) fn rights(&self) -> Rights {
        self.view.selected().info.rights()
    }

    /// Whether flags or messages may be changed (RFC 4314, section 5.2).
    pub(super) fn is_writable(&self) -> bool {
        let changing = Rights::SEEN | Rights::WRITE | Rights::INSERT | Rights::REMOVE;
        self.view.mode() == SelectMode::ReadWrite && self.rights().intersects(changing)
    }

    /// For the next selection.
    pub(super) fn take_share_watch(&mut self) -> Option<Box<ShareWatch>> {
        self.shared.take().map(|shared| shared.shares)
    }

    /// Ends the session if the client has lost the right to read. Asks the store only after a change.
    pub(super) async fn verify_access(&mut self) -> Result<(), Failure> {
        let Some(shared) = &mut self.shared else { return Ok(()) };
        if Box::pin(shared.shares.take_change()).await {
            self.mark_stale();
        }
        self.drain_feed();
        if self.is_unverified() {
            let found = Box::pin(self.view.account().mailbox(self.view.mailbox(), Freshness::Seen)).await;
            found.map_err(|error| self.read_failure(error))?;
            self.mark_verified();
        }
        Ok(())
    }

    fn is_unverified(&self) -> bool {
        self.shared.as_ref().is_some_and(|shared| shared.is_unverified)
    }

    fn mark_verified(&mut self) {
        if let Some(shared) = &mut self.shared {
            shared.is_unverified = false;
        }
    }

    fn mark_stale(&mut self) {
        self.stale = true;
        if let Some(shared) = &mut self.shared {
            shared.is_unverified = true;
        }
    }

    /// Maps the error of a request that needs only the right to read.
    fn read_failure(&self, error: StoreError) -> Failure {
        match error.rejection() {
            Some(Rejection::NoSuchMailbox | Rejection::Forbidden) if self.shared.is_some() => End::NO_ACCESS.into(),
            _ => Failure::from_selected_error(error),
        }
    }

    fn drain_feed(&mut self) {
        while let Some(notification) = self.feed.try_next() {
            self.record(&notification);
        }
    }

    /// Whether updates may be pending.
    pub(super) fn has_updates(&mut self, update_mode: UpdateMode) -> bool {
        self.drain_feed();
        self.stale
            || !self.pending_flags.is_empty()
            || (self.has_pending_expunges && update_mode.expunges == Expunges::Report)
    }

    /// Records that this session changed a mailbox. If it is the selected one, the view is stale, even before the feed reports
    /// it.
    pub(super) fn mark_changed(&mut self, mailbox: MailboxKey) {
        self.stale |= mailbox == self.key();
    }

    /// Sends the flags of these messages with the next updates, even if the view finds no change in them.
    pub(super) fn queue_flags(&mut self, uids: impl Iterator<Item = Uid>) {
        let new_ranges = uids.map(|uid| uid.get()..=uid.get());
        self.pending_flags = self.pending_flags.iter().chain(new_ranges).collect();
    }

    /// Waits until updates of this mode may be pending, or the access has to be verified. Cancel safe.
    pub(super) async fn wait_for_updates(&mut self, update_mode: Option<UpdateMode>) {
        while !update_mode.is_some_and(|mode| self.has_updates(mode)) && !self.is_unverified() {
            let notification = match &mut self.shared {
                Some(shared) => Box::pin(next_notification(&mut self.feed, &mut shared.shares)).await,
                None => self.feed.next().await,
            };
            match notification {
                Some(notification) => self.record(&notification),
                // The node is shutting down; the session learns that from its channel.
                None => std::future::pending().await,
            }
        }
    }

    fn record(&mut self, notification: &FeedNotification) {
        let is_affected = match notification {
            FeedNotification::Lagged => true,
            FeedNotification::Changed(event) => {
                event.mailboxes.contains(&self.view.mailbox()) && event.modseq > self.view.synced_modseq()
            }
        };
        if is_affected {
            self.mark_stale();
        }
    }

    /// Syncs the view. The caller must send the returned updates.
    pub(super) async fn sync(&mut self, freshness: Freshness, expunges: Expunges) -> Result<Updates, Failure> {
        self.stale = true;
        let synced = self.view.sync(freshness, expunges).await;
        let updates = synced.map_err(|error| self.read_failure(error))?;
        self.mark_verified();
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
            let has_keywords = self.rights().contains(Rights::WRITE);
            flags.system = self.rights().changeable_flags();
            flags.keywords.retain(|_| has_keywords);
            (
                flags,
                has_keywords && keywords.len() < KEYWORDS_PER_MAILBOX,
                "flags that are kept",
            )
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

/// A change of the shares counts as a gap in the feed. Cancel safe.
async fn next_notification(feed: &mut AccountFeed, shares: &mut ShareWatch) -> Option<FeedNotification> {
    tokio::select! {
        notification = feed.next() => notification,
        () = shares.changed() => Some(FeedNotification::Lagged),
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
