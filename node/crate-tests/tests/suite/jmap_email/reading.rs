//! The arguments of Email/get and Email/parse (RFC 8621 4.2, 4.9), and how much of a message they read.

use jmap_email::limits::{EMAIL_PROPERTIES_MAX, HEADER_JSON_BYTES_MAX, JSON_OBJECT_BYTES};

use super::*;

const METADATA: [&str; 7] = [
    "id",
    "blobId",
    "threadId",
    "mailboxIds",
    "keywords",
    "size",
    "receivedAt",
];
const DEFAULTS: &str = "attachments bcc bodyValues cc from hasAttachment htmlBody inReplyTo messageId preview references \
                        replyTo sender sentAt subject textBody to";

fn keys(object: &Value) -> String {
    let mut keys: Vec<&str> = object.as_object().unwrap().keys().map(String::as_str).collect();
    keys.sort_unstable();
    keys.join(" ")
}

fn read_for_parse(message: &str, args: &ProjectionArgs) -> Value {
    let (projection, structure) = (Projection::new(args, true).unwrap(), structure(message.as_bytes()));
    let mut reader = EmailReader::new(&projection, &structure, 0, "B");
    while let Some(range) = reader.next_range() {
        reader.push(&message.as_bytes()[range.start as usize..range.end as usize]);
    }
    reader.finish().into()
}

/// The value and `isTruncated`, which Email/get and Email/parse agree on.
fn truncated(subtype: &str, text: &str, max_body_value_bytes: u64) -> Value {
    let message = format!("Content-Type: text/{subtype}; charset=utf-8\r\n\r\n{text}");
    let args = ProjectionArgs {
        max_body_value_bytes,
        ..args(&["bodyValues"])
    };
    let email = read(&message, &args);
    assert_eq!(read_for_parse(&message, &args), email);
    let value = &email["bodyValues"]["1"];
    assert_eq!(value["isEncodingProblem"], false);
    json!([value["value"], value["isTruncated"]])
}

#[test]
fn s4_2_the_default_properties_are_those_listed() {
    let projection = Projection::new(&ProjectionArgs::default(), false).unwrap();
    assert!(METADATA.iter().all(|name| projection.has(name)));
    let email = read("\r\ntext", &ProjectionArgs::default());
    assert_eq!((keys(&email).as_str(), &email["bodyValues"]), (DEFAULTS, &json!({})));
    assert_eq!(
        keys(&email["textBody"][0]),
        "blobId charset cid disposition language location name partId size type"
    );
}

#[test]
fn s4_2_each_fetch_argument_selects_its_text_parts() {
    let parts = [
        "\r\na",
        "Content-Type: text/html\r\n\r\nb",
        "Content-Type: text/csv\r\n\r\nc",
        "Content-Type: a/b\r\n\r\nd",
    ];
    for (choice, expected) in ["2", "3", "2 3 4"].into_iter().enumerate() {
        let args = ProjectionArgs {
            fetch_text_body_values: choice == 0,
            fetch_html_body_values: choice == 1,
            fetch_all_body_values: choice == 2,
            ..ProjectionArgs::default()
        };
        assert_eq!(
            keys(&read(multipart("alternative", &parts), &args)["bodyValues"]),
            expected
        );
    }
}

#[test]
fn s4_2_a_value_is_truncated_to_max_body_value_bytes() {
    assert_eq!(truncated("plain", "a\r\nb", 3), json!(["a\nb", false]));
    assert_eq!(truncated("plain", "a\r\nb", 2), json!(["a\n", true]));
    assert_eq!(truncated("plain", "a\r\nb", 0), json!(["a\nb", false]));
}

#[test]
fn s4_2_truncation_splits_no_character() {
    assert_eq!(
        truncated("plain", &"\u{20ac}".repeat(5_000), 5),
        json!(["\u{20ac}", true])
    );
}

#[test]
fn s4_2_truncation_splits_no_html_tag() {
    let html = "1 < 2<a title=\"a>b\">c</a>";
    assert_eq!(truncated("html", html, 18), json!(["1 < 2", true]));
    assert_eq!(truncated("html", html, 22), json!(["1 < 2<a title=\"a>b\">c", true]));
}

#[test]
fn s4_2_a_forbidden_form_or_unknown_property_is_rejected() {
    for name in ["header:From:asDate", "unknown", "Subject"] {
        assert!(Projection::new(&args(&[name]), false).is_err());
        assert!(
            Projection::new(
                &ProjectionArgs {
                    body_properties: names(&[name]),
                    ..args(&[])
                },
                false
            )
            .is_err()
        );
    }
    assert!(Projection::new(&args(&["id"; EMAIL_PROPERTIES_MAX + 1]), false).is_err());
}

#[test]
fn s4_2_a_header_property_keeps_the_capitalization_of_the_request() {
    assert_eq!(
        read("Ab:1\r\n", &args(&["header:aB", "header:AB"])),
        json!({ "header:aB": "1", "header:AB": "1" })
    );
}

#[test]
fn s4_9_the_default_properties_have_no_metadata() {
    let projection = Projection::new(&ProjectionArgs::default(), true).unwrap();
    assert!(!METADATA.iter().any(|name| projection.has(name)));
    assert_eq!(keys(&read_for_parse("", &ProjectionArgs::default())), DEFAULTS);
}

#[test]
fn s4_9_eai_headers_are_supported() {
    let email = read_for_parse("From: J\u{f6}rg <j\u{f6}@b\u{fc}ro.example>\r\n", &args(&["from"]));
    assert_eq!(
        email["from"],
        json!([{ "name": "J\u{f6}rg", "email": "j\u{f6}@b\u{fc}ro.example" }])
    );
}

#[test]
fn s4_9_a_value_is_truncated_between_characters_and_tags() {
    assert_eq!(truncated("html", "\u{e4}\u{e4}<b>", 3), json!(["\u{e4}", true]));
    assert_eq!(truncated("html", "\u{e4}\u{e4}<b>", 6), json!(["\u{e4}\u{e4}", true]));
}

#[test]
fn s4_9_a_forbidden_form_is_rejected() {
    assert!(Projection::new(&args(&["header:From:asDate"]), true).is_err());
}

#[test]
fn s4_9_a_header_property_keeps_the_capitalization_of_the_request() {
    assert_eq!(
        read_for_parse("Ab:1\r\n", &args(&["header:aB"])),
        json!({ "header:aB": "1" })
    );
}

#[test]
fn a_list_view_reads_only_the_header_and_the_start_of_one_part() {
    let text = format!("\r\n{}", "some words\r\n".repeat(10_000));
    let message = multipart(
        "mixed",
        &[&text, &format!("Content-Transfer-Encoding: base64\r\n{text}")],
    );
    let (_, ranges) = read_chunks(
        b"",
        message.as_bytes(),
        &args(&["from", "subject", "preview", "hasAttachment"]),
        100,
    );
    assert!(
        ranges.len() == 2 && ranges.iter().all(|range| range.len() <= 400),
        "{ranges:?}"
    );
}

#[test]
fn what_the_structure_knows_needs_no_range() {
    assert!(!Projection::new(&args(&METADATA), false).unwrap().needs_message());
    let (_, ranges) = read_chunks(b"", b"A: b\r\n\r\ntext", &args(&["bodyStructure", "hasAttachment"]), 1);
    assert!(ranges.is_empty(), "{ranges:?}");
}

#[test]
fn the_delivery_prefix_is_part_of_the_header() {
    let (email, _) = read_chunks(b"Received: a\r\n", b"Subject: b\r\n\r\ntext", &everything(), 3);
    assert_eq!(
        [&email["headers"][0]["value"], &email["subject"], &email["preview"]],
        [" a", "b", "text"]
    );
}

#[test]
fn a_huge_header_gives_a_bounded_object() {
    let message = format!("To: {}\r\n", "a,".repeat(1_000)).repeat(100);
    let lists = get(message, "header:To:asAddresses:all");
    assert!(lists.as_array().unwrap().len() <= HEADER_JSON_BYTES_MAX / JSON_OBJECT_BYTES / 1_000 + 1);
}

#[test]
fn a_reader_can_be_held_across_an_await() {
    fn assert_send<T: Send>() {}
    assert_send::<EmailReader<'_>>();
}
