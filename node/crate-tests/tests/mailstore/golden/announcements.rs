//! A script of level 6: administrators add and withdraw announcements.

use cluster_directory::limits::{ANNOUNCEMENT_BYTES_MAX, ANNOUNCEMENTS_MAX};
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
    log.expect_unchanged(add(1));
    log.expect_changed(bootstrap_command());
    log.expect_unchanged(add(ANNOUNCEMENT_BYTES_MAX + 1));
    log.outcome(add(ANNOUNCEMENT_BYTES_MAX));
    log.describe("a number is never given twice");
    log.expect_changed(withdraw(1));
    log.outcome(add(1));
    log.expect_unchanged(withdraw(1));
    log.describe("the oldest one makes room");
    for _ in 0..ANNOUNCEMENTS_MAX {
        log.outcome(add(1));
    }
    log.expect_unchanged(withdraw(2));
    log.expect_changed(withdraw(3));
}
