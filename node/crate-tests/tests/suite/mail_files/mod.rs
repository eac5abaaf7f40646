//! Tests the readers and writers of mailbox files, with files that the tests make and files that other servers wrote.

mod acl;
mod compression;
mod convert;
mod discovery;
mod export;
mod fuzzing;
mod harness;
mod maildir;
mod mbox;
mod mbox_language;
mod other_programs;
mod samples;
mod uw;
