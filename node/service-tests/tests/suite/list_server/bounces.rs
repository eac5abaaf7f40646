//! Bounces, probes and disabled members.

use mailing_list::MemberState;

use super::*;

const ANN: &str = "ann@lax.example";

impl World {
    async fn bounce(&self, to: &str, action: &str, status: &str) {
        let text = format!(
            "From: MAILER-DAEMON@lax.example\nSubject: Report {}\nContent-Type: multipart/report; report-type=delivery-status; \
             boundary=b\n\n--b\nContent-Type: message/delivery-status\n\nReporting-MTA: dns; lax.example\n\n\
             Final-Recipient: rfc822; {ANN}\nAction: {action}\nStatus: {status}\n\n--b--\n",
            rand::random::<u64>()
        );
        Box::pin(self.offer(HONEST_HOST, "", &[&to.to_uppercase()], &text)).await;
    }

    async fn ann(&self) -> Member {
        self.list().await.member(&address(ANN)).await.unwrap().unwrap()
    }
}

#[tokio::test]
async fn only_the_bounce_of_a_probe_disables_a_member() {
    let world = World::new(&[("bounce-days", "1")], &[ANN]).await;
    world.send(ANN, LIST, "Subject: Hello").await;
    let post = world.copies().await.remove(0);
    for _ in 0..2 {
        world.bounce(&post.sender, "failed", "5.1.1").await;
    }
    let probes = world.copies().await;
    assert!(
        matches!(&probes[..], [probe] if probe.to == ANN && probe.sender != post.sender),
        "{probes:?}"
    );
    assert_eq!(world.ann().await.state, MemberState::Active);

    world.bounce(&probes[0].sender, "failed", "5.1.1").await;
    assert_eq!(recipients(&world.copies().await), ["user1@demo.test"]);
    assert_eq!(world.ann().await.state, MemberState::Disabled);
    world.send(ANN, LIST, "Subject: Again").await;
    assert!(world.copies().await.is_empty());
}

#[tokio::test]
async fn delays_policy_rejections_and_guessed_tokens_do_not_count() {
    let world = World::new(&[("bounce-days", "1")], &[ANN]).await;
    world.send(ANN, LIST, "Subject: Hello").await;
    let post = world.copies().await.remove(0);
    world.bounce(&post.sender, "delayed", "4.4.1").await;
    world.bounce(&post.sender, "failed", "5.7.1").await;
    world
        .bounce(
            &format!("news-bounces+{}@demo.test", post.token_after("/unsubscribe/")),
            "failed",
            "5.1.1",
        )
        .await;
    world
        .send(
            ANN,
            &post.sender,
            "Subject: Out of office\nAuto-Submitted: auto-replied",
        )
        .await;
    assert!(world.copies().await.is_empty());
    assert_eq!(world.ann().await.bounces, None);
}

#[tokio::test]
async fn a_member_here_who_does_not_exist_is_disabled() {
    let world = World::new(&[("bounce-days", "1")], &[ANN, "nobody@demo.test"]).await;
    world.send(ANN, LIST, "Subject: Hello").await;
    let copies = world.copies().await;
    assert_eq!(recipients(&copies), [ANN, "user1@demo.test"]);
    assert!(copies[1].text.contains("nobody@demo.test is disabled"), "{copies:?}");
}

#[tokio::test]
async fn the_postmaster_learns_that_mail_to_an_owner_has_bounced() {
    let world = World::new(&[("owners", ANN)], &[]).await;
    world
        .send("user2@demo.test", "news-owner@demo.test", "Subject: Hello")
        .await;
    let copy = world.copies().await.remove(0);
    world.bounce(&copy.sender, "failed", "5.1.1").await;
    let copies = world.copies().await;
    assert_eq!(recipients(&copies), ["postmaster@demo.test"]);
    assert!(copies[0].text.contains("ann@lax.example is an owner"), "{copies:?}");
}
