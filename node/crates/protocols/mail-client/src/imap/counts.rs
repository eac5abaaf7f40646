//! Checks a list of messages against the numbers that the server gives in other ways: EXISTS, STATUS (RFC 3501 section 6.3.10) and
//! the quota (RFC 9208).
//!
//! The folder may change between any two commands. UIDNEXT rises by at least one for each new message, so it bounds how much of a
//! difference new mail can explain.

use mail_model::{Uid, UidValidity};
use tokio::io::{AsyncRead, AsyncWrite};

use super::command::Command;
use super::namespace::INBOX;
use super::value::Value;
use super::{FolderState, ImapClient, MessageList, RemoteFolder};
use crate::error::{ClientError, Result, has_code, unless_refused};
use crate::limits::{OLD_SERVER_LISTING_ATTEMPTS_MAX, OLD_SERVER_RECOUNTS_MAX};

/// Response codes with which a server refuses STATUS for a folder that may exist (RFC 5530).
const WITHHELD_CODES: &[&str] = &["CORRUPTION", "INUSE", "LIMIT", "NOPERM", "SERVERBUG", "UNAVAILABLE"];

/// What the server counts against the quota of INBOX. Other users or services may share that quota.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct QuotaUsage {
    /// The number of messages, if the server reports it.
    pub messages: Option<u64>,
    /// Their size in bytes, if the server reports it.
    pub bytes: Option<u64>,
    /// Whether the quota is known to count more than this user's mail.
    pub is_shared: bool,
}

/// The answer to STATUS. A server that gives none counts no messages.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct FolderStatus {
    pub(super) messages: u32,
    pub(super) uid_next: Option<Uid>,
    pub(super) uid_validity: Option<UidValidity>,
    /// Whether the server has refused for a reason other than that there is no such folder.
    pub(super) is_withheld: bool,
}

impl FolderStatus {
    /// How many more messages STATUS counts than EXAMINE, allowing for new mail between the two commands. If STATUS came first,
    /// the server hides at most that many. If it came second, the server hides at least that many.
    fn excess_over(self, state: FolderState) -> u32 {
        let uid_next = self.uid_next.unwrap_or(state.uid_next);
        let arrived = i64::from(uid_next.get()) - i64::from(state.uid_next.get());
        let excess = i64::from(self.messages) - arrived - i64::from(state.exists);
        u32::try_from(excess).unwrap_or(0)
    }
}

impl<S: AsyncRead + AsyncWrite + Unpin + Send> ImapClient<S> {
    /// Enables UIDONLY (RFC 9586) if the server also has a message limit (RFC 9738). Without it, Yahoo shows and counts only the
    /// newest part of a large folder. Call this before opening a folder.
    ///
    /// # Errors
    /// Fails if the connection fails.
    pub async fn enable_whole_folders(&mut self) -> Result<()> {
        let is_limit = |name: &String| name.to_ascii_uppercase().starts_with("MESSAGELIMIT=");
        if self.offers("UIDONLY") && self.capabilities.iter().any(is_limit) {
            unless_refused(self.run(Command::new("ENABLE").syntax("UIDONLY"), |_| Ok(())).await)?;
        }
        Ok(())
    }

    /// Opens `folder`, lists its messages, and counts those that the list lacks according to EXISTS or STATUS.
    ///
    /// # Errors
    /// As for [`Self::examine`] and [`Self::list_messages`].
    pub async fn list_folder(&mut self, folder: &RemoteFolder) -> Result<(FolderState, MessageList)> {
        let (mut state, mut list) = self.list_folder_once(folder).await?;
        // Some servers never announce what another session has expunged. Only a difference that repeats is certain.
        for _ in 1..OLD_SERVER_LISTING_ATTEMPTS_MAX {
            if list.unlisted == 0 {
                break;
            }
            let earlier = (state, list.unlisted);
            (state, list) = self.list_folder_once(folder).await?;
            if (state, list.unlisted) == earlier {
                break;
            }
        }
        Ok((state, list))
    }

    async fn list_folder_once(&mut self, folder: &RemoteFolder) -> Result<(FolderState, MessageList)> {
        self.unselect().await?;
        let before = self.status(folder).await?;
        let mut state = self.examine(folder).await?;
        let mut hidden = before.excess_over(state);
        // Only an upper bound of zero proves the folder complete. While mail comes and goes, the lower bound can be zero although
        // messages are hidden, so count again until one of the bounds decides.
        for _ in 0..OLD_SERVER_RECOUNTS_MAX {
            if hidden == 0 {
                break;
            }
            self.unselect().await?;
            let status = self.status(folder).await?;
            let at_least = status.excess_over(state);
            state = self.examine(folder).await?;
            hidden = status.excess_over(state);
            if at_least > 0 {
                hidden = hidden.min(at_least);
                break;
            }
        }
        let mut list = self.list_messages().await?;
        list.unlisted = list.unlisted.saturating_add(hidden);
        Ok((state, list))
    }

    /// A server may answer STATUS for the open folder from the session's own view, which would only repeat EXISTS. CLOSE is no
    /// substitute for UNSELECT (RFC 3691), because a faulty server could expunge.
    async fn unselect(&mut self) -> Result<()> {
        if self.offers("UNSELECT") && self.exists.take().is_some() {
            unless_refused(self.run(Command::new("UNSELECT"), |_| Ok(())).await)?;
        }
        Ok(())
    }

    pub(super) async fn status(&mut self, folder: &RemoteFolder) -> Result<FolderStatus> {
        let command = Command::new("STATUS").string(&folder.wire_name);
        let mut status = FolderStatus::default();
        let asking = self.run_for("STATUS", command.syntax("(MESSAGES UIDNEXT UIDVALIDITY)"), |data| {
            let values = data.values()?;
            let item = |name: &str| values.last()?.get(name)?.number::<u32>();
            status = FolderStatus {
                messages: item("MESSAGES").unwrap_or(0),
                uid_next: item("UIDNEXT").and_then(Uid::new),
                uid_validity: item("UIDVALIDITY").and_then(UidValidity::new),
                is_withheld: false,
            };
            Ok(())
        });
        let outcome = asking.await;
        if let Err(ClientError::Refused { text, .. }) = &outcome {
            status.is_withheld = has_code(text, WITHHELD_CODES);
        }
        unless_refused(outcome)?;
        Ok(status)
    }

    /// Reads the usage of the quota. Of several quotas, the one with the least usage is taken to be the user's own.
    ///
    /// # Errors
    /// Fails if the connection fails.
    pub async fn quota_usage(&mut self) -> Result<QuotaUsage> {
        let mut usage = QuotaUsage::default();
        if !self.offers("QUOTA") {
            return Ok(usage);
        }
        let mut has_own_root = false;
        let asking = self.run_for("QUOTA", Command::new("GETQUOTAROOT").syntax(INBOX), |data| {
            let values = data.values().unwrap_or_default();
            let resources = values.last().map(Value::items).unwrap_or_default();
            let (triples, _) = resources.as_chunks::<3>();
            let used = |name: &str| triples.iter().find(|triple| triple[0].is(name))?[1].number::<u64>();
            let bytes = used("STORAGE").map(|kibibytes| kibibytes.saturating_mul(1_024));
            // The name of a root is free text. This word is the convention in Dovecot.
            let root = String::from_utf8_lossy(values.first().and_then(Value::text).unwrap_or_default());
            has_own_root |= !resources.is_empty() && !root.split(' ').any(|word| word.eq_ignore_ascii_case("domain"));
            usage.bytes = usage.bytes.into_iter().chain(bytes).min();
            usage.messages = usage.messages.into_iter().chain(used("MESSAGE")).min();
            Ok(())
        });
        unless_refused(asking.await)?;
        // Google also counts files and photos, and Holdfast counts cards and events.
        usage.is_shared = !has_own_root || self.is_holdfast || self.offers("X-GM-EXT-1");
        Ok(usage)
    }
}
