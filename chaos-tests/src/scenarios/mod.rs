//! Scenarios that more than one test program runs, usually in a short and in a long form. They panic when a check fails.

pub mod any_second;
pub mod campaign;
pub mod imap_model;
pub mod large_message;
pub mod local_copies;
pub mod lying_links;
pub mod manual_setup;
pub mod openings;
pub mod quickstart;
pub mod sending;
pub mod serving;
pub mod simulation;
