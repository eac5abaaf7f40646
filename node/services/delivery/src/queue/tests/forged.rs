//! DSNs to senders that may be forged.

use mail_message::Received;

use super::*;

#[tokio::test]
async fn unauthenticated_sender_gets_one_dsn_a_day() {
    for (hello, protocol, dsns_per_day) in [
        ("pc", "ESMTPS", 1),
        ("x by y with ESMTPA", "LMTP", 1),
        ("by", "ESMTPSA", 3),
    ] {
        let (world, _) = world_with_addresses().await;
        let received = Received {
            hello,
            peer: Some([192, 0, 2, 7].into()),
            peer_name: None,
            by: "mail.a.org",
            protocol,
            id: "1",
            only_recipient: None,
            date: DATE,
        };
        let prefix = format!("Return-Path: <bob@a.org>\r\n{}", received.field());
        for day in 1..=2 {
            for number in 0..3 {
                enqueue_with(&world, &format!("bob+{number}@a.org"), AccountId(99), &prefix, None);
            }
            world.drain_queues().await;
            assert_eq!(world.message_count(1).await, day * dsns_per_day, "{protocol}");
            world.advance_clock(Duration::from_hours(24));
        }
    }
}
