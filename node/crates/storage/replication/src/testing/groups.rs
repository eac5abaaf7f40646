//! A client whose groups each consist of one in-memory replica. Proposals are applied immediately.
//!
//! `bench micro` counts instructions through this client, so the client does as little work as possible.

use std::collections::BTreeMap;
use std::future::ready;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{BlobId, GroupId, Level, LogIndex};
use parking_lot::{Mutex, MutexGuard};
use shelf::StateView;
use tokio::sync::mpsc::Sender;

use super::{MemoryReplica, lock};
use crate::api::{
    Applied, BoxFuture, CheckedPiece, Command, Feed, FeedEvent, GroupClient, ProposeError, QueryReply, ReadError,
    StateMachine, Token,
};

/// An in-memory [`GroupClient`] with one replica per group.
pub struct MemoryGroups<M> {
    groups: BTreeMap<GroupId, Mutex<Group<M>>>,
}

struct Group<M> {
    replica: MemoryReplica<M>,
    /// The state of the local replica, while it lags behind the group.
    frozen_state: Option<(Token, StateView)>,
    /// The subscribers and their topics.
    subscribers: Vec<(u64, Sender<FeedEvent>)>,
}

impl<M: StateMachine> MemoryGroups<M> {
    /// One group for each replica.
    pub fn new(replicas: impl IntoIterator<Item = MemoryReplica<M>>) -> Self {
        let groups = replicas.into_iter().map(|replica| Group {
            replica,
            frozen_state: None,
            subscribers: Vec::new(),
        });
        Self {
            groups: groups.map(|group| (group.replica.group, Mutex::new(group))).collect(),
        }
    }

    /// Reads, changes or replaces the replica of a group.
    pub fn replica<T>(&self, group: GroupId, visit: impl FnOnce(&mut MemoryReplica<M>) -> T) -> T {
        visit(&mut self.group(group).replica)
    }

    /// Freezes the state that queries see, unless a query's token requires a later state.
    pub fn freeze_local_replica(&self, group: GroupId) {
        let mut group = self.group(group);
        group.frozen_state = Some((Token(group.replica.applied), group.replica.view()));
    }

    /// All queries see the latest state again.
    pub fn thaw_local_replica(&self, group: GroupId) {
        self.group(group).frozen_state = None;
    }

    fn group(&self, id: GroupId) -> MutexGuard<'_, Group<M>> {
        lock(self.groups.get(&id).expect("a group of the test"))
    }
}

impl<M: StateMachine> GroupClient for MemoryGroups<M> {
    fn propose(&self, group: GroupId, command: Command, _: Duration) -> BoxFuture<'_, Result<Applied, ProposeError>> {
        let mut group = self.group(group);
        let effects = group.replica.apply_payload(command.payload, command.blob);
        let index = LogIndex(group.replica.applied);
        for (topic, subscriber) in &group.subscribers {
            for emitted in effects.events.iter().filter(|event| event.topic == *topic) {
                let (token, event) = (Token(index.0), emitted.event.clone().into());
                // A test may drop a feed, or never read it.
                let _ = subscriber.try_send(FeedEvent::Event { token, event });
            }
        }
        let reply = effects.reply.into();
        Box::pin(ready(Ok(Applied { index, reply })))
    }

    fn read_index(&self, group: GroupId, _: Duration) -> BoxFuture<'_, Result<Token, ReadError>> {
        Box::pin(ready(Ok(Token(self.group(group).replica.applied))))
    }

    fn query(
        &self,
        group: GroupId,
        at_least: Token,
        request: Bytes,
        _: Duration,
    ) -> BoxFuture<'_, Result<QueryReply, ReadError>> {
        let group = self.group(group);
        let (token, view) = match &group.frozen_state {
            Some((token, view)) if *token >= at_least => (*token, view.clone()),
            _ => (Token(group.replica.applied), group.replica.view()),
        };
        assert!(token >= at_least, "a token from the future");
        let reply = group.replica.machine.query(&view, group.replica.level, &request);
        let reply = reply.expect("readable").into();
        Box::pin(ready(Ok(QueryReply { token, reply })))
    }

    fn read_blob(&self, id: BlobId, _: Duration) -> BoxFuture<'_, Result<CheckedPiece, ReadError>> {
        let group = self.group(id.group);
        let is_live = group.replica.live_blobs().binary_search(&id.index).is_ok();
        let record = group.replica.blobs.get(&id.index.0).filter(|_| is_live);
        let piece = record.map(|record| CheckedPiece::decode(record.clone()).expect("a good piece"));
        Box::pin(ready(piece.ok_or(ReadError::NoSuchBlob(id))))
    }

    fn subscribe(&self, group: GroupId, topic: u64) -> Feed {
        let (sender, feed) = Feed::new();
        self.group(group).subscribers.push((topic, sender));
        feed
    }

    fn mail_groups(&self) -> Vec<GroupId> {
        let groups = self.groups.keys().copied();
        groups.filter(|group| *group != GroupId::SYSTEM).collect()
    }

    fn leads(&self, _: GroupId) -> bool {
        true
    }

    fn level(&self, group: GroupId) -> Level {
        self.group(group).replica.level
    }

    fn local_applied_index(&self, group: GroupId) -> Option<Token> {
        let group = self.group(group);
        let frozen = group.frozen_state.as_ref().map(|(token, _)| *token);
        frozen.or(Some(Token(group.replica.applied)))
    }
}
