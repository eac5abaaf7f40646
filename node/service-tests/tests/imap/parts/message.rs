//! Reading the stored structure of a message.

use imap_server::fetch::message::{MessageData, RequiredData};
use imap_wire::command::FetchItem;
use mail_message::StructureRow;
use mail_model::{FlagSet, Uid};
use mailstore::front::{Freshness, NewMessage};
use mailstore::testing::{ANN, Cluster, DATE, ONE, name};

#[tokio::test]
async fn encoding_missed_by_an_older_parser_is_recovered() {
    let cluster = Cluster::new(&[ONE]);
    let account = cluster.mailstore().account(ANN, ONE);
    account.ensure(None).await.unwrap();
    let inbox = account.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    let text = b"Content-Type: image/png\r\nContent-Transfer-Encoding: \"base64\"\r\n\r\nAAAA";
    let message = NewMessage {
        body: cluster.body(&[ONE], text).await,
        flags: FlagSet::default(),
        date: DATE,
        pop3: None,
    };
    account.append(inbox, message).await.unwrap();
    let mut summary = account.summaries(inbox, &[Uid::MIN], true).await.unwrap().0.remove(0);
    let stored = summary.structure.as_mut().unwrap();
    let mut old_row = StructureRow::decode(&stored.bytes).unwrap();
    (old_row.parser_version, old_row.structure.parts[0].mime.encoding) = (3, None);
    stored.bytes = old_row.encode();
    let data = MessageData::read(&account, &summary, RequiredData::for_items(&[FetchItem::BodyStructure]))
        .await
        .unwrap();
    assert_eq!(
        data.structure.unwrap().parts[0].mime.encoding.as_deref(),
        Some(&b"base64"[..])
    );
}
