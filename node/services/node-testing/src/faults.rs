//! A working node, with faults injected between its sessions and its mail groups.

use std::sync::Arc;

use mail_model::{MailboxName, Uid};
use mailstore::Account;
use mailstore::front::Freshness;
use replication::testing::FaultyGroups;
use replication::{Replicator, TokioTypes};

use crate::{OtherNode, TestNode, TestServices, node_with_accounts};
pub use replication::testing::Fault;

/// A test node with fault injection.
pub struct FaultyNode {
    /// The underlying node. Sessions that use its services see no faults.
    pub node: TestNode,
    /// The wrapper around the groups in which tests set faults.
    pub groups: Arc<FaultyGroups<Replicator<TokioTypes>>>,
    /// The services whose sessions see the injected faults.
    pub services: Arc<TestServices>,
    _faulty_node: OtherNode,
}

impl FaultyNode {
    /// Makes one piece of a message in the INBOX of `account` unreadable in all replicas.
    pub async fn damage(&self, account: &Account, uid: Uid, piece: usize) {
        let inbox = account.mailbox(MailboxName::inbox(), Freshness::Latest).await;
        let details = account
            .details(inbox.expect("the inbox is readable").info.id, &[uid], false)
            .await;
        let blob = details.expect("the message details are readable").0[0].body.pieces[piece].blob;
        self.groups.set(account.group(), Fault::BlobDamaged(blob));
    }
}

/// Starts a test node with this many accounts and no faults set.
pub async fn faulty_node(accounts: usize) -> FaultyNode {
    with_faults(node_with_accounts(accounts).await)
}

/// Wraps a test node, with no faults set.
#[must_use]
pub fn with_faults(node: TestNode) -> FaultyNode {
    let groups = Arc::new(FaultyGroups::new(node.replicator.clone()));
    let faulty = OtherNode::with_group_client(&node, groups.clone());
    FaultyNode {
        node,
        groups,
        services: faulty.services.clone(),
        _faulty_node: faulty,
    }
}
