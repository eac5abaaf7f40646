//! Reads real messages as Email objects.

#[path = "../suite/jmap_email/reader.rs"]
mod reader;

use jmap_email::readable_text;

use self::reader::{download, everything, read_chunks};

#[test]
fn every_corpus_message_is_read_and_each_size_is_that_of_its_blob() {
    for path in test_data::message_files("corpus") {
        let message = std::fs::read(&path).unwrap();
        let (email, _) = read_chunks(b"Received: a\r\n", &message, &everything(), 1_000);
        for part in ["textBody", "htmlBody", "attachments"]
            .iter()
            .flat_map(|list| email[list].as_array().unwrap())
        {
            assert_eq!(part["size"], download(&message, part).len(), "{}", path.display());
        }
    }
}

#[test]
fn the_sanitiser_accepts_the_ordinary_html_of_the_corpus_and_keeps_its_text() {
    let letters = |html: &str| String::from_iter(readable_text(html).chars().filter(char::is_ascii_alphanumeric));
    let mut changed = Vec::new();
    for path in test_data::message_files("corpus") {
        let (email, _) = read_chunks(b"", &std::fs::read(&path).unwrap(), &everything(), 1 << 20);
        let parts = email["htmlBody"].as_array().unwrap().iter();
        for part in parts.filter(|part| part["type"] == "text/html") {
            let html = email["bodyValues"][part["partId"].as_str().unwrap()]["value"]
                .as_str()
                .unwrap();
            let Ok(safe) = mail_html::sanitize(html) else {
                // The corpus has messages that were made to exhaust a parser.
                assert!(html.len() > 500_000, "{} is refused", path.display());
                continue;
            };
            // The readable text also has the title, and the options of forms.
            let (before, after) = (letters(html).len(), letters(&safe).len());
            if after + 100 < before * 9 / 10 {
                changed.push((path.clone(), before, after));
            }
        }
    }
    assert_eq!(changed, []);
}
