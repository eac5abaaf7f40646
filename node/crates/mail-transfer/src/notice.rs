//! Tells the owner of an account that their Sieve script has stopped running, by a message in the INBOX.
//!
//! Invariant: the same script and reason give the same Message-ID and text, so a repeated command adds no second message.

use async_trait::async_trait;
use mail_message::Notice;
use mail_model::{Address, FlagSet, InternalDate, Mailbox, MailboxName, Uid};

use crate::account::Endpoint;
use crate::copy::{CopyOptions, copy};
use crate::digest::Sameness;
use crate::error::Error;
use crate::progress::Progress;
use crate::protocol::{Entry, Message, Numbers};
use crate::source::{Catalog, Item, Selection, Source, SourceFolder};

/// A Sieve script that was active on the old server, and is not active here.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InactiveScript {
    /// Its name.
    pub name: String,
    /// Why, as the rest of a sentence that begins with "the script".
    pub reason: String,
}

impl InactiveScript {
    /// Adds the notice to the INBOX, unless the account has it already, or its owner has deleted it.
    ///
    /// # Errors
    /// If the account cannot be changed.
    pub async fn tell_owner(&self, endpoint: &dyn Endpoint, owner: &Address, now: InternalDate) -> Result<(), Error> {
        let mut source = OneMessage {
            message: Message {
                entry: Entry {
                    uid: Uid::MIN,
                    flags: FlagSet::default(),
                    date: now,
                },
                uidl: None,
                bytes: self.notice(owner, now)?,
            },
            is_pending: false,
        };
        let options = CopyOptions {
            sameness: Sameness::IdAndText,
            ..CopyOptions::default()
        };
        let progress = Progress::default();
        Box::pin(copy(&mut source, endpoint, &options, &progress))
            .await
            .map(drop)
    }

    fn notice(&self, owner: &Address, date: InternalDate) -> Result<Vec<u8>, Error> {
        let Self { name, reason } = self;
        let body = format!(
            "Your mail has moved to a new server. On the old server, the filter script {name:?} was active.\n\
             It is not active here, so mail may not be sorted, forwarded or answered as before.\n\n\
             The script {reason}.\n\n\
             Correct and activate it in the filter settings of your mail client, or ask your administrator.\n"
        );
        let from = Address::of("postmaster", owner.domain().clone()).ok();
        let addresses = from.zip(Mailbox::parse(&owner.quoted()));
        let (from, to) = addresses.ok_or_else(|| Error::Permanent(format!("{owner} cannot be sent a notice")))?;
        let notice = Notice {
            from: &from,
            to: &to,
            subject: "Your mail filters are not active",
            date,
            id: &format!("script.{}", &blake3::hash(body.as_bytes()).to_hex()[..32]),
            body: &body,
        };
        Ok(notice.message())
    }
}

/// An INBOX with one message.
struct OneMessage {
    message: Message,
    is_pending: bool,
}

#[async_trait]
impl Source for OneMessage {
    async fn catalog(&mut self) -> Result<Catalog, Error> {
        let inbox = SourceFolder {
            name: vec![MailboxName::inbox().to_string()],
            special_use: None,
            view: None,
        };
        Ok(Catalog {
            folders: vec![inbox],
            ..Catalog::default()
        })
    }

    async fn bytes(&mut self, _: usize) -> Result<u64, Error> {
        Ok(self.message.bytes.len() as u64)
    }

    async fn open(&mut self, _: usize, selection: Selection) -> Result<Option<Numbers>, Error> {
        self.is_pending = selection.contains(self.message.entry.uid);
        Ok(None)
    }

    async fn next(&mut self) -> Result<Item, Error> {
        if std::mem::take(&mut self.is_pending) {
            return Ok(Item::Message(self.message.clone()));
        }
        Ok(Item::End(Uid(Uid::MIN.0.saturating_add(1))))
    }
}
