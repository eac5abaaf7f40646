//! The result of a successful command: the contents of its tagged OK.

use imap_wire::response::{Capabilities, Code, MailboxObjectId};
use mail_model::{ModSeq, Rights, Uid, UidValidity};
use mailstore::UidSet;
use mailstore::command::Copied;

use super::error::Failure;
use super::handle::{MailboxHandle, MailboxKey};

/// The result of a command.
pub(super) type CommandResult = Result<Done, Failure>;

/// The code and text of a tagged OK.
#[derive(Debug)]
pub(super) struct Done {
    pub(super) code: DoneCode,
    pub(super) text: &'static str,
    /// The mailbox whose new messages the code names.
    target: Option<MailboxKey>,
}

/// A response code that owns its data.
#[derive(Debug)]
pub(super) enum DoneCode {
    None,
    ReadOnly,
    ReadWrite,
    ExpungeIssued,
    Capability(Capabilities),
    ProxiedCapability(String),
    AppendUid(UidValidity, Vec<Uid>),
    CopyUid(CopyUid),
    Downgraded(Vec<Uid>),
    HighestModSeq(ModSeq),
    Modified(Vec<u32>),
    MailboxId(MailboxObjectId),
    LongEntries(usize),
}

/// COPYUID (RFC 4315, section 3): messages and their copies, in the same order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CopyUid {
    validity: UidValidity,
    source: Vec<Uid>,
    target: Vec<Uid>,
}

impl Done {
    /// An OK without a code.
    pub(super) const fn new(text: &'static str) -> Self {
        Self::with_code(DoneCode::None, text)
    }

    /// An OK with a code.
    pub(super) const fn with_code(code: DoneCode, text: &'static str) -> Self {
        let target = None;
        Self { code, text, target }
    }

    /// The OK of a command that has added messages to `target`. Only a client that may read it learns their UIDs (RFC 4315,
    /// section 3).
    pub(super) fn added_to(target: &MailboxHandle, code: DoneCode, text: &'static str) -> Self {
        if !target.info.rights().contains(Rights::READ) {
            return Self::new(text);
        }
        let target = Some(target.key());
        Self { code, text, target }
    }

    /// Returns the UIDs that the command added to `mailbox`, ascending.
    pub(super) fn uids_added_to(&self, mailbox: MailboxKey) -> &[Uid] {
        match &self.code {
            _ if self.target != Some(mailbox) => &[],
            DoneCode::AppendUid(_, uids) => uids,
            DoneCode::CopyUid(copy) => &copy.target,
            _ => &[],
        }
    }
}

impl DoneCode {
    /// Converts the code to the wire type.
    pub(super) fn code(&self) -> Option<Code<'_>> {
        Some(match self {
            Self::None => return None,
            Self::ReadOnly => Code::ReadOnly,
            Self::ReadWrite => Code::ReadWrite,
            Self::ExpungeIssued => Code::ExpungeIssued,
            Self::Capability(capabilities) => Code::Capability(*capabilities),
            Self::ProxiedCapability(names) => Code::ProxiedCapability(names),
            Self::AppendUid(validity, uids) => Code::AppendUid(*validity, uids),
            Self::CopyUid(copy) => copy.code(),
            Self::Downgraded(uids) => Code::Downgraded(uids),
            Self::HighestModSeq(modseq) => Code::HighestModSeq(*modseq),
            Self::Modified(numbers) => Code::Modified(numbers),
            Self::LongEntries(octets) => Code::MetadataLongEntries(*octets),
            Self::MailboxId(id) => Code::MailboxId(*id),
        })
    }
}

impl CopyUid {
    /// Builds the code from the log entries of one command. Returns `None` if no message was copied.
    pub fn new(steps: &[Copied]) -> Option<Self> {
        let validity = steps.first()?.uid_validity;
        let source: Vec<_> = steps.iter().flat_map(|step| step.source.iter()).collect();
        let ranges = steps.iter().filter_map(|step| step.target);
        let target = UidSet::from_ranges(ranges.map(|range| (range.first, range.last)));
        let target: Vec<_> = target.iter().collect();
        (!target.is_empty()).then_some(Self {
            validity,
            source,
            target,
        })
    }

    /// Converts the code to the wire type.
    pub fn code(&self) -> Code<'_> {
        Code::CopyUid(self.validity, &self.source, &self.target)
    }
}
