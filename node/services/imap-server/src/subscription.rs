//! The events that a client has subscribed to with NOTIFY.

use std::future::pending;

use cluster_directory::ShareWatch;
use futures::future::{FutureExt as _, select_all};
use imap_wire::command::Notify;
use mail_model::{MailboxId, MailboxName, ModSeq};
use mailstore::Account;
use mailstore::front::{AccountFeed, AccountWatch, FeedNotification};
use mailstore::query::MailboxInfo;

use super::prefix::Prefix;
use super::selected::UpdateMode;

/// The subscription of the last NOTIFY. The default is NOTIFY NONE.
#[derive(Default)]
pub(super) struct NotifyState {
    pub(super) request: Notify,
    /// Present if the subscription covers more than the selected mailbox.
    pub(super) watches: Option<Box<Watches>>,
}

impl NotifyState {
    /// The updates that may be sent between commands (section 6.1).
    pub(super) fn update_mode_between_commands(&self) -> UpdateMode {
        match &self.request.selected {
            Some(events) if events.is_delayed => UpdateMode::NO_EXPUNGES,
            _ => UpdateMode::ALL,
        }
    }

    /// Narrows `update_mode` to the subscribed events.
    pub(super) fn narrow(&self, update_mode: UpdateMode) -> Option<UpdateMode> {
        let flags = self.request.selected.as_ref()?.flags;
        Some(UpdateMode {
            reports_flags: flags,
            ..update_mode
        })
    }
}

/// The accounts that a NOTIFY covers.
pub(super) struct Watches {
    /// That of the personal namespace is the first.
    pub(super) accounts: Vec<AccountWatchState>,
    /// Present if accounts of others can be among them.
    pub(super) reader: Option<ReaderWatch>,
}

/// Notices what changes a reader's view of other accounts without an event of theirs.
pub(super) struct ReaderWatch {
    pub(super) shares: Box<ShareWatch>,
    /// The feed of the person's own account, which stores the subscriptions.
    pub(super) own_feed: AccountFeed,
    /// The shares or the subscriptions may have changed since the accounts were read.
    pub(super) is_stale: bool,
}

impl Watches {
    /// Waits until there may be something to report. Cancel safe.
    pub(super) async fn wait_for_event(&mut self) {
        match (&mut self.accounts[..], &mut self.reader) {
            ([own], None) => own.watch.wait_for_event().await,
            // Boxed to keep the future of other sessions small.
            (accounts, reader) => {
                let mut waits = Vec::new();
                for watched in accounts {
                    waits.push(watched.watch.wait_for_event().boxed());
                }
                if let Some(reader) = reader {
                    waits.push(reader.wait_until_stale().boxed());
                }
                select_all(waits).await;
            }
        }
    }
}

impl ReaderWatch {
    /// Sets `is_stale` if a change has arrived.
    pub(super) async fn poll(&mut self) {
        if self.shares.take_change().await {
            self.is_stale = true;
        }
        while let Some(notification) = self.own_feed.try_next() {
            self.is_stale |= may_change_subscriptions(&notification);
        }
    }

    /// Cancel safe.
    async fn wait_until_stale(&mut self) {
        while !self.is_stale {
            self.is_stale = tokio::select! {
                () = self.shares.changed() => true,
                notification = self.own_feed.next() => match notification {
                    Some(notification) => may_change_subscriptions(&notification),
                    // The node is shutting down; the session learns that from its channel.
                    None => pending().await,
                },
            };
        }
    }
}

fn may_change_subscriptions(notification: &FeedNotification) -> bool {
    match notification {
        FeedNotification::Lagged => true,
        FeedNotification::Changed(event) => event.mailboxes.is_empty() && event.metadata.is_none(),
    }
}

/// The state of one account that a NOTIFY covers.
pub(super) struct AccountWatchState {
    pub(super) account: Account,
    pub(super) prefix: Prefix,
    pub(super) watch: AccountWatch,
    /// The change made by the last command, and the account's modseq before it.
    pub(super) own_change: Option<(OwnChange, ModSeq)>,
    /// The selected mailbox's state before it changed. The client gets a STATUS for that mailbox when it deselects it, because it
    /// may have missed a change.
    pub(super) deferred_status: Option<(MailboxId, Option<MailboxInfo>)>,
}

/// A change that the client makes itself.
pub(super) enum OwnChange {
    Names,
    Subscription(MailboxName, bool),
    Entries(Option<MailboxName>),
}
