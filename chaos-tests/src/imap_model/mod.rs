//! A model of IMAP (RFC 3501, 9051, 4315, 6851 and 7162) that checks every response while clients run concurrently at different
//! nodes. With [`Protocols::ImapAndJmap`], some of the clients speak JMAP.
//!
//! | part | its job |
//! |---|---|
//! | `client`, `choice` | send random commands, cut connections, and reconnect at other nodes |
//! | `command`, `response` | write commands and read responses |
//! | `connection`, `view`, `completion` | check the responses on one connection, and derive claims about the account from them |
//! | `jmap` | the same for JMAP, and clients that follow its changes |
//! | `account`, `order` | look for one order of all claims that fits the times at which commands began and ended |
//! | `simulated`, `lagging`, `real` | provide the servers |
//! | `injected_bug` | breaks rules on purpose, to show that the model detects it |
//!
//! The model takes some choices from `docs/reference/rfc-index.md` where the RFCs leave them open. It also expects UIDs without gaps.
//!
//! Must not know: the server's code. Only `simulated` and `lagging` refer to it, to run it.

mod account;
mod choice;
mod client;
#[doc(hidden)]
pub mod command;
mod completion;
#[doc(hidden)]
pub mod connection;
#[doc(hidden)]
pub mod history;
mod injected_bug;
mod jmap;
mod lagging;
mod order;
pub mod real;
mod response;
mod simulated;
mod view;

use std::collections::BTreeMap;
use std::fmt;
use std::ops::AddAssign;

pub use injected_bug::InjectedBug;
pub use simulated::{Groups, Simulator};

/// What the clients of a run speak.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocols {
    /// All speak IMAP.
    Imap,
    /// Some speak IMAP, and the others JMAP.
    ImapAndJmap,
}

/// The rules that a server must follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// Responses follow the grammar, and belong to what the client has enabled.
    Form,
    /// A command gets the responses that it asks for. It is rejected only for a valid reason.
    Answer,
    /// No EXPUNGE comes during FETCH, STORE or SEARCH, nor without a command.
    ExpungeTime,
    /// EXISTS never shrinks, sequence numbers keep their UIDs, and UIDs ascend.
    Numbers,
    /// A message appears only after its command began, and disappears only after an expunge began.
    Existence,
    /// A UID always means the same octets.
    Content,
    /// Flags have the value that follows from the order of the commands, and never revert to an older one.
    Flags,
    /// SELECT, NOOP, IDLE and EXPUNGE show everything that any node has acknowledged before (DESIGN D6).
    Fresh,
    /// A change takes effect once and atomically. APPENDUID and COPYUID are correct.
    Change,
    /// Names and UIDVALIDITY follow CREATE, DELETE and RENAME.
    Names,
    /// At most one session sees a message as `\Recent` (DESIGN M8).
    Recent,
    /// SEARCH finds the messages that match.
    Search,
    /// STATUS reports the correct values for the mailbox.
    Status,
    /// MODSEQ rises with each change, and never falls.
    ModSeq,
    /// UNCHANGEDSINCE changes only what has not changed since.
    Conditional,
    /// A client with a cached copy is notified of every difference.
    Resync,
    /// JMAP shows the mailboxes, emails and threads that follow from the order of the commands.
    Objects,
    /// Both protocols have the same id for a mailbox, an email and a thread, and no id means two things.
    Ids,
    /// A state means the same data at every node. `ifInState` lets a change pass only in that state.
    State,
    /// A client that follows `changes` has what a fresh read gives.
    Changes,
    /// A client that follows `queryChanges` has what a fresh query gives.
    QueryChanges,
}

/// A violated rule.
#[derive(Clone, Debug)]
struct Breach {
    rule: Rule,
    what: String,
}

/// Returns a [`Breach`] unless the condition holds.
macro_rules! require {
    ($holds:expr, $rule:ident, $($what:tt)+) => {{
        let holds: bool = $holds;
        if !holds {
            return Err($crate::imap_model::Breach {
                rule: $crate::imap_model::Rule::$rule,
                what: format!($($what)+),
            });
        }
    }};
}
use require;

/// A run that failed.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{transcript}\nthe rule {rule:?} does not hold: {what}")]
pub struct Violation {
    /// The first rule that did not hold.
    pub rule: Rule,
    /// What was wrong.
    pub what: String,
    /// The lines of all connections up to the failure. `>` marks the relevant ones.
    pub transcript: String,
}

/// Statistics of runs, which show that they did real work.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// How often each command was acknowledged, and how often other things happened.
    pub counts: BTreeMap<&'static str, usize>,
}

impl Report {
    fn count(&mut self, event: &'static str) {
        *self.counts.entry(event).or_default() += 1;
    }
}

impl AddAssign for Report {
    fn add_assign(&mut self, other: Self) {
        for (event, count) in other.counts {
            *self.counts.entry(event).or_default() += count;
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let counts = self.counts.iter().map(|(event, count)| format!("{event}: {count}"));
        f.write_str(&counts.collect::<Vec<_>>().join(", "))
    }
}
