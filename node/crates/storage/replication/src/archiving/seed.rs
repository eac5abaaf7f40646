//! Seeds a group's replicas in a new cluster with a past state. `docs/developer/backup.md` has the steps.
//!
//! Invariants
//! - The same state and the same [`Rebootstrap`] give the same bytes, on every machine.
//! - The log continues after the past state, so no blob id is reused. The new log uses a term that the old group cannot have
//!   reached.
//! - A replica's vote is written last. A replica with a vote is complete, and a replica without a vote has promised nothing.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use mail_model::{LevelMark, LogIndex, LogPosition, NodeId};
use openraft::EntryPayload;
use placement::GroupPlan;
use shelf::{LogEntry, ReplicaStore, ShelfError, Staging};

use super::{Replay, ReplayError, StateSnapshot, entry_id};
use crate::limits::{APPLY_ENTRIES_MAX, RECOVERY_TERM_GAP};
use crate::raft::{durably, sessions};
use crate::record::{Record, encode_record};
use crate::types::{
    CommandKind, Entry, Incarnation, LeaderId, LogCommand, LogId, Membership, Payload, RequestId, RequestOutcome, Vote,
};

/// The tag of the snapshot that a replica stages.
const STAGING_TAG: &[u8] = b"seed";

/// The first entries that a group applies in a new cluster.
pub struct Rebootstrap {
    /// The group's new replicas. The first voter counts as the leader that wrote these entries.
    pub members: GroupPlan,
    /// The level that the commands need. A higher current level is kept.
    pub level: LevelMark,
    /// The log time of these entries, in milliseconds since 1970.
    pub time_ms: u64,
    /// Payloads for the state machine.
    pub commands: Vec<Bytes>,
}

impl Rebootstrap {
    fn payloads(self, term: u64) -> Result<Vec<Payload>, ReplayError> {
        let GroupPlan { voters, learners, .. } = self.members;
        let ids: BTreeSet<_> = voters.iter().map(|(id, _)| *id).collect();
        let places: BTreeMap<_, _> = voters.into_iter().chain(learners).collect();
        let members =
            Membership::new(vec![ids], places).map_err(|error| ReplayError::Inconsistent(error.to_string()))?;
        let command = |kind, counter, payload| {
            let request = RequestId {
                node: NodeId::default(),
                incarnation: Incarnation {
                    started_ms: term,
                    random: 0,
                },
                counter,
                acked_below: counter,
            };
            EntryPayload::Normal(LogCommand {
                log_time_ms: self.time_ms,
                payload,
                ..LogCommand::without_payload(kind, request)
            })
        };
        let mut payloads = vec![
            EntryPayload::Membership(members),
            command(CommandKind::Level, 1, encode_record(&self.level, &[])),
            command(CommandKind::OpenSession, 1, Bytes::new()),
        ];
        let commands = (1..).zip(self.commands);
        payloads.extend(commands.map(|(counter, payload)| command(CommandKind::App, counter, payload)));
        Ok(payloads)
    }
}

impl Replay {
    /// What [`crate::StateMachine::commands_around`] asks for, if the new cluster begins with `first` at `time_ms`.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn commands_around(&self, first: Bytes, time_ms: u64) -> Result<[Vec<Bytes>; 2], ShelfError> {
        let (machine, time_ms) = (self.machine.clone(), time_ms.max(self.position.time_ms));
        let read = move || {
            let view = machine.store().state_view()?;
            machine.app().commands_around(&view, machine.level(), time_ms, &first)
        };
        self.machine.store().shelf().run_io(read).await
    }

    /// Applies the first entries of the new cluster, and returns the replies to the commands.
    ///
    /// # Errors
    /// [`ReplayError::Inconsistent`] if there is no voter, or a shelf error.
    pub async fn rebootstrap(&mut self, first_entries: Rebootstrap) -> Result<Vec<Bytes>, ReplayError> {
        let Some(&(node_id, _)) = first_entries.members.voters.first() else {
            return Err(ReplayError::Inconsistent("the group's plan has no voter".to_owned()));
        };
        let past_position = self.position();
        let (term, time_ms) = (
            past_position.entry.term + RECOVERY_TERM_GAP,
            past_position.time_ms.max(first_entries.time_ms),
        );
        let leader_id = LeaderId { term, node_id };
        let entries = (past_position.entry.index.0 + 1..).zip(first_entries.payloads(term)?);
        let entries = entries.map(|(index, payload)| Entry {
            log_id: LogId { leader_id, index },
            payload,
        });
        let (entries, mut replies) = (Vec::from_iter(entries), Vec::new());
        for batch in entries.chunks(APPLY_ENTRIES_MAX) {
            let to_log_entry = |entry: &Entry| LogEntry::new(LogIndex(entry.log_id.index), entry.to_record(), None);
            let entry = entry_id(batch[batch.len() - 1].log_id);
            let end_position = LogPosition { entry, time_ms };
            let outcomes = self.advance(batch.iter().map(to_log_entry).collect(), batch.to_vec(), end_position);
            replies.extend(outcomes.await?.into_iter().filter_map(|outcome| match outcome {
                RequestOutcome::Reply { reply, .. } => Some(reply),
                _ => None,
            }));
        }
        Ok(replies)
    }
}

/// New replicas of one group that have received its rows and are receiving its blobs.
pub struct ReplicaSeeder {
    stores: Vec<ReplicaStore>,
    last: LogId,
}

impl ReplicaSeeder {
    /// Whether seeding is complete for a replica that has never run.
    #[must_use]
    pub fn is_done(store: &ReplicaStore) -> bool {
        store.vote().is_some()
    }

    /// Copies the rows of a state after [`Replay::rebootstrap`]. Discards data staged by an earlier attempt.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn begin(state: &mut StateSnapshot, stores: Vec<ReplicaStore>) -> Result<Self, ShelfError> {
        for store in &stores {
            let (task_store, level) = (store.clone(), state.level.clone());
            let prepare = move || {
                task_store.shelf().raise_level(&level)?;
                task_store.discard_staged()
            };
            store.shelf().run_io(prepare).await?;
        }
        let entry = state.position.entry;
        let leader_id = LeaderId {
            term: entry.term,
            node_id: entry.leader,
        };
        let index = entry.index.0;
        let last = LogId { leader_id, index };
        let seeder = Self { stores, last };
        while let Some(mut rows) = state.next_rows().await? {
            // The nodes of these sessions will never retry a request.
            rows.retain(|(key, _)| !sessions::is_session_key(key));
            seeder.stage_on_all(move |staging| staging.put_state(rows)).await?;
        }
        Ok(seeder)
    }

    /// Adds the records of blobs, which the caller has checked.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn add_blobs(&self, blobs: Vec<(LogIndex, Bytes)>) -> Result<(), ShelfError> {
        self.stage_on_all(move |staging| staging.put_blobs(blobs)).await
    }

    /// Durably installs the staged data as the replicas' state.
    ///
    /// # Errors
    /// Shelf errors.
    pub async fn finish(self) -> Result<(), ShelfError> {
        let upto = LogIndex(self.last.index);
        let vote = Vote {
            leader_id: self.last.leader_id,
            committed: true,
        };
        for store in &self.stores {
            let task_store = store.clone();
            let staged = store
                .shelf()
                .run_io(move || task_store.stage(STAGING_TAG)?.complete())
                .await?;
            durably(store, |done| staged.install(upto, done)).await?;
            durably(store, |done| store.purge(upto, self.last.to_record(), done)).await?;
            durably(store, |done| store.save_vote(vote.to_record(), done)).await?;
        }
        Ok(())
    }

    /// Runs one step on all shelves concurrently.
    async fn stage_on_all(
        &self,
        step: impl FnOnce(&Staging<'_>) -> Result<(), ShelfError> + Clone + Send + 'static,
    ) -> Result<(), ShelfError> {
        let steps = self.stores.iter().map(|store| {
            let (task_store, step) = (store.clone(), step.clone());
            store.shelf().run_io(move || step(&task_store.stage(STAGING_TAG)?))
        });
        futures::future::try_join_all(steps).await.map(drop)
    }
}
