//! Finds words in the templates of pages that do not come from a catalogue.

use std::fs;

use super::catalogues::node_directory;

/// The directories of translated templates, below those of `web`. The console stays English.
const DIRECTORIES: [&str; 3] = [".", "account", "lists"];
const ENGLISH_TEMPLATES: [&str; 1] = ["admin.html"];
/// The attributes whose values people read.
const READ_ATTRIBUTES: [&str; 4] = ["alt", "aria-label", "placeholder", "title"];
/// Words that are the same in every language. So are examples of addresses.
const NAMES: [&str; 2] = ["STARTTLS", "TLS"];

/// Replaces everything from each `start` to the next `end` by a blank.
fn without(text: &str, start: &str, end: &str) -> String {
    let mut parts = text.split(start);
    let mut kept = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        kept.push(' ');
        kept.push_str(part.split_once(end).map_or("", |(_, rest)| rest));
    }
    kept
}

fn untranslated_words(template: &str) -> Vec<String> {
    let html = without(&without(&without(template, "{#", "#}"), "{%", "%}"), "{{", "}}");
    let mut visible = without(&html, "<", ">");
    for attribute in READ_ATTRIBUTES {
        for rest in html.split(&format!(" {attribute}=\"")).skip(1) {
            visible.push(' ');
            visible.push_str(rest.split('"').next().unwrap_or_default());
        }
    }
    // A block can hold an attribute, whose tag is in another template.
    let is_exempt = |word: &str| NAMES.contains(&word) || word.contains(['@', '=']) || word.starts_with('&');
    let words = visible.split_whitespace();
    let words = words.filter(|word| word.contains(char::is_alphabetic) && !is_exempt(word));
    words.map(str::to_owned).collect()
}

#[test]
fn pages_for_users_have_no_words_outside_the_catalogues() {
    let (mut findings, mut checked) = (Vec::new(), 0);
    for directory in DIRECTORIES {
        for entry in fs::read_dir(node_directory().join("services/web/templates").join(directory)).unwrap() {
            let entry = entry.unwrap();
            let name = entry.file_name().into_string().unwrap();
            if !name.ends_with(".html") || ENGLISH_TEMPLATES.contains(&name.as_str()) {
                continue;
            }
            checked += 1;
            let words = untranslated_words(&fs::read_to_string(entry.path()).unwrap());
            findings.extend((!words.is_empty()).then(|| format!("{directory}/{name}: {}", words.join(" "))));
        }
    }
    assert!(checked > 30, "{checked} templates");
    assert!(findings.is_empty(), "\n{}", findings.join("\n"));
}

#[test]
fn words_are_found_in_text_and_in_attributes_that_people_read() {
    let template = r#"{# A note #}<p class="box"{% if a > b %} title="Hint"{% endif %}>{{ t.text("a") }}: Hello TLS</p>
        <input placeholder="ann@example.org" aria-label="{{ t.text("b") }}">"#;
    assert_eq!(untranslated_words(template), ["Hello", "Hint"]);
}
