//! How many log entries a command writes.

use node_testing::faults::{Fault, faulty_node};

use super::harness::{Client, raise_level};

const SEEN: &str = "STORE 1 +FLAGS (\\Seen)";

#[tokio::test]
async fn d6_store_skips_the_log_only_if_the_latest_state_has_the_flags() {
    let faulty = faulty_node(1).await;
    let mut other = Client::selected(&faulty.node.services).await;
    other.append("INBOX (\\Seen)", b"To: a\r\n\r\n").await;
    let mut client = Client::selected(&faulty.services).await;
    let before = faulty.groups.total().proposals;
    assert_eq!(client.command(SEEN).await[0], "* 1 FETCH (FLAGS (\\Seen))");
    assert_eq!(faulty.groups.total().proposals, before);

    other.command("STORE 1 -FLAGS (\\Seen)").await;
    let response = client.command("STORE 1 +FLAGS.SILENT (\\Seen)").await;
    assert_eq!(response[response.len() - 2], "* 1 FETCH (FLAGS (\\Seen))");
    assert_eq!(other.command("NOOP").await[0], "* 1 FETCH (FLAGS (\\Seen \\Recent))");

    faulty.groups.set_all(Fault::NoLeader);
    assert!(client.answer(SEEN).await[0].starts_with("tag NO [UNAVAILABLE]"));
}

#[tokio::test]
async fn m8_append_to_selected_mailbox_claims_recent_in_the_same_entry() {
    let faulty = faulty_node(1).await;
    raise_level(&faulty.node).await;
    let mut client = Client::selected(&faulty.services).await;
    let before = faulty.groups.total().proposals;
    client.append("INBOX", b"To: a\r\n\r\n").await;
    assert_eq!(client.command("SEARCH RECENT").await[0], "* SEARCH 1");
    assert_eq!(faulty.groups.total().proposals, before + 1);

    for open in ["EXAMINE INBOX", "SELECT Drafts"] {
        client.command(open).await;
        client.append("INBOX", b"To: b\r\n\r\n").await;
    }
    let mut other = Client::selected(&faulty.services).await;
    assert_eq!(other.command("SEARCH RECENT").await[0], "* SEARCH 2 3");
}
