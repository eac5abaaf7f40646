//! The language of the mail that a list writes.

use list_server::JoinRequest;
use mail_message::{BodyText, StructureReader};
use mailing_list::{PostHeader, Reason};
use node_testing::OtherNode;

use super::*;

const ANN: &str = "ann@lax.example";
const OWNER: &str = "user1@demo.test";
const TWO: &str = "user2@demo.test";

impl Queued {
    fn language(&self) -> Language {
        let (_, rest) = self.text.split_once("Content-Language: ").unwrap();
        Language::from_tag(rest.lines().next().unwrap()).unwrap()
    }

    fn decoded_subject(&self) -> String {
        PostHeader::read(self.text.as_bytes()).subject()
    }

    #[track_caller]
    fn assert_says(&self, expected: &str) {
        let mut reader = StructureReader::new();
        reader.push(self.text.as_bytes());
        let (mut decoder, mut text) = (BodyText::readable(&reader.finish().parts[0].mime), String::new());
        decoder.push(self.text.split_once("\r\n\r\n").unwrap().1.as_bytes(), &mut text);
        decoder.finish(&mut text);
        assert!(text.contains(expected), "{text}");
    }
}

impl World {
    async fn set_list_language(&self, tag: &str) {
        let settings = values(&[("language", tag)]);
        self.list().await.change_settings(&settings).await.unwrap();
    }

    async fn set_account_language(&self, name: &str, tag: &str) {
        let (services, id) = (&self.node.services, self.id(name).await);
        let record = services.directory.account(id, Read::Fresh).await.unwrap().unwrap();
        let account = services.store.account(id, record.group);
        account.set_language(Some(tag)).await.unwrap();
    }

    async fn only_copy(&self) -> Queued {
        let mut copies = Box::pin(self.copies()).await;
        assert_eq!(copies.len(), 1, "{copies:?}");
        copies.remove(0)
    }

    async fn answer_to_help(&self, from: &str) -> Queued {
        self.send(from, "news-request@demo.test", "Subject: help").await;
        self.only_copy().await
    }

    /// Asks to join on a German page, and returns the mail that asks for a confirmation.
    async fn join_on_german_page(&self, name: &str) -> Queued {
        let request = JoinRequest {
            mailbox: Mailbox::parse(name).unwrap(),
            name: String::new(),
            is_digest: false,
            is_proven: false,
            page_language: Some(Language::German),
        };
        self.list().await.join(&request).await.unwrap();
        self.only_copy().await
    }
}

#[tokio::test]
async fn a_notice_has_the_language_of_the_account_else_of_the_list_else_of_the_site() {
    let mut world = World::latest(&[], &[]).await;
    assert_eq!(world.answer_to_help(ANN).await.language(), Language::English);

    let other = OtherNode::with_delivery(&world.node, |delivery| delivery.languages.site = Language::French);
    world.lists = Lists::new(other.services.delivery.clone(), None);
    assert_eq!(world.answer_to_help(ANN).await.language(), Language::French);

    world.set_list_language("de").await;
    for from in [ANN, TWO] {
        let answer = world.answer_to_help(from).await;
        assert_eq!(answer.language(), Language::German);
        let subject = Language::German.format("lists-mail-answer-subject", &[("list", LIST.into())]);
        assert_eq!(answer.decoded_subject(), subject);
        answer.assert_says(&Language::German.text("lists-answer-help"));
        answer.assert_says("news-leave@demo.test");
    }

    world.set_account_language(TWO, "pl").await;
    assert_eq!(world.answer_to_help(TWO).await.language(), Language::Polish);
}

#[tokio::test]
async fn the_answer_to_a_page_has_the_language_of_that_page() {
    let world = World::latest(&[], &[]).await;
    world.set_list_language("fr").await;
    let confirmation = world.join_on_german_page(ANN).await;
    assert_eq!(confirmation.language(), Language::German);
    confirmation.assert_says(&Language::German.text("lists-mail-confirm-ignore"));
    let (list, token) = (world.list().await, confirmation.token_after("news-confirm+"));
    confirmation.assert_says(&format!("/confirm/{token}"));
    list.confirm(token, Language::German).await.unwrap();
    assert_eq!(world.only_copy().await.language(), Language::German);

    list.send_sign_in_link(&address(ANN), Language::Dutch).await.unwrap();
    assert_eq!(world.only_copy().await.language(), Language::Dutch);
}

#[tokio::test]
async fn a_reply_confirms_and_a_command_leaves_in_any_language() {
    let world = World::latest(&[], &[]).await;
    world.set_account_language(TWO, "ja").await;
    let confirmation = world.join_on_german_page(TWO).await;
    assert_eq!(confirmation.language(), Language::German);
    let to = format!("news-confirm+{}@demo.test", confirmation.token_after("news-confirm+"));
    world.send(TWO, &to, "Subject: =?utf-8?q?AW:_Best=C3=A4tigen?=").await;
    assert_eq!(world.only_copy().await.language(), Language::Japanese);
    assert_eq!(world.list().await.member_count, 1);

    world.send(TWO, "news-request@demo.test", "Subject: unsubscribe").await;
    let answer = world.only_copy().await;
    answer.assert_says(&Language::Japanese.text("lists-answer-left"));
    assert_eq!(world.list().await.member_count, 0);
}

#[tokio::test]
async fn author_and_moderator_hear_of_a_held_post_in_their_own_languages() {
    let world = World::latest(&[], &[]).await;
    world.set_list_language("de").await;
    world.set_account_language(OWNER, "es").await;
    world.send(ANN, LIST, "Subject: Hello").await;
    let copies = world.copies().await;
    let languages = Vec::from_iter(copies.iter().map(|copy| (copy.to.as_str(), copy.language())));
    assert_eq!(languages, [(ANN, Language::German), (OWNER, Language::Spanish)]);
    copies[0].assert_says(&Language::German.text("lists-reason-only-members"));
    let post = world.list().await.held().await.unwrap().remove(0);
    assert_eq!(post.reason, "only members may post to this list");
    assert_eq!(post.cause, Some(Reason::OnlyMembers));
}

#[tokio::test]
async fn a_digest_has_the_language_of_the_list() {
    let world = World::latest(&[], &[TWO]).await;
    world.set_list_language("de").await;
    world.set_account_language(TWO, "pl").await;
    let list = world.list().await;
    list.change_member(&address(TWO), |member| member.is_digest = true)
        .await
        .unwrap();
    world.send(TWO, LIST, "Subject: Minutes").await;
    assert!(world.copies().await.is_empty());
    list.send_digest().await.unwrap();
    let digest = world.only_copy().await;
    assert_eq!(digest.language(), Language::German);
    let arguments = [("name", "news".into()), ("count", 1_u64.into())];
    assert_eq!(
        digest.decoded_subject(),
        Language::German.format("lists-digest-subject", &arguments)
    );
}

#[tokio::test]
async fn below_its_level_a_list_has_no_language_and_stores_none() {
    let world = World::new(&[], &[]).await;
    let mut list = world.list().await;
    let error = list.change_settings(&values(&[("language", "de")])).await.unwrap_err();
    assert_eq!(
        error.to_string(),
        "language needs a finished upgrade: run holdfast upgrade finish"
    );
    // The console sends every field of its form.
    world.set_list_language("").await;
    assert_eq!(world.join_on_german_page(ANN).await.language(), Language::English);
    world.send(ANN, LIST, "Subject: Hello").await;
    world.lists.settle().await;
    assert_eq!(world.list().await.held().await.unwrap()[0].cause, None);

    world.raise_level(Level::LANGUAGES).await;
    world.set_list_language("de").await;
    assert_eq!(world.list().await.settings.language(), Some(Language::German));
}
