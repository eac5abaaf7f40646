//! The mail store on a group with one in-memory replica: no network, no Raft, no disk.

use std::hint::black_box;
use std::sync::Arc;

use anyhow::{Context, ensure};
use mail_model::{AccountId, GroupId, InternalDate, MailboxName, Uid};
use mailstore::front::{DeliverRecipient, Delivery, SelectMode};
use mailstore::{DeliveryId, MailMachine, Mailstore};
use replication::testing::{MemoryGroups, MemoryReplica};

use crate::limits::{MESSAGE_BYTES, MICRO_MESSAGES};
use crate::message::MessageGenerator;

const GROUP: GroupId = GroupId(1);
const ACCOUNT: AccountId = AccountId(11);
/// The fixed current time, in milliseconds since 1970.
const NOW_MS: u64 = 1_795_000_000_000;

fn empty_store() -> Mailstore {
    let mut replica = MemoryReplica::<MailMachine>::new(GROUP);
    replica.now_ms = NOW_MS;
    Mailstore::new(Arc::new(MemoryGroups::new([replica])))
}

/// Delivers messages to one account.
pub(super) fn deliver(times: usize) -> anyhow::Result<()> {
    let store = empty_store();
    crate::turns::runtime()?.block_on(deliver_to_one(&store, times))
}

/// Opens a mailbox of [`MICRO_MESSAGES`].
pub(super) fn open(times: usize) -> anyhow::Result<()> {
    let store = empty_store();
    crate::turns::runtime()?.block_on(async {
        deliver_to_one(&store, MICRO_MESSAGES).await?;
        for _ in 0..times {
            let view = store
                .account(ACCOUNT, GROUP)
                .select(inbox()?, SelectMode::ReadOnly)
                .await?;
            ensure!(
                black_box(view).exists() as usize == MICRO_MESSAGES,
                "messages are missing"
            );
        }
        Ok(())
    })
}

/// Reads the data for FETCH ENVELOPE of [`MICRO_MESSAGES`] messages.
pub(super) fn read_structures(times: usize) -> anyhow::Result<()> {
    let store = empty_store();
    crate::turns::runtime()?.block_on(async {
        deliver_to_one(&store, MICRO_MESSAGES).await?;
        let account = store.account(ACCOUNT, GROUP);
        let view = account.select(inbox()?, SelectMode::ReadOnly).await?;
        let uids: Vec<Uid> = view.entries().iter().map(|entry| entry.uid).collect();
        for _ in 0..times {
            let mut remaining = &uids[..];
            while !remaining.is_empty() {
                let (summaries, _) = account.summaries(view.mailbox(), remaining, true).await?;
                ensure!(
                    !summaries.is_empty(),
                    "the store returned no summaries for the remaining UIDs"
                );
                remaining = &remaining[black_box(summaries).len()..];
            }
        }
        Ok(())
    })
}

fn inbox() -> anyhow::Result<MailboxName> {
    MailboxName::new("INBOX").context("a name")
}

async fn deliver_to_one(store: &Mailstore, messages: usize) -> anyhow::Result<()> {
    store.account(ACCOUNT, GROUP).ensure(None).await?;
    let (generator, mut message) = (MessageGenerator::new(MESSAGE_BYTES[0]), Vec::new());
    for number in 0..messages as u64 {
        generator.write(number, &mut message);
        let mut writer = store.body_writer([GROUP]);
        writer.push(&message).await?;
        let body = writer.finish().await?;
        let recipient = DeliverRecipient {
            account: ACCOUNT,
            group: GROUP,
            prefix: b"Return-Path: <ann@sender.test>\r\nDelivered-To: user1@demo.test\r\n".to_vec(),
            path: "user1@demo.test".to_owned(),
            has_free_quota: true,
            requested_dsn: None,
            is_junk: false,
            filtering: None,
        };
        let delivered = store.deliver(body, &delivery(number), &[recipient]).await;
        let answer = delivered.results.into_iter().next().context("no answer")?;
        ensure!(black_box(answer).is_ok(), "a message was not delivered");
    }
    Ok(())
}

fn delivery(number: u64) -> Delivery {
    Delivery {
        id: DeliveryId::random(),
        date: InternalDate {
            utc_seconds: 1_795_000_000,
            offset_minutes: 0,
        },
        received_ms: NOW_MS,
        sender: Some("ann@sender.test".to_owned()),
        message_id: Some(format!("{number}.bench@sender.test")),
        may_queue: false,
        outgoing: None,
        author: None,
    }
}
