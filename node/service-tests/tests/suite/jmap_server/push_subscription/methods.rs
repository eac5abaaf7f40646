//! `PushSubscription/get` and `/set`, and the capability.

use jmap_server::limits::{JMAP_SUBSCRIPTION_TTL, JMAP_VERIFICATION_BURST_MAX};
use node_testing::node_at_jmap_level;

use super::*;
use crate::jmap_server::raw::{CORE, request, session};

const VAPID: &str = "urn:ietf:params:jmap:webpush-vapid";
/// The keys of RFC 8291 section 5.
const DEVICE_KEY: &str = "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4";
const AUTH_SECRET: &str = "BTBZMqHH6r4Tts7J_aSIgg";

fn in_days(days: i64) -> String {
    let seconds = jiff::Timestamp::now().as_second() + days * 86_400;
    jiff::Timestamp::from_second(seconds).unwrap().to_string()
}

#[tokio::test]
async fn s7_2_methods_have_no_account_and_no_state_and_never_return_url_or_keys() {
    let site = Site::start().await;
    let mut subscription = at("a.test");
    subscription["keys"] = json!({"p256dh": DEVICE_KEY, "auth": AUTH_SECRET});
    let calls = json!([
        ["PushSubscription/set", {"create": {"new": subscription}}, "a"],
        ["PushSubscription/get", {"ids": null}, "b"],
        ["PushSubscription/get", {"properties": ["url"]}, "c"],
        ["PushSubscription/get", {"properties": ["keys"]}, "d"],
    ]);
    let response = request(&site.client, json!({"using": [CORE], "methodCalls": calls}))
        .await
        .unwrap();
    let responses = &response["methodResponses"];
    let created = &responses[0][1]["created"]["new"];
    let expected = json!({
        "id": created["id"], "deviceClientId": "a.test", "verificationCode": null, "expires": created["expires"],
        "types": ["EmailDelivery"],
    });
    assert_eq!(responses[1][1], json!({"list": [expected], "notFound": []}));
    assert_eq!([&responses[2][1]["type"], &responses[3][1]["type"]], ["forbidden"; 2]);
    for absent in ["accountId", "newState", "https://", AUTH_SECRET] {
        assert!(!responses.to_string().contains(absent), "{absent} in {responses}");
    }
    let verification = site.request("a.test", 0).await;
    assert!(verification.json.is_null() && verification.headers["content-encoding"] == "aes128gcm");
    let stored = format!("{:?}", site.client.account.push_subscriptions().await.unwrap());
    assert!(!stored.contains("https://"), "{stored}");
}

#[tokio::test]
async fn s7_2_invalid_properties_are_named_and_nothing_is_stored() {
    let site = Site::start().await;
    for (property, value) in [
        ("url", json!("http://a.test/device")),
        ("url", json!("https://intranet.test/device")),
        ("url", json!("https://10.0.0.1/device")),
        ("url", Value::Null),
        ("keys", json!({"p256dh": "AAAA", "auth": AUTH_SECRET})),
        ("keys", json!({"p256dh": DEVICE_KEY})),
        ("verificationCode", json!("mine")),
        ("expires", json!(in_days(-1))),
        ("types", json!(["x".repeat(65)])),
        ("deviceClientId", json!("x".repeat(256))),
        ("colour", json!("blue")),
    ] {
        let mut subscription = at("a.test");
        subscription[property] = value;
        assert_eq!(
            refusal(&site.client, subscription).await["properties"],
            json!([property])
        );
    }
    site.until_stored(&[]).await;
}

#[tokio::test]
async fn s7_2_2_update_checks_the_code_bounds_the_expiry_and_keeps_the_url() {
    let site = Site::start().await;
    let id = site.client.create(TYPE, at("a.test")).await;
    let update = async |patch: Value| {
        site.client
            .call("PushSubscription/set", json!({"update": {&id: patch}}))
            .await
    };
    for property in ["verificationCode", "url", "deviceClientId"] {
        let response = update(json!({property: "https://b.test/"})).await;
        assert_eq!(response["notUpdated"][&id]["properties"], json!([property]));
    }
    let soon = in_days(3);
    assert_eq!(update(json!({"expires": soon})).await["updated"], json!({&id: null}));
    assert_eq!(site.client.get(TYPE, &id).await["expires"], soon);
    let granted = text(&update(json!({"expires": in_days(999)})).await["updated"][&id]["expires"]);
    let days = i64::try_from(JMAP_SUBSCRIPTION_TTL.as_secs() / 86_400).unwrap();
    assert!(in_days(days - 1) < granted && granted <= in_days(days), "{granted}");
    let response = site
        .client
        .call("PushSubscription/set", json!({"destroy": [id, "unknown"]}))
        .await;
    assert_eq!(response["destroyed"], json!([id]));
    assert_eq!(response["notDestroyed"]["unknown"]["type"], "notFound");
    site.until_stored(&[]).await;
}

#[tokio::test]
async fn s8_6_new_subscriptions_are_rate_limited() {
    let site = Site::start().await;
    let count = 2 * JMAP_VERIFICATION_BURST_MAX;
    let create = Value::from_iter((0..count).map(|number| (format!("n{number}"), at("a.test"))));
    let response = site
        .client
        .call("PushSubscription/set", json!({"create": create}))
        .await;
    assert_eq!(
        response["created"].as_object().unwrap().len() as u64,
        JMAP_VERIFICATION_BURST_MAX
    );
    let mut errors = response["notCreated"].as_object().unwrap().values();
    assert!(errors.all(|error| error["type"] == "rateLimit"));
}

#[tokio::test]
async fn push_that_is_off_or_below_its_level_lists_nothing_and_says_why() {
    let (site, old) = (Site::start().await, Site::on(node_at_jmap_level(1).await).await);
    site.client.create(TYPE, at("a.test")).await;
    let without_push = Client::new(&site.node.services, 1).await;
    for (client, cause) in [(&without_push, "not switched"), (&old.client, "upgrade")] {
        assert_eq!(client.call("PushSubscription/get", json!({})).await["list"], json!([]));
        assert!(session(client).await["capabilities"][VAPID].is_null());
        let error = refusal(client, at("a.test")).await;
        assert!(
            error["type"] == "forbidden" && text(&error["description"]).contains(cause),
            "{error}"
        );
    }
}

#[tokio::test]
async fn rfc9749_former_key_signs_for_its_subscriptions_which_cannot_be_extended() {
    let site = Site::start().await;
    let (before, soon) = (session(&site.client).await, in_days(3));
    let mut subscription = at("a.test");
    subscription["expires"] = soon.clone().into();
    let id = site.subscribe(&site.client, subscription).await;
    site.service.set_secrets(&[[2; 32], FIRST_SECRET]);
    let after = session(&site.client).await;
    assert!(before["state"] != after["state"] && before["capabilities"][VAPID] != after["capabilities"][VAPID]);
    site.new_mail().await;
    let key = text(&before["capabilities"][VAPID]["applicationServerKey"]);
    assert!(site.request("a.test", 1).await.headers["authorization"].ends_with(&format!(", k={key}")));
    site.client.update(TYPE, &id, json!({"expires": in_days(5)})).await;
    assert_eq!(site.client.get(TYPE, &id).await["expires"], soon);
    site.service.set_secrets(&[[2; 32]]);
    assert!(site.client.get(TYPE, &id).await.is_null());
}
