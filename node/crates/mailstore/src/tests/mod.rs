//! Larger tests of the whole crate, by subject.

mod appends;
mod bodies;
mod deliveries;
mod determinism;
mod erasing;
mod golden;
mod histories;
mod kept_views;
mod mailboxes;
mod maildrops;
mod messages;
mod metadata;
mod outbound;
mod remains;
mod restore;
mod room;
mod shared_lists;
mod special_uses;
mod steps;
mod undelete;
mod uploads;
mod views;
