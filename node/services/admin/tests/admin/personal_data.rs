//! The export of a person's data.

use std::collections::BTreeMap;

use admin::internals::personal_data::deleted_mail_page;
use admin::testing::AdminNode;
use admin_api::{DeletedMailPosition, PreferenceRecord, ReadPersonalData};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_directory::Read;
use mail_model::{Address, SystemFlags};
use mailstore::command::StoreMode;
use mailstore::front::{Freshness, GeneratedMessage, GeneratedRecipient};
use mailstore::testing::{DATE, name, uid};
use mailstore::{Account, DeliveryKey};
use node_testing::{TestNode, node_at_latest_level};

/// Returns the account of the first user, who has deleted these messages.
async fn account_with_deleted(node: &TestNode, messages: &[&str]) -> Account {
    let (directory, store) = (&node.services.directory, &node.services.store);
    let address = Address::new("user1@demo.test").unwrap();
    let id = directory.account_of(&address, Read::Fresh).await.unwrap().unwrap();
    let group = directory.account(id, Read::Fresh).await.unwrap().unwrap().group;
    for (text, number) in messages.iter().zip(1..) {
        let message = GeneratedMessage {
            bytes: text.as_bytes(),
            date: DATE,
            key: DeliveryKey([number; 16]),
        };
        let recipient = GeneratedRecipient {
            account: id,
            group,
            prefix: Vec::new(),
            filtering: None,
        };
        Box::pin(store.deliver_generated(&message, [recipient])).await.unwrap();
    }
    let account = store.account(id, group);
    let inbox = account.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    let all = Vec::from_iter((1..).take(messages.len()).map(uid));
    let flags = SystemFlags::DELETED.into();
    account.store_flags(inbox, &all, StoreMode::Add, &flags).await.unwrap();
    account.expunge(inbox, &all).await.unwrap();
    account
}

#[tokio::test]
async fn the_data_of_a_person_has_their_preferences() {
    let (admin, address) = (AdminNode::new().await, "ann@demo.test");
    let (services, id) = (&admin.node.services, admin.account(address).await);
    let record = services.directory.account(id, Read::Fresh).await.unwrap().unwrap();
    services
        .store
        .account(id, record.group)
        .set_language(Some("de"))
        .await
        .unwrap();
    let address = address.to_owned();
    let expected = PreferenceRecord {
        name: "language".to_owned(),
        value: "\"de\"".to_owned(),
    };
    assert_eq!(admin.call(ReadPersonalData { address }).await.preferences, [expected]);
}

#[tokio::test]
async fn pages_of_any_size_give_each_deleted_message_once() {
    let messages = ["Subject: a\r\n\r\nfirst\r\n", "Subject: b\r\n\r\nand the second\r\n"];
    let node = node_at_latest_level(1).await;
    let account = account_with_deleted(&node, &messages).await;
    for room in [5, messages[0].len(), messages[0].len() + 1, 1_000] {
        let (mut contents, mut next) = (BTreeMap::<u32, Vec<u8>>::new(), Some(DeletedMailPosition::default()));
        while let Some(from) = next {
            let page = deleted_mail_page(&account, from, room).await.unwrap();
            let mut page_bytes = 0;
            for chunk in page.chunks {
                let bytes = STANDARD.decode(chunk.content_base64.unwrap()).unwrap();
                page_bytes += bytes.len();
                contents.entry(chunk.position.uid).or_default().extend(bytes);
            }
            assert!(page_bytes <= room);
            next = page.next;
        }
        assert_eq!(
            Vec::from_iter(contents.into_values()),
            messages.map(str::as_bytes),
            "{room}"
        );
    }
}
