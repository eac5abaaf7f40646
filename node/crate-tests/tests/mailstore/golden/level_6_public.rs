//! A script of level 6: nodes announce their public addresses, and hand over the floating addresses.

use std::net::IpAddr;

use cluster_directory::limits::PUBLIC_ENTRIES_MAX;
use cluster_directory::testing::{bootstrap_command, version_report};
use cluster_directory::{FloatingTerm, PublicEndpoints, SetFloatingHolder, SetPublicEndpoints};
use mail_model::NodeId;

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-6/directory-public", Directory, public)];

fn set(node: u8, addresses: &[&str]) -> SetPublicEndpoints {
    SetPublicEndpoints {
        node: NodeId([node; 16]),
        public: PublicEndpoints {
            addresses: addresses.iter().map(|text| text.parse::<IpAddr>().unwrap()).collect(),
            ports: [(25, 2525), (993, 993)].into(),
        },
    }
}

fn hand_over(number: u64, holder: Option<u8>, may_overlap: bool) -> SetFloatingHolder {
    let holder = holder.map(|node| NodeId([node; 16]));
    let next = FloatingTerm {
        number,
        holder,
        may_overlap,
    };
    SetFloatingHolder { next }
}

fn public(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.describe("a node enters its public addresses, and keeps them over a restart");
    log.expect_changed(set(1, &["192.0.2.1", "2001:db8::1"]));
    log.expect_changed(set(1, &["192.0.2.1", "2001:db8::1"]));
    log.outcome(version_report(1, 6));
    log.expect_changed(set(1, &[]));
    log.expect_unchanged(set(9, &["192.0.2.9"]));
    log.expect_unchanged(set(2, &["192.0.2.2"; PUBLIC_ENTRIES_MAX]));
    log.describe("of two nodes that have read the same turn, one wins");
    log.expect_unchanged(hand_over(0, Some(1), false));
    log.expect_changed(hand_over(1, Some(1), false));
    log.expect_changed(hand_over(1, Some(1), false));
    log.expect_unchanged(hand_over(1, Some(2), false));
    log.expect_unchanged(hand_over(3, None, true));
    log.expect_changed(hand_over(2, None, true));
    log.expect_unchanged(hand_over(3, Some(9), true));
    log.expect_changed(hand_over(3, Some(2), true));
}
