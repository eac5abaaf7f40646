//! Writes mail: dates, the trace fields that a delivery prepends, and delivery status notifications (DSNs). `completion` makes a
//! message valid for SMTP.
//!
//! Invariant: untrusted input cannot terminate a field. Lines end with CR LF.

mod authors;
mod completion;
mod date;
mod long_lines;
mod notice;
mod raw_header;
mod trace;

pub use authors::{Author, authors};
pub use completion::{Additions, Completion, HeaderTooLarge};
pub use date::rfc5322_date;
pub use notice::{Notice, NoticeAction, ReportedRecipient};
pub use trace::{Received, delivered_to_field, return_path_field, was_authenticated};
