//! Clients that append messages at any node, to one inbox in each mail group.
//!
//! Checked invariants
//! - An acknowledged message is in its inbox, once, whole, and under its UID. It may be missing only if it was acknowledged after
//!   its group's recovery point, and sent before the old site went off for the last time.
//! - A UID with its UIDVALIDITY names one message, even if that message is lost.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use cluster_directory::Read;
use futures::future::{join, join_all};
use mail_model::{AccountId, FlagSet, GroupId, InternalDate, MailboxId, MailboxName};
use mailstore::front::{Freshness, NewMessage, SelectMode};
use mailstore::{Account, Mailstore, StoreError};
use replication::simulation;

use super::cluster::{Cluster, GROUPS, Node, POLL_INTERVAL, directory_of, with_timeout};
use crate::sim::world::wall_ms;

/// The clients that run all the time.
pub(super) const CLIENTS: usize = 2;
/// How long they wait for an answer.
const CLIENT_TIMEOUT: Duration = Duration::from_millis(1_500);
/// Their longest pause.
const PAUSE_MS_MAX: u64 = 600;

/// A group, a UIDVALIDITY and a UID.
type MessageId = (GroupId, u32, u32);

#[derive(Clone, Copy, Debug)]
struct Acknowledged {
    number: u64,
    id: MessageId,
    sent_ms: u64,
    acknowledged_ms: u64,
}

pub(super) struct Clients<'a> {
    cluster: &'a Cluster,
    inboxes: BTreeMap<GroupId, MailboxId>,
    next_number: Cell<u64>,
    acknowledged: RefCell<Vec<Acknowledged>>,
    /// The recovery point of each group that a promotion has recovered.
    pub(super) recovery_points: RefCell<BTreeMap<GroupId, u64>>,
    /// When the old site last went off before the promotion.
    pub(super) disaster_ms: Cell<u64>,
}

/// The only account of a group.
pub(super) fn account_id(group: GroupId) -> AccountId {
    AccountId(group.0.into())
}

fn account_of(node: &Node, group: GroupId) -> Account {
    Mailstore::new(Arc::new(node.clone())).account(account_id(group), group)
}

fn message(number: u64) -> String {
    format!("Subject: {number}\r\n\r\nThis is message {number}.\r\n")
}

/// The number in the subject of a message. `None` unless it has the whole text of that number.
fn number_of(bytes: &[u8]) -> Option<u64> {
    let text = std::str::from_utf8(bytes).ok()?;
    let number = text.lines().next()?.strip_prefix("Subject: ")?.parse().ok()?;
    (text == message(number)).then_some(number)
}

async fn create_inbox(account: Account) -> Result<MailboxId, StoreError> {
    Box::pin(account.ensure(None)).await?;
    let inbox = Box::pin(account.mailbox(MailboxName::inbox(), Freshness::Latest)).await?;
    Ok(inbox.info.id)
}

async fn append(account: Account, inbox: MailboxId, number: u64) -> Result<MessageId, StoreError> {
    let (mut writer, text) = (account.store().body_writer([account.group()]), message(number));
    Box::pin(writer.push(text.as_bytes())).await?;
    let new_message = NewMessage {
        body: Box::pin(writer.finish()).await?,
        flags: FlagSet::default(),
        date: InternalDate::default(),
        pop3: None,
    };
    let appended = Box::pin(account.append(inbox, new_message)).await?;
    Ok((account.group(), appended.uid_validity.get(), appended.uids.first.get()))
}

async fn read_inbox(account: Account) -> Result<Vec<(MessageId, Vec<u8>)>, StoreError> {
    let view = Box::pin(account.select(MailboxName::inbox(), SelectMode::ReadOnly)).await?;
    let uid_validity = view.selected().info.uid_validity.get();
    let uids = Vec::from_iter(view.entries().iter().map(|entry| entry.uid));
    let mut messages = Vec::new();
    for uid in uids {
        let (details, _) = Box::pin(account.details(view.mailbox(), &[uid], false)).await?;
        let reader = account.read(details.first().ok_or(StoreError::Expunged)?, 0..u64::MAX);
        let bytes = Box::pin(reader.read_head(usize::MAX)).await?;
        messages.push(((account.group(), uid_validity, uid.get()), bytes));
    }
    Ok(messages)
}

impl<'a> Clients<'a> {
    pub(super) async fn new(cluster: &'a Cluster) -> Result<Self, String> {
        let node = cluster.leader().ok_or("the directory has no leader")?;
        let mut inboxes = BTreeMap::new();
        for group in GROUPS {
            let inbox = Box::pin(create_inbox(account_of(&node, group))).await;
            inboxes.insert(group, inbox.map_err(|error| error.to_string())?);
        }
        Ok(Self {
            cluster,
            inboxes,
            next_number: Cell::new(0),
            acknowledged: RefCell::default(),
            recovery_points: RefCell::default(),
            disaster_ms: Cell::new(0),
        })
    }

    /// Runs one client. Returns the first violation.
    pub(super) async fn run(&self) -> String {
        let (world, nodes) = (&self.cluster.world, self.cluster.all());
        loop {
            self.cluster.pause(PAUSE_MS_MAX).await;
            let write = Box::pin(self.write(*world.pick(&nodes), *world.pick(&GROUPS)));
            if with_timeout(CLIENT_TIMEOUT, write).await == Some(true)
                && let Err(violation) = self.check_last_uid()
            {
                return violation;
            }
        }
    }

    fn check_last_uid(&self) -> Result<(), String> {
        let acknowledged = self.acknowledged.borrow();
        let Some((last, earlier)) = acknowledged.split_last() else {
            return Ok(());
        };
        match earlier.iter().find(|other| other.id == last.id) {
            Some(other) => Err(format!("a UID has two meanings: {other:?} and {last:?}")),
            None => Ok(()),
        }
    }

    /// Appends a new message at a node. Returns whether it was acknowledged.
    async fn write(&self, index: usize, group: GroupId) -> bool {
        let machine = &self.cluster.world.machines[index];
        let Some((start, node)) = machine.replicator() else {
            return false;
        };
        let (number, sent_ms) = (self.next_number.replace(self.next_number.get() + 1), wall_ms());
        let outcome = Box::pin(append(account_of(&node, group), self.inboxes[&group], number)).await;
        // A node that has crashed meanwhile gives no answer.
        let is_same_start = machine.replicator().is_some_and(|(now, _)| now == start);
        let (Ok(id), true) = (outcome, is_same_start) else {
            return false;
        };
        self.acknowledged.borrow_mut().push(Acknowledged {
            number,
            id,
            sent_ms,
            acknowledged_ms: wall_ms(),
        });
        true
    }

    /// Checks that each running one of `nodes` can read the directory and write to every group, within `limit`.
    pub(super) async fn check_service(&self, nodes: &[usize], limit: Duration) -> Result<(), String> {
        let mut probes = Vec::new();
        for (index, node) in self.cluster.running(nodes) {
            probes.push(Box::pin(self.probe(index, node, limit)));
        }
        join_all(probes).await.into_iter().collect()
    }

    async fn probe(&self, index: usize, node: Node, limit: Duration) -> Result<(), String> {
        let directory = directory_of(&node);
        let read = Box::pin(async {
            while Box::pin(directory.topology(Read::Fresh)).await.is_err() {
                simulation::sleep(POLL_INTERVAL).await;
            }
        });
        let writes = GROUPS.map(|group| with_timeout(limit, Box::pin(self.write_until_acknowledged(index, group))));
        let (read, writes) = join(with_timeout(limit, read), join_all(writes)).await;
        let groups = [GroupId::SYSTEM].into_iter().chain(GROUPS);
        let mut outcomes = groups.zip([read].into_iter().chain(writes));
        match outcomes.find(|(_, outcome)| outcome.is_none()) {
            Some((group, _)) => Err(format!("node {index} cannot use group {group} for {limit:?}")),
            None => Ok(()),
        }
    }

    async fn write_until_acknowledged(&self, index: usize, group: GroupId) {
        while !Box::pin(self.write(index, group)).await {
            simulation::sleep(POLL_INTERVAL).await;
        }
    }

    fn may_be_lost(&self, write: &Acknowledged) -> bool {
        let point_ms = self.recovery_points.borrow().get(&write.id.0).copied();
        point_ms.is_some_and(|point_ms| write.acknowledged_ms >= point_ms) && write.sent_ms <= self.disaster_ms.get()
    }

    /// Returns how many of the messages that must not be lost are missing in `text`, and their total number.
    pub(super) fn count_missing_in(&self, text: &str) -> (usize, usize) {
        let mut writes = self.acknowledged.borrow().clone();
        writes.retain(|write| !self.may_be_lost(write));
        let missing = writes.iter().filter(|write| !text.contains(&message(write.number)));
        (missing.count(), writes.len())
    }

    /// Whether `text` has every acknowledged message, even those that a promotion may lose.
    pub(super) fn are_all_in(&self, text: &str) -> bool {
        let writes = self.acknowledged.borrow();
        writes.iter().all(|write| text.contains(&message(write.number)))
    }

    /// Compares the inboxes with the acknowledgements. Returns the numbers of acknowledged and of lost messages.
    pub(super) async fn audit(&self) -> Result<(usize, usize), String> {
        let acknowledged = self.acknowledged.borrow().clone();
        let nodes = self.cluster.running(&self.cluster.all());
        let (mut stored, mut numbers) = (BTreeMap::new(), BTreeSet::new());
        for group in GROUPS {
            let (index, node) = self.cluster.world.pick(&nodes);
            let inbox = Box::pin(read_inbox(account_of(node, group))).await;
            for (id, bytes) in inbox.map_err(|error| format!("node {index} cannot read group {group}: {error}"))? {
                let number = number_of(&bytes).ok_or_else(|| format!("{id:?} is damaged"))?;
                if !numbers.insert(number) {
                    return Err(format!("message {number} is stored twice"));
                }
                stored.insert(id, number);
            }
        }
        let (mut meanings, mut lost) = (stored.clone(), 0);
        for write in &acknowledged {
            let meaning = *meanings.entry(write.id).or_insert(write.number);
            if meaning != write.number {
                return Err(format!("the UID of {write:?} also names message {meaning}"));
            }
            if !stored.contains_key(&write.id) {
                if !self.may_be_lost(write) {
                    let (points, disaster_ms) = (self.recovery_points.borrow().clone(), self.disaster_ms.get());
                    return Err(format!(
                        "{write:?} is lost; recovery points {points:?}, disaster at {disaster_ms}"
                    ));
                }
                lost += 1;
            }
        }
        Ok((acknowledged.len(), lost))
    }
}
