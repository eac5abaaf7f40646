//! The result of a run: what is to be done with the message, and which line has asked for it.

use std::fmt;
use std::sync::Arc;

use mail_model::{Address, FlagSet, Mailbox, MailboxName, SEPARATOR, SpecialUse};

use crate::error::{Failure, quoted};
use crate::facts::DuplicateCheck;
use crate::mailto::Recipients;

/// The result of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// In the order of the script. A keep comes last.
    pub actions: Vec<Action>,
    /// The scripts that have failed. None of their actions is among `actions`.
    pub failures: Vec<Failure>,
    /// The commands that were skipped, such as a redirect to an invalid address. Their scripts went on.
    pub skipped: Vec<Failure>,
    /// The `duplicate` tests of the scripts that have not failed.
    pub duplicate_checks: Vec<DuplicateCheck>,
    /// What each line has done, if the caller has asked for it.
    pub log: Vec<LogLine>,
    /// The smallest [`RunOptions::steps_max`](crate::RunOptions::steps_max) with which the run gives this result.
    pub steps: u64,
}

/// A line of a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Source {
    /// The name of the script.
    pub script: Arc<str>,
    /// Whether the script belongs to the site, and not to the account.
    pub is_site: bool,
    /// Starts at 1.
    pub line: u32,
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let owner = if self.is_site { "site script" } else { "script" };
        write!(f, "{owner} {} line {}", quoted(&self.script), self.line)
    }
}

/// One step of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogLine {
    /// The command.
    pub source: Source,
    /// What it has done.
    pub text: String,
}

/// One thing to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Action {
    /// The command that asks for it; `None` for the implicit keep.
    pub source: Option<Source>,
    /// What to do.
    pub kind: ActionKind,
    /// The header with which it stores or redirects the message, if scripts had edited that by then (RFC 5293 7).
    pub header: Option<Arc<EditedHeader>>,
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let remark = self.header.as_ref().map_or("", |_| " (edited header)");
        write!(f, "{}{remark}", self.kind)
    }
}

/// The header of a message after `addheader` and `deleteheader`.
#[derive(Debug, PartialEq, Eq)]
pub struct EditedHeader {
    /// Its fields, without the trace fields of this delivery and without the empty line.
    pub bytes: Vec<u8>,
    /// How many bytes at the start of the message it replaces.
    pub replaced_bytes: usize,
    /// Whether scripts of the site have made all edits.
    pub is_of_site: bool,
}

/// What to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ActionKind {
    /// Store the message where it would go without a script, with these flags.
    ImplicitKeep(FlagSet),
    /// The same, because a script says so (RFC 5228 4.3).
    Keep(FlagSet),
    /// The `keep` of [`Language::LEGACY`](crate::Language::LEGACY): store the message in INBOX, even if it is spam.
    LegacyKeep(FlagSet),
    /// Store the message in a folder, with these flags.
    FileInto(Folder, FlagSet),
    /// Send the message on.
    Redirect(Mailbox),
    /// Cancels the implicit keep. Other actions still take place.
    Discard,
    /// Refuse the message (RFC 5429).
    Reject {
        /// The text for the sender.
        reason: String,
        /// Whether it is an `ereject`, whose text may be changed to fit the protocol.
        is_extended: bool,
    },
    /// Reply, unless the sender has had this reply lately.
    Vacation(Box<Vacation>),
    /// A vacation reply must not be sent, for this reason.
    NoReply(&'static str),
    /// Send a notification.
    Notify(Box<Notification>),
    /// A notification must not be sent, for this reason.
    NoNotification(&'static str),
    /// An edit of the header is ignored, for this reason.
    NoHeaderEdit(&'static str),
}

impl ActionKind {
    /// Whether it only says why something is not done.
    #[must_use]
    pub fn is_remark(&self) -> bool {
        matches!(self, Self::NoReply(_) | Self::NoNotification(_) | Self::NoHeaderEdit(_))
    }
}

/// A notification by mail (RFC 5436). Its texts may have line breaks and control characters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notification {
    /// At least one.
    pub recipients: Recipients,
    /// The display name and address of `:from`. The caller has to check that the account may send as that address.
    pub from: Option<(String, Address)>,
    /// The subject.
    pub subject: String,
    /// 1 is high, 2 normal, and 3 low.
    pub importance: u8,
    /// The other header fields of the URI that a notification may have.
    pub fields: Vec<(String, String)>,
    /// The text.
    pub body: String,
    /// If `subject` is the default, which the caller may translate: the subject of the message, or an empty string.
    pub default_subject_about: Option<String>,
    /// Whether `body` is the default, which the caller may translate.
    pub has_default_body: bool,
}

/// The target of `fileinto`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Folder {
    /// Its name in the script.
    pub name: MailboxName,
    /// The folder with this use comes first (RFC 8579 4).
    pub special_use: Option<SpecialUse>,
    /// Whether a missing folder is created (RFC 5490 3.2).
    pub creates: bool,
}

impl Folder {
    /// The names to look for, in order. Scripts from other servers write `INBOX.Lists.rust` for `Lists/rust`.
    #[must_use]
    pub fn spellings(name: &MailboxName) -> Vec<MailboxName> {
        let mut names = vec![name.clone()];
        let with_separators = name.as_str().replace('.', &SEPARATOR.to_string());
        for text in [name.as_str(), &with_separators] {
            let in_inbox = text
                .split_once(SEPARATOR)
                .filter(|(top, _)| top.eq_ignore_ascii_case("INBOX"));
            for text in [text].into_iter().chain(in_inbox.map(|(_, rest)| rest)) {
                names.extend(MailboxName::new(text).ok().filter(|name| !names.contains(name)));
            }
        }
        names
    }
}

/// A vacation reply (RFC 5230).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Vacation {
    /// The envelope sender of the message.
    pub to: Mailbox,
    /// The display name and address of `:from`. The caller has to check that the account may send as that address.
    pub from: Option<(String, Address)>,
    /// The address of the account that the message has named, or else its primary address.
    pub own_address: Address,
    /// The subject.
    pub subject: String,
    /// Whether neither the script nor the message has a subject. The caller may then translate `subject`.
    pub has_default_subject: bool,
    /// The text, or a MIME entity.
    pub body: String,
    /// Whether `body` is a MIME entity.
    pub is_mime: bool,
    /// Replies with the same handle count as the same reply.
    pub handle: String,
    /// The shortest time between two such replies to one sender.
    pub period_seconds: u64,
}

impl fmt::Display for ActionKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ImplicitKeep(_) => write!(f, "implicit keep")?,
            Self::Keep(_) | Self::LegacyKeep(_) => write!(f, "keep")?,
            Self::FileInto(folder, _) => write!(f, "fileinto {}", quoted(folder.name.as_str()))?,
            Self::Redirect(to) => write!(f, "redirect to <{to}>")?,
            Self::Discard => write!(f, "discard")?,
            Self::Reject { reason, .. } => write!(f, "reject {}", quoted(reason.trim()))?,
            Self::Vacation(reply) => write!(f, "vacation reply to <{}>", reply.to)?,
            Self::NoReply(reason) => write!(f, "no vacation reply: {reason}")?,
            Self::Notify(notification) => {
                let recipients = Vec::from_iter(notification.recipients.all().map(|to| format!("<{to}>")));
                write!(f, "notify {}", recipients.join(", "))?;
            }
            Self::NoNotification(reason) => write!(f, "no notification: {reason}")?,
            Self::NoHeaderEdit(reason) => write!(f, "header edit ignored: {reason}")?,
        }
        if let Self::ImplicitKeep(flags) | Self::Keep(flags) | Self::LegacyKeep(flags) | Self::FileInto(_, flags) = self
            && !flags.is_empty()
        {
            let mut names: Vec<&str> = flags.system.names().collect();
            names.extend(flags.keywords.iter().map(|keyword| keyword.as_str()));
            write!(f, " with flags {}", names.join(" "))?;
        }
        Ok(())
    }
}
