//! Typed commands, queries and checks for a memory replica of a mail group.

use std::collections::BTreeMap;

use bytes::Bytes;
use mail_model::AccountId;
use replication::StateMachine;
use replication::testing::MemoryReplica;

use crate::codec;
use crate::command::{Answer, AnyCommand, GroupCommand};
use crate::machine::MailMachine;
use crate::query::{AnyQuery, CheckAccount, CheckBodies, GroupQuery};
use crate::record::{BodyRow, OutboundMessage, QueuedRow, Undeliverable};
use crate::rejection::Rejection;

/// A replica of a mail group on a memory shelf.
pub type Replica = MemoryReplica<MailMachine>;

/// Typed access to a memory replica.
pub trait MailReplica {
    /// Applies a command as the next log entry, and returns its reply.
    fn apply<C: GroupCommand>(&mut self, command: C, blob: Option<Bytes>) -> Result<C::Reply, Rejection>;

    /// Whether a query reads only rows that are in memory.
    fn is_served_from_memory<Q: GroupQuery>(&self, query: Q) -> bool;

    /// Runs a query on the current state, and returns its reply.
    fn run_query<Q: GroupQuery>(&self, query: Q) -> Result<Q::Reply, Rejection>;

    /// Asserts that accounts and bodies pass their checks, that the bodies have exactly the references that the accounts and
    /// queues hold, and that each blob of a body is referenced once.
    fn check(&self, accounts: &[AccountId]);
}

impl MailReplica for Replica {
    fn apply<C: GroupCommand>(&mut self, command: C, blob: Option<Bytes>) -> Result<C::Reply, Rejection> {
        let any_command: AnyCommand = command.into();
        let reply = self.apply_payload(codec::encode(&any_command).into(), blob).reply;
        match codec::decode("reply", &reply).expect("a reply") {
            Answer::Done(reply) => Ok(reply),
            Answer::Rejected(rejection) => Err(rejection),
        }
    }

    fn is_served_from_memory<Q: GroupQuery>(&self, query: Q) -> bool {
        let any_query: AnyQuery = query.into();
        let memory = self.store.memory_view().expect("nothing is being written");
        MailMachine
            .query(&memory, self.level, &codec::encode(&any_query))
            .is_ok()
    }

    fn run_query<Q: GroupQuery>(&self, query: Q) -> Result<Q::Reply, Rejection> {
        let any_query: AnyQuery = query.into();
        let reply = MailMachine
            .query(&self.view(), self.level, &codec::encode(&any_query))
            .expect("readable");
        match codec::decode("reply", &reply).expect("a reply") {
            Answer::Done(reply) => Ok(reply),
            Answer::Rejected(rejection) => Err(rejection),
        }
    }

    fn check(&self, accounts: &[AccountId]) {
        let mut expected_references: BTreeMap<u64, u32> = BTreeMap::new();
        for account in accounts {
            let report = self
                .run_query(CheckAccount { account: *account })
                .expect("the account exists");
            assert_eq!(report.findings, Vec::<String>::new(), "account {account}");
            for (body, count) in report.references {
                *expected_references.entry(body).or_default() += count;
            }
        }
        for (_, value) in self.rows().iter().filter(|(key, _)| key.first() == Some(&0x14)) {
            let row: QueuedRow = codec::decode("queue row", value).expect("a queue row");
            *expected_references.entry(row.body.0).or_default() += 1;
        }
        for (_, value) in self.rows().iter().filter(|(key, _)| key.first() == Some(&0x1C)) {
            let message: OutboundMessage = codec::decode("outbound message", value).expect("an outbound message");
            *expected_references.entry(message.body.0).or_default() += 1;
            if let Some(bounced) = message.bounced {
                *expected_references.entry(bounced.body.0).or_default() += 1;
            }
        }
        for (_, value) in self.rows().iter().filter(|(key, _)| key.first() == Some(&0x2C)) {
            let message: Undeliverable =
                codec::decode("undeliverable message", value).expect("an undeliverable message");
            *expected_references.entry(message.body.0).or_default() += 1;
        }
        let mut stored_references: BTreeMap<u64, u32> = BTreeMap::new();
        let mut pieces = Vec::new();
        for (key, value) in self.rows().iter().filter(|(key, _)| key.first() == Some(&0x0A)) {
            let row: BodyRow = codec::decode("body row", value).expect("a body row");
            stored_references.insert(crate::key::index_of(key).expect("an index").0, row.references);
            pieces.extend(row.pieces.iter().map(|piece| piece.blob));
        }
        assert_eq!(stored_references, expected_references, "references of bodies");
        let report = self.run_query(CheckBodies {}).expect("the group exists");
        assert_eq!(report.findings, Vec::<String>::new(), "bodies");
        assert_eq!(report.bodies, stored_references.len() as u64);
        let live = self.live_blobs();
        assert!(
            pieces.iter().all(|piece| live.binary_search(piece).is_ok()),
            "pieces are live blobs"
        );
        assert!(live.windows(2).all(|pair| pair[0] < pair[1]), "live blobs ascend");
        let uploaded = self.count_rows(0x0E);
        assert_eq!(live.len(), pieces.len() + uploaded, "every live blob has one user");
    }
}
