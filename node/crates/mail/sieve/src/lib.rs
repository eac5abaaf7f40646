//! The Sieve mail filtering language (RFC 5228). A script, a message and facts go in, and actions come out (DESIGN D30).
//!
//! | step | module |
//! |---|---|
//! | text to tokens, tokens to a generic tree | `syntax` |
//! | the tree to checked commands and tests | `compile`, `ast` |
//! | commands to actions | `run` |
//! | comparing strings | `matching` |
//!
//! Invariants
//! - Each script ends within its budget of steps. Of the message, a run holds only the header, the structure, and one
//!   chunk of the body or some fields of one part in memory.
//! - A script that fails has no action, so the implicit keep remains (RFC 5228 2.10.6). The other scripts still run.
//! - Every outcome stores, redirects, rejects or explicitly discards the message.
//!
//! Must not know: where scripts and mail are stored, the clock, and how actions are carried out.

mod action;
mod ast;
mod compile;
mod date;
mod error;
mod extension;
mod facts;
mod field_names;
mod flags;
mod language;
pub mod limits;
mod mailto;
mod matching;
mod message;
mod octets;
mod outline;
mod program;
mod run;
mod settings;
mod syntax;
mod template;

pub use action::{Action, ActionKind, EditedHeader, Folder, LogLine, Notification, Outcome, Source, Vacation};
pub use ast::{Needs, Script};
pub use error::{Error, Failure, Position};
pub use extension::capabilities;
pub use facts::{DuplicateCheck, DuplicateId, Facts, KnownMailbox};
pub use language::Language;
pub use mailto::{Recipients, notification_methods};
pub use message::{Content, Header, Message, ReadChunk, Unreadable};
pub use octets::text as readable_text;
pub use outline::WrittenAction;
pub use program::{Program, RunOptions, SiteScripts};
pub use settings::{AutoReply, DEFAULT_REPLY_TEXT, Forward, InvalidReply, ReplyState, SETTINGS_SCRIPT, Settings};
