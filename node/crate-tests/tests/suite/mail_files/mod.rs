//! Tests the readers and writers of mailbox files, with files that the tests make.

mod acl;
mod compression;
mod convert;
mod discovery;
mod export;
mod exported;
mod fuzzing;
mod harness;
mod maildir;
mod mbox;
mod mbox_language;
mod uw;
