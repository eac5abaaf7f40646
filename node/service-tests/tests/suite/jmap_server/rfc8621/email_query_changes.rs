//! `Email/queryChanges` (4.5).

use super::*;
use crate::jmap_server::client::start;

/// The results of a query, as a client keeps them.
struct View {
    query: Value,
    state: Value,
    ids: Vec<String>,
}

impl View {
    async fn open(client: &Client, query: Value) -> Self {
        let response = client.call("Email/query", query.clone()).await;
        let (state, ids) = (response["queryState"].clone(), strings(&response["ids"]));
        Self { query, state, ids }
    }

    async fn follow(&mut self, client: &Client) {
        let mut arguments = self.query.clone();
        arguments["sinceQueryState"] = self.state.clone();
        let changes = client.call("Email/queryChanges", arguments).await;
        let removed = strings(&changes["removed"]);
        self.ids.retain(|id| !removed.contains(id));
        for added in changes["added"].as_array().unwrap() {
            let index = usize::try_from(added["index"].as_u64().unwrap()).unwrap();
            self.ids.insert(index, text(&added["id"]));
        }
        self.state = changes["newQueryState"].clone();
    }
}

#[tokio::test]
async fn s4_5_client_that_follows_the_changes_has_the_current_results() {
    let (_node, client) = start().await;
    let (inbox, other) = (client.mailbox("inbox").await, client.new_mailbox("Other", None).await);
    let (a1, a2) = (
        client.post("a", 1, json!({})).await,
        client.post("a", 4, json!({})).await,
    );
    let (b, c) = (
        client.post("b", 2, json!({})).await,
        client.post("c", 3, json!({})).await,
    );
    let by_flag = json!([{"property": "someInThreadHaveKeyword", "keyword": "$flagged"}, {"property": "subject"}]);
    let mut views = Vec::new();
    for query in [
        json!({"filter": {"inMailbox": inbox}}),
        json!({"filter": {"notKeyword": "todo", "body": "text"}}),
        json!({"filter": {"allInThreadHaveKeyword": "$flagged"}}),
        json!({"sort": by_flag}),
    ] {
        for collapses in [false, true] {
            let mut query = query.clone();
            query["collapseThreads"] = collapses.into();
            views.push(View::open(&client, query).await);
        }
    }
    let reply = json!({"mailboxIds": {&inbox: true}, "references": ["b@a.test"], "subject": "b"});
    for (method, arguments) in [
        ("Email/set", json!({"update": {&a1: {"keywords/$flagged": true}}})),
        (
            "Email/set",
            json!({"update": {&a2: {"mailboxIds": {&other: true}, "keywords/todo": true}}}),
        ),
        (
            "Email/set",
            json!({"create": {"new": reply}, "update": {&b: {"keywords/$flagged": true}}, "destroy": [c]}),
        ),
        (
            "Mailbox/set",
            json!({"destroy": [other], "onDestroyRemoveEmails": true}),
        ),
    ] {
        client.call(method, arguments.clone()).await;
        for view in &mut views {
            view.follow(&client).await;
            assert_eq!(
                json!(view.ids),
                client.found("Email", view.query.clone()).await,
                "{} after {arguments}",
                view.query
            );
        }
    }
}
