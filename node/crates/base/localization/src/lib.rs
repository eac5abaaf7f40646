//! The languages of pages and mail, and their catalogues.
//!
//! The catalogues are [Fluent](https://projectfluent.org) files in `catalogues/LANGUAGE`, and are compiled in. An id begins with
//! the name of its file, and stands as a literal in the code that uses it, so that a test can compare code and catalogues.
//!
//! Invariants
//! - Formatting never fails. A text that is missing or broken in a language comes out in English.
//! - Results are plain text. Only Arabic results contain direction marks.
//!
//! Must not know: HTML, mail formats, and who reads which language. It does no I/O.

mod amounts;
mod argument;
mod catalogue;
mod dates;
mod language;

pub use self::argument::Argument;
pub use self::language::Language;
