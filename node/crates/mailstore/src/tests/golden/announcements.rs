//! A script of level 6: administrators add and withdraw announcements.

use cluster_directory::limits::{ANNOUNCEMENT_BYTES_MAX, ANNOUNCEMENTS_KEPT};
use cluster_directory::testing::bootstrap_command;
use cluster_directory::{AddAnnouncement, WithdrawAnnouncement};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-6/directory-announcements", Directory, announcements)];

fn announcements(log: &mut Recorder) {
    let add = |bytes| AddAnnouncement {
        text: "x".repeat(bytes),
    };
    let withdraw = |number| WithdrawAnnouncement { number };
    log.unchanged(add(1));
    log.changed(bootstrap_command());
    log.unchanged(add(ANNOUNCEMENT_BYTES_MAX + 1));
    log.outcome(add(ANNOUNCEMENT_BYTES_MAX));
    log.about("a number is never given twice");
    log.changed(withdraw(1));
    log.outcome(add(1));
    log.unchanged(withdraw(1));
    log.about("the oldest one makes room");
    for _ in 0..ANNOUNCEMENTS_KEPT {
        log.outcome(add(1));
    }
    log.unchanged(withdraw(2));
    log.changed(withdraw(3));
}
