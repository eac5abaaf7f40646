//! Property tests. `PROPTEST_RNG_SEED` in the Cargo configuration seeds them.

use jmap_email::highlight;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

use super::*;

const HEADER_PIECES: &[&str] = &[
    "a",
    "word",
    " ",
    "\t",
    "\u{e4}",
    "\u{65e5}\u{672c}",
    "\u{1f600}",
    "\"",
    "\\",
    "(",
    ")",
    "<",
    ">",
    ",",
    ";",
    ":",
    "@",
    "=",
    "?",
    "_",
    "%41",
    "=?utf-8?q?a?=",
    "--",
    "'",
    "*",
];
const BODY_PIECES: &[&str] = &[
    "a", " ", "\t", "\n", "\r.", "\0", "=", "=20", "--", ".", "\u{e4}", "\u{feff}", "\u{fffd}", "<b>", "&",
];
const MESSAGE_PIECES: &[&[u8]] = &[
    b"\r\n",
    b"\n",
    b"\r",
    b"\r\n\r\n",
    b" ",
    b"text",
    b"=C3",
    b"\xc3\xa4",
    b"\xff",
    b"\0",
    b"<a b='",
    b"(",
    b"\"",
    b"\r\n--a\r\n",
    b"\r\n--b\r\n",
    b"\r\n--a--\r\n",
    b"Content-Type: multipart/alternative; boundary=a\r\n",
    b"Content-Type: multipart/digest; boundary=b\r\n",
    b"Content-Type: text/html; charset=utf-8\r\n",
    b"Content-Type: image/png\r\n",
    b"Content-Transfer-Encoding: base64\r\n",
    b"Content-Transfer-Encoding: quoted-printable\r\n",
    b"Subject: =?utf-8?q?=C3?=",
    b"To: g: \"A\" <a@b>;",
    b"References: <\"a",
    b"List-Post: <a>,",
    b"Date: 31 Dec 9999 23:59 -2359",
    b"Content-ID:",
    b"Content-Location:",
];

/// Text from `pieces`, of which some are repeated beyond the length of a line.
fn text(pieces: &'static [&'static str], count_max: usize) -> impl Strategy<Value = String> {
    let repeats = prop_oneof![30 => Just(1), 2 => 2..90_usize, 1 => Just(1_000)];
    let run = (select(pieces), repeats).prop_map(|(piece, count)| piece.repeat(count.min(1_000 / piece.len())));
    vec(run, 0..count_max).prop_map(|runs| runs.concat())
}

fn name() -> impl Strategy<Value = Option<String>> {
    text(HEADER_PIECES, 5).prop_map(|name| (!name.is_empty()).then_some(name))
}

fn group() -> impl Strategy<Value = Value> {
    let address = (
        name(),
        select(&["a@b", "\"a,b\"@c", "half", "half@", "a@[1.2.3.4]", "two words"][..]),
    );
    let address = address.prop_map(|(name, email)| json!({ "name": name, "email": email }));
    (text(HEADER_PIECES, 4), vec(address, 0..3))
        .prop_map(|(name, members)| json!({ "name": name, "addresses": members }))
}

fn message() -> impl Strategy<Value = Vec<u8>> {
    let repeats = prop_oneof![60 => Just(1), 1 => Just(1_500)];
    let run = (select(MESSAGE_PIECES), repeats)
        .prop_map(|(piece, count)| piece.repeat(if piece.len() < 5 { count } else { 1 }));
    vec(run, 0..40).prop_map(|runs| runs.concat())
}

proptest! {
    #[test]
    fn header_text_reads_back_equal(subject in text(HEADER_PIECES, 12), groups in vec(group(), 1..3)) {
        let message = write(&json!({ "subject": subject, "header:To:asGroupedAddresses": groups }));
        prop_assert!(message.is_ascii());
        prop_assert_eq!(get(&message, "subject"), subject);
        prop_assert_eq!(get(&message, "header:To:asGroupedAddresses"), json!(groups));
    }

    #[test]
    fn any_email_is_one_mailbox(email in text(HEADER_PIECES, 6)) {
        let draft = json!({ "to": [{ "name": "a", "email": email }, { "email": "last@b" }] });
        if parse(&draft).is_ok() {
            let read_list = get(write(&draft), "to");
            prop_assert_eq!(&read_list.as_array().unwrap()[1..], [json!({ "name": null, "email": "last@b" })]);
        }
    }

    #[test]
    fn a_single_text_reads_back_equal(value in text(BODY_PIECES, 12)) {
        let message = write(&json!({ "textBody": [{ "partId": "v" }], "bodyValues": { "v": { "value": value } } }));
        let expected = json!({ "1": { "value": value, "isEncodingProblem": false, "isTruncated": false } });
        prop_assert_eq!(get(&message, "bodyValues"), expected);
    }

    #[test]
    fn nested_parts_read_back_equal(
        value in text(BODY_PIECES, 12),
        name in name().prop_map(|name| name.filter(|name| name.len() < 700 && !name.contains('\t'))),
        blob in message(),
        media_type in select(&["text/plain", "image/png"][..]),
    ) {
        let inner = json!({ "subParts": [{ "partId": "v" }, { "blobId": "b", "type": media_type, "name": name }] });
        let root = json!({ "subParts": [inner, { "partId": "v" }] });
        let email = json!({ "bodyStructure": root, "bodyValues": { "v": { "value": value } } });
        let message = write_with(&email, &blob);
        prop_assert!(message.is_ascii());
        let email = read(&message, &everything());
        let file = &email["bodyStructure"]["subParts"][0]["subParts"][1];
        prop_assert_eq!((&file["name"], &file["size"]), (&json!(name), &json!(blob.len())));
        prop_assert_eq!(download(&message, file), blob);
        prop_assert_eq!([&email["bodyValues"]["3"]["value"], &email["bodyValues"]["5"]["value"]], [&value; 2]);
    }

    #[test]
    fn reading_does_not_depend_on_chunks(message in message(), chunk_bytes in 1..40_usize, max_body_value_bytes in 0..9_u64) {
        let args = ProjectionArgs { max_body_value_bytes, ..everything() };
        prop_assert_eq!(read_chunks(b"", &message, &args, chunk_bytes).0, read(&message, &args));
    }

    #[test]
    fn an_excerpt_fits_its_limit_and_closes_its_marks(
        text in text(BODY_PIECES, 20),
        terms in vec(text(BODY_PIECES, 3), 0..3),
        bytes_max in 40..300_usize,
    ) {
        if let Some(html) = highlight(&text, &terms, Some(bytes_max)) {
            let marks = html.matches("<mark>").count();
            prop_assert!(html.len() <= bytes_max && marks > 0, "{html:?}");
            prop_assert_eq!((html.matches("</mark>").count(), html.matches('<').count()), (marks, 2 * marks));
        }
    }
}
