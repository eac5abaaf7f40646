//! What the leader sends, and what it does with the responses.

use account_move::{Mover, Outcome};
use cluster_directory::{AccountMoveStep, ChangeAccountMove};
use jmap_server::limits::JMAP_PUSH_BURST_MAX;
use mail_model::GroupId;
use mailstore::command::PushChange;
use mailstore::record::{PushId, PushSubscription};

use super::mock::SILENCE;
use super::*;

#[tokio::test]
async fn s7_2_only_a_verified_subscription_gets_changes_and_only_of_its_types() {
    let site = Site::start().await;
    let unverified = site.client.create(TYPE, at("unverified.test")).await;
    let verification = site.request("unverified.test", 0).await.json;
    assert_eq!(verification["@type"], "PushVerification");
    assert_eq!(verification["pushSubscriptionId"], unverified);
    site.subscribe(&site.client, at("mail.test")).await;
    let mut all_types = at("all.test");
    all_types["types"] = Value::Null;
    site.subscribe(&site.client, all_types).await;
    let changed = |request: &Request| request.json["changed"][site.client.user.account_id()].clone();

    let email = site.new_mail().await;
    let (of_mail, of_all) = (site.request("mail.test", 1).await, site.request("all.test", 1).await);
    assert_eq!(of_mail.json["@type"], "StateChange");
    assert_eq!(
        changed(&of_mail),
        json!({"EmailDelivery": changed(&of_all)["EmailDelivery"]})
    );
    assert_eq!(changed(&of_all)["Email"], site.client.state("Email").await);
    assert_eq!([&of_all.headers["urgency"], &of_all.headers["ttl"]], ["high", "172800"]);

    site.client
        .update("Email", &email, json!({"keywords/$flagged": true}))
        .await;
    let flagged = site.request("all.test", 2).await;
    assert_eq!(changed(&flagged), json!({"Email": site.client.state("Email").await}));
    assert!(flagged.headers["urgency"] == "normal" && flagged.headers["topic"] != of_all.headers["topic"]);

    site.new_mail().await;
    let next = site.request("mail.test", 2).await;
    assert!(changed(&next) != changed(&of_mail) && next.headers["topic"] == of_mail.headers["topic"]);
    assert_eq!(site.request_count("unverified.test"), 1);
}

#[tokio::test]
async fn inbox_delivery_is_announced_only_for_unread_mail_in_the_inbox() {
    const INBOX_DELIVERY: &str = "holdfast.invalid:InboxDelivery";
    let mut site = Site::start().await;
    site.new_mail().await;
    let mut of_browser = at("browser.test");
    of_browser["types"] = json!([INBOX_DELIVERY]);
    site.subscribe(&site.client, of_browser).await;
    site.subscribe(&site.client, at("mail.test")).await;
    for properties in [
        json!({"mailboxIds": {site.client.mailbox("drafts").await: true}}),
        json!({"mailboxIds": {site.client.mailbox("junk").await: true}}),
        json!({"keywords": {"$seen": true}}),
    ] {
        site.client.import("Subject: quiet\n\ntext\n", properties).await;
        site.until_recorded("mail.test").await;
    }

    // The next leader compares with the recorded state.
    site.stop_worker().await;
    site.new_mail().await;
    site.worker = start_worker(&site.node.services, Some(site.service.clone()));
    let request = site.request("browser.test", 1).await;
    let changed = &request.json["changed"][site.client.user.account_id()];
    assert_eq!(changed.as_object().unwrap().len(), 1);
    assert!(text(&changed[INBOX_DELIVERY]).ends_with("-4"), "{changed}");
    assert_eq!(request.headers["urgency"], "high");
}

#[tokio::test]
async fn next_leader_announces_what_was_missed_and_repeats_no_message() {
    let mut site = Site::start().await;
    site.services
        .with("unverified.test", |service| service.statuses.push_back("503 Later"));
    site.client.create(TYPE, at("unverified.test")).await;
    site.request("unverified.test", 0).await;
    site.subscribe(&site.client, at("mail.test")).await;
    site.new_mail().await;
    site.until_recorded("mail.test").await;
    let mut of_flags = at("flags.test");
    of_flags["types"] = json!(["Email"]);
    let email = site.new_mail().await;
    site.until_recorded("mail.test").await;
    site.subscribe(&site.client, of_flags).await;

    site.stop_worker().await;
    site.client
        .update("Email", &email, json!({"keywords/$seen": true}))
        .await;
    site.worker = start_worker(&site.node.services, Some(site.service.clone()));
    site.until_recorded("flags.test").await;
    let counts = ["unverified.test", "mail.test", "flags.test"].map(|host| site.request_count(host));
    assert_eq!(counts, [1, 3, 2]);
}

#[tokio::test]
async fn mail_around_a_move_of_the_account_is_announced() {
    let site = Site::start().await;
    site.subscribe(&site.client, at("a.test")).await;
    let (account, home) = (site.client.user.account, site.client.user.group);
    let other = GroupId(3 - home.0);
    let mover = Mover::new(Arc::new(site.node.replicator.clone()), Arc::new(|_, _, _| {}));
    for target in [other, home] {
        let step = AccountMoveStep::Start(target);
        site.node
            .services
            .directory
            .change(ChangeAccountMove { account, step })
            .await
            .unwrap();
        site.new_mail().await;
        let moved = Box::pin(mover.advance(account, [home, other].into())).await;
        assert_eq!(moved.unwrap(), Outcome::Done);
        site.until_recorded("a.test").await;
        site.new_mail().await;
        site.until_recorded("a.test").await;
    }
}

#[tokio::test]
async fn s7_2_gone_ends_a_subscription_failures_back_off_and_a_slow_service_delays_nobody() {
    let site = Site::start().await;
    let statuses = [
        ("busy.test", "429 Too Many Requests\r\nretry-after: 3600"),
        ("failing.test", "503 Service Unavailable"),
        ("gone.test", "410 Gone"),
        ("silent.test", SILENCE),
        ("unknown.test", "404 Not Found"),
    ];
    for (host, status) in statuses {
        site.subscribe(&site.client, at(host)).await;
        site.services.with(host, |service| service.statuses.push_back(status));
    }
    site.new_mail().await;
    site.until_stored(&["busy.test", "failing.test", "silent.test"]).await;
    assert_eq!(
        site.request("failing.test", 2).await.json,
        site.request("failing.test", 1).await.json
    );
    site.request("busy.test", 1).await;
    site.new_mail().await;
    site.until_recorded("failing.test").await;
    assert_eq!(["busy.test", "gone.test"].map(|host| site.request_count(host)), [2, 2]);
}

#[tokio::test]
async fn s8_6_changes_beyond_the_rate_are_delayed_and_not_lost() {
    let site = Site::start().await;
    site.subscribe(&site.client, at("a.test")).await;
    // The verification has taken one message of the burst.
    for _ in 0..JMAP_PUSH_BURST_MAX {
        site.new_mail().await;
        site.until_recorded("a.test").await;
    }
    assert_eq!(site.request_count("a.test") as u64, JMAP_PUSH_BURST_MAX + 1);
}

#[tokio::test]
async fn s7_2_expired_and_unverified_subscriptions_are_removed_even_if_push_is_off() {
    let mut site = Site::start().await;
    site.subscribe(&site.client, at("a.test")).await;
    site.stop_worker().await;
    let (_, stored) = site.client.account.push_subscriptions().await.unwrap().remove(0);
    for (number, created_ms, expires_ms) in [(1, stored.created_ms, 1), (2, 1, stored.expires_ms)] {
        let ended = PushSubscription {
            created_ms,
            expires_ms,
            stage: PushStage::Created,
            ..stored.clone()
        };
        let create = PushChange::Create(Box::new(ended));
        site.client
            .account
            .change_push(PushId([number; 16]), create)
            .await
            .unwrap();
    }
    let listed = site.client.call("PushSubscription/get", json!({})).await;
    assert_eq!(listed["list"].as_array().unwrap().len(), 1);
    site.worker = start_worker(&site.node.services, None);
    site.until_stored(&["a.test"]).await;
}

#[tokio::test]
async fn client_that_subscribes_at_each_start_keeps_one_subscription() {
    let site = Site::start().await;
    site.subscribe(&site.client, at("a.test")).await;
    let id = site.subscribe(&site.client, at("a.test")).await;
    site.until_stored(&["a.test"]).await;
    assert_eq!(site.client.get(TYPE, &id).await["id"], id);
}

#[tokio::test]
async fn verification_that_has_not_left_the_node_is_retried() {
    let site = Site::start().await;
    site.services.with("a.test", |service| service.is_down = true);
    site.subscribe(&site.client, at("a.test")).await;
    assert_eq!(site.request_count("a.test"), 1);
}
