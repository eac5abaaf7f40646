//! Ids and value types that all other crates share. Values are validated on construction. Nothing here does I/O or uses a
//! database, a socket or a clock.

mod acl;
mod address;
mod calendar;
mod collation;
mod dsn;
mod entry_name;
mod envelope;
mod flag;
mod footprint;
mod hold;
mod ids;
mod item;
mod level;
pub mod limits;
mod list_address;
mod list_facts;
mod mailbox_name;
mod message;
mod order;
mod position;
mod quorum;
mod raise;
mod ranges;
mod rights;
mod sasl;
mod script_name;
mod typed_address;
mod web_session;

pub use acl::{AclEntry, AclGrantee, AclIdentifier, AclScope, FolderGrants, ImportedRights, NamedGrant};
pub use address::{Address, Domain, InvalidAddress};
pub use calendar::CalendarDate;
pub use collation::collation_key;
pub use dsn::{MessageDsn, Notify, RecipientDsn, Returned, StatusCode, original_address, typed_address};
pub use entry_name::{EntryName, InvalidEntryName};
pub use envelope::{ForwardPath, Host, Mailbox, ReversePath, is_atom_byte};
pub use flag::{FlagSet, InvalidKeyword, Keyword, SystemFlags};
pub use footprint::Footprint;
pub use hold::HoldTerms;
pub use ids::{AccountId, BlobId, ClusterId, GroupId, InvalidId, LogIndex, MailboxId, NodeId, ReplicaId, ShelfId};
pub use item::{CollectionKind, ImportUndo, ItemOrigin, ItemTag, Splice};
pub use level::{Level, LevelInfo, LevelMark};
pub use limits::{
    DEPTH_MAX, DOMAIN_BYTES_MAX, KEYWORD_BYTES_MAX, LOCAL_BYTES_MAX, Limit, NAME_BYTES_MAX, SASL_TEXT_BYTES_MAX,
};
pub use list_address::{ListAddress, ListRole};
pub use list_facts::{ListFacts, is_list_field};
pub use mailbox_name::{InvalidName, MailboxName, SEPARATOR, SpecialUse};
pub use message::{
    CollectionId, EmailId, InternalDate, ItemId, MailboxObjectId, ModSeq, SeqNum, SubmissionId, ThreadId, Uid,
    UidValidity, UploadedBlobId,
};
pub use order::{SortCriterion, SortKey, ThreadToken, Threading};
pub use position::{EntryId, LogPosition};
pub use quorum::{Votes, is_majority};
pub use raise::{RaiseLevelError, may_raise};
pub use ranges::NumberRanges;
pub use rights::{Grantee, InvalidRights, Rights, SendRight};
pub use sasl::{LoginExchange, LoginStep, PlainCredentials, SaslError, Secret, login_text, read_plain};
pub use script_name::{InvalidScriptName, ScriptName};
pub use typed_address::TypedAddress;
pub use web_session::{WebSession, WebSessionChange};
