//! Collection synchronisation.

use std::collections::BTreeMap;

use super::*;

/// What a client knows.
#[derive(Default)]
struct Replica {
    token: String,
    tags: BTreeMap<String, String>,
}

async fn sync(client: &Client, path: &str, token: &str, limit: usize) -> Answer {
    let limit = format!("<limit><nresults>{limit}</nresults></limit>");
    let content = format!("<sync-token>{token}</sync-token><sync-level>1</sync-level>{limit}<prop><getetag/></prop>");
    client.report(path, "sync-collection", &content).await
}

async fn token_of(client: &Client, path: &str) -> String {
    client
        .propfind(path, "0", "<sync-token/>")
        .await
        .values("sync-token")
        .remove(0)
}

impl Replica {
    /// Asks once, and returns the hrefs of the answer.
    async fn step(&mut self, client: &Client, limit: usize) -> Vec<String> {
        let answer = sync(client, BOOK, &self.token, limit).await;
        let (hrefs, mut tags) = (answer.hrefs(), answer.values("getetag").into_iter());
        let changes = Vec::from_iter(hrefs.iter().filter(|href| !href.ends_with(" 507")));
        assert!(changes.len() <= limit, "{hrefs:?}");
        for href in changes {
            match href.strip_suffix(" 404") {
                Some(name) => self.tags.remove(name),
                None => self.tags.insert(href.clone(), tags.next().unwrap()),
            };
        }
        self.token = answer.values("sync-token").remove(0);
        hrefs
    }
}

#[tokio::test]
async fn s3_5_each_changed_name_is_reported_once_at_any_node() {
    let (node, client) = start().await;
    let other_node = OtherNode::sharing_groups_with(&node);
    let (other, mut replica) = (Client::new(&other_node.services, "user1").await, Replica::default());
    assert!(replica.step(&other, 9).await.is_empty());
    for uid in ["again", "changed", "moved", "removed", "same"] {
        client.put(uid, "").await;
    }
    assert_eq!(replica.step(&other, 9).await.len(), 5);
    client.put("brief", "").await;
    client.put("changed", "FN:1\r\n").await;
    client.put("changed", "FN:2\r\n").await;
    for name in ["again", "brief", "removed"] {
        client.delete(&format!("{BOOK}{name}")).await;
    }
    client.put("again", "").await;
    client.send("MKCOL", "work", &[], "").await.assert(201, "");
    let destination = [("destination", &*format!("{HOME}work/elsewhere"))];
    client
        .send("MOVE", "contacts/moved", &destination, "")
        .await
        .assert(201, "");
    assert_eq!(
        replica.step(&other, 9).await,
        ["again", "brief 404", "changed", "moved 404", "removed 404"]
    );
    client.delete("work/").await;
    assert!(replica.step(&client, 9).await.is_empty());
    assert_eq!(replica.token, token_of(&other, BOOK).await);
    assert_eq!(Replica::default().step(&other, 9).await, ["again", "changed", "same"]);
}

#[tokio::test]
async fn s3_2_token_of_another_book_or_history_is_invalid() {
    let (_node, client) = start().await;
    client.send("MKCOL", "work", &[], "").await.assert(201, "");
    let former = token_of(&client, "work/").await;
    client.delete("work/").await;
    client.send("MKCOL", "work", &[], "").await.assert(201, "");
    let current = token_of(&client, "work/").await;
    for token in [
        former,
        token_of(&client, BOOK).await,
        current.replacen('/', "/1", 1),
        current + "0",
        "x".into(),
    ] {
        sync(&client, "work/", &token, 9).await.assert(403, "valid-sync-token");
    }
}

#[tokio::test]
async fn s3_6_truncated_syncs_reach_the_state_of_a_book_that_changes_between_them() {
    let (_node, client) = start().await;
    let mut seed = 7_usize;
    for limit in 1..=3 {
        let mut replica = Replica::default();
        for round in 0..15 {
            for _ in 0..if round == 0 { 12 } else { round % 4 } {
                seed = (seed * 75 + 74) % 65_537;
                let name = format!("{}", seed % 10);
                match seed / 10 % 4 {
                    0 => drop(client.send("DELETE", &format!("{BOOK}{name}"), &[], "").await),
                    _ => drop(client.put(&name, &format!("FN:{seed}\r\n")).await),
                }
            }
            let hrefs = replica.step(&client, limit).await;
            assert!(round > 0 || hrefs[limit] == format!("{BOOK} 507"), "{hrefs:?}");
        }
        while replica.step(&client, limit).await.len() > limit {}
        let book = client.propfind(BOOK, "1", "<getetag/>").await;
        let tags = book.hrefs().into_iter().zip(book.values("getetag")).skip(1);
        assert_eq!(replica.tags, BTreeMap::from_iter(tags));
        assert_eq!(replica.token, token_of(&client, BOOK).await);
    }
}

#[tokio::test]
async fn s3_7_limit_that_allows_no_progress_is_refused() {
    let (_node, client) = start().await;
    client.put("a", "").await;
    let (token, destination) = (token_of(&client, BOOK).await, format!("{BOOK}b"));
    client
        .send("MOVE", "contacts/a", &[("destination", &destination)], "")
        .await
        .assert(201, "");
    for limit in [0, 1] {
        sync(&client, BOOK, &token, limit)
            .await
            .assert(507, "number-of-matches-within-limits");
    }
    assert_eq!(sync(&client, BOOK, &token, 2).await.hrefs(), ["a 404", "b"]);
}

#[tokio::test]
async fn s5_token_is_a_condition_in_the_if_header() {
    let (_node, client) = start().await;
    let tag = client.put("a", "").await;
    let unchanged = format!("<{BOOK}> (<{}>)", token_of(&client, BOOK).await);
    for (uid, condition, status) in [
        ("b", unchanged.clone(), 201),
        ("c", unchanged, 412),
        ("a", format!("(Not [{tag}])"), 412),
        ("a", format!("(<urn:lock>) ([{tag}])"), 204),
    ] {
        let answer = client
            .send("PUT", &format!("{BOOK}{uid}"), &[("if", &condition)], card(uid, ""))
            .await;
        answer.assert(status, "");
    }
}
