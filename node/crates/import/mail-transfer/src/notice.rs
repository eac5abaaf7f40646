//! Tells the owner of an account that their Sieve script has stopped running, by a message in the INBOX.
//!
//! Invariant: the same script and reason give the same Message-ID and text, so a repeated command adds no second message. An
//! account can be searched only for both, so the notice is always in the site's language, whatever its owner chooses later.

use std::fmt;

use futures::future::BoxFuture;
use localization::Language;
use mail_message::{Notice, one_line};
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
    /// Why.
    pub reason: InactiveReason,
}

/// Why a script is not active here.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InactiveReason {
    /// It is stored now or was before, and has not been activated.
    NotActivated,
    /// The same, because it has this error.
    Invalid(String),
    /// It is not stored, for this reason.
    Refused(String),
    /// The account has another script of this name.
    NameTaken,
    /// The source has no text for it.
    NoFile,
}

/// For a report: the rest of a sentence that begins with "the script".
impl fmt::Display for InactiveReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotActivated => f.write_str("is imported, and not active"),
            Self::Invalid(error) => write!(f, "is imported, but cannot run here until it is corrected: {error}"),
            Self::Refused(error) => write!(f, "is not imported: {error}"),
            Self::NameTaken => f.write_str("is not imported, because the account has a different script of that name"),
            Self::NoFile => f.write_str("is not imported, because it is no regular file in the directory sieve"),
        }
    }
}

impl InactiveReason {
    fn sentence(&self, language: Language) -> String {
        match self {
            Self::NotActivated => language.text("mail-moved-script-inactive"),
            Self::Invalid(error) => language.format("mail-moved-script-invalid", &[("error", error.into())]),
            Self::Refused(error) => language.format("mail-moved-script-refused", &[("error", error.into())]),
            Self::NameTaken => language.text("mail-moved-script-name-taken"),
            Self::NoFile => language.text("mail-moved-script-no-file"),
        }
    }
}

impl InactiveScript {
    /// Adds the notice to the INBOX, unless the account has it already, or its owner has deleted it. `language` is the site's.
    ///
    /// # Errors
    /// If the account cannot be changed.
    pub async fn tell_owner(
        &self,
        endpoint: &dyn Endpoint,
        owner: &Address,
        language: Language,
        now: InternalDate,
    ) -> Result<(), Error> {
        let mut source = OneMessage {
            message: Message {
                entry: Entry {
                    uid: Uid::MIN,
                    flags: FlagSet::default(),
                    date: now,
                },
                uidl: None,
                bytes: self.notice(owner, language, now)?,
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

    fn notice(&self, owner: &Address, language: Language, date: InternalDate) -> Result<Vec<u8>, Error> {
        let paragraphs = [
            language.format("mail-moved-script", &[("script", one_line(&self.name).into())]),
            self.reason.sentence(language),
            language.text("mail-moved-script-advice"),
        ];
        let body = paragraphs.join("\n\n") + "\n";
        let from = Address::of("postmaster", owner.domain().clone()).ok();
        let addresses = from.zip(Mailbox::parse(&owner.quoted()));
        let (from, to) = addresses.ok_or_else(|| Error::Permanent(format!("{owner} cannot be sent a notice")))?;
        let notice = Notice {
            from: &from,
            to: &to,
            subject: &language.text("mail-moved-script-subject"),
            date,
            id: &format!("script.{}", &blake3::hash(body.as_bytes()).to_hex()[..32]),
            body: &body,
            language: language.tag(),
        };
        Ok(notice.message())
    }
}

/// An INBOX with one message.
struct OneMessage {
    message: Message,
    is_pending: bool,
}

impl Source for OneMessage {
    fn catalog(&mut self) -> BoxFuture<'_, Result<Catalog, Error>> {
        Box::pin(async move {
            let inbox = SourceFolder {
                name: vec![MailboxName::inbox().to_string()],
                special_use: None,
                view: None,
            };
            Ok(Catalog {
                folders: vec![inbox],
                ..Catalog::default()
            })
        })
    }

    fn bytes(&mut self, _: usize) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move { Ok(self.message.bytes.len() as u64) })
    }

    fn open(&mut self, _: usize, selection: Selection) -> BoxFuture<'_, Result<Option<Numbers>, Error>> {
        Box::pin(async move {
            self.is_pending = selection.contains(self.message.entry.uid);
            Ok(None)
        })
    }

    fn next(&mut self) -> BoxFuture<'_, Result<Item, Error>> {
        Box::pin(async move {
            if std::mem::take(&mut self.is_pending) {
                return Ok(Item::Message(self.message.clone()));
            }
            Ok(Item::End(Uid(Uid::MIN.0.saturating_add(1))))
        })
    }
}
