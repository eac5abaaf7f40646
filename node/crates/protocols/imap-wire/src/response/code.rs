//! Machine-readable response codes (RFC 3501 7.1, RFC 4315, RFC 4469, RFC 5530, RFC 7162).

use bytes::{BufMut as _, BytesMut};
use mail_model::limits::ENTRY_VALUE_BYTES_MAX;
use mail_model::{FlagSet, ModSeq, SeqNum, Uid, UidValidity};

use super::capability::{Capabilities, put_capabilities};
use super::{MailboxObjectId, put, put_flag_list, put_set};

/// The code in brackets before the text of a status reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Code<'a> {
    /// The text must be shown to the user.
    Alert,
    /// The charset is not supported. Lists the supported ones.
    BadCharset,
    /// The server's capabilities.
    Capability(Capabilities),
    /// The capabilities of the server that the session is passed to: atoms, separated by spaces.
    ProxiedCapability(&'a str),
    /// A message could not be parsed.
    Parse,
    /// The flags that the client can change permanently.
    PermanentFlags {
        /// Known flags.
        flags: &'a FlagSet,
        /// Whether to include `\*`, which allows the client to create new keywords.
        allows_new_keywords: bool,
    },
    /// The mailbox is selected read-only.
    ReadOnly,
    /// The mailbox is selected read-write.
    ReadWrite,
    /// The mailbox does not exist, but CREATE could create it.
    TryCreate,
    /// The next UID to be assigned.
    UidNext(Uid),
    /// Lets the client check whether its cached UIDs are still valid.
    UidValidity(UidValidity),
    /// The first message without `\Seen`.
    Unseen(SeqNum),
    /// The UIDs of appended messages (RFC 4315).
    AppendUid(UidValidity, &'a [Uid]),
    /// The UIDs of copied messages and of their copies, in the same order (RFC 4315).
    CopyUid(UidValidity, &'a [Uid], &'a [Uid]),
    /// The UIDs of messages that were sent in their downgraded form (RFC 6858 3).
    Downgraded(&'a [Uid]),
    /// The message or part is larger than allowed (RFC 4469).
    TooBig,
    /// A subsystem is temporarily unavailable.
    Unavailable,
    /// Authentication failed.
    AuthenticationFailed,
    /// Authentication succeeded, but the requested authorization identity is not permitted.
    AuthorizationFailed,
    /// The credentials have expired.
    Expired,
    /// The operation requires an encrypted connection.
    PrivacyRequired,
    /// The user must contact the administrator.
    ContactAdmin,
    /// Not permitted to this user.
    NoPerm,
    /// Another session is using the resource.
    InUse,
    /// Some of the messages have been expunged.
    ExpungeIssued,
    /// Stored data is damaged.
    Corruption,
    /// The server is at fault.
    ServerBug,
    /// The client is at fault.
    ClientBug,
    /// The operation can never succeed.
    Cannot,
    /// Over a limit.
    Limit,
    /// Over the quota.
    OverQuota,
    /// The mailbox cannot have this special use (RFC 6154).
    UseAttr,
    /// The target already exists.
    AlreadyExists,
    /// The target does not exist.
    NonExistent,
    /// The previously selected mailbox is now closed (RFC 7162).
    Closed,
    /// A mailbox with children cannot be deleted (RFC 5530 uses CANNOT for this case; RFC 9051 7.1 defines this code).
    HasChildren,
    /// The client has been sent every change up to this MODSEQ (RFC 7162).
    HighestModSeq(ModSeq),
    /// The sequence numbers or UIDs that failed the condition of a STORE; at least one (RFC 7162).
    Modified(&'a [u32]),
    /// The mailbox's ID, which is stable across RENAME (RFC 8474).
    MailboxId(MailboxObjectId),
    /// A transfer encoding that cannot be decoded or stored (RFC 3516).
    UnknownCte,
    /// Compression is already active (RFC 4978).
    CompressionActive,
    /// Values over MAXSIZE were omitted. Holds the size of the largest, in octets (RFC 5464).
    MetadataLongEntries(usize),
    /// A value is too large. The code includes the limit (RFC 5464).
    MetadataMaxSize,
    /// The maximum number of entries has been reached (RFC 5464).
    MetadataTooMany,
    /// NOTIFY names an unsupported event. Lists the supported ones (RFC 5465).
    BadEvent {
        /// Whether to list the METADATA events.
        metadata: bool,
    },
    /// The server has stopped sending notifications (RFC 5465).
    NotificationOverflow,
}

impl Code<'_> {
    /// The name on the wire.
    const fn name(&self) -> &'static str {
        match self {
            Self::Alert => "ALERT",
            Self::BadCharset => "BADCHARSET",
            Self::Capability(_) | Self::ProxiedCapability(_) => "CAPABILITY",
            Self::Parse => "PARSE",
            Self::PermanentFlags { .. } => "PERMANENTFLAGS",
            Self::ReadOnly => "READ-ONLY",
            Self::ReadWrite => "READ-WRITE",
            Self::TryCreate => "TRYCREATE",
            Self::UidNext(_) => "UIDNEXT",
            Self::UidValidity(_) => "UIDVALIDITY",
            Self::Unseen(_) => "UNSEEN",
            Self::AppendUid(..) => "APPENDUID",
            Self::CopyUid(..) => "COPYUID",
            Self::Downgraded(_) => "DOWNGRADED",
            Self::TooBig => "TOOBIG",
            Self::Unavailable => "UNAVAILABLE",
            Self::AuthenticationFailed => "AUTHENTICATIONFAILED",
            Self::AuthorizationFailed => "AUTHORIZATIONFAILED",
            Self::Expired => "EXPIRED",
            Self::PrivacyRequired => "PRIVACYREQUIRED",
            Self::ContactAdmin => "CONTACTADMIN",
            Self::NoPerm => "NOPERM",
            Self::InUse => "INUSE",
            Self::ExpungeIssued => "EXPUNGEISSUED",
            Self::Corruption => "CORRUPTION",
            Self::ServerBug => "SERVERBUG",
            Self::ClientBug => "CLIENTBUG",
            Self::Cannot => "CANNOT",
            Self::Limit => "LIMIT",
            Self::OverQuota => "OVERQUOTA",
            Self::UseAttr => "USEATTR",
            Self::AlreadyExists => "ALREADYEXISTS",
            Self::NonExistent => "NONEXISTENT",
            Self::Closed => "CLOSED",
            Self::HasChildren => "HASCHILDREN",
            Self::HighestModSeq(_) => "HIGHESTMODSEQ",
            Self::Modified(_) => "MODIFIED",
            Self::MailboxId(_) => "MAILBOXID",
            Self::UnknownCte => "UNKNOWN-CTE",
            Self::CompressionActive => "COMPRESSIONACTIVE",
            Self::MetadataLongEntries(_) => "METADATA LONGENTRIES",
            Self::MetadataMaxSize => "METADATA MAXSIZE",
            Self::MetadataTooMany => "METADATA TOOMANY",
            Self::BadEvent { .. } => "BADEVENT",
            Self::NotificationOverflow => "NOTIFICATIONOVERFLOW",
        }
    }

    /// Appends the code in its brackets.
    pub(super) fn write(&self, out: &mut BytesMut) {
        put(out, format_args!("[{}", self.name()));
        match self {
            Self::BadCharset => out.put_slice(b" (US-ASCII UTF-8)"),
            Self::Capability(capabilities) => put_capabilities(out, capabilities),
            Self::ProxiedCapability(names) => put(out, format_args!(" {names}")),
            Self::PermanentFlags {
                flags,
                allows_new_keywords: more,
            } => {
                out.put_u8(b' ');
                put_flag_list(out, flags, more.then_some("\\*"));
            }
            Self::UidNext(uid) => put(out, format_args!(" {uid}")),
            Self::UidValidity(validity) => put(out, format_args!(" {validity}")),
            Self::Unseen(number) => put(out, format_args!(" {number}")),
            Self::AppendUid(validity, uids) => {
                put(out, format_args!(" {validity} "));
                write_uid_set(out, uids);
            }
            Self::CopyUid(validity, from, to) => {
                put(out, format_args!(" {validity} "));
                write_uid_set(out, from);
                out.put_u8(b' ');
                write_uid_set(out, to);
            }
            Self::HighestModSeq(modseq) => put(out, format_args!(" {modseq}")),
            Self::MailboxId(id) => put(out, format_args!(" ({id})")),
            Self::MetadataLongEntries(octets) => put(out, format_args!(" {octets}")),
            Self::MetadataMaxSize => put(out, format_args!(" {ENTRY_VALUE_BYTES_MAX}")),
            Self::BadEvent { metadata } => {
                out.put_slice(b" (MessageNew MessageExpunge FlagChange MailboxName SubscriptionChange");
                if *metadata {
                    out.put_slice(b" MailboxMetadataChange ServerMetadataChange");
                }
                out.put_u8(b')');
            }
            Self::Modified(numbers) => {
                out.put_u8(b' ');
                put_set(out, numbers, u32::from);
            }
            Self::Downgraded(uids) => {
                out.put_u8(b' ');
                write_uid_set(out, uids);
            }
            _ => {}
        }
        out.put_u8(b']');
    }
}

/// Appends `uid-set` (RFC 4315) in the given order, writing consecutive ascending UIDs as ranges. The grammar has no empty set:
/// nothing is written for an empty slice, so callers must omit the code.
pub fn write_uid_set(out: &mut BytesMut, uids: &[Uid]) {
    put_set(out, uids, Uid::get);
}

#[cfg(test)]
mod tests {
    use super::super::output_of;
    use super::*;
    use mail_model::{Keyword, SystemFlags};

    fn uids(numbers: &[u32]) -> Vec<Uid> {
        numbers.iter().map(|number| Uid::new(*number).unwrap()).collect()
    }

    #[test]
    fn codes_with_arguments_match_their_rfc_syntax() {
        let validity = UidValidity::new(38_505).unwrap();
        let (from, to) = (uids(&[304, 319, 320]), uids(&[3_956, 3_957, 3_958]));
        let mut flags = FlagSet::from(SystemFlags::DELETED | SystemFlags::SEEN);
        flags.add_keyword(Keyword::new("$Junk").unwrap());
        let cases = [
            (
                Code::CopyUid(validity, &from, &to),
                "[COPYUID 38505 304,319:320 3956:3958]",
            ),
            (Code::AppendUid(validity, &to[..1]), "[APPENDUID 38505 3956]"),
            (Code::AppendUid(validity, &to), "[APPENDUID 38505 3956:3958]"),
            (
                Code::PermanentFlags {
                    flags: &flags,
                    allows_new_keywords: true,
                },
                "[PERMANENTFLAGS (\\Deleted \\Seen $Junk \\*)]",
            ),
            (Code::BadCharset, "[BADCHARSET (US-ASCII UTF-8)]"),
            (Code::UidNext(Uid::MAX), "[UIDNEXT 4294967295]"),
            (Code::UidValidity(validity), "[UIDVALIDITY 38505]"),
            (Code::Unseen(SeqNum::MIN), "[UNSEEN 1]"),
            (Code::TryCreate, "[TRYCREATE]"),
        ];
        for (code, expected) in cases {
            assert_eq!(output_of(|out| code.write(out)), expected);
        }
    }

    #[test]
    fn a_uid_set_keeps_its_order() {
        let set = |numbers: &[u32]| output_of(|out| write_uid_set(out, &uids(numbers)));
        assert_eq!(set(&[9, 1, 2, 3, 2, u32::MAX]), "9,1:3,2,4294967295");
        assert_eq!(set(&[]), "");
    }
}
