//! Writes mail: dates, the trace fields that a delivery prepends, and delivery status notifications (DSNs). `completion` makes a
//! message valid for SMTP.
//!
//! Invariant: untrusted input cannot terminate a field. Lines end with CR LF.

mod authors;
mod auto_reply;
mod completion;
mod date;
mod dsn;
mod field;
mod journal;
mod long_lines;
mod notice;
mod notification;
mod raw_header;
mod text;
mod trace;

pub use authors::{Author, authors};
pub use auto_reply::{AutoReply, Rejection};
pub use completion::{DefaultFields, HeaderTooLarge, MessageRewriter};
pub use date::rfc5322_date;
pub use dsn::{Dsn, DsnAction, DsnText, ReportedRecipient, text_part};
pub use field::encoded_field;
pub use journal::{JournalRecipient, JournalReport};
pub use notice::Notice;
pub use notification::Notification;
pub use text::{one_line, wrapped};
pub use trace::{Received, delivered_to_field, return_path_field, was_authenticated};
