//! Commands (RFC 3501 6 and the supported extensions). Each command with arguments has its own file.
//!
//! Invariant: every [`Command`] is syntactically valid. [`Command::allowed_in`] decides whether the session state allows it.
//! APPEND is not a [`Command`]: its message is streamed, so the state machine reports it as a separate event.
//!
//! Must not know: sessions, which mailboxes exist, time.

mod acl;
pub(crate) mod append;
mod authenticate;
mod copy;
mod create;
mod enable;
mod expunge;
mod fetch;
mod id;
mod list;
mod login;
mod mailbox_filter;
pub(crate) mod metadata;
mod multisearch;
mod notify;
mod quota;
mod rename;
mod search;
mod search_key;
mod section;
mod select;
mod sort;
mod status;
mod store;
mod thread;
mod window;

use std::collections::BTreeSet;

use mail_model::SpecialUse;

pub use acl::{AclAction, AclCommand, RightsChange};
pub use append::{Append, AppendMessage};
pub(crate) use authenticate::read_auth_line;
pub use authenticate::{AuthResponse, Authenticate};
pub use copy::CopyCommand;
pub use enable::Enable;
pub use fetch::{Fetch, FetchItem, SectionForm, SectionItem};
pub use id::IdPairs;
pub use list::{ListCommand, ListOptions, ListTarget};
pub use login::Login;
pub use mailbox_filter::{Coverage, MailboxFacts};
pub use metadata::{EntryRequest, GetMetadata, SetMetadata};
pub use multisearch::MultiSearch;
pub use notify::{Events, Notify, SelectedEvents};
pub use quota::QuotaCommand;
pub use rename::Rename;
pub use search::{ReturnOptions, Search};
pub use search_key::{FieldName, SearchKey};
pub use section::{Partial, Section, SectionText};
pub use select::{Qresync, Select};
pub use sort::Sort;
pub use status::{StatusCommand, StatusItem};
pub use store::{Store, StoreAction};
pub use thread::Thread;
pub use window::Window;

use crate::path::{MailboxPath, SharedRoot};
use crate::refusal::{Parse, Refusal};
use crate::syntax::{Cursor, Encoding, GivenName, NameUsage, SequenceSet, read_given_name, read_mailbox};
use crate::tag::Tag;

/// A command with its tag.
#[derive(Clone, Debug, PartialEq)]
pub struct Tagged {
    /// The tag for the response.
    pub tag: Tag,
    /// The command.
    pub command: Command,
}

/// Whether a command, and its untagged SEARCH responses, use sequence numbers or UIDs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Numbering {
    /// Sequence numbers.
    Sequence,
    /// UIDs: the command came with `UID`.
    Uid,
}

/// A command with its arguments. Commands that have a `UID` form record it in their [`Numbering`].
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// CAPABILITY
    Capability,
    /// NOOP
    Noop,
    /// LOGOUT
    Logout,
    /// STARTTLS
    StartTls,
    /// AUTHENTICATE (RFC 3501, RFC 4959)
    Authenticate(Authenticate),
    /// LOGIN
    Login(Login),
    /// SELECT
    Select(Select),
    /// EXAMINE
    Examine(Select),
    /// CREATE, with the special uses of the new mailbox
    Create(GivenName, BTreeSet<SpecialUse>),
    /// DELETE
    Delete(GivenName),
    /// RENAME
    Rename(Rename),
    /// SUBSCRIBE
    Subscribe(MailboxPath),
    /// UNSUBSCRIBE
    Unsubscribe(MailboxPath),
    /// LIST
    List(ListCommand),
    /// LSUB
    Lsub(ListTarget),
    /// STATUS
    Status(StatusCommand),
    /// CHECK
    Check,
    /// CLOSE
    Close,
    /// UNSELECT (RFC 3691)
    Unselect,
    /// EXPUNGE
    Expunge,
    /// UID EXPUNGE (RFC 4315)
    UidExpunge(SequenceSet),
    /// SEARCH, UID SEARCH
    Search(Search),
    /// FETCH, UID FETCH
    Fetch(Fetch),
    /// STORE, UID STORE
    Store(Store),
    /// COPY, UID COPY
    Copy(CopyCommand),
    /// MOVE, UID MOVE (RFC 6851)
    Move(CopyCommand),
    /// IDLE (RFC 2177)
    Idle,
    /// NAMESPACE (RFC 2342)
    Namespace,
    /// ID (RFC 2971)
    Id(IdPairs),
    /// ENABLE (RFC 5161)
    Enable(Enable),
    /// SORT, UID SORT (RFC 5256)
    Sort(Sort),
    /// THREAD, UID THREAD (RFC 5256)
    Thread(Thread),
    /// GETQUOTA, GETQUOTAROOT, SETQUOTA (RFC 9208)
    Quota(QuotaCommand),
    /// SETACL, DELETEACL, GETACL, LISTRIGHTS, MYRIGHTS (RFC 4314)
    Acl(AclCommand),
    /// COMPRESS DEFLATE (RFC 4978)
    Compress,
    /// GETMETADATA (RFC 5464)
    GetMetadata(GetMetadata),
    /// SETMETADATA (RFC 5464)
    SetMetadata(SetMetadata),
    /// NOTIFY (RFC 5465)
    Notify(Box<Notify>),
    /// ESEARCH (RFC 7377)
    MultiSearch(MultiSearch),
}

impl Command {
    /// Returns the search criteria of SEARCH, ESEARCH, SORT or THREAD.
    #[must_use]
    pub fn search(&self) -> Option<&Search> {
        match self {
            Self::Search(search)
            | Self::MultiSearch(MultiSearch { search, .. })
            | Self::Sort(Sort { search, .. })
            | Self::Thread(Thread { search, .. }) => Some(search),
            _ => None,
        }
    }

    /// Whether the command uses CONDSTORE, and so enables it (RFC 7162 3.1).
    #[must_use]
    pub fn uses_condstore(&self) -> bool {
        match self {
            Self::Select(select) | Self::Examine(select) => select.condstore,
            Self::Status(status) => status.items.contains(&StatusItem::HighestModSeq),
            Self::List(list) => list.options.status.contains(&StatusItem::HighestModSeq),
            Self::Fetch(fetch) => fetch.items.contains(&FetchItem::ModSeq),
            Self::Notify(notify) => notify
                .selected
                .as_ref()
                .is_some_and(|it| it.items.contains(&FetchItem::ModSeq)),
            Self::Store(store) => store.unchanged_since.is_some(),
            _ => self.search().is_some_and(|search| search.key.has_modseq()),
        }
    }

    /// Whether the command requires a prior `ENABLE QRESYNC` (RFC 7162 3.2.3).
    #[must_use]
    pub fn uses_qresync(&self) -> bool {
        match self {
            Self::Select(select) | Self::Examine(select) => select.qresync.is_some(),
            Self::Fetch(fetch) => fetch.vanished,
            _ => false,
        }
    }
}

/// The tag and verb of a command, and a cursor at the start of its arguments.
pub(crate) struct CommandHead<'a> {
    pub(crate) tag: Tag,
    pub(crate) verb: String,
    pub(crate) arguments: Cursor<'a>,
}

/// Reads `tag SP verb`.
///
/// # Errors
/// Returns the tag, if it could be parsed, and the reason for the failure.
pub(crate) fn read_head(
    bytes: &[u8],
    encoding: Encoding,
    shared_root: SharedRoot,
) -> Result<CommandHead<'_>, (Option<Tag>, Refusal)> {
    let mut cursor = Cursor::new(bytes);
    cursor.encoding = encoding;
    cursor.shared_root = shared_root;
    let tag = cursor
        .take_while("a tag", |byte| byte != b' ')
        .map_err(|refusal| (None, refusal))?;
    let tag = Tag::new(tag).ok_or_else(|| (None, Refusal::bad("this is no tag")))?;
    let verb = cursor.space().and_then(|()| cursor.atom("a command"));
    match verb {
        Ok(verb) => Ok(CommandHead {
            tag,
            verb: verb.to_ascii_uppercase(),
            arguments: cursor,
        }),
        Err(refusal) => Err((Some(tag), refusal)),
    }
}

/// Reads the arguments of `verb` to the end of the command.
pub(crate) fn read_arguments(verb: &str, cursor: &mut Cursor<'_>) -> Parse<Command> {
    let command = match verb {
        "CAPABILITY" => Command::Capability,
        "NOOP" => Command::Noop,
        "LOGOUT" => Command::Logout,
        "STARTTLS" => Command::StartTls,
        "CHECK" => Command::Check,
        "CLOSE" => Command::Close,
        "UNSELECT" => Command::Unselect,
        "EXPUNGE" => Command::Expunge,
        "IDLE" => Command::Idle,
        "NAMESPACE" => Command::Namespace,
        _ => {
            return read_with_arguments(verb, cursor).and_then(|command| cursor.end().map(|()| command));
        }
    };
    cursor.end()?;
    Ok(command)
}

fn read_with_arguments(verb: &str, cursor: &mut Cursor<'_>) -> Parse<Command> {
    let parse: fn(&mut Cursor<'_>) -> Parse<Command> = match verb {
        "AUTHENTICATE" => |cursor| authenticate::read(cursor).map(Command::Authenticate),
        "LOGIN" => |cursor| login::read(cursor).map(Command::Login),
        "SELECT" => |cursor| select::read(cursor).map(Command::Select),
        "EXAMINE" => |cursor| select::read(cursor).map(Command::Examine),
        "CREATE" => |cursor| create::read(cursor).map(|(name, uses)| Command::Create(name, uses)),
        "DELETE" => |cursor| read_given_name(cursor, NameUsage::Existing).map(Command::Delete),
        "RENAME" => |cursor| rename::read(cursor).map(Command::Rename),
        "SUBSCRIBE" => |cursor| read_mailbox(cursor, NameUsage::New).map(Command::Subscribe),
        "UNSUBSCRIBE" => |cursor| read_mailbox(cursor, NameUsage::Existing).map(Command::Unsubscribe),
        "LIST" => |cursor| list::read_list(cursor).map(Command::List),
        "LSUB" => |cursor| list::read_lsub(cursor).map(Command::Lsub),
        "STATUS" => |cursor| status::read(cursor).map(Command::Status),
        "SEARCH" => |cursor| search::read(cursor, Numbering::Sequence).map(Command::Search),
        "FETCH" => |cursor| fetch::read(cursor, Numbering::Sequence).map(Command::Fetch),
        "STORE" => |cursor| store::read(cursor, Numbering::Sequence).map(Command::Store),
        "COPY" => |cursor| copy::read(cursor, Numbering::Sequence).map(Command::Copy),
        "MOVE" => |cursor| copy::read(cursor, Numbering::Sequence).map(Command::Move),
        "ID" => |cursor| id::read(cursor).map(Command::Id),
        "ENABLE" => |cursor| enable::read(cursor).map(Command::Enable),
        "SORT" => |cursor| sort::read(cursor, Numbering::Sequence).map(Command::Sort),
        "THREAD" => |cursor| thread::read(cursor, Numbering::Sequence).map(Command::Thread),
        "GETQUOTA" => |cursor| quota::read_get(cursor).map(Command::Quota),
        "GETQUOTAROOT" => |cursor| {
            read_mailbox(cursor, NameUsage::Existing)
                .map(QuotaCommand::GetRoot)
                .map(Command::Quota)
        },
        "SETQUOTA" => |cursor| quota::read_set(cursor).map(Command::Quota),
        "SETACL" => |cursor| acl::read(cursor, acl::read_set).map(Command::Acl),
        "DELETEACL" => |cursor| acl::read(cursor, acl::read_delete).map(Command::Acl),
        "GETACL" => |cursor| acl::read(cursor, |_| Ok(AclAction::Get)).map(Command::Acl),
        "LISTRIGHTS" => |cursor| acl::read(cursor, acl::read_list_rights).map(Command::Acl),
        "MYRIGHTS" => |cursor| acl::read(cursor, |_| Ok(AclAction::MyRights)).map(Command::Acl),
        "COMPRESS" => |cursor| cursor.one_of(&[("DEFLATE", ())]).map(|()| Command::Compress),
        "GETMETADATA" => |cursor| metadata::read_get(cursor).map(Command::GetMetadata),
        metadata::SET_VERB => |cursor| metadata::read_set(cursor).map(Command::SetMetadata),
        "NOTIFY" => |cursor| notify::read(cursor).map(Box::new).map(Command::Notify),
        "ESEARCH" => |cursor| multisearch::read(cursor).map(Command::MultiSearch),
        "UID" => read_uid,
        _ => return Err(Refusal::bad("unknown command")),
    };
    cursor.space()?;
    parse(cursor)
}

/// Parses the command after `UID SP` (RFC 3501 6.4.8).
fn read_uid(cursor: &mut Cursor<'_>) -> Parse<Command> {
    let verb = cursor.atom("a command")?.to_ascii_uppercase();
    let parse: fn(&mut Cursor<'_>) -> Parse<Command> = match verb.as_str() {
        "SEARCH" => |cursor| search::read(cursor, Numbering::Uid).map(Command::Search),
        "FETCH" => |cursor| fetch::read(cursor, Numbering::Uid).map(Command::Fetch),
        "STORE" => |cursor| store::read(cursor, Numbering::Uid).map(Command::Store),
        "COPY" => |cursor| copy::read(cursor, Numbering::Uid).map(Command::Copy),
        "MOVE" => |cursor| copy::read(cursor, Numbering::Uid).map(Command::Move),
        "SORT" => |cursor| sort::read(cursor, Numbering::Uid).map(Command::Sort),
        "THREAD" => |cursor| thread::read(cursor, Numbering::Uid).map(Command::Thread),
        "EXPUNGE" => |cursor| expunge::read_uid(cursor).map(Command::UidExpunge),
        // The grammar of RFC 7377 lacks this form, but its section 2 uses it.
        "ESEARCH" => |cursor| multisearch::read(cursor).map(Command::MultiSearch),
        _ => return Err(Refusal::bad("unknown command after UID")),
    };
    cursor.space()?;
    parse(cursor)
}

/// Reads a whole command in a test.
#[cfg(test)]
pub(crate) fn read_for_test(text: &str) -> Parse<Command> {
    let head = format!("a {text}");
    let head = read_head(head.as_bytes(), Encoding::Ascii, SharedRoot::default());
    let mut head = head.map_err(|(_, refusal)| refusal)?;
    read_arguments(&head.verb, &mut head.arguments)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extra_spaces_do_not_change_the_parsed_command() {
        for plain in [
            "NOOP",
            "LOGIN a b",
            "AUTHENTICATE PLAIN",
            "ENABLE X utf8=accept",
            "ID (\"a\" NIL \"b\" \"c\")",
            "STATUS a (UNSEEN RECENT)",
            "LIST (SPECIAL-USE) \"\" % RETURN (CHILDREN)",
            "UID FETCH 1 (UID BODY[HEADER.FIELDS (a b)])",
            "STORE 1 +FLAGS a b",
            "STORE 1 FLAGS (a b)",
            "STORE 1 (UNCHANGEDSINCE 5) FLAGS (a)",
            "SELECT a (CONDSTORE QRESYNC (1 2 3:4 (1 3)))",
            "UID FETCH 1 (PREVIEW (LAZY) UID) (CHANGEDSINCE 1 VANISHED PARTIAL -1:-2)",
            "SORT RETURN (MIN PARTIAL 1:2) (REVERSE DATE SIZE) UTF-8 MODSEQ \"/flags/a\" all 1",
            "THREAD REFS UTF-8 ALL",
            "SETACL a b +lr",
            "ESEARCH IN (selected subtree-one (a b) mailboxes c) RETURN (MIN) CHARSET UTF-8 ALL",
            "NOTIFY SET STATUS (selected (MessageNew (UID) MessageExpunge)) (subtree (a b) NONE)",
            "GETMETADATA (DEPTH 1 MAXSIZE 2) a (/shared /private/b)",
            "SETMETADATA \"\" (/shared/a NIL /shared/b \"c\")",
            "LIST (SUBSCRIBED REMOTE) \"\" (a b) RETURN (STATUS (SIZE) CHILDREN)",
            "SEARCH CHARSET UTF-8 OR (SEEN) (NEW TO a) ALL",
        ] {
            let padded = plain.replace(' ', "   ").replace('(', "( ").replace(')', " )") + " ";
            assert_eq!(read_for_test(&padded), Ok(read_for_test(plain).unwrap()), "{padded}");
        }
    }
}
