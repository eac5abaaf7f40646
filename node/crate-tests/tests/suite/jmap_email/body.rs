//! Body parts, their lists and their values (RFC 8621 4.1.4).

use jmap_email::has_attachment;

use super::*;

/// A part with `letter` as its body. `kind` is its type, and perhaps a disposition after a space.
fn leaf(kind: &str, letter: char) -> String {
    format!(
        "Content-Type: {}\r\n\r\n{letter}",
        kind.replace(' ', "\r\nContent-Disposition: ")
    )
}

/// The bodies of `textBody`, `htmlBody` and `attachments`.
fn lists(message: &str) -> [String; 3] {
    ["textBody", "htmlBody", "attachments"].map(|list| {
        let parts = get(message, list);
        let bodies = parts
            .as_array()
            .unwrap()
            .iter()
            .flat_map(|part| download(message.as_bytes(), part));
        String::from_utf8(bodies.collect()).unwrap()
    })
}

fn value(header: &str, body: &[u8]) -> Value {
    get([header.as_bytes(), b"\r\n\r\n", body].concat(), "bodyValues")["1"].take()
}

#[test]
fn s4_1_4_the_example_with_parts_a_to_k_is_decomposed_as_shown() {
    let text = |letter| leaf("text/plain inline", letter);
    let plain = multipart("mixed.3", &[&text('B'), &leaf("image/jpeg inline", 'C'), &text('D')]);
    let html = multipart("related", &[&leaf("text/html", 'E'), &leaf("image/jpeg", 'F')]);
    let files = [
        leaf("image/jpeg attachment", 'G'),
        leaf("application/x-excel", 'H'),
        leaf("message/rfc822", 'J'),
    ];
    let inner = multipart(
        "mixed.2",
        &[
            &multipart("alternative", &[&plain, &html]),
            &files[0],
            &files[1],
            &files[2],
        ],
    );
    assert_eq!(
        lists(&multipart("mixed.1", &[&text('A'), &inner, &text('K')])),
        ["ABCDK", "AEK", "CFGHJ"]
    );
}

#[test]
fn s4_1_4_a_single_alternative_is_in_both_bodies() {
    assert_eq!(
        lists(&multipart(
            "alternative",
            &[&leaf("text/html", 'A'), &leaf("text/calendar", 'B')]
        )),
        ["A", "A", "B"]
    );
    let illustrated = multipart("mixed", &[&leaf("text/plain", 'A'), &leaf("image/png", 'B')]);
    assert_eq!(lists(&multipart("alternative", &[&illustrated])), ["AB", "AB", ""]);
}

#[test]
fn s4_1_4_a_part_that_fits_neither_body_is_an_attachment() {
    let both = multipart(
        "mixed",
        &[
            &leaf("text/plain", 'A'),
            &leaf("text/html", 'B'),
            &leaf("text/plain;name=c", 'C'),
        ],
    );
    assert_eq!(lists(&multipart("alternative", &[&both])), ["A", "A", "BC"]);
}

#[test]
fn s4_1_4_only_multiparts_lack_ids_and_have_sub_parts() {
    let message = multipart(
        "mixed",
        &[
            &format!("Content-Type: message/rfc822\r\n\r\n{}", multipart("digest", &["\r\n"])),
            "\r\n",
        ],
    );
    let root = read(&message, &everything())["bodyStructure"].take();
    assert_eq!(
        [&root["partId"], &root["blobId"], &root["subParts"][0]["subParts"]],
        [&Value::Null; 3]
    );
    assert_eq!(
        [&root["subParts"][0]["blobId"], &root["subParts"][1]["partId"]],
        ["B-2", "6"]
    );
    let has_content = |id| part_content(&structure(message.as_bytes()), 0, id).is_some();
    assert_eq!((0..9).filter(|id| has_content(*id)).collect::<Vec<_>>(), [2, 6]);
}

#[test]
fn s4_1_4_part_properties_are_decoded_and_lose_comments() {
    let message = "Content-Type: (a) Image/PNG; name=other\r\nContent-Disposition: INLINE (b); filename*=utf-8''%C3%A4\r\n\
                   Content-ID: (c) <d@e>\r\nContent-Language: en, (f) de\r\nContent-Location: http://g/\r\n h (i)\r\n\
                   Content-Transfer-Encoding: base64\r\n\r\nYWJj\r\nZA==\r\n";
    let expected = json!({
        "partId": "1", "blobId": "B-1", "size": 4, "name": "\u{e4}", "type": "image/png", "charset": null,
        "disposition": "inline", "cid": "d@e", "language": ["en", "de"], "location": "http://g/h",
    });
    assert_eq!(get(message, "bodyStructure"), expected);
    assert_eq!(
        get(
            "Content-Type: a/b; name=\"=?utf-8?q?=C3=A4?=\"\r\n\r\n",
            "bodyStructure"
        )["name"],
        "\u{e4}"
    );
}

#[test]
fn s4_1_4_type_and_charset_have_the_defaults_of_mime() {
    let digest = multipart(
        "digest",
        &[
            "\r\n",
            "Content-Type: message/rfc822\r\n\r\n",
            "Content-Type: text/html\r\n\r\n",
        ],
    );
    let parts = get(digest, "bodyStructure")["subParts"].take();
    let kinds: Value = (0..3)
        .map(|index| json!([parts[index]["type"], parts[index]["charset"]]))
        .collect();
    assert_eq!(
        kinds,
        json!([
            ["message/rfc822", "us-ascii"],
            ["message/rfc822", null],
            ["text/html", "us-ascii"]
        ])
    );
    assert_eq!(get("\r\n", "bodyStructure")["type"], "text/plain");
}

#[test]
fn s4_1_4_a_part_has_header_properties() {
    let args = ProjectionArgs {
        body_properties: names(&["header:x:asText"]),
        ..args(&["textBody"])
    };
    assert_eq!(
        read(multipart("mixed", &["X: y\r\n\r\n"]), &args),
        json!({ "textBody": [{ "header:x:asText": "y" }] })
    );
}

#[test]
fn s4_1_4_a_value_is_decoded_and_has_lf_for_crlf() {
    let header = "Content-Type: text/plain; charset=latin1\r\nContent-Transfer-Encoding: quoted-printable";
    let expected = json!({ "value": "\u{e4}\nb\r\nc\rd", "isEncodingProblem": false, "isTruncated": false });
    assert_eq!(value(header, b"=E4\r\nb=0D\r\nc=0Dd"), expected);
}

#[test]
fn s4_1_4_malformed_text_and_unknown_encodings_are_encoding_problems() {
    let utf8 = "Content-Type: text/plain; charset=utf-8";
    assert_eq!(value(utf8, b"a\xffb")["value"], "a\u{fffd}b");
    let cases: [(&str, &[u8], bool); 6] = [
        (utf8, b"a\xffb", true),
        (utf8, b"a\xc3", true),
        (utf8, "\u{fffd}".as_bytes(), false),
        ("Content-Type: text/plain", b"\xe4", true),
        ("Content-Type: text/plain; charset=unknown", b"a", true),
        ("Content-Transfer-Encoding: unknown", b"a", true),
    ];
    for (header, body, expected) in cases {
        assert_eq!(value(header, body)["isEncodingProblem"], expected, "{header} {body:?}");
    }
}

#[test]
fn s4_1_4_has_attachment_ignores_inline_and_embedded_images() {
    let cases = [
        ("mixed", "application/pdf", true),
        ("mixed", "message/rfc822 inline", true),
        ("mixed", "application/ms-tnef inline", true),
        ("mixed", "image/png inline", false),
        ("related", "image/png", true),
        ("related", "image/png\r\nContent-ID:<a>", false),
        ("related", "image/png attachment\r\nContent-ID:<a>", true),
    ];
    for (subtype, kind, expected) in cases {
        let message = multipart(subtype, &[&leaf("text/html", 'A'), &leaf(kind, 'B')]);
        assert_eq!(get(&message, "hasAttachment"), expected, "{kind}");
        assert_eq!(has_attachment(&structure(message.as_bytes())), expected);
    }
}

#[test]
fn s4_1_4_the_preview_is_plain_text_of_at_most_256_characters() {
    let preview = get(
        format!("Content-Type: text/html\r\n\r\n{}", "<p>word</p>".repeat(500)),
        "preview",
    );
    assert!(
        preview
            .as_str()
            .is_some_and(|text| text.starts_with("word word") && text.chars().count() <= 256)
    );
    assert_eq!(get(leaf("image/png", 'A'), "preview"), "");
}
