//! The DSNs that a sender requested for a queued delivery.

use mail_model::Notify;

use super::*;

#[tokio::test]
async fn queued_delivery_keeps_its_dsn_parameters() {
    for (success, failure, arrives, action) in [
        (true, false, true, Some("delivered")),
        (false, true, true, None),
        (true, false, false, None),
        (false, true, false, Some("failed")),
    ] {
        let (world, _) = world_with_addresses().await;
        let mut requested = RequestedDsn::default();
        requested.message.envelope_id = Some("e1".to_owned());
        requested.recipient.notify = Some(Notify {
            success,
            failure,
            delay: false,
        });
        let account = if arrives { world.accounts[0].id() } else { AccountId(99) };
        enqueue_with(&world, "bob@a.org", account, "", Some(requested));
        world.drain_queues().await;
        let counts = (world.message_count(0).await, world.message_count(1).await);
        assert_eq!(counts, (arrives.into(), action.is_some().into()));
        if let Some(action) = action {
            let text = String::from_utf8(bytes_of(&world.accounts[1], 1).await).unwrap();
            assert!(text.contains(&format!("Action: {action}\r\n")) && text.contains("Original-Envelope-Id: e1\r\n"));
        }
    }
}
