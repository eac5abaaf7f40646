//! Training of the spam filters by `Email/set`.

use std::sync::Arc;

use node_testing::training::Training;
use screening::Screening;
use screening::filters::testing::{Behavior, FakeSpamd, inbound_with};
use screening::learning::limits::TRAINING_DELAY;
use serde_json::json;
use tokio::time::Instant;

use crate::jmap_server::client::Client;

#[tokio::test]
async fn keyword_teaches_like_a_move_and_both_together_teach_once() {
    let spamd = FakeSpamd::start(Behavior::Healthy).await;
    let inbound = inbound_with(&[&spamd], &format!("learn_hosts = [{}]", spamd.host()));
    let mut node = node_testing::node_at_jmap_level(1).await;
    Arc::get_mut(&mut node.services).unwrap().screening = Screening::new(Some(inbound), None, Default::default());
    let (client, mut training) = (Client::new(&node.services, 1).await, Training::new(&node.services));
    let junk = client.mailbox("junk").await;
    let cases = [
        (json!({}), json!({"keywords/$junk": true}), 1),
        (
            json!({}),
            json!({"keywords/$junk": true, "mailboxIds": {&junk: true}}),
            1,
        ),
        (json!({}), json!({"keywords/$notjunk": true}), 0),
        (
            json!({"$junk": true}),
            json!({"keywords": {"$junk": true, "$seen": true}}),
            0,
        ),
    ];
    for (number, (keywords, patch, expected)) in cases.into_iter().enumerate() {
        let id = client
            .import(&format!("Subject: {number}\n\ntext\n"), json!({"keywords": keywords}))
            .await;
        client.update("Email", &id, patch.clone()).await;
        training.run(Instant::now() + TRAINING_DELAY).await;
        let requests = std::mem::take(&mut *spamd.requests.lock());
        assert!(requests.iter().all(|request| request.contains("Message-class: spam")));
        assert_eq!(requests.len(), expected, "{patch}");
    }
}
