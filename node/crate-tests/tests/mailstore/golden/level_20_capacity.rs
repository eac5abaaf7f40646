//! Scripts of level 20: classes, measurements and their history, and the group of a new account.

use cluster_directory::limits::{CLASS_NAME_BYTES_MAX, MEASURED_DOMAINS_MAX, USAGE_HISTORY_DAYS};
use cluster_directory::testing::{address, bootstrap_command, domain, mark, rebootstrap_command};
use cluster_directory::{
    AddAccount, AddDomain, BalanceByBytes, BootstrapCluster, ChangeReply, RecordUsage, RemoveDomain, SetClass,
};
use mail_model::{GroupId, ShelfId};
use placement::{GroupUsage, ShelfUsage, Usage};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[
    ("level-20/directory-classes", Directory, classes),
    ("level-25/directory-classes", Directory, classes),
    ("level-20/directory-usage", Directory, usage),
];

fn set(class: Option<&str>, shelves: &[u8], groups: &[u32], domains: &[&str]) -> SetClass {
    SetClass {
        class: class.map(str::to_owned),
        shelves: shelves.iter().map(|shelf| ShelfId([*shelf; 16])).collect(),
        groups: groups.iter().copied().map(GroupId).collect(),
        domains: domains.iter().map(|name| domain(name)).collect(),
    }
}

fn record(free_tenths: [u8; 2], domains: usize) -> RecordUsage {
    let shelf = ShelfUsage {
        size_bytes: 1_000,
        used_bytes: 300,
        mail_bytes_max: 800,
        has_weight: true,
        growth_bytes: Some(-7),
    };
    let group = |(id, free_tenths)| (GroupId(id), GroupUsage { bytes: 99, free_tenths });
    let usage = Usage {
        measured_ms: 1,
        shelves: [(ShelfId([0x11; 16]), shelf)].into(),
        groups: (1..).zip(free_tenths).map(group).collect(),
        domains: (0..domains).map(|number| (format!("d{number}"), 5)).collect(),
    };
    RecordUsage { usage }
}

/// Adds accounts, and returns their groups.
fn add_accounts<const N: usize>(log: &mut Recorder, addresses: [&str; N]) -> [u32; N] {
    addresses.map(|name| {
        let command = AddAccount {
            address: address(name),
            credentials: Vec::new(),
            quota_bytes: None,
        };
        match log.outcome(command) {
            ChangeReply::AccountAdded { group, .. } => group.0,
            other => panic!("{other:?}"),
        }
    })
}

fn add_domain(log: &mut Recorder, name: &str) {
    log.expect_changed(AddDomain { domain: domain(name) });
}

fn classes(log: &mut Recorder) {
    log.expect_unchanged(set(None, &[], &[], &[]));
    log.expect_changed(bootstrap_command());
    for name in ["a.org", "b.org", "c.org"] {
        add_domain(log, name);
    }
    log.describe("names, and what a class needs");
    let longest = "a".repeat(CLASS_NAME_BYTES_MAX);
    log.expect_changed(set(Some(&longest), &[0x13], &[], &[]));
    for name in [&format!("{longest}a"), "", "1st", "Fast", "a b"] {
        log.expect_unchanged(set(Some(name), &[0x11], &[], &[]));
    }
    log.expect_unchanged(set(Some("fast"), &[], &[2], &[]));
    log.expect_unchanged(set(Some("fast"), &[0x19], &[], &[]));
    log.expect_unchanged(set(Some("fast"), &[0x11], &[0], &[]));
    log.expect_unchanged(set(Some("fast"), &[0x11], &[], &["b.org"]));
    log.expect_unchanged(set(Some("fast"), &[0x11], &[2], &["d.org"]));
    log.expect_changed(set(Some("fast"), &[0x11, 0x12], &[2], &["b.org", "c.org"]));
    log.expect_unchanged(set(None, &[], &[2], &["b.org"]));
    log.describe("new accounts go to the class of their domain while it has space");
    assert_eq!(add_accounts(log, ["a@a.org", "b@a.org", "a@b.org"]), [1, 1, 2]);
    log.expect_changed(record([5, 0], 0));
    assert_eq!(add_accounts(log, ["b@b.org"]), [1]);
    log.describe("classes end with their domain or their cluster, or on request");
    log.expect_changed(RemoveDomain {
        domain: domain("c.org"),
    });
    log.expect_changed(set(None, &[0x12], &[], &[]));
    log.expect_changed(rebootstrap_command());
    log.expect_changed(set(None, &[], &[2], &["b.org"]));
}

fn usage(log: &mut Recorder) {
    log.expect_unchanged(BalanceByBytes {});
    log.expect_unchanged(record([1, 1], 0));
    log.describe("a new cluster counts bytes");
    log.expect_changed(BootstrapCluster {
        level: mark(20),
        ..bootstrap_command()
    });
    log.expect_changed(BalanceByBytes {});
    log.expect_unchanged(record([1, 1], MEASURED_DOMAINS_MAX + 1));
    log.describe("new accounts follow the space");
    add_domain(log, "a.org");
    log.expect_changed(record([4, 8], 1));
    let addresses = ["a@a.org", "b@a.org", "c@a.org", "d@a.org", "e@a.org"];
    assert_eq!(add_accounts(log, addresses), [2, 1, 2, 2, 1]);
    log.describe("the history keeps the first measurement of each day, for a month");
    for _ in 0..2 * USAGE_HISTORY_DAYS + 4 {
        log.wait(43_200_000);
        log.expect_changed(record([4, 8], 1));
    }
}
