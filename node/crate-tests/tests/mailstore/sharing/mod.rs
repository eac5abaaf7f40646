//! Bob in Ann's account (from level 25 on).

mod calendars;
mod folder_checks;
mod grants;
mod objects;
pub(super) mod table;
mod transfers;
mod views;

use std::sync::Arc;

use futures::future::BoxFuture;
use mail_model::{FlagSet, Grantee, MailboxId, Rights, SystemFlags, Uid};
use mailstore::command::{Acting, AnyCommand, GrantChange, GrantUpdate};
use mailstore::front::{ActorSource, Freshness, NewMessage};
use mailstore::record::Collection;
use mailstore::testing::{ANN, BOB, Cluster, DATE, ONE, TWO, name};
use mailstore::{Account, Actor, Rejection, StoreError, codec};
use parking_lot::Mutex;

fn rights(letters: &str) -> Rights {
    Rights::from_letters(letters).unwrap()
}

/// Bob with a share that gives `whole` on the whole account.
pub(super) fn bob_with(whole: Rights) -> Actor {
    Actor {
        grantees: [Grantee::Account(BOB)].into(),
        rights: whole,
        ..Actor::stranger(BOB)
    }
}

pub(super) fn grant_to_bob(letters: &str) -> GrantUpdate {
    GrantUpdate::of(Grantee::Account(BOB), GrantChange::Replace(rights(letters)))
}

/// A command for Ann's account, from `actor`.
pub(super) fn acting(actor: &Actor, command: impl Into<AnyCommand>) -> AnyCommand {
    let command: AnyCommand = command.into();
    AnyCommand::Acting(Acting {
        account: ANN,
        actor: actor.clone(),
        command: codec::encode(&command),
    })
}

/// What the directory says about Bob.
struct Share(Mutex<Actor>);

impl ActorSource for Share {
    fn actor(&self) -> BoxFuture<'_, Result<Actor, StoreError>> {
        let actor = self.0.lock().clone();
        Box::pin(std::future::ready(Ok(actor)))
    }
}

/// Ann is in group 1 and Bob in group 2. Bob's share gives no right yet.
struct Scene {
    cluster: Cluster,
    ann: Account,
    bob: Account,
    /// Bob's handle of Ann's account.
    reader: Account,
    share: Arc<Share>,
}

impl Scene {
    async fn new() -> Self {
        let cluster = Cluster::new(&[ONE, TWO]);
        let ann = cluster.mailstore().account(ANN, ONE);
        let bob = cluster.mailstore().account(BOB, TWO);
        ann.ensure(None).await.unwrap();
        bob.ensure(None).await.unwrap();
        let share = Arc::new(Share(Mutex::new(bob_with(Rights::NONE))));
        Self {
            reader: ann.acting_as(&bob, share.clone()),
            cluster,
            ann,
            bob,
            share,
        }
    }

    fn set_actor(&self, actor: Actor) {
        *self.share.0.lock() = actor;
    }

    async fn grant(&self, collection: impl Into<Collection>, letters: &str) {
        let granted = self.ann.store_grants(collection.into(), grant_to_bob(letters));
        granted.await.unwrap();
    }

    /// Creates a folder of Ann's on which Bob has exactly these rights.
    async fn folder(&self, text: &str, letters: &str) -> MailboxId {
        let id = self.ann.create(name(text)).await.unwrap();
        self.grant(id, letters).await;
        id
    }

    async fn append(&self, account: &Account, mailbox: MailboxId, bytes: &[u8], flags: FlagSet) -> Uid {
        let message = NewMessage {
            body: self.cluster.body(&[account.group()], bytes).await,
            flags,
            date: DATE,
            pop3: None,
        };
        account.append(mailbox, message).await.unwrap().uids.first
    }

    /// What Bob's LIST shows, as in `A:lr A/B:l`.
    async fn listed(&self) -> String {
        let mailboxes = self.reader.list(Freshness::Latest).await.unwrap().mailboxes;
        Vec::from_iter(mailboxes.iter().map(|info| format!("{}:{}", info.name, info.rights()))).join(" ")
    }

    fn check(&self) {
        self.cluster.check(ONE, &[ANN]);
        self.cluster.check(TWO, &[BOB]);
    }
}

/// All system flags, and a keyword.
fn all_flags() -> FlagSet {
    mailstore::testing::flags(SystemFlags::from_bits(u8::MAX), &["red"])
}

async fn flags_of(account: &Account, mailbox: MailboxId, uid: Uid) -> FlagSet {
    let keywords = account.mailbox(mailbox, Freshness::Latest).await.unwrap().keywords;
    let (found, _) = account.summaries(mailbox, &[uid], false).await.unwrap();
    found[0].hot.flag_set(&keywords)
}

async fn count_in(account: &Account, mailbox: MailboxId) -> u32 {
    account.mailbox(mailbox, Freshness::Latest).await.unwrap().info.messages
}

#[track_caller]
fn assert_rejected<T>(result: Result<T, StoreError>, expected: Rejection) {
    assert_eq!(result.err().and_then(|error| error.rejection()), Some(expected));
}
