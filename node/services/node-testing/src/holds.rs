//! What the protocols' tests of holds share. Undelete is off, so only the hold can keep anything.

use cluster_directory::{AddHold, HoldScope, Read};
use mail_model::{Address, Domain, FlagSet, InternalDate, MailboxName};
use mailstore::Account;
use mailstore::command::PurgeDeleted;
use mailstore::front::{Freshness, NewMessage};

use crate::TestServices;

/// The one message in the INBOX after [`held_account`].
pub const MESSAGE: &[u8] = b"Subject: evidence\r\n\r\ntext\r\n";

/// Puts a legal hold on the domain, and returns `user1`.
pub async fn held_account(services: &TestServices) -> Account {
    let TestServices { directory, store, .. } = services;
    store.set_retain_deleted(false);
    let scope = HoldScope::Domain(Domain::new("demo.test").unwrap());
    directory.change(AddHold::legal("case", scope)).await.unwrap();
    let address = Address::new("user1@demo.test").unwrap();
    let id = directory.account_of(&address, Read::Fresh).await.unwrap().unwrap();
    accounts::holds::apply_to_account(directory, store, id).await.unwrap();
    let group = directory.account(id, Read::Fresh).await.unwrap().unwrap().group;
    let account = store.account(id, group);
    let name = MailboxName::new("INBOX").unwrap();
    let inbox = account.mailbox(name, Freshness::Latest).await.unwrap().info.id;
    let mut writer = store.body_writer([group]);
    writer.push(MESSAGE).await.unwrap();
    let message = NewMessage {
        body: writer.finish().await.unwrap(),
        flags: FlagSet::default(),
        date: InternalDate::default(),
        pop3: None,
    };
    account.append(inbox, message).await.unwrap();
    account
}

/// How many messages, and how many cards and events, are held after a purge of all that is deleted.
pub async fn held_counts(services: &TestServices, account: &Account) -> (u64, u64) {
    let everything = PurgeDeleted {
        retention_ms: 0,
        target_bytes: None,
    };
    let (_, outcome) = services.store.purge_deleted(account.group(), everything).await;
    outcome.unwrap();
    let status = account.hold_status(Freshness::Latest).await.unwrap();
    (status.messages.messages, status.items.messages)
}
