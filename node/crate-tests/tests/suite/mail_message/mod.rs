//! Parsing tests with well-formed, unusual, malicious and real messages.

mod bounds;
mod imap_forms;
mod odd_messages;
mod other_parser;
mod properties;
mod real_messages;
mod stored_row;
mod support;
mod text_version;
