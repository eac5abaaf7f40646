//! Keeps a watch on each account that a NOTIFY covers, while shares begin and end.
//!
//! To the client, a mailbox that it may now list is created, and one that it may no longer list is deleted (RFC 5465, section 5.4).

use imap_wire::MailboxPath;
use imap_wire::command::{Coverage, Notify};
use imap_wire::response::Code;
use mailstore::front::Freshness;
use mailstore::query::Listing;
use mailstore::{Account, StoreError};

use crate::error::Failure;
use crate::limits::NOTIFIED_OWNERS_MAX;
use crate::list::write_listing;
use crate::prefix::Prefix;
use crate::session::Session;
use crate::subscription::{AccountWatchState, ReaderWatch, Watches};

const TOO_MANY_OWNERS: &str = "too many accounts are shared with you to watch them all";

async fn watch(account: Account, prefix: Prefix, request: &Notify) -> Result<AccountWatchState, StoreError> {
    let watch = account.watch(request.wants_metadata()).await?;
    Ok(AccountWatchState {
        account,
        prefix,
        watch,
        own_change: None,
        deferred_status: None,
    })
}

/// Keeps a failure of the store in `outcome`, and returns any other.
fn defer_store_error(outcome: &mut Result<(), Failure>, result: Result<(), Failure>) -> Result<(), Failure> {
    if !matches!(result, Err(Failure::Store(_))) {
        return result;
    }
    *outcome = result;
    Ok(())
}

impl Session {
    pub(super) async fn start_watches(&self, request: &Notify) -> Result<Watches, Failure> {
        let own = self.account()?;
        let root = self.machine.shared_root();
        let covers_others = self.has_shared_namespace && request.coverage(&root.path()) != Coverage::None;
        let mut reader = None;
        if covers_others || own.is_shared() {
            reader = Some(ReaderWatch {
                shares: self.watch_shares()?,
                own_feed: own.own_account().subscribe_changes(),
                is_stale: false,
            });
        }
        let mut accounts = vec![watch(own.clone(), Prefix::personal(root), request).await?];
        for (prefix, account) in self.covered_accounts(request).await? {
            accounts.push(watch(account, prefix, request).await?);
        }
        Ok(Watches { accounts, reader })
    }

    /// The other accounts that `request` covers now.
    async fn covered_accounts(&self, request: &Notify) -> Result<Vec<(Prefix, Account)>, Failure> {
        let coverage = |level: &MailboxPath| request.coverage(level);
        let root = request.shared_root(self.machine.shared_root());
        let owners = self.other_accounts(&root, &coverage).await?;
        if owners.len() > NOTIFIED_OWNERS_MAX {
            return Err(Failure::no(Code::NotificationOverflow, TOO_MANY_OWNERS));
        }
        Ok(owners)
    }

    /// Reports the changes that the watches find, if there are any watches.
    pub(crate) async fn report_watched(&mut self, freshness: Freshness) -> Result<(), Failure> {
        let Some(mut state) = self.notify_state.take() else {
            return Ok(());
        };
        let reported = match &mut state.watches {
            // Boxed to keep the future of other sessions small.
            Some(watches) => Box::pin(self.report_accounts(&state.request, watches, freshness)).await,
            None => Ok(()),
        };
        self.notify_state = Some(state);
        if matches!(reported, Err(Failure::No(Some(Code::NotificationOverflow), _))) {
            self.end_notifications(TOO_MANY_OWNERS);
            return Ok(());
        }
        reported
    }

    async fn report_accounts(
        &mut self,
        request: &Notify,
        Watches { accounts, reader }: &mut Watches,
        freshness: Freshness,
    ) -> Result<(), Failure> {
        let mut is_stale = false;
        if let Some(reader) = reader {
            reader.poll().await;
            is_stale = reader.is_stale;
        }
        let (mut outcome, mut index) = (Ok(()), 0);
        // One group that does not answer must not keep back the events of the others.
        while let Some(watched) = accounts.get_mut(index) {
            if is_stale {
                watched.watch.reread_for_reader();
            }
            let has_news = watched.watch.idle_modseq().is_none() || watched.has_pending(self.selected_in(watched));
            if has_news || is_stale || freshness == Freshness::Latest {
                defer_store_error(&mut outcome, self.report_changes(request, watched, freshness).await)?;
            }
            if index == 0 && is_stale {
                self.channel.flush().await?;
                defer_store_error(&mut outcome, self.follow_shares(request, accounts).await)?;
            }
            index += 1;
        }
        if let Some(reader) = reader {
            reader.is_stale &= outcome.is_err();
        }
        outcome
    }

    /// Ends and starts watches, so that there is one for each covered account. An owner with a new address counts as another.
    async fn follow_shares(&mut self, request: &Notify, accounts: &mut Vec<AccountWatchState>) -> Result<(), Failure> {
        let mut added = self.covered_accounts(request).await?;
        for watched in std::mem::take(accounts) {
            let is_same = |(prefix, account): &(Prefix, Account)| {
                *prefix == watched.prefix && account.id() == watched.account.id()
            };
            match added.iter().position(is_same) {
                Some(index) => drop(added.remove(index)),
                None if watched.prefix.level().is_none() => {}
                None => {
                    self.write_all_names(request, &watched, false);
                    continue;
                }
            }
            accounts.push(watched);
        }
        for (prefix, account) in added {
            let watched = watch(account, prefix, request).await?;
            self.write_all_names(request, &watched, true);
            accounts.push(watched);
            self.channel.flush_if_full().await?;
        }
        Ok(())
    }

    /// Reports every mailbox of an account as created or as deleted.
    fn write_all_names(&mut self, request: &Notify, watched: &AccountWatchState, exists: bool) {
        let (prefix, list) = (&watched.prefix, watched.watch.list());
        for info in &list.mailboxes {
            if let Some(path) = prefix.path(&info.name)
                && request.events_of(prefix.facts(list, &path)).names
            {
                let listing = if exists {
                    prefix.listing(list, &info.name)
                } else {
                    Listing::default()
                };
                write_listing(&mut self.channel.out, &listing, &path, None, self.machine.encoding());
            }
        }
    }
}
