//! Scripts of level 23: renamed accounts, and send-as rights that end with their address.

use cluster_directory::testing::{address, address_targets, source_entry};
use cluster_directory::{AddAlias, RemoveAccount, RemoveAddress, RenameAccount, SendAs, SetSendAs, SyncAccount};

use super::Script;
use super::level_7_forwarding::account;
use super::level_16::ann;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-23/directory-rename", Directory, rename)];

fn rename(log: &mut Recorder) {
    let ((ann, _), bob) = (ann(log), account(log, "bob@a.org"));
    let rename = |account, name| RenameAccount {
        account,
        address: address(name),
    };
    log.expect_changed(rename(ann, "anna@a.org"));
    log.expect_unchanged(rename(ann, "bob@a.org"));
    log.describe("an alias of the account becomes its address");
    log.expect_changed(AddAlias {
        address: address("smith@a.org"),
        targets: address_targets(&["ann@a.org"]),
    });
    log.expect_changed(rename(ann, "smith@a.org"));
    log.expect_changed(rename(ann, "anna@a.org"));
    log.describe("send-as rights end with their address");
    for name in ["ann@a.org", "anna+x@a.org", "unused@a.org"] {
        log.expect_changed(SetSendAs {
            account: bob,
            right: SendAs::Address(address(name)),
            allowed: true,
        });
    }
    log.expect_changed(RemoveAddress {
        account: ann,
        address: address("ann@a.org"),
    });
    log.expect_changed(RemoveAccount { account: ann });
    log.describe("the source decides on the addresses of a linked account");
    let carl = account(log, "carl@a.org");
    log.expect_changed(SyncAccount {
        account: carl,
        entry: Some(source_entry(&["carl@a.org"])),
        person: None,
    });
    log.expect_unchanged(rename(carl, "karl@a.org"));
}
