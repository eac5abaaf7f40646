//! Joining and leaving.

use list_server::limits::NOTICES_PER_ADDRESS_MAX;
use list_server::{JoinOutcome, JoinRequest};

use super::*;

const ANN: &str = "ann@lax.example";

fn request(is_proven: bool) -> JoinRequest {
    JoinRequest {
        mailbox: Mailbox::parse(ANN).unwrap(),
        name: "Buy pills".to_owned(),
        is_digest: false,
        is_proven,
        page_language: None,
    }
}

#[tokio::test]
async fn a_reply_confirms_a_request_and_a_vacation_reply_does_not() {
    let world = World::new(&[], &[]).await;
    world.send(ANN, "news-join@demo.test", "Subject: x").await;
    let confirm = format!(
        "news-confirm+{}@demo.test",
        world.copies().await[0].token_after("news-confirm+")
    );
    for field in ["Auto-Submitted: auto-replied", "Precedence: bulk"] {
        world.send(ANN, &confirm, field).await;
    }
    assert!(world.copies().await.is_empty());
    world.send(ANN, &confirm, "Subject: Re: Confirm").await;
    assert!(world.copies().await[0].text.contains("Welcome to"));
    assert_eq!(world.list().await.member_count, 1);

    world.send(ANN, "news-request@demo.test", "Subject: Unsubscribe").await;
    assert!(world.copies().await[0].text.contains("You have left"));
    assert_eq!(world.list().await.member_count, 0);
}

#[tokio::test]
async fn nobody_can_flood_an_address_or_write_to_it_through_the_form() {
    let world = World::new(&[("join", "open")], &[]).await;
    for _ in 0..2 * NOTICES_PER_ADDRESS_MAX {
        assert_eq!(
            world.list().await.join(&request(false)).await.unwrap(),
            JoinOutcome::ConfirmationSent
        );
    }
    let copies = world.copies().await;
    assert_eq!(copies.len(), NOTICES_PER_ADDRESS_MAX as usize);
    assert!(copies.iter().all(|copy| !copy.text.contains("pills")));
    assert_eq!(world.list().await.member_count, 0);
}

#[tokio::test]
async fn each_policy_treats_a_proven_address_in_its_way() {
    let world = World::new(&[], &[]).await;
    let mut list = world.list().await;
    for (settings, expected) in [
        ([("join", "closed"), ("banned", "")], JoinOutcome::Refused),
        ([("join", "open"), ("banned", ANN)], JoinOutcome::Refused),
        ([("join", "confirm"), ("banned", "")], JoinOutcome::ConfirmationSent),
        ([("join", "approve"), ("banned", "")], JoinOutcome::AwaitsApproval),
    ] {
        list.change_settings(&values(&settings)).await.unwrap();
        assert_eq!(list.join(&request(true)).await.unwrap(), expected, "{settings:?}");
    }
    assert_eq!(list.member(&address(ANN)).await.unwrap(), None);
    list.decide_request(&address(ANN), true).await.unwrap();
    assert_eq!(
        (world.list().await.member_count, list.requests().await.unwrap().len()),
        (1, 0)
    );
}

#[tokio::test]
async fn a_forged_command_does_nothing_and_a_token_needs_no_proof() {
    let world = World::new(&[], &[ANN]).await;
    world.send(ANN, LIST, "Subject: Hello").await;
    let leave = format!(
        "news-leave+{}@demo.test",
        world.copies().await[0].token_after("/unsubscribe/")
    );
    let forged = format!("From: {ANN}\nSubject: leave\n\n");
    assert!(matches!(
        world
            .offer("203.0.113.9", ANN, &["news-leave@demo.test"], &forged)
            .await,
        Answer::Refused(_)
    ));
    world
        .offer("203.0.113.9", ANN, &["news-request@demo.test"], &forged)
        .await;
    assert!(world.copies().await.is_empty());
    assert_eq!(world.list().await.member_count, 1);

    let from_apple_mail = "From: x@other.example\nAuto-Submitted: auto-replied\n\n";
    world
        .offer("203.0.113.9", "x@other.example", &[&leave], from_apple_mail)
        .await;
    assert_eq!(recipients(&world.copies().await), [ANN]);
    assert_eq!(world.list().await.member_count, 0);
}

#[tokio::test]
async fn a_member_whose_mail_is_off_gets_no_welcome() {
    let world = World::new(&[], &[]).await;
    let mut paused = member("bob@lax.example");
    paused.set_paused(true);
    let list = world.list().await;
    list.add_members(&[member(ANN), paused], true).await.unwrap();
    assert_eq!(recipients(&world.copies().await), [ANN]);
}
