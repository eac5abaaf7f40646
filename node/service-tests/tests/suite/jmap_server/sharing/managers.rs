//! A delegate who shares the owner's folders and address books with others.

use mail_model::CollectionId;
use node_testing::notices::inbox_texts;

use super::*;

#[tokio::test]
async fn owner_gets_a_notice_when_a_delegate_shares_a_folder_or_a_book() {
    for (kind, right) in [("Mailbox", "mayReadItems"), ("AddressBook", "mayRead")] {
        let (_node, office) = start().await;
        office.share(Rights::PRESET_MANAGE, SendRight::None).await;
        let id = match kind {
            "Mailbox" => office.owner.mailbox("sent").await,
            _ => CollectionId::default().to_string(),
        };
        grant(&office.reader, kind, &id, &office.third, json!({right: true})).await;
        let notices = inbox_texts(&office.services, "user1@demo.test").await;
        assert!(
            matches!(&notices[..], [only] if only.contains("user3@demo.test") && only.contains("user2@demo.test")),
            "{kind}: {notices:?}"
        );
    }
}
