//! Parses and searches real messages, and compares their part types with mail-parser.

#[path = "../suite/mail_message/other_parser.rs"]
mod other_parser;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../suite/mail_message/support/mod.rs"]
mod support;

use mail_message::{Accents, SearchScope, Structure, TextMatch, TextSearch};

use crate::mail_message::other_parser::matches_mail_parser;
use crate::mail_message::support::check;

#[test]
fn real_messages_parse_to_valid_structures() {
    let paths = test_data::message_files("corpus");
    let mut match_count = 0;
    for path in &paths {
        let bytes = std::fs::read(path).expect("read message");
        let structure = check(&bytes);
        search_everything(&structure, &bytes);
        match_count += usize::from(matches_mail_parser(&bytes, &structure));
    }
    // Where they differ, the message is malformed, or mail-parser descends into encoded parts.
    assert!(
        match_count * 100 >= paths.len() * 95,
        "{match_count} of {} agree",
        paths.len()
    );
}

fn search_everything(structure: &Structure, bytes: &[u8]) {
    let keys = [
        (SearchScope::Text, TextMatch::new("e", Accents::Significant)),
        (
            SearchScope::Body,
            TextMatch::new("no such text in any of them", Accents::Ignored),
        ),
    ];
    let run = |chunk_size: usize| {
        let mut search = TextSearch::new(structure, 0, &keys);
        bytes.chunks(chunk_size).for_each(|chunk| {
            search.push(chunk);
        });
        search.finish()
    };
    assert_eq!(run(13), run(100_000));
}
