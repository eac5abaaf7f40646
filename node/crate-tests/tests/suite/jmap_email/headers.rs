//! Header forms and header properties (RFC 8621 4.1.2, 4.1.3).

use jmap_email::received_time;

use super::*;

const ADDRESS_EXAMPLE: &str = "To: \"  James Smythe\" <james@example.com>, Friends:\r\n  jane@example.com, \
                               =?UTF-8?Q?John_Sm=C3=AEth?=\r\n  <john@example.com>;\r\n\r\n";

fn form(form: &str, value: &str) -> Value {
    get(format!("X:{value}\r\n\r\n"), &format!("header:X:as{form}"))
}

fn is_allowed(property: &str) -> bool {
    Projection::new(&args(&[property]), false).is_ok()
}

#[test]
fn s4_1_2_1_raw_keeps_spaces_folding_and_encoded_words() {
    for value in ["", "x", "  =?utf-8?q?a?= \r\n\tb ", "\r\n a\n b"] {
        assert_eq!(form("Raw", value), value);
    }
}

#[test]
fn s4_1_2_1_raw_drops_nul_and_replaces_invalid_utf8() {
    assert_eq!(get(b"X: a\0b\xff\xc3\xa4\r\n\r\n", "header:X"), " ab\u{fffd}\u{e4}");
}

#[test]
fn raw_bytes_are_read_in_the_charset_of_the_body_before_a_field_is_parsed() {
    // In Big5, the second byte of both characters of the name is a backslash.
    let message = b"Subject: \xa4\xa4\r\n \xa4\xe5\r\nFrom: \"\xb3\x5c\xa5\x5c\" <a@b>\r\n\
                    Content-Type: text/plain; charset=big5; name=\xa4\xa4.txt\r\n\r\n";
    assert_eq!(get(message, "subject"), "中 文");
    assert_eq!(get(message, "from"), json!([{ "name": "許功", "email": "a@b" }]));
    assert_eq!(get(message, "bodyStructure")["name"], "中.txt");
    assert!(get(message, "header:Subject").as_str().unwrap().contains('\u{fffd}'));
}

#[test]
fn s4_1_2_2_text_is_unfolded_decoded_and_normalized() {
    assert_eq!(form("Text", "  a\r\n\tb "), "a\tb ");
    assert_eq!(
        form("Text", " =?utf-8?q?a=CC?=\r\n =?UTF-8?b?iA==?= x =?latin1?q?=E9?="),
        "\u{e4} x \u{e9}"
    );
    assert_eq!(
        form("Text", " =?iso-2022-jp?b?GyRCJCIbKEI=?= =?iso-2022-jp?b?GyRCJCIbKEI=?="),
        "\u{3042}\u{3042}"
    );
}

#[test]
fn s4_1_2_2_encoded_control_characters_are_dropped() {
    assert_eq!(form("Text", " =?utf-8?q?a=00=07=0D=0Ab?="), "ab");
}

#[test]
fn s4_1_2_2_misplaced_encoded_words_are_not_decoded() {
    for text in [
        "a=?utf-8?q?b?=",
        "=?utf-8?q?b?=c",
        "=?utf-8?q?a b?=",
        "=?utf-8?q?a?==?utf-8?q?b?=",
        "=?unknown?q?a?=",
    ] {
        assert_eq!(form("Text", text), text);
    }
}

#[test]
fn s4_1_2_2_failed_decoding_gives_a_replacement_character() {
    assert_eq!(form("Text", "=?utf-8?q?a=FFb?="), "a\u{fffd}b");
}

#[test]
fn s4_1_2_3_names_are_unquoted_and_decoded_and_groups_are_discarded() {
    let expected = json!([
        { "name": "James Smythe", "email": "james@example.com" },
        { "name": null, "email": "jane@example.com" },
        { "name": "John Sm\u{ee}th", "email": "john@example.com" },
    ]);
    assert_eq!(get(ADDRESS_EXAMPLE, "to"), expected);
}

#[test]
fn s4_1_2_3_a_comment_replaces_a_missing_name() {
    assert_eq!(
        form("Addresses", "a@b (Ann)"),
        json!([{ "name": "Ann", "email": "a@b" }])
    );
}

#[test]
fn s4_1_2_3_invalid_addresses_are_read_as_far_as_possible() {
    assert_eq!(form("Addresses", "ann"), json!([{ "name": null, "email": "ann" }]));
    assert_eq!(form("Addresses", " "), json!([]));
}

#[test]
fn s4_1_2_3_a_local_part_keeps_the_quotes_that_it_needs() {
    for email in ["\"a b\"@c", "\"ceo@example.org\""] {
        assert_eq!(form("Addresses", &format!("<{email}>"))[0]["email"], email);
    }
}

#[test]
fn s4_1_2_4_consecutive_addresses_outside_groups_form_a_group_without_name() {
    let groups = get(ADDRESS_EXAMPLE, "header:To:asGroupedAddresses");
    assert_eq!(
        groups[0],
        json!({ "name": null, "addresses": [{ "name": "James Smythe", "email": "james@example.com" }] })
    );
    assert_eq!(
        (&groups[1]["name"], &groups[1]["addresses"][1]["name"]),
        (&json!("Friends"), &json!("John Sm\u{ee}th"))
    );
    let groups = form("GroupedAddresses", "=?utf-8?q?=C3=A4?= :;, a@b, c@d");
    assert_eq!(groups[0], json!({ "name": "\u{e4}", "addresses": [] }));
    assert_eq!(groups[1]["addresses"][1]["email"], "c@d");
}

#[test]
fn s4_1_2_5_message_ids_lose_brackets_and_comments_or_are_null() {
    assert_eq!(
        form("MessageIds", " (<no@id>) <a@b>\r\n <\"c d\"@e> <a@b>"),
        json!(["a@b", "\"c d\"@e", "a@b"])
    );
    assert_eq!(form("MessageIds", " none"), Value::Null);
}

#[test]
fn s4_1_2_6_a_date_keeps_its_offset_or_is_null() {
    assert_eq!(
        form("Date", " Thu, 30 Oct 2014 14:12:00 +0800"),
        "2014-10-30T14:12:00+08:00"
    );
    assert_eq!(form("Date", " 30 Oct 2014 14:12 GMT"), "2014-10-30T14:12:00Z");
    assert_eq!(form("Date", " yesterday"), Value::Null);
}

#[test]
fn s4_1_2_7_urls_lose_brackets_and_comments_or_are_null() {
    let value = " (a) <mailto:a@b> (<c>),\r\n <https://d/\r\n (e)> ignored, <f:g>";
    assert_eq!(form("URLs", value), json!(["mailto:a@b", "https://d/(e)"]));
    assert_eq!(form("URLs", " NO (posting is not allowed)"), Value::Null);
}

#[test]
fn s4_1_2_a_standard_field_allows_only_its_own_forms() {
    let forms = ["Text", "Addresses", "GroupedAddresses", "MessageIds", "Date", "URLs"];
    let fields = [
        ("Keywords", &forms[..1]),
        ("resent-BCC", &forms[1..3]),
        ("References", &forms[3..4]),
        ("Resent-Date", &forms[4..5]),
        ("List-Owner", &forms[5..]),
        ("Received", &[]),
        ("List-Id", &forms),
        ("X-Other", &forms),
    ];
    for (field, allowed) in fields {
        assert!(is_allowed(&format!("header:{field}:asRaw")));
        for form in forms {
            assert_eq!(
                is_allowed(&format!("header:{field}:as{form}")),
                allowed.contains(&form),
                "{field} {form}"
            );
        }
    }
}

#[test]
fn s4_1_3_headers_lists_all_fields_in_order_as_written() {
    let expected = json!([{ "name": "b", "value": " 1" }, { "name": "A", "value": "2" }]);
    assert_eq!(
        get(
            "From a@b Thu Jan  1 00:00:00 1970\nb: 1\r\nA:2\r\n\r\nC: body",
            "headers"
        ),
        expected
    );
}

#[test]
fn s4_1_3_a_property_is_the_last_instance_or_all_instances() {
    let message = "Subject: 1\r\nSUBJECT: 2\r\n\r\n";
    assert_eq!(get(message, "subject"), "2");
    assert_eq!(get(message, "header:subject:asText:all"), json!(["1", "2"]));
    assert_eq!(
        (get(message, "to"), get(message, "header:To:all")),
        (Value::Null, json!([]))
    );
}

#[test]
fn s4_1_3_the_form_must_precede_all() {
    assert!(is_allowed("header:X:asText:all"));
    for property in [
        "header:X:all:asText",
        "header:X:astext",
        "header:X:",
        "header:",
        "header:a b",
        "header:X:all:all",
    ] {
        assert!(!is_allowed(property), "{property}");
    }
}

#[test]
fn s4_8_received_at_defaults_to_the_most_recent_received_field() {
    let header = b"Received: no date\r\nReceived: a; b;\r\n 1 Jan 1970 01:01 +0100 (x; y)\r\nReceived: c; 2 Jan 1970 00:00 Z\r\n";
    assert_eq!(received_time(header), Some(60));
    assert_eq!(received_time(b"Date: 1 Jan 1970 00:00 Z\r\n"), None);
}
