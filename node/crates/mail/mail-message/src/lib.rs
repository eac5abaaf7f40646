//! Parses and writes mail. Covers the structure of a message (RFC 5322, RFC 2045 to 2047, RFC 2231), its stored record, its IMAP
//! forms (RFC 3501 7.4.2, 6.4.5), and text search. Also writes the trace fields and DSNs of a delivery.
//!
//! Invariants
//! - Any byte sequence is a message with a structure. No content causes a parse failure or a panic.
//! - Messages are streamed. Memory use stays within [`limits`], regardless of message size.
//! - Results do not depend on how a message is split into chunks.
//!
//! This crate knows nothing of mailboxes, sessions, stores or the grammar of IMAP commands.

mod accents;
mod address_list;
mod base_subject;
mod body_text;
mod budget;
mod charset;
mod date;
mod downgrade;
mod encoded_word;
mod enriched_text;
mod field_scan;
mod flowed_text;
mod header_charset;
mod header_draft;
mod header_filter;
mod header_text;
mod html_text;
mod imap_form;
pub mod limits;
mod message_id;
mod params;
mod part;
mod preview;
mod reader;
mod record;
mod search;
mod section;
mod text_match;
mod text_reader;
mod transfer;
mod write;

pub use accents::{ACCENT_RULES_VERSION, Accents, ends_in_partial_letter, find_folded, is_accent, remove_accents};
pub use address_list::addresses;
pub use base_subject::is_reply_or_forward;
pub use body_text::BodyText;
pub use charset::{CharsetReader, decode_charset};
pub use date::SentDate;
pub use downgrade::{Downgrader, Edits, downgraded, encoded_words, quoted};
pub use encoded_word::{decode_text, decode_text_strictly, unfold};
pub use header_charset::HeaderCharset;
pub use header_filter::HeaderFilter;
pub use header_text::{Field, FieldReader};
pub use imap_form::{append_body, append_body_structure, append_envelope, append_nstring, append_string};
pub use mail_model::collation_key;
pub use message_id::{message_id, message_ids};
pub use params::{ContentField, Param, comment_len, param_value};
pub use part::{Disposition, Envelope, EnvelopeAddress, MimeFields, Part, PartKind, RawText, Structure, ThreadKeys};
pub use preview::Preview;
pub use reader::StructureReader;
pub use record::{PARSER_VERSION, RecordError, StructureRow};
pub use search::{SearchScope, TextSearch};
pub use section::{Section, SectionBytes, SectionText};
pub use text_match::{Folder, TextMatch, fold, fold_ignoring_accents};
pub use text_reader::{TextPlace, TextReader, TextSink, text_version};
pub use transfer::{TransferEncoding, TransferReader};
pub use write::{
    Author, AutoReply, DefaultFields, Dsn, DsnAction, DsnText, HeaderTooLarge, JournalRecipient, JournalReport,
    MessageRewriter, Notice, Notification, Received, Rejection, ReportedRecipient, authors, delivered_to_field,
    encoded_field, one_line, return_path_field, rfc5322_date, text_part, was_authenticated, wrapped,
};
