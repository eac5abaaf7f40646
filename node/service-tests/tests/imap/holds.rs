//! A hold keeps what IMAP expunges, and the owner does not see that.

use node_testing::holds::{held_account, held_counts};
use node_testing::node_at_latest_level;

use super::harness::Client;

#[tokio::test]
async fn expunged_message_of_a_held_account_is_kept_unseen() {
    let node = node_at_latest_level(1).await;
    let account = held_account(&node.services).await;
    let mut client = Client::selected(&node.services).await;
    for command in ["STORE 1 +FLAGS.SILENT (\\Deleted)", "EXPUNGE", "UNSELECT"] {
        client.command(command).await;
    }
    let script = "C: a STATUS INBOX (MESSAGES)
                  S: * STATUS … (MESSAGES 0)
                  S: a OK …";
    client.run(script).await;
    assert_eq!(held_counts(&node.services, &account).await, (1, 0));
}
