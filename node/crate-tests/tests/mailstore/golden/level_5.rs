//! The script of level 5: nodes register and renew their keys, and seal a secret to them.

use cluster_directory::limits::ENVELOPE_BYTES_MAX;
use cluster_directory::testing::{add_node_command, bootstrap_command, version_report};
use cluster_directory::{Envelope, NodeKey, RemoveNode, SealedSecret, SecretName, SetNodeKey, SetSecret};
use mail_model::NodeId;

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-5/directory-keys", Directory, keys)];

fn key(admission: u8, renewals: u8) -> NodeKey {
    NodeKey {
        admission: admission.into(),
        renewals: renewals.into(),
        fingerprint: [admission + renewals; 32],
        encryption: [admission + renewals; 32],
    }
}

fn set(node: u8, replaces: Option<NodeKey>, key: NodeKey) -> SetNodeKey {
    let node = NodeId([node; 16]);
    SetNodeKey { node, replaces, key }
}

fn seal(version: u64, to: &[(u8, NodeKey)]) -> SetSecret {
    let envelope = |(node, key): &(u8, NodeKey)| Envelope {
        node: NodeId([*node; 16]),
        key: key.encryption,
        sealed: vec![*node; 3],
    };
    SetSecret {
        name: SecretName::TicketKeys,
        secret: SealedSecret {
            version,
            created_ms: 7,
            envelopes: to.iter().map(envelope).collect(),
            for_recovery: vec![0; 3],
        },
    }
}

fn keys(log: &mut Recorder) {
    let (first, renewed, readmitted) = (key(10, 0), key(10, 2), key(20, 0));
    log.expect_changed(bootstrap_command());
    log.describe("a key gives way only to a later one, and only for a sender that knows it");
    log.expect_changed(set(1, None, first));
    log.expect_changed(set(1, None, first));
    log.expect_unchanged(set(1, None, renewed));
    log.expect_changed(set(1, Some(first), renewed));
    log.expect_unchanged(set(1, Some(renewed), first));
    log.expect_unchanged(set(1, Some(first), key(10, 3)));
    log.expect_changed(set(1, Some(renewed), readmitted));
    log.outcome(version_report(1, 5));
    log.expect_unchanged(set(4, None, first));
    log.expect_changed(add_node_command(4));
    log.expect_changed(set(4, None, first));
    log.describe("a secret is sealed only to present keys, one version after the other");
    let both_nodes = [(1, readmitted), (4, first)];
    log.expect_unchanged(seal(1, &[]));
    log.expect_unchanged(seal(1, &[(4, first), (1, readmitted)]));
    log.expect_unchanged(seal(1, &[(1, renewed)]));
    log.expect_unchanged(seal(1, &[(2, first)]));
    log.expect_changed(seal(1, &both_nodes));
    log.expect_unchanged(seal(1, &both_nodes[..1]));
    let mut oversized_secret = seal(2, &both_nodes);
    oversized_secret.secret.envelopes[0].sealed = vec![0; ENVELOPE_BYTES_MAX + 1];
    log.expect_unchanged(oversized_secret);
    log.describe("a refused node gets no secret and no key");
    log.expect_changed(RemoveNode {
        node: add_node_command(4).node,
        give_up: true,
        is_refused: true,
    });
    log.expect_unchanged(seal(2, &both_nodes));
    log.expect_unchanged(set(4, Some(first), renewed));
    log.expect_changed(seal(2, &both_nodes[..1]));
}
