//! Tests the readers and writers of mailbox files, with files that the tests make and files that other servers wrote.

mod discovery;
mod export;
mod harness;
mod maildir;
mod mbox;
mod other_programs;
mod samples;
mod uw;
