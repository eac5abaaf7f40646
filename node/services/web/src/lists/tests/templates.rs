//! Finds words in the templates that do not come from the catalogue.

use std::fs;
use std::path::Path;

/// The attributes whose values people read or hear.
const SHOWN_ATTRIBUTES: [&str; 4] = ["aria-label", "title", "placeholder", "alt"];

/// `text` with a blank in place of each part from `start` to `end`.
fn without(text: &str, start: &str, end: &str) -> String {
    let mut pieces = text.split(start);
    let mut kept = Vec::from_iter(pieces.next());
    kept.extend(pieces.map(|piece| piece.split_once(end).map_or(piece, |(_, rest)| rest)));
    kept.join(" ")
}

fn literal_words(template: &str) -> Vec<String> {
    let html = without(&without(&without(template, "{#", "#}"), "{%", "%}"), "{{", "}}");
    let mut shown = without(&html, "<", ">");
    for attribute in SHOWN_ATTRIBUTES {
        for rest in html.split(&format!(" {attribute}=\"")).skip(1) {
            shown.extend([" ", rest.split('"').next().unwrap()]);
        }
    }
    let words = shown.split(|letter: char| !letter.is_alphabetic());
    words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

#[test]
fn every_word_of_a_page_comes_from_the_catalogue() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("templates/lists");
    let mut files = 0;
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        // The feed has URLs as text.
        if path.ends_with("feed.xml") {
            continue;
        }
        let words = literal_words(&fs::read_to_string(&path).unwrap());
        assert!(words.is_empty(), "{}: {words:?}", path.display());
        files += 1;
    }
    assert!(files > 10);
}

#[test]
fn words_are_found_in_text_and_in_labels() {
    let template = r#"{# A #}{% if a > b %}<p class="c" title="Title {{ d }}">{{ t.text("e") }} Text</p>{% endif %}"#;
    assert_eq!(literal_words(template), ["Text", "Title"]);
}
