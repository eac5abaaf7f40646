//! What a draft sets reads back equal.

use super::*;

fn types(part: &Value) -> String {
    let media_type = part["type"].as_str().unwrap();
    match part["subParts"].as_array() {
        Some(children) => format!(
            "{media_type}({})",
            children.iter().map(types).collect::<Vec<_>>().join(" ")
        ),
        None => media_type.to_owned(),
    }
}

#[test]
fn every_header_form_reads_back_equal() {
    let email = json!({
        "from": [{ "name": "J\u{f6}rg \"J\" M, jr.", "email": "j@example.org" }],
        "to": [{ "name": null, "email": "unfinished@" }, { "name": "=?utf-8?q?a?=", "email": "\"a b\"@c" }],
        "header:Cc:asGroupedAddresses": [
            { "name": "Gr\u{fc}ppe", "addresses": [{ "name": "A", "email": "a@b" }] },
            { "name": null, "addresses": [{ "name": null, "email": "c@d" }] },
            { "name": "Empty", "addresses": [] },
        ],
        "subject": format!("  {} ", "x".repeat(2_000)),
        "header:Comments:asText:all": ["", "\u{65e5}\u{672c} ".repeat(40), "word ".repeat(300) + "end"],
        "header:X-Raw:all": ["no space", "  a \r\n\t=?b", ""],
        "references": ["a@b", "\"c d\"@e"],
        "header:List-Post:asURLs": ["mailto:a@b", "https://c/(d),e"],
        "sentAt": "1969-12-31T23:59:59+05:45",
    });
    let message = write(&email);
    assert!(message.is_ascii());
    for (property, value) in email.as_object().unwrap() {
        assert_eq!(get(&message, property), *value);
    }
}

#[test]
fn every_part_property_reads_back_equal() {
    let long_location = format!("https://a/{}", "b".repeat(1_200));
    for (name, location) in [
        ("\u{e4}".repeat(384), long_location.as_str()),
        (" =?a?q?b?= ".into(), "a \u{e4}.png"),
        (format!("{:<768}", "=?utf-8?q?a?="), "a"),
        ("a \"b\"".repeat(128), "a"),
    ] {
        let part = json!({
            "type": "text/csv", "charset": "latin1", "name": name, "disposition": "inline", "cid": "a@b",
            "language": ["en", "de-CH"], "location": location, "blobId": "b",
        });
        let read_part = get(write(&with_part(part.clone())), "bodyStructure");
        for (property, value) in part
            .as_object()
            .unwrap()
            .iter()
            .filter(|(property, _)| *property != "blobId")
        {
            assert_eq!(read_part[property], *value);
        }
    }
}

#[test]
fn the_lists_of_parts_become_the_usual_tree() {
    let message = write(&json!({
        "bodyValues": { "v": { "value": "a" } },
        "textBody": [{ "partId": "v" }],
        "htmlBody": [{ "partId": "v" }],
        "attachments": [{ "blobId": "b", "type": "image/png", "cid": "c" }, { "blobId": "b", "type": "image/gif" }],
    }));
    let expected =
        "multipart/mixed(multipart/alternative(text/plain multipart/related(text/html image/png)) image/gif)";
    assert_eq!(types(&get(&message, "bodyStructure")), expected);
    let counts = ["textBody", "htmlBody", "attachments"].map(|list| get(&message, list).as_array().unwrap().len());
    assert_eq!(counts, [1, 1, 2]);
}

#[test]
fn a_raw_content_type_gains_its_boundary_or_charset() {
    let text = json!({ "partId": "v", "header:Content-Type": " text/plain; format=flowed" });
    let message = write(&json!({
        "bodyValues": { "v": { "value": "\u{e4}" } },
        "bodyStructure": { "header:Content-Type": " multipart/signed; micalg=a", "subParts": [text] },
    }));
    let root = get(&message, "bodyStructure");
    assert_eq!(
        [&root["type"], &root["subParts"][0]["charset"]],
        ["multipart/signed", "utf-8"]
    );
}

#[test]
fn an_attached_message_is_not_encoded_unless_smtp_cannot_carry_it() {
    let email = json!({ "attachments": [{ "blobId": "b", "type": "message/rfc822" }] });
    let message = write_with(&email, "Subject: \u{e4}\n\ntext\n".as_bytes());
    assert_eq!(
        download(&message, &get(&message, "attachments")[0]),
        "Subject: \u{e4}\r\n\r\ntext\r\n".as_bytes()
    );
    assert_eq!(get(&message, "header:Content-Transfer-Encoding"), " 8bit");
    assert_eq!(
        structure(&message).parts[1].mime.encoding.as_deref(),
        Some(&b"8bit"[..])
    );
    let message = write_with(&email, &[b'a'; 2_000]);
    assert_eq!(download(&message, &get(&message, "attachments")[0]), [b'a'; 2_000]);
}

#[test]
fn content_with_the_expected_boundary_adds_no_part() {
    let email = json!({ "attachments": [{ "blobId": "b", "type": "message/rfc822" }] });
    let earlier = write(&email);
    let message = write_with(&email, &earlier);
    let attachments = get(&message, "attachments");
    assert_eq!(
        (
            attachments.as_array().unwrap().len(),
            download(&message, &attachments[0])
        ),
        (1, earlier)
    );
}

#[test]
fn text_adds_no_field_and_an_address_adds_no_recipient() {
    let text = "a\r\nBcc: b@c\r\n\r\n";
    let message = write(&json!({
        "subject": text,
        "to": [{ "name": text, "email": "a@b>, <c@d" }, { "email": "e@f,g@h" }, { "email": "i(" }],
        "bodyStructure": { "blobId": "b", "name": text, "location": text },
    }));
    assert_eq!(
        (
            get(&message, "bcc"),
            download(&message, &get(&message, "bodyStructure"))
        ),
        (Value::Null, b"blob".to_vec())
    );
    let recipients = structure(&message).envelope().unwrap().to.clone();
    assert!(recipients.len() == 3 && recipients.iter().all(|row| row.host.as_deref() == Some(b"")));
}

#[test]
fn an_empty_list_writes_no_field() {
    let message = write(&json!({ "cc": [], "references": [], "subject": null }));
    for field in ["header:Cc", "header:References", "header:Subject"] {
        assert_eq!(get(&message, field), Value::Null);
    }
}
