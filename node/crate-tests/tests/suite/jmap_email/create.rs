//! The constraints on a created Email (RFC 8621 4.6).

use jmap_email::limits::{DRAFT_NEST_MAX, DRAFT_PARTS_MAX};

use super::*;

#[track_caller]
fn assert_invalid(email: Value, expected: &[&str]) {
    assert_eq!(parse(&email).unwrap_err(), expected, "{email}");
}

/// Asserts that only `property` of `part` is invalid.
#[track_caller]
fn assert_invalid_part(part: Value, property: &str) {
    assert_invalid(with_part(part), &[&format!("bodyStructure/{property}")]);
}

#[test]
fn s4_6_headers_must_not_be_given() {
    assert_invalid(json!({ "headers": [] }), &["headers"]);
    assert_invalid_part(json!({ "partId": "v", "headers": [] }), "headers");
}

#[test]
fn s4_6_two_properties_must_not_set_the_same_field() {
    assert_invalid(
        json!({ "from": [{ "email": "a@b" }], "header:FROM": " a@b" }),
        &["header:FROM"],
    );
    assert_invalid_part(
        json!({ "partId": "v", "header:X": "a", "header:x:asText": "a" }),
        "header:x:asText",
    );
    let pairs = [
        ("type", json!("a/b"), "Type"),
        ("charset", json!("utf-8"), "Type"),
        ("name", json!("a"), "Type"),
        ("disposition", json!("inline"), "Disposition"),
        ("cid", json!("a"), "ID"),
        ("language", json!(["en"]), "Language"),
        ("location", json!("a"), "Location"),
    ];
    for (property, value, field) in pairs {
        assert_invalid_part(
            json!({ "blobId": "b", property: value, format!("header:Content-{field}"): " a/b" }),
            property,
        );
    }
}

#[test]
fn s4_6_a_field_must_not_be_given_in_a_forbidden_form() {
    assert_invalid(json!({ "header:From:asText": "a" }), &["header:From:asText"]);
}

#[test]
fn s4_6_the_email_must_not_have_content_fields() {
    assert_invalid(
        json!({ "header:content-Language": " en" }),
        &["header:content-Language"],
    );
}

#[test]
fn s4_6_body_structure_excludes_the_lists_of_parts() {
    for list in ["textBody", "htmlBody", "attachments"] {
        assert_invalid(
            json!({ "bodyStructure": { "blobId": "b" }, list: [{ "blobId": "b" }] }),
            &[list],
        );
    }
}

#[test]
fn s4_6_the_root_part_must_not_repeat_a_field_of_the_email() {
    let part = json!({ "blobId": "b", "header:Subject": " b" });
    assert_invalid(
        json!({ "subject": "a", "bodyStructure": part }),
        &["bodyStructure/header:Subject"],
    );
    assert!(parse(&json!({ "subject": "a", "bodyStructure": { "subParts": [part] } })).is_ok());
}

#[test]
fn s4_6_text_body_must_be_one_plain_text_part() {
    assert_invalid(json!({ "textBody": [] }), &["textBody"]);
    assert_invalid(
        json!({ "textBody": [{ "blobId": "b" }, { "blobId": "b" }] }),
        &["textBody"],
    );
    assert_invalid(
        json!({ "textBody": [{ "blobId": "b", "type": "text/html" }] }),
        &["textBody/0/type"],
    );
}

#[test]
fn s4_6_html_body_must_be_one_html_part() {
    assert_invalid(
        json!({ "htmlBody": [{ "blobId": "b" }, { "blobId": "b" }] }),
        &["htmlBody"],
    );
    assert_invalid(
        json!({ "htmlBody": [{ "blobId": "b", "type": "text/plain" }] }),
        &["htmlBody/0/type"],
    );
}

#[test]
fn s4_6_a_part_has_a_part_id_or_a_blob_id_but_not_both() {
    assert_invalid(
        with_part(json!({ "partId": "v", "blobId": "b" })),
        &["bodyStructure/blobId", "bodyStructure/partId"],
    );
    assert_invalid(with_part(json!({})), &["bodyStructure"]);
}

#[test]
fn s4_6_a_part_id_must_be_in_body_values() {
    assert_invalid_part(json!({ "subParts": [{ "partId": "other" }] }), "subParts/0/partId");
}

#[test]
fn s4_6_charset_must_be_omitted_with_a_part_id() {
    assert_invalid_part(json!({ "partId": "v", "charset": "utf-8" }), "charset");
}

#[test]
fn s4_6_size_must_be_omitted_with_a_part_id_and_is_ignored_with_a_blob_id() {
    assert_invalid_part(json!({ "partId": "v", "size": 4 }), "size");
    assert_eq!(
        get(write(&with_part(json!({ "blobId": "b", "size": 99 }))), "bodyStructure")["size"],
        4
    );
}

#[test]
fn s4_6_a_transfer_encoding_must_not_be_given() {
    let property = "header:Content-Transfer-Encoding";
    assert_invalid_part(json!({ "blobId": "b", property: " 8bit" }), property);
}

#[test]
fn s4_6_a_body_value_must_not_be_truncated_or_have_an_encoding_problem() {
    for flag in ["isTruncated", "isEncodingProblem"] {
        assert_invalid(
            json!({ "bodyValues": { "v": { "value": "", flag: true } } }),
            &[&format!("bodyValues/v/{flag}")],
        );
        assert!(parse(&json!({ "bodyValues": { "v": { "value": "", flag: false } } })).is_ok());
    }
}

#[test]
fn s4_6_message_id_and_date_are_generated_only_if_absent() {
    let dates_and_ids = |email| {
        let message = write(&email);
        json!([
            get(&message, "header:Date:asDate:all"),
            get(&message, "header:Message-ID:asMessageIds:all")
        ])
    };
    let generated = json!([["2027-01-15T08:00:00Z"], [["new@example.org"]]]);
    assert_eq!(
        dates_and_ids(json!({ "messageId": null, "header:Date:all": [] })),
        generated
    );
    let given = json!({ "sentAt": "2001-02-03T04:05:06-07:30", "bodyStructure": { "blobId": "b", "header:message-id": "<a@b>" } });
    assert_eq!(dates_and_ids(given), json!([["2001-02-03T04:05:06-07:30"], [["a@b"]]]));
}

#[test]
fn s4_6_every_referenced_blob_is_named_once() {
    let draft = parse(&json!({ "attachments": [{ "blobId": "b" }, { "blobId": "a" }, { "blobId": "b" }] })).unwrap();
    assert_eq!((draft.blob_ids(), draft.content_bytes(|_| 10)), (vec!["a", "b"], 30));
}

#[test]
fn unknown_server_set_and_mistyped_properties_are_all_named() {
    let email = json!({
        "cc": [{ "name": "a" }], "id": "a", "other": 1, "preview": "a", "sentAt": "2001-02-03 04:05:06Z", "subject": [], "to": "a",
    });
    assert_invalid(email, &["cc", "id", "other", "preview", "sentAt", "subject", "to"]);
}

#[test]
fn a_value_that_would_inject_a_field_is_rejected() {
    for text in ["a\r\nBcc: b", "a\nBcc: b", "a\rb", "a\r\n\r\n b", "a\r\n", "a\0"] {
        let email =
            json!({ "header:A": text, "header:B:asURLs": [text], "references": [text], "to": [{ "email": text }] });
        assert_invalid(email, &["header:A", "header:B:asURLs", "references", "to"]);
        for property in ["type", "charset", "disposition", "cid"] {
            assert_invalid_part(json!({ "blobId": "b", property: text }), property);
        }
        assert_invalid_part(json!({ "blobId": "b", "language": [text] }), "language");
    }
}

#[test]
fn a_content_type_must_fit_its_body() {
    assert_invalid_part(json!({ "blobId": "b", "type": "multipart/mixed" }), "type");
    assert_invalid_part(json!({ "subParts": [{ "blobId": "b" }], "type": "text/plain" }), "type");
    for value in [
        "multipart/mixed; boundary=a",
        "multipart/mixed; boundary*0=a",
        "multipart/mixed; a=\"",
        "multipart",
    ] {
        assert_invalid_part(
            json!({ "subParts": [{ "blobId": "b" }], "header:Content-Type": value }),
            "header:Content-Type",
        );
    }
    assert_invalid_part(
        json!({ "partId": "v", "header:Content-Type": "text/plain; charset=utf-16" }),
        "header:Content-Type",
    );
}

#[test]
fn a_draft_over_a_limit_is_rejected() {
    assert_invalid(
        json!({ "attachments": vec![json!({ "blobId": "b" }); DRAFT_PARTS_MAX + 1] }),
        &["attachments"],
    );
    let nested = (0..DRAFT_NEST_MAX).fold(json!({ "blobId": "b" }), |part, _| json!({ "subParts": [part] }));
    assert!(parse(&with_part(nested)).is_err());
    assert_invalid(json!({ "header:X": "a".repeat(997) }), &["header:X"]);
    assert_invalid(json!({ "header:X:all": vec!["a".repeat(900); 400] }), &["header:X:all"]);
}
