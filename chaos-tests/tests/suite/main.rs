//! Clusters of real processes, disks that fail below them, and simulated ones.

mod any_second;
mod backup;
mod bounds;
mod campaign;
mod demo;
mod faults;
mod foreign_clients;
mod imap_model;
mod large_message;
mod local_copies;
mod lying_links;
mod machines;
mod monitoring;
mod names;
mod pebble;
mod queue;
mod quickstart;
mod released;
mod restore;
mod senders;
mod sending;
mod service_page;
mod signatures;
mod simulation;
mod sync_before_reply;
mod upgrade;
