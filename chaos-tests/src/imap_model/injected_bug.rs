//! Deliberate rule violations that test the model itself. The product has no switch for them. Instead, the groups below the
//! sessions misbehave, or responses are falsified in transit.

use serde_json::{Value, json};

use super::Rule;
use super::command::Command;

/// One way to break a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InjectedBug {
    /// A node treats its local replica as the latest state.
    StaleReads,
    /// The group applies a change twice.
    Twice,
    /// The group rejects a change but applies it.
    RefusedButDone,
    /// Sessions learn of changes only when they ask.
    NoPush,
    /// An EXPUNGE comes during a FETCH.
    ExpungeInFetch,
    /// An EXISTS takes the place of an EXPUNGE.
    ExistsShrinks,
    /// A message that is still there is expunged.
    WrongExpunge,
    /// One message has the octets of another.
    OtherBody,
    /// FETCH shows a flag that no client has set.
    OtherFlags,
    /// Every message is `\Recent` in every session.
    AllRecent,
    /// APPENDUID has a wrong UID.
    WrongAppendUid,
    /// COPYUID has a wrong UID.
    WrongCopyUid,
    /// SEARCH finds nothing.
    FindsNothing,
    /// STATUS counts too many messages.
    WrongCount,
    /// LIST leaves names out.
    ShortList,
    /// A MODSEQ never changes.
    FixedModSeq,
    /// A conditional STORE does not report the messages that it skipped.
    NoModified,
    /// A client with a cache is not notified of vanished messages.
    NoVanished,
    /// IMAP shows another EMAILID than JMAP.
    OtherEmailId,
    /// IMAP shows another MAILBOXID than JMAP.
    OtherMailboxId,
    /// JMAP shows no unread threads.
    NoUnreadThreads,
    /// The server does not check `ifInState`.
    NoIfInState,
    /// The updates that `Email/changes` reports do not reach the client.
    NoUpdates,
    /// `Email/changes` has forgotten every state.
    NoChanges,
    /// `Email/queryChanges` adds no results.
    NoAdded,
}

impl InjectedBug {
    /// Each injected bug, with the rule that the model must report for it.
    pub const ALL: &[(Self, Rule)] = &[
        (Self::StaleReads, Rule::Fresh),
        (Self::Twice, Rule::Change),
        (Self::RefusedButDone, Rule::Existence),
        (Self::NoPush, Rule::Fresh),
        (Self::ExpungeInFetch, Rule::ExpungeTime),
        (Self::ExistsShrinks, Rule::Numbers),
        (Self::WrongExpunge, Rule::Existence),
        (Self::OtherBody, Rule::Content),
        (Self::OtherFlags, Rule::Flags),
        (Self::AllRecent, Rule::Recent),
        (Self::WrongAppendUid, Rule::Change),
        (Self::WrongCopyUid, Rule::Change),
        (Self::FindsNothing, Rule::Search),
        (Self::WrongCount, Rule::Status),
        (Self::ShortList, Rule::Names),
        (Self::FixedModSeq, Rule::ModSeq),
        (Self::NoModified, Rule::Conditional),
        (Self::NoVanished, Rule::Resync),
    ];

    /// The same for runs with JMAP.
    pub const WITH_JMAP: &[(Self, Rule)] = &[
        (Self::OtherEmailId, Rule::Ids),
        (Self::OtherMailboxId, Rule::Objects),
        (Self::NoUnreadThreads, Rule::Objects),
        (Self::NoIfInState, Rule::State),
        (Self::NoUpdates, Rule::Changes),
        (Self::NoChanges, Rule::Answer),
        (Self::NoAdded, Rule::QueryChanges),
    ];

    /// Changes the calls of a JMAP request, or its responses.
    pub(super) fn falsify_jmap(self, invocations: &mut Value) {
        for invocation in invocations.as_array_mut().into_iter().flatten() {
            let name = invocation[0].clone();
            let has = |argument: &str| !invocation[1][argument].is_null();
            match self {
                Self::NoUnreadThreads if name == "Mailbox/get" && has("list") => {
                    let mailboxes = invocation[1]["list"].as_array_mut().into_iter().flatten();
                    mailboxes.for_each(|mailbox| mailbox["unreadThreads"] = json!(0));
                }
                Self::NoIfInState if has("ifInState") => invocation[1]["ifInState"] = Value::Null,
                Self::NoUpdates if name == "Email/get" && invocation[1]["#ids"]["path"] == "/updated" => {
                    invocation[1] = json!({"ids": []});
                }
                Self::NoChanges if name == "Email/changes" && has("newState") => {
                    *invocation = json!(["error", {"type": "cannotCalculateChanges"}, "c"]);
                }
                Self::NoAdded if has("added") => invocation[1]["added"] = json!([]),
                _ => {}
            }
        }
    }

    /// Returns the responses that a client gets instead of `line` during `command`.
    pub(super) fn falsify(self, line: String, command: Option<&Command>) -> Vec<String> {
        let is_fetch = line.contains(" FETCH (");
        let is_ok = line.starts_with('t') && line.contains(" OK ");
        let is_plain_fetch = matches!(command, Some(Command::Fetch(set, _)) if !set.by_uid);
        vec![match self {
            Self::ExpungeInFetch if is_ok && is_plain_fetch => return vec!["* 1 EXPUNGE".to_owned(), line],
            Self::ShortList if line.starts_with("* LIST") && matches!(command, Some(Command::List)) => {
                return Vec::new();
            }
            Self::NoVanished if line.starts_with("* VANISHED (") => return Vec::new(),
            // After CLOSE, no sequence number can expose the bug.
            Self::WrongExpunge if is_ok && matches!(command, Some(Command::Close)) => {
                return vec!["* 1 EXPUNGE".to_owned(), line];
            }
            Self::ExistsShrinks if line.ends_with(" EXPUNGE") => "* 0 EXISTS".to_owned(),
            Self::OtherBody if is_fetch => line.replace("m001x", "m002x"),
            Self::OtherFlags if is_fetch => line.replace("FLAGS ()", "FLAGS (\\Draft \\Flagged $One)"),
            Self::AllRecent if is_fetch => line.replace("FLAGS ()", "FLAGS (\\Recent)"),
            Self::WrongAppendUid if line.contains("[APPENDUID ") => line.replace("] ", "0] "),
            Self::WrongCopyUid if line.contains("[COPYUID ") => line.replace("] ", "0] "),
            Self::FindsNothing if line.starts_with("* SEARCH") => "* SEARCH".to_owned(),
            Self::WrongCount => line.replace("(MESSAGES ", "(MESSAGES 1"),
            Self::FixedModSeq => replace_between(line, " MODSEQ (", ")", " MODSEQ (1)"),
            Self::NoModified => replace_between(line, "[MODIFIED ", "] ", ""),
            Self::OtherEmailId => line.replace("EMAILID (", "EMAILID (x"),
            Self::OtherMailboxId => line.replace("MAILBOXID (", "MAILBOXID (x"),
            _ => line,
        }]
    }
}

/// Replaces `from`, `to`, and the text between them.
fn replace_between(line: String, from: &str, to: &str, with: &str) -> String {
    let parts = line
        .split_once(from)
        .and_then(|(head, rest)| Some((head, rest.split_once(to)?.1)));
    parts.map(|(head, tail)| format!("{head}{with}{tail}")).unwrap_or(line)
}
