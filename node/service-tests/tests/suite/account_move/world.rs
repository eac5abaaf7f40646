//! A directory and two mail groups in memory, with one account.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use account_move::{MoveError, Mover, Outcome};
use bytes::Bytes;
use cluster_directory::testing::{add_active_account, bootstrap_with_domain};
use cluster_directory::{
    AccountMove, AccountMoveStep, ChangeAccountMove, ChangeError, Directory, DirectoryMachine, Read,
};
use mail_model::{AccountId, BlobId, FlagSet, GroupId, Level, MailboxName, Uid};
use mailstore::front::{Freshness, NewMessage, SelectMode};
use mailstore::record::MoveState;
use mailstore::testing::{DATE, ONE, TWO, incompressible_bytes, message};
use mailstore::{Account, MailMachine, Mailstore};
use node_base::events::EventKind;
use node_base::lock;
use parking_lot::Mutex;
use replication::testing::{Entry, FaultyGroups, MemoryGroups, MemoryReplica};
use replication::{
    Applied, BoxFuture, CheckedPiece, Command, Feed, GroupClient, PIECE_BYTES, ProposeError, QueryReply, ReadError,
    StateMachine, Token,
};

pub(super) const GROUPS: [GroupId; 3] = [GroupId::SYSTEM, ONE, TWO];

/// Sends each call to the directory or to the mail groups.
pub(super) struct Groups {
    system: MemoryGroups<DirectoryMachine>,
    pub(super) mail: FaultyGroups<MemoryGroups<MailMachine>>,
    /// Proposals that still succeed, if their number is limited.
    pub(super) proposals_left: Mutex<Option<usize>>,
    /// The groups of which a standby site lacks the latest entries.
    pub(super) lagging_at_standby: Mutex<Vec<GroupId>>,
}

impl Groups {
    fn of(&self, group: GroupId) -> &dyn GroupClient {
        if group == GroupId::SYSTEM {
            &self.system
        } else {
            &self.mail
        }
    }
}

impl GroupClient for Groups {
    fn propose(
        &self,
        group: GroupId,
        command: Command,
        within: Duration,
    ) -> BoxFuture<'_, Result<Applied, ProposeError>> {
        match &mut *lock(&self.proposals_left) {
            Some(0) => {
                let reason = "the node has crashed".to_owned();
                return Box::pin(std::future::ready(Err(ProposeError::NotDone { group, reason })));
            }
            Some(left) => *left -= 1,
            None => {}
        }
        self.of(group).propose(group, command, within)
    }

    fn read_index(&self, group: GroupId, within: Duration) -> BoxFuture<'_, Result<Token, ReadError>> {
        self.of(group).read_index(group, within)
    }

    fn query(
        &self,
        group: GroupId,
        at_least: Token,
        request: Bytes,
        within: Duration,
    ) -> BoxFuture<'_, Result<QueryReply, ReadError>> {
        self.of(group).query(group, at_least, request, within)
    }

    fn read_blob(&self, id: BlobId, within: Duration) -> BoxFuture<'_, Result<CheckedPiece, ReadError>> {
        self.mail.read_blob(id, within)
    }

    fn subscribe(&self, group: GroupId, topic: u64) -> Feed {
        self.of(group).subscribe(group, topic)
    }

    fn survives_promotion(&self, group: GroupId, _: Token, _: Duration) -> BoxFuture<'_, bool> {
        Box::pin(std::future::ready(!lock(&self.lagging_at_standby).contains(&group)))
    }

    fn mail_groups(&self) -> Vec<GroupId> {
        self.mail.mail_groups()
    }

    fn leads(&self, _: GroupId) -> bool {
        true
    }

    fn level(&self, _: GroupId) -> Level {
        Level::MAX_SUPPORTED
    }
}

/// The entries of [`GROUPS`].
pub(super) type Logs = [Vec<Entry>; 3];

pub(super) struct World {
    pub(super) groups: Arc<Groups>,
    pub(super) directory: Directory,
    pub(super) store: Mailstore,
    pub(super) mover: Mover,
    pub(super) events: Arc<Mutex<Vec<EventKind>>>,
    pub(super) account: AccountId,
}

fn replica<M: StateMachine + Default>(group: GroupId, log: Vec<Entry>) -> MemoryReplica<M> {
    let mut replica = MemoryReplica::new(group);
    (replica.level, replica.tick_ms) = (Level::MAX_SUPPORTED, 1);
    if !log.is_empty() {
        replica.apply_entries(log);
        replica.now_ms += 60_000;
    }
    replica
}

impl World {
    /// The account is in group 1, with two small messages and a large one.
    pub(super) async fn new() -> Self {
        let mut world = Self::with_logs(AccountId(0), Logs::default());
        bootstrap_with_domain(&world.directory, "a.org").await;
        world.account = world.add_account("ann@a.org").await;
        assert_eq!(world.home().await, ONE);
        for bytes in [message(1), incompressible_bytes(PIECE_BYTES + 1), message(2)] {
            append(&world.handle().await, &bytes).await;
        }
        world
    }

    pub(super) async fn add_account(&self, name: &str) -> AccountId {
        let new = add_active_account(&self.directory, name).await;
        self.store.account(new.account, new.group).ensure(None).await.unwrap();
        new.account
    }

    pub(super) fn with_logs(account: AccountId, [system, one, two]: Logs) -> Self {
        let groups = Arc::new(Groups {
            system: MemoryGroups::new([replica(GroupId::SYSTEM, system)]),
            mail: FaultyGroups::new(MemoryGroups::new([replica(ONE, one), replica(TWO, two)])),
            proposals_left: Mutex::default(),
            lagging_at_standby: Mutex::default(),
        });
        let events = Arc::<Mutex<Vec<EventKind>>>::default();
        let recorded = events.clone();
        Self {
            directory: Directory::new(groups.clone()),
            store: Mailstore::new(groups.clone()),
            mover: Mover::new(groups.clone(), Arc::new(move |kind, _, _| lock(&recorded).push(kind))),
            groups,
            events,
            account,
        }
    }

    pub(super) fn logs(&self) -> Logs {
        GROUPS.map(|group| match group {
            GroupId::SYSTEM => self.groups.system.replica(group, |replica| replica.log.clone()),
            _ => self.groups.mail.inner().replica(group, |replica| replica.log.clone()),
        })
    }

    /// Applies what a mail group applies first after it has lost entries.
    pub(super) fn recover(&self, group: GroupId) {
        let payload = MailMachine.first_command_after_recovery(mail_model::ReplicaId(1));
        let groups = self.groups.mail.inner();
        groups.replica(group, |replica| replica.apply_payload(payload.unwrap(), None));
    }

    pub(super) async fn request(&self, step: AccountMoveStep) -> Result<(), ChangeError> {
        let account = self.account;
        self.directory
            .change(ChangeAccountMove { account, step })
            .await
            .map(drop)
    }

    pub(super) async fn advance(&self) -> Result<Outcome, MoveError> {
        self.mover.advance(self.account, BTreeSet::new()).await
    }

    /// Advances the move by at most this many entries. Returns whether it has ended.
    pub(super) async fn advance_by(&self, entries: usize) -> bool {
        *lock(&self.groups.proposals_left) = Some(entries);
        let result = self.advance().await;
        *lock(&self.groups.proposals_left) = None;
        result.is_ok()
    }

    pub(super) async fn move_to(&self, group: GroupId) {
        self.request(AccountMoveStep::Start(group)).await.unwrap();
        assert_eq!(self.advance().await.unwrap(), Outcome::Done);
    }

    pub(super) async fn current_move(&self) -> Option<AccountMove> {
        let place = self.directory.account_place(self.account, Read::Fresh).await;
        place.unwrap().current_move
    }

    /// The group that the directory names.
    pub(super) async fn home(&self) -> GroupId {
        let place = self.directory.account_place(self.account, Read::Fresh).await;
        place.unwrap().group.unwrap()
    }

    /// The handle of a session that has just logged in at a node of its own.
    pub(super) async fn handle(&self) -> Account {
        Mailstore::new(self.groups.clone()).account(self.account, self.home().await)
    }

    pub(super) async fn state(&self, group: GroupId) -> Option<MoveState> {
        self.store.holding(self.account, group).await.unwrap().state().cloned()
    }

    pub(super) async fn live_groups(&self) -> Vec<GroupId> {
        let mut live = Vec::new();
        for group in [ONE, TWO] {
            let holding = self.store.holding(self.account, group).await.unwrap();
            live.extend(holding.is_live().then_some(group));
        }
        live
    }

    pub(super) fn blobs(&self, group: GroupId) -> usize {
        let groups = self.groups.mail.inner();
        groups.replica(group, |replica| replica.live_blobs().len())
    }

    /// Asserts that the account is live only where the directory names it, and that all rows are consistent.
    pub(super) async fn check(&self) {
        assert_eq!(self.live_groups().await, [self.home().await]);
        let findings = self.handle().await.check().await.unwrap().findings;
        assert_eq!(findings, Vec::<String>::new());
        self.check_bodies().await;
    }

    pub(super) async fn check_bodies(&self) {
        for group in [ONE, TWO] {
            let findings = self.store.check_bodies(group).await.unwrap().findings;
            assert_eq!(findings, Vec::<String>::new(), "group {group}");
        }
    }
}

pub(super) async fn append(account: &Account, bytes: &[u8]) {
    let inbox = account.mailbox(MailboxName::inbox(), Freshness::Latest).await.unwrap();
    let mut writer = account.body_writer();
    writer.push(bytes).await.unwrap();
    let message = NewMessage {
        body: writer.finish().await.unwrap(),
        flags: FlagSet::default(),
        date: DATE,
        pop3: None,
    };
    account.append(inbox.info.id, message).await.unwrap();
}

/// The messages of the inbox.
pub(super) async fn mail(account: &Account) -> Vec<(Uid, Vec<u8>)> {
    let view = account
        .select(MailboxName::inbox(), SelectMode::ReadOnly)
        .await
        .unwrap();
    let mut messages = Vec::new();
    for uid in Vec::from_iter(view.entries().iter().map(|entry| entry.uid)) {
        let (details, _) = account.details(view.mailbox(), &[uid], false).await.unwrap();
        let bytes = account.read(&details[0], 0..u64::MAX).read_head(usize::MAX).await;
        messages.push((uid, bytes.unwrap()));
    }
    messages
}
