//! A hold keeps the cards and events that DAV deletes or replaces, and the owner does not see that.

use node_testing::holds::{held_account, held_counts};

use super::*;

#[tokio::test]
async fn replaced_and_deleted_items_of_a_held_account_are_kept_unseen() {
    let node = node_at_latest_level(1).await;
    let account = held_account(&node.services).await;
    let client = Client::with_calendars(&node.services, "user1").await;
    client.put("ann", "FN:Ann\r\n").await;
    client.put("ann", "FN:Anne\r\n").await;
    client.put_event("meeting", MORNING).await;
    for path in [format!("{BOOK}ann"), format!("{CALENDAR}meeting")] {
        client.delete(&path).await;
        assert_eq!(client.get(&path).await.status, 404);
    }
    assert_eq!(held_counts(&node.services, &account).await, (0, 3));
}
