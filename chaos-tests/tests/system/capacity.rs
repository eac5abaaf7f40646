//! Classes and `holdfast capacity` on a real cluster.

use chaos_tests::process::client::{ClientError, Smtp, SmtpProtocol, retry_while_temporary};
use chaos_tests::process::{Cluster, Shape, wait_for_ok};
use serde_json::{Value, json};

#[track_caller]
fn expect(cluster: &Cluster, line: &str, code: i32) {
    let output = cluster.tool(&Vec::from_iter(line.split(' ')));
    assert_eq!(
        output.status.code(),
        Some(code),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
}

#[track_caller]
fn wait_for_status(cluster: &Cluster, is_reached: impl Fn(&Value) -> bool) {
    wait_for_ok("the status is as expected", || {
        let (status, _) = cluster.status();
        if is_reached(&status) { Ok(()) } else { Err(status) }
    });
}

fn rows(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

#[test]
fn a_class_gets_its_group_and_new_accounts_and_status_says_when_it_cannot_be_kept() {
    let cluster = Cluster::start(Shape::SMALL);
    expect(&cluster, "class set fast --group 2", 1);
    expect(&cluster, "class set fast --shelf n1/shelf9", 1);
    expect(
        &cluster,
        "class set fast --shelf n1/shelf2,n2/shelf2,n3/shelf2 --group 2 --domain demo.test",
        0,
    );
    assert_eq!(cluster.tool_json(&["class", "list"])[0]["groups"], json!([2]));
    wait_for_status(&cluster, |status| {
        let shelves = Vec::from_iter(rows(&status["groups"][2]["replicas"]).map(|replica| &replica["shelf"]));
        shelves.len() == 3 && shelves.iter().all(|shelf| *shelf == "shelf2")
    });

    let added = cluster.tool_with_stdin("demo", &["account", "add", "ann@demo.test", "--password-stdin"]);
    assert!(added.status.success(), "{added:?}");
    let delivery = retry_while_temporary(ClientError::is_temporary, || {
        let mut session = Smtp::connect(cluster.port(1, 24), SmtpProtocol::Lmtp)?;
        let message = format!("Subject: a\r\n\r\n{}", "a line of text\r\n".repeat(10_000));
        session
            .deliver("sender@example.org", &["ann@demo.test".to_owned()], message.as_bytes())
            .remove(0)
    });
    delivery.expect("the message is accepted");
    cluster.wait_until_delivered();
    let report = cluster.tool_json(&["capacity"]);
    let (largest, fast) = (&report["accounts"][0], &report["classes"][1]);
    assert_eq!(
        (&largest["address"], &largest["group"]),
        (&json!("ann@demo.test"), &json!(2)),
        "{report}"
    );
    assert!(
        fast["class"] == "fast" && fast["mail_bytes"].as_u64() >= Some(3 * 160_000),
        "{report}"
    );
    assert!(report["domains"][0]["mail_bytes"].as_u64() >= Some(160_000), "{report}");
    assert_eq!(report["nodes"][0]["loss"], "no-spare-node");

    // Two replicas on n1 would keep the class, but the group would be less safe.
    expect(&cluster, "class set fast --shelf n1/shelf1", 0);
    expect(&cluster, "class unset --shelf n3/shelf2", 0);
    wait_for_status(&cluster, |status| {
        rows(&status["problems"]).any(|problem| problem["kind"] == "class-unmet")
    });
    expect(&cluster, "capacity", 3);
}
