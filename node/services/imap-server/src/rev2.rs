//! What `ENABLE IMAP4rev2` changes (RFC 9051, appendix E). Everything else of that revision is served to every client.
//!
//! | | where |
//! |---|---|
//! | names and headers are UTF-8 | as after `ENABLE UTF8=ACCEPT` |
//! | no RECENT and no `\Recent`; an unsolicited FETCH has the UID | `selected.rs` |
//! | SELECT answers with CLOSED and LIST, and without UNSEEN | `select.rs` |
//! | a name that was not in its normal form gets OLDNAME | here |
//! | SEARCH answers with ESEARCH | `search/mod.rs` |
//! | message/global has parts; parameters are decoded | `fetch/rev2.rs` |
//!
//! CHECK, LSUB and the other commands that the revision has dropped still work.

use imap_wire::MailboxPath;
use mailstore::query::Listing;

use super::error::Failure;
use super::list::write_listing;
use super::prefix::Prefix;
use super::session::Session;

impl Session {
    pub(super) fn enable_rev2(&mut self) {
        self.is_rev2 = true;
        self.machine.enable_utf8();
        if let Some(selected) = &mut self.selected {
            selected.enable_rev2();
        }
    }

    /// Sends the normalized name of the command's mailbox (section 6.3.9.7). The command has already succeeded, so errors here do
    /// not fail it.
    pub(super) async fn report_normalized_name(&mut self, path: &MailboxPath, spelling: Option<&str>) {
        if !self.is_rev2 || spelling.is_none() {
            return;
        }
        match Box::pin(self.listing_of(path)).await {
            Ok(listing) => write_listing(&mut self.channel.out, &listing, path, spelling, self.machine.encoding()),
            Err(failure) => tracing::debug!(?failure, "failed to report the normalized mailbox name"),
        }
    }

    /// The attributes of one name.
    pub(super) async fn listing_of(&self, path: &MailboxPath) -> Result<Listing, Failure> {
        let (account, name) = self.resolve(path).await?;
        let listing = account.listing(&name).await?;
        let listing = Prefix::of_path(self.machine.shared_root(), path).filter(listing);
        Ok(self.with_other_accounts(path, listing).await)
    }
}
