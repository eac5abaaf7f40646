//! Finds the retired replicas of a mail group on all nodes, and reads them for a recovery (`refill.rs`).
//!
//! Invariants
//! - A retired replica is only read. It never runs again (DESIGN D2).
//! - Each request names the last entry of the replica, so all pages belong to one state.
//! - Another replica supplies a damaged piece only if both logs end with entries of one leader. They are then equal up to the
//!   shorter one's end.
//! - These requests are sent at every level, because no upgrade finishes while a group is down. An older release refuses them, and
//!   its node counts as silent.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use futures::future::{join, join_all};
use mail_model::{EntryId, GroupId, LevelMark, LogIndex, LogPosition, NodeId, ReplicaId, ShelfId};
use openraft::type_config::TypeConfigExt;
use placement::SiteRole;
use shelf::{ErrorClass, ReplicaState, ReplicaStore, Shelf, ShelfError};

use super::{CopySource, Groups, Rows};
use crate::api::BoxFuture;
use crate::archiving::{Replay, entry_id};
use crate::limits::{COPY_BYTES_MAX, RECOVERY_SURVEY_TIMEOUT_MS, SNAPSHOT_STEP_TIMEOUT_MS};
use crate::raft::pace::run_throttled;
use crate::raft::pieces::intact_record;
use crate::raft::snapshot::read_page;
use crate::raft::state_rows;
use crate::rpc::{self, ReplyRow, RequestRow, RetiredCopy, refused};
use crate::transport::Class;
use crate::types::{GroupTypes, ReplicaPlace};

/// What is left of a mail group on the nodes that answer.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RemainingCopies {
    /// The last entry of the most complete replica that is not retired.
    pub best_member: Option<EntryId>,
    /// The retired replicas that still have data, the most complete first.
    pub retired: Vec<RetiredCopy>,
    /// The nodes that gave no answer.
    pub silent_nodes: BTreeSet<NodeId>,
}

impl RemainingCopies {
    /// The last entry of the most complete copy of either kind.
    #[must_use]
    pub fn newest(&self) -> Option<EntryId> {
        self.best_member.max(self.retired.first().map(|copy| copy.last.entry))
    }

    /// The most complete retired replica, if it has more than every other replica.
    #[must_use]
    pub fn better_retired(&self) -> Option<&RetiredCopy> {
        let best = self.retired.first()?;
        (Some(best.last.entry) > self.best_member).then_some(best)
    }
}

impl<C: GroupTypes> Groups<C> {
    /// See [`crate::Replicator::survey_copies`].
    pub(crate) async fn survey_copies(&self, group: GroupId) -> RemainingCopies {
        let (best_member, mut copies) = join(self.best_member(group), self.find_retired(group)).await;
        copies.best_member = best_member;
        copies
    }

    async fn best_member(&self, group: GroupId) -> Option<EntryId> {
        let members = [self.replicas.members(group), self.replicas.plans.members(group)].concat();
        let nodes = BTreeMap::from_iter(members.into_iter().map(|(id, place, _)| (id, place.node)));
        let (layout, mut questions) = (self.replicas.site_guard.layout(), Vec::new());
        for (replica, node) in nodes {
            if !self.replicas.retired.contains(replica) && layout.role_of(node) != Some(SiteRole::Former) {
                questions.push(self.ask_for_survey(node, RequestRow::LogEnd { replica }));
            }
        }
        let mut best = None;
        for answer in join_all(questions).await {
            if let Some(ReplyRow::LogEnd { last: Some(last), .. }) = answer {
                best = best.max(Some(entry_id(last.into())));
            }
        }
        best
    }

    async fn find_retired(&self, group: GroupId) -> RemainingCopies {
        let (mut found, mut nodes) = (RemainingCopies::default(), self.peers.others());
        nodes.insert(self.peers.node());
        let mut questions = Vec::new();
        for node in &nodes {
            questions.push(self.ask_for_survey(*node, RequestRow::RetiredCopies { group }));
        }
        let answers = join_all(questions).await;
        for (node, answer) in nodes.into_iter().zip(answers) {
            if let Some(ReplyRow::RetiredCopies { copies }) = answer {
                found.retired.extend(copies);
            } else {
                found.silent_nodes.insert(node);
            }
        }
        found.retired.sort_by_key(|copy| Reverse(copy.last));
        found
    }

    async fn ask_for_survey(&self, node: NodeId, row: RequestRow) -> Option<ReplyRow> {
        let is_dead = self.peers.health().dead.contains(&node);
        if is_dead {
            return None;
        }
        let timeout = Duration::from_millis(RECOVERY_SURVEY_TIMEOUT_MS);
        let call = self
            .peers
            .call(node, Class::Vote, rpc::write_request(&row, &[]), timeout);
        rpc::read_reply(&call.await.ok()?).ok().map(|(row, _)| row)
    }

    /// Answers [`RequestRow::RetiredCopies`]. A shelf that fails or hangs has no copy that could be used.
    pub(crate) async fn answer_retired_copies(&self, group: GroupId) -> Bytes {
        let (node, mut reads) = (self.peers.node(), Vec::new());
        for (id, shelf) in self.replicas.shelves() {
            let (io_shelf, place) = (shelf.clone(), ReplicaPlace { node, shelf: id });
            let read = shelf.run_io(move || copies_on(&io_shelf, place, group));
            reads.push(C::timeout(Duration::from_millis(RECOVERY_SURVEY_TIMEOUT_MS / 2), read));
        }
        let mut copies = Vec::<RetiredCopy>::new();
        for outcome in join_all(reads).await {
            if let Ok(Ok(found)) = outcome {
                copies.extend(found);
            }
        }
        copies.retain(|copy| !self.unreadable.lock().contains(&copy.replica));
        rpc::write_reply(&ReplyRow::RetiredCopies { copies }, &[])
    }

    /// Opens a retired replica whose log ends at `last`, and applies the rest of that log.
    async fn open_retired(&self, shelf: ShelfId, replica: ReplicaId, last: EntryId) -> Result<ReplicaStore, String> {
        let shelf = BTreeMap::from_iter(self.replicas.shelves()).remove(&shelf);
        let (shelf, app) = shelf.zip(self.mail_app.get().cloned()).ok_or("its shelf is not open")?;
        let replay = Replay::of_retired(&shelf, replica, app).await;
        let replay = replay.map_err(|error| self.describe_read_error(replica, &error))?;
        if replay.position().entry != last {
            return Err(self.mark_unreadable(replica, &format!("it does not reach entry {last}")));
        }
        Ok(replay.store().clone())
    }

    fn describe_read_error(&self, replica: ReplicaId, error: &ShelfError) -> String {
        if error.class() == ErrorClass::Medium {
            return self.mark_unreadable(replica, &error.to_string());
        }
        error.to_string()
    }

    fn mark_unreadable(&self, replica: ReplicaId, cause: &str) -> String {
        self.unreadable.lock().insert(replica);
        format!("replica {replica} is damaged ({cause}), so a repetition offers the next best copy")
    }

    /// Answers [`RequestRow::RetiredRows`].
    pub(crate) async fn answer_retired_rows(&self, copy: RetiredCopy, from: Bytes) -> Bytes {
        let store = match self.open_retired(copy.place.shelf, copy.replica, copy.last.entry).await {
            Ok(store) => store,
            Err(reason) => return refused(reason),
        };
        let shelf = store.shelf().clone();
        let read = run_throttled::<C, _>(&shelf, move || {
            let view = store.state_view()?;
            if state_rows::applied(&store, &view)?.is_none() {
                return Ok((refused("the replica was deleted meanwhile"), 0));
            }
            let page = read_page(&view, from.to_vec())?;
            let row = ReplyRow::RetiredRows { lengths: page.lengths };
            Ok((rpc::write_reply(&row, &page.bytes), page.bytes.len()))
        });
        read.await
            .unwrap_or_else(|error| refused(self.describe_read_error(copy.replica, &error)))
    }

    /// Answers [`RequestRow::RetiredBlobs`].
    pub(crate) async fn answer_retired_blobs(&self, copy: RetiredCopy, blobs: Vec<LogIndex>) -> Bytes {
        let store = match self.open_retired(copy.place.shelf, copy.replica, copy.last.entry).await {
            Ok(store) => store,
            Err(reason) => return refused(reason),
        };
        let shelf = store.shelf().clone();
        let read = run_throttled::<C, _>(&shelf, move || {
            let (view, mut lengths, mut body) = (store.state_view()?, Vec::new(), Vec::new());
            for index in blobs {
                let record = intact_record(store.shelf().label(), view.blob(index))?.unwrap_or_default();
                lengths.push(rpc::len_u32(&record));
                body.extend_from_slice(&record);
                if body.len() >= COPY_BYTES_MAX {
                    break;
                }
            }
            Ok((rpc::write_reply(&ReplyRow::Blobs { lengths }, &body), body.len()))
        });
        read.await.unwrap_or_else(refused)
    }

    /// See [`crate::Replicator::read_retired`].
    pub(crate) fn read_retired(&self, group: GroupId, copy: RetiredCopy) -> Box<dyn CopySource + '_> {
        Box::new(RetiredReader {
            groups: self,
            group,
            copy,
            next_key: Vec::new(),
            others: None,
        })
    }

    async fn request_step(&self, node: NodeId, frame: Bytes) -> Result<(ReplyRow, Bytes), String> {
        let timeout = Duration::from_millis(SNAPSHOT_STEP_TIMEOUT_MS);
        let reply = self.peers.call(node, Class::Bulk, frame, timeout).await;
        let reply = reply.map_err(|error| error.to_string())?;
        match rpc::read_reply(&reply).map_err(|error| error.to_string())? {
            (ReplyRow::Refused { reason }, _) => Err(reason),
            answer => Ok(answer),
        }
    }

    async fn request_records(&self, copy: RetiredCopy, blobs: Vec<LogIndex>) -> Result<Vec<Option<Bytes>>, String> {
        let node = copy.place.node;
        let frame = rpc::write_request(&RequestRow::RetiredBlobs { copy, blobs }, &[]);
        let (ReplyRow::Blobs { lengths }, mut body) = self.request_step(node, frame).await? else {
            return Err(UNEXPECTED_REPLY.to_owned());
        };
        let mut records = Vec::new();
        for length in lengths {
            let record = rpc::take(&mut body, length).map_err(|error| error.to_string())?;
            records.push((length > 0).then_some(record));
        }
        Ok(records)
    }
}

const UNEXPECTED_REPLY: &str = "the reply does not match the request";

/// The retired replicas of a group that have data on a shelf. Blocks on the disk.
fn copies_on(shelf: &Shelf, place: ReplicaPlace, group: GroupId) -> Result<Vec<RetiredCopy>, ShelfError> {
    let mut copies = Vec::new();
    for info in shelf.replicas()? {
        if info.group == group && info.state == ReplicaState::Retired {
            match read_copy(shelf, place, info.id) {
                Ok(copy) => copies.extend(copy),
                Err(error) => tracing::warn!(replica = %info.id, %group, %error, "failed to read a retired replica"),
            }
        }
    }
    Ok(copies)
}

/// `None` if the replica has received no command. Blocks on the disk.
fn read_copy(shelf: &Shelf, place: ReplicaPlace, replica: ReplicaId) -> Result<Option<RetiredCopy>, ShelfError> {
    let store = shelf.retired_replica(replica)?;
    let (last, view) = (state_rows::durable_position(&store)?.last, store.state_view()?);
    let time_ms = state_rows::log_time(&store, &view)?;
    if time_ms == 0 && state_rows::applied(&store, &view)? == last {
        return Ok(None);
    }
    Ok(last.map(entry_id).map(|entry| RetiredCopy {
        replica,
        place,
        last: LogPosition { entry, time_ms },
        // The entries that are not applied yet may raise the state's level, up to that of the shelf.
        level: shelf.level(),
    }))
}

/// Reads a retired replica on any node.
struct RetiredReader<'g, C: GroupTypes> {
    groups: &'g Groups<C>,
    group: GroupId,
    copy: RetiredCopy,
    next_key: Vec<u8>,
    /// The other retired replicas with the same history. They are looked up at the first damaged piece.
    others: Option<Vec<RetiredCopy>>,
}

impl<C: GroupTypes> RetiredReader<'_, C> {
    async fn record_elsewhere(&mut self, index: LogIndex) -> Option<Bytes> {
        if self.others.is_none() {
            let (mut others, own) = (self.groups.find_retired(self.group).await.retired, &self.copy);
            others.retain(|other| {
                other.replica != own.replica && other.last.entry.has_same_leader_and_term(own.last.entry)
            });
            self.others = Some(others);
        }
        for other in self.others.clone().unwrap_or_default() {
            if index <= other.last.entry.index
                && let Ok(mut records) = self.groups.request_records(other, vec![index]).await
                && let Some(record) = records.pop().flatten()
            {
                return Some(record);
            }
        }
        None
    }
}

impl<C: GroupTypes> CopySource for RetiredReader<'_, C> {
    fn last(&self) -> LogPosition {
        self.copy.last
    }

    fn level(&self) -> LevelMark {
        self.copy.level.clone()
    }

    fn next_rows(&mut self) -> BoxFuture<'_, Result<Option<Rows>, String>> {
        Box::pin(async move {
            let (copy, node) = (self.copy.clone(), self.copy.place.node);
            let frame = rpc::write_request(&RequestRow::RetiredRows { copy }, &self.next_key);
            let (ReplyRow::RetiredRows { lengths }, mut body) = self.groups.request_step(node, frame).await? else {
                return Err(UNEXPECTED_REPLY.to_owned());
            };
            let mut take = |length| rpc::take(&mut body, length).map_err(|error| error.to_string());
            let mut rows = Rows::new();
            for (key_length, value_length) in lengths {
                rows.push((take(key_length)?, take(value_length)?));
            }
            let Some((last_key, _)) = rows.last() else {
                return Ok(None);
            };
            self.next_key = [&last_key[..], &[0]].concat();
            Ok(Some(rows))
        })
    }

    fn blobs(&mut self, indexes: Vec<LogIndex>) -> BoxFuture<'_, Result<Vec<Option<Bytes>>, String>> {
        Box::pin(async move {
            let mut records = self.groups.request_records(self.copy.clone(), indexes.clone()).await?;
            for (index, record) in indexes.into_iter().zip(&mut records) {
                if record.is_none() {
                    *record = self.record_elsewhere(index).await;
                }
            }
            Ok(records)
        })
    }
}
