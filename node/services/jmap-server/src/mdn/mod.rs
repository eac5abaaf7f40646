//! Read receipts (RFC 9007). `jmap-email` reads and writes the messages.

mod keyword;
mod parse;
mod properties;
mod send;

pub(crate) use self::parse::parse;
pub(crate) use self::send::send;
