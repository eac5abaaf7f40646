//! Tests of the caches and algorithms of `mailbox`. The tests of IMAP and JMAP cover the rest.

mod cache;
mod recipients;
mod sent_mail;
mod sort;
mod thread;
