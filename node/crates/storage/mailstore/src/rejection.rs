//! Why a committed command or a query did nothing: a deterministic answer, the same on every replica.

use mail_model::GroupId;
use minicbor::{Decode, Encode};

/// A limit that a user exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
#[cbor(index_only)]
pub enum LimitKind {
    /// [`crate::limits::MAILBOXES_MAX`]
    #[n(0)]
    #[error("too many mailboxes")]
    Mailboxes,
    /// [`crate::limits::SUBSCRIPTIONS_MAX`]
    #[n(1)]
    #[error("too many subscriptions")]
    Subscriptions,
    /// [`crate::limits::KEYWORDS_PER_MAILBOX`]
    #[n(2)]
    #[error("too many keywords in this mailbox")]
    KeywordsOfMailbox,
    /// [`crate::limits::KEYWORDS_PER_MESSAGE`]
    #[n(3)]
    #[error("too many keywords on this message")]
    KeywordsOfMessage,
    /// [`crate::limits::MESSAGES_PER_COPY`]
    #[n(4)]
    #[error("too many messages at once")]
    Messages,
    /// The mailbox has used its last UID.
    #[n(5)]
    #[error("the mailbox has no UIDs left")]
    Uids,
    /// A part of the command exceeds its size limit.
    #[n(6)]
    #[error("the message or its headers are too large")]
    Size,
    /// A resulting name is too long or too deep.
    #[n(7)]
    #[error("the mailbox name is too long")]
    NameLength,
    /// [`crate::limits::MESSAGES_PER_MAILBOX`]
    #[n(8)]
    #[error("too many messages in this mailbox")]
    MessagesOfMailbox,
    /// [`crate::limits::MESSAGES_PER_ACCOUNT`]
    #[n(9)]
    #[error("too many messages in this account")]
    MessagesOfAccount,
    /// Too many deleted mailboxes have rows that wait for a sweep. From level 4 on.
    #[n(10)]
    #[error("mailboxes that were deleted before are still being removed, try again later")]
    Unswept,
}

/// Why nothing was done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
pub enum Rejection {
    /// The group does not hold this account.
    #[n(0)]
    #[error("there is no such account here")]
    NoSuchAccount,
    /// No mailbox of this name or id.
    #[n(1)]
    #[error("there is no such mailbox")]
    NoSuchMailbox,
    /// The name is taken.
    #[n(2)]
    #[error("the mailbox exists already")]
    MailboxExists,
    /// The mailbox only holds other mailboxes.
    #[n(3)]
    #[error("the mailbox cannot be selected")]
    NotSelectable,
    /// INBOX cannot be deleted.
    #[n(4)]
    #[error("INBOX cannot be deleted")]
    InboxStays,
    /// DELETE of a name that only holds other mailboxes (RFC 3501, section 6.3.4).
    #[n(5)]
    #[error("the mailbox has mailboxes below it")]
    HasChildren,
    /// RENAME of a mailbox to a place below itself.
    #[n(6)]
    #[error("a mailbox cannot be moved below itself")]
    BelowItself,
    /// The account's quota is used up.
    #[n(7)]
    #[error("the quota is used up")]
    OverQuota,
    /// A limit was exceeded.
    #[n(8)]
    #[error("{0}")]
    Limit(#[n(0)] LimitKind),
    /// The upload was aborted, swept, or lacks a piece.
    #[n(9)]
    #[error("the upload is gone")]
    UploadGone,
    /// The UIDs belong to another UIDVALIDITY of the mailbox.
    #[n(10)]
    #[error("UIDVALIDITY has changed")]
    UidValidityChanged,
    /// Another session holds the maildrop.
    #[n(11)]
    #[error("the maildrop is in use")]
    MaildropInUse,
    /// The lock that the command relies on is no longer held.
    #[n(12)]
    #[error("the maildrop lock is lost")]
    MaildropLockLost,
    /// A UIDL that is invalid, already in use, or in the form reserved for default UIDLs.
    #[n(13)]
    #[error("this UIDL cannot be given")]
    BadUidl,
    /// The body that the command refers to was freed.
    #[n(14)]
    #[error("the body is gone")]
    BodyGone,
    /// Bytes that this release cannot decode as a command or query.
    #[n(15)]
    #[error("the request makes no sense to this version")]
    Malformed,
    /// The mailbox cannot have this special use.
    #[n(16)]
    #[error("a mailbox below Trash has no special use, and INBOX cannot be Trash or Junk")]
    UnfitForUse,
    /// The command would remove a special use that the mailbox has by its name.
    #[n(60)]
    #[error("the mailbox has a special use by its name: give that use to another mailbox, or rename this one")]
    UseByName,
    /// [`mail_model::limits::ENTRIES_PER_MAILBOX`] or [`crate::limits::ENTRIES_PER_ACCOUNT`]
    #[n(61)]
    #[error("too many metadata entries")]
    TooManyEntries,
    /// [`crate::limits::METADATA_BYTES_MAX`]
    #[n(62)]
    #[error("the account has no room for more metadata")]
    MetadataFull,
    /// Only a restore may add to a restored mailbox. From level 10 on.
    #[n(80)]
    #[error("a restored folder takes nothing new, since it goes by itself: rename it to keep it")]
    RestoredMailbox,
    /// Another restore has added messages since this one made its selection. From level 10 on.
    #[n(81)]
    #[error("another restore is at work in this account")]
    OtherRestore,
    /// The account has changed since the import read it. From level 13 on.
    #[n(90)]
    #[error("another import or new mail has changed the account meanwhile")]
    ImportConflict,
    /// No script of this name. From level 14 on, like the following.
    #[n(100)]
    #[error("there is no such script")]
    NoSuchScript,
    /// The name is taken.
    #[n(101)]
    #[error("a script of this name exists already")]
    ScriptExists,
    /// The active script cannot be deleted.
    #[n(102)]
    #[error("the script is active")]
    ScriptIsActive,
    /// [`crate::limits::SCRIPTS_PER_ACCOUNT`]
    #[n(103)]
    #[error("the account has too many scripts")]
    TooManyScripts,
    /// [`mail_model::limits::SCRIPT_BYTES_MAX`] or [`crate::limits::SCRIPT_BYTES_PER_ACCOUNT`]
    #[n(104)]
    #[error("the account has no room for a script of this size")]
    ScriptTooLarge,
    /// The scripts, or what they remember, have changed since the command's sender read them.
    #[n(105)]
    #[error("the filters of the account have changed meanwhile")]
    FiltersChanged,
    /// A record of a mailing list is not as the command's sender has read it. From level 17 on.
    #[n(110)]
    #[error("the mailing list has changed meanwhile")]
    ListChanged,
    /// The data is not in the state that the command names. From level 18 on, like the following.
    #[n(120)]
    #[error("the data has changed meanwhile")]
    StateMismatch,
    /// No email, blob or submission has this id.
    #[n(121)]
    #[error("there is no such object")]
    NoSuchObject,
    /// The change log is not complete, or does not reach back so far.
    #[n(122)]
    #[error("these changes are no longer known")]
    ChangesUnknown,
    /// An email has to be in a mailbox.
    #[n(123)]
    #[error("an email needs at least one mailbox")]
    NoMailboxLeft,
    /// The mailbox was to be deleted only if it is empty.
    #[n(124)]
    #[error("the mailbox is not empty")]
    MailboxNotEmpty,
    /// Another mailbox has this special use.
    #[n(125)]
    #[error("another mailbox has this role")]
    UseTaken,
    /// The submission is not in a stage that allows this step.
    #[n(126)]
    #[error("the message is being sent, or has been sent")]
    WrongStage,
    /// The limit for identities or submissions.
    #[n(127)]
    #[error("the account has too many objects of this kind")]
    TooManyObjects,
    /// The asker may know of the object, but lacks a right. From level 25 on, like the next.
    #[n(500)]
    #[error("you do not have the right to do this")]
    Forbidden,
    /// [`crate::limits::GRANTS_PER_COLLECTION`]
    #[n(501)]
    #[error("this is shared with too many people: share it with a team instead")]
    TooManyGrants,
    /// The email is not in the mailbox for snoozed mail. From level 26 on, like the following.
    #[n(700)]
    #[error("a snoozed email has to be in the mailbox with the role snoozed")]
    NotInSnoozed,
    /// The mailbox that a snoozed email is to return to is missing, cannot take it, is Trash, or is the one in which it waits.
    #[n(701)]
    #[error("a snoozed email cannot return to this mailbox")]
    BadSnoozeTarget,
    /// [`crate::limits::SNOOZED_PER_ACCOUNT`]
    #[n(702)]
    #[error("the account has too many snoozed emails")]
    TooManySnoozed,
    /// The account is live in another group, or about to be. From level 20 on, like the following.
    #[n(130)]
    #[error("the account has moved to group {0}")]
    Moved(#[n(0)] GroupId),
    /// Commands wait for the last step of a move.
    #[n(131)]
    #[error("the account is being moved to another group")]
    Paused,
    /// The move is not in the state that the step needs.
    #[n(132)]
    #[error("the move of the account has changed meanwhile")]
    MoveChanged,
    /// The account cannot be deleted while a hold covers its data. From level 29 on.
    #[n(950)]
    #[error("a legal hold or a retention rule still covers the data of the account")]
    OnHold,
}

impl Rejection {
    /// Whether the node that has received a message delivers or queues it again after this rejection of a recipient.
    pub(crate) fn needs_redelivery(self) -> bool {
        matches!(self, Self::FiltersChanged | Self::Moved(_) | Self::Paused)
    }
}
