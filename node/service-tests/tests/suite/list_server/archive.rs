//! The index of the archive.

use std::collections::BTreeSet;

use mailing_list::archive::{Post, post_id};

use super::*;

const ANN: &str = "ann@lax.example";

fn subjects(posts: &[Post]) -> BTreeSet<&str> {
    posts.iter().map(|post| post.subject.as_str()).collect()
}

#[tokio::test]
async fn replies_form_a_thread_and_a_removed_post_leaves_it() {
    let world = World::new(&[], &[ANN]).await;
    for fields in [
        "Subject: a\nMessage-ID: <a@x>",
        "Subject: b\nMessage-ID: <b@x>\nIn-Reply-To: <a@x>",
        "Subject: c\nMessage-ID: <c@x>\nReferences: <a@x> <b@x> <private@x>",
        "Subject: same id\nMessage-ID: <a@x>",
        "Subject: no id",
        "Subject: not kept\nX-No-Archive: yes",
    ] {
        world.send("user1@demo.test", LIST, fields).await;
    }
    world.copies().await;
    let (list, [a, b, c]) = (world.list().await, ["a@x", "b@x", "c@x"].map(post_id));
    assert_eq!(list.threads(None, 10).await.unwrap().len(), 3);
    assert_eq!(
        subjects(&list.thread_posts(&a, None, 10).await.unwrap()),
        ["a", "b", "c"].into()
    );
    assert_eq!(list.posts(&[c]).await.unwrap()[0].parent, Some(b));

    list.remove_post(&a).await.unwrap();
    world.copies().await;
    assert_eq!(
        subjects(&list.thread_posts(&a, None, 10).await.unwrap()),
        ["b", "c"].into()
    );
    let (mut posts, months) = (Vec::new(), list.months().await.unwrap());
    for (month, count) in &months {
        let first = list.latest_posts(Some(month), None, 1).await.unwrap();
        let rest = list.latest_posts(Some(month), first.last(), 10).await.unwrap();
        assert_eq!(1 + rest.len() as u64, *count);
        posts.extend([first, rest].concat());
    }
    assert_eq!(subjects(&posts), ["b", "c", "no id", "same id"].into());
    assert_eq!(list.post_messages(&posts).await.unwrap().len(), 4);
}

#[tokio::test]
async fn a_list_without_an_archive_keeps_no_post() {
    let world = World::new(&[("archive", "off"), ("digest", "off")], &[ANN]).await;
    world.send(ANN, LIST, "Subject: Hello").await;
    assert_eq!(recipients(&world.copies().await), [ANN]);
    let quota = world
        .list()
        .await
        .account
        .quota(mailstore::front::Freshness::Latest)
        .await
        .unwrap();
    assert_eq!(quota.messages, 0);
}
