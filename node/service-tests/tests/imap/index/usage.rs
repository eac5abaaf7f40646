//! Commands really use the index, and have it repaired. Otherwise the comparisons could pass by scanning.

use std::collections::BTreeSet;
use std::fs;

use indexer::Depth;
use mail_message::SearchScope;
use mailbox::{AddressField, Filter, Unobserved};
use mailstore::front::SelectMode;
use node_testing::faults::Fault;

use super::commands::every_order;
use super::fixture::{Fixture, assert_found};
use super::mail::{LANGUAGES, TRANSFER_ENCODINGS, part};
use crate::harness::context;

#[tokio::test]
async fn words_header_fields_and_previews_need_no_body() {
    let mut fixture = Fixture::with_messages(40).await;
    for (key, found) in [
        ("TEXT word7x", "7"),
        ("BODY WORD7X", "7"),
        ("BODY rd4", "4 40"),
        ("OR BODY word7x TEXT word9x", "7 9"),
        ("1:3 NOT BODY word2x", "1 3"),
        ("OR BODY word7x TEXT absent", "7"),
        ("OR BODY word7x BODY \"common absent\"", "7"),
        ("OR BODY word7x HEADER Subject absent", "7"),
    ] {
        assert_found(&fixture.compare_without_bodies(&format!("SEARCH {key}")).await, found);
    }
    for (command, expected) in [
        ("FETCH 1:* BODY.PEEK[HEADER.FIELDS (Subject)]", "Subject: word7x"),
        ("FETCH 1:* PREVIEW", "common word7x"),
        ("SORT (REVERSE SUBJECT) UTF-8 BODY rd4", "* SORT 4 40"),
        ("ESEARCH IN (personal) BODY word7x", "UID ALL 7"),
    ] {
        let response = fixture.compare_without_bodies(command).await;
        assert!(response.contains(expected), "{response}");
    }
}

#[tokio::test]
async fn words_of_every_charset_and_encoding_need_no_body() {
    let mut fixture = Fixture::new().await;
    for language in LANGUAGES {
        for encoding in TRANSFER_ENCODINGS {
            let content_type = format!("text/plain; charset={}", language.charset);
            fixture
                .append(
                    "INBOX",
                    &part(&content_type, encoding, &language.encode(language.words)),
                )
                .await;
        }
    }
    fixture.append_numbered("INBOX", 1..=10).await;
    fixture.update(Depth::Changes).await;
    fixture.open("INBOX").await;
    for (index, language) in LANGUAGES.into_iter().enumerate() {
        let (word, _) = language.words.split_once(' ').unwrap();
        let response = fixture.compare_without_bodies(&format!("SEARCH BODY \"{word}\"")).await;
        assert_found(
            &response,
            &format!("{} {} {}", 3 * index + 1, 3 * index + 2, 3 * index + 3),
        );
    }
}

#[tokio::test]
async fn words_with_and_without_accents_need_no_body_and_imap_tells_them_apart() {
    let mut fixture = Fixture::new().await;
    for name in ["Jérôme", "Jerome"] {
        let message = format!("Content-Type: text/plain; charset=utf-8\r\n\r\n{name}\r\n");
        fixture.append("INBOX", message.as_bytes()).await;
    }
    fixture.append_numbered("INBOX", 3..=40).await;
    fixture.update(Depth::Changes).await;
    fixture.open("INBOX").await;
    assert_found(&fixture.compare_without_bodies("SEARCH BODY jerome").await, "2");

    let inbox = fixture.mailbox_key("INBOX").await.mailbox;
    let view = fixture.account.select(inbox, SelectMode::ReadOnly).await.unwrap();
    let mut mail = context(&fixture.faulty.services).mail.clone();
    mail.index = fixture.index.clone();
    fixture.faulty.groups.set_all(Fault::BlobsDamaged { good_reads: 0 });
    for (filter, expected) in [
        (Filter::Text(SearchScope::Body, "jerome".to_owned()), &[0, 1][..]),
        (Filter::Text(SearchScope::Text, "JÉROME".to_owned()), &[0, 1]),
        (Filter::Address(AddressField::From, "wørd7x".to_owned()), &[6]),
    ] {
        let (filter, mut observer) = (filter.ignoring_accents(), Unobserved);
        assert_eq!(mail.search(&view, &filter, &mut observer).await.unwrap(), expected);
    }
}

#[tokio::test]
async fn imap_does_not_read_a_raw_subject_in_the_charset_of_the_body() {
    let mut fixture = Fixture::new().await;
    let message = b"Subject: \xcd\xc9\xd2\r\nContent-Type: text/plain; charset=koi8-r\r\n\r\ntext\r\n";
    fixture.append("INBOX", message).await;
    fixture.append_numbered("INBOX", 2..=40).await;
    fixture.update(Depth::Changes).await;
    fixture.open("INBOX").await;
    assert_found(&fixture.compare("SEARCH SUBJECT \"ÍÉÒ\"").await, "1");
    assert_found(&fixture.compare("SEARCH OR SUBJECT \"мир\" SUBJECT word7x").await, "7");
}

#[tokio::test]
async fn sorting_threading_and_envelope_searches_need_no_row() {
    let mut fixture = Fixture::with_messages(40).await;
    let searches = ["SUBJECT", "FROM", "TO", "CC", "BCC"].map(|key| format!("SEARCH {key} word7x"));
    let groups = fixture.faulty.groups.clone();
    for command in every_order().into_iter().chain(searches) {
        fixture.compare(&command).await;
        let queries = groups.total().queries;
        fixture.indexed.command(&command).await;
        // The one query asks for recent expunges.
        assert_eq!(groups.total().queries, queries + 1, "{command}");
    }
}

#[tokio::test]
async fn an_unusable_file_is_requested_and_rebuilt() {
    let mut fixture = Fixture::with_messages(40).await;
    fixture.append_numbered("Archive", 2..=41).await;
    fixture.update(Depth::Changes).await;
    let path = fixture.folder_dir("INBOX").await.join("1-40");
    let intact = fs::read(&path).unwrap();
    let flipped = |offset: usize| {
        let mut bytes = intact.clone();
        bytes[offset] ^= 1;
        bytes
    };
    let of_archive = fs::read(fixture.folder_dir("Archive").await.join("1-40")).unwrap();
    // The file ends with the dictionary of Bcc.
    let command = "SEARCH BCC word7x BODY word7x";
    for (damage, bytes) in [
        ("missing", None),
        ("empty", Some(Vec::new())),
        ("truncated", Some(intact[..intact.len() - 1].to_vec())),
        ("another version", Some(flipped(4))),
        ("a bit in the table of contents", Some(flipped(20))),
        ("a bit in the last chunk", Some(flipped(intact.len() - 1))),
        ("of another mailbox", Some(of_archive)),
    ] {
        match bytes {
            Some(bytes) => fs::write(&path, bytes).unwrap(),
            None => fs::remove_file(&path).unwrap(),
        }
        assert_found(&fixture.compare(command).await, "7");
        assert_eq!(
            fixture.index.take_requests(),
            BTreeSet::from([fixture.key()]),
            "{damage}"
        );

        fixture.update(Depth::Gaps).await;
        assert!(fs::read(&path).unwrap() == intact, "{damage}");
        assert_found(&fixture.compare_without_bodies(command).await, "7");
        assert!(fixture.index.take_requests().is_empty(), "{damage}");
    }
}

#[tokio::test]
async fn new_messages_are_found_before_they_are_indexed() {
    let mut fixture = Fixture::with_messages(40).await;
    fixture.append_numbered("INBOX", 41..=45).await;
    fixture.open("INBOX").await;
    assert_found(&fixture.compare("SEARCH BODY word4").await, "4 40 41 42 43 44 45");
    assert!(fixture.index.take_requests().is_empty());

    fixture.append_numbered("INBOX", 46..=80).await;
    fixture.open("INBOX").await;
    assert_found(&fixture.compare("SEARCH BODY word8").await, "8 80");
    assert_eq!(fixture.index.take_requests(), BTreeSet::from([fixture.key()]));
    fixture.update(Depth::Gaps).await;
    assert_found(&fixture.compare_without_bodies("SEARCH BODY word8").await, "8 80");
}
