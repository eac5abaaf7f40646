//! Tests that parse completed messages with an independent parser.

use mail_parser::MessageParser;
use proptest::prelude::*;

use super::*;

const ADDED_FIELDS: &str = "From: <ann@a.org>\r\nDate: Thu, 01 Jan 1970 00:00:00 +0000\r\nMessage-ID: <1@a.org>\r\n";
const COMPLETE_HEADER: &str = "from: bob@a.org\r\nDATE: today\r\nMessage-Id:\r\n <2@a.org>\r\n";

fn additions() -> DefaultFields {
    DefaultFields {
        date: InternalDate::default(),
        message_id: "<1@a.org>".to_owned(),
        from: Some("<ann@a.org>".to_owned()),
    }
}

fn completion() -> MessageRewriter {
    MessageRewriter::new(additions())
}

/// Also checks that the size of chunks does not matter.
fn rewrite(new: fn() -> MessageRewriter, message: &[u8]) -> String {
    let [whole, chunked] = [usize::MAX, 7].map(|size| {
        let (mut completion, mut out) = (new(), Vec::new());
        message.chunks(size).for_each(|chunk| completion.push(chunk, &mut out));
        completion.finish(&mut out).unwrap();
        String::from_utf8_lossy(&out).into_owned()
    });
    assert_eq!(whole, chunked);
    whole
}

fn complete(message: &str) -> String {
    rewrite(completion, message.as_bytes())
}

fn multipart(subtype: &str, parts: &[&str]) -> String {
    let parts: String = parts.iter().map(|part| format!("--{subtype}\r\n{part}\r\n")).collect();
    format!("Content-Type: multipart/{subtype}; boundary={subtype}\r\n\r\n{parts}--{subtype}--\r\n")
}

fn contents(message: &mail_parser::Message<'_>) -> Vec<Vec<u8>> {
    let leaves = message
        .parts()
        .filter(|part| !part.is_message() && !part.is_multipart());
    leaves.map(|part| part.decoded().into_owned()).collect()
}

#[track_caller]
fn assert_short_lines_and_same_content(message: &str) {
    let completed = complete(message);
    assert!(completed.lines().all(|line| line.len() <= 998), "{completed}");
    let [before, after] = [message, &completed].map(|text| MessageParser::new().parse(text).unwrap());
    assert_eq!(contents(&before), contents(&after), "{completed}");
    assert_eq!(
        (before.subject(), before.to(), before.references()),
        (after.subject(), after.to(), after.references())
    );
}

#[test]
fn missing_fields_are_added_and_bcc_is_removed() {
    for (sent, before, after) in [
        ("", "", ""),
        ("To: a@b", "To: a@b\r\n", ""),
        ("To: a@b\n\nBcc: text\nend", "To: a@b\r\n", "\r\nBcc: text\r\nend\r\n"),
        (
            "bcc : c@d,\r\n e@f,\r\ng@h\r\nTo: a@b\r\nResent-Bcc: i@k\r\n\r\n",
            "To: a@b\r\n",
            "\r\n",
        ),
        ("\u{feff}Bcc: c@d\r\nDate: \r\nMessage-ID: <>\r\n\r\n", "", "\r\n"),
    ] {
        assert_eq!(complete(sent), format!("{before}{ADDED_FIELDS}{after}"));
    }
}

#[test]
fn complete_and_signed_messages_are_unchanged() {
    let long = "word ".repeat(400);
    let part = format!("X-Long: {long}\r\n\r\n{long}\r\n");
    for rest in [
        format!("\r\n{}\r\n= ä \r\n", "x".repeat(998)),
        format!("List-Unsubscribe: <https://a.org/{}>\r\n\r\n", "a,b".repeat(400)),
        format!("DKIM-Signature: v=1\r\n{part}"),
        multipart(
            "mixed",
            &[&multipart("signed", &[&part, "\r\nsignature"]), "X: no body"],
        ),
        multipart(
            "mixed",
            &["Content-Type: message/rfc822\r\n\r\nBcc: c@d\r\n\r\nforwarded"],
        ),
    ] {
        let message = format!("{COMPLETE_HEADER}{rest}");
        assert_eq!(complete(&message), message);
    }
}

#[test]
fn long_lines_are_shortened_without_changing_content() {
    let html = format!(
        "Content-Type: text/html; charset=utf-8\r\n{ENCODING}: 8bit\r\n\r\na=3D \r\n{}\r\n",
        "<p class=\"ä\">".repeat(300)
    );
    let base64 = format!("{ENCODING}: BASE64\r\n\r\n{}\r\n", "YWJj".repeat(900));
    let quoted = format!(
        "{ENCODING}: quoted-printable\r\n\r\n{}=\r\nend\r\n",
        "=3D=41 a".repeat(400)
    );
    let nested = [
        &multipart("signed", &["\r\na", "\r\nb"]),
        &multipart("digest", &[&format!("\r\n{html}")]),
        &format!("Content-Type: message/rfc822\r\n\r\n{html}"),
        &html,
        &base64,
        &quoted,
    ];
    for message in [
        &html,
        &multipart("mixed", &nested.map(String::as_str)),
        &format!("Subject: {}end\r\n\r\nx\r\n", "word ".repeat(500)),
        &format!("Subject: {}\r\n\r\nx\r\n", "日本語".repeat(200)),
        &format!("To: {}c@d\r\n\r\nx\r\n", "\"A,B\"<a@b>,".repeat(300)),
        &format!("References: {}\r\n\r\nx\r\n", "<a@b>".repeat(500)),
    ] {
        assert_short_lines_and_same_content(message);
    }
    assert!(complete(&html).contains("\r\nMIME-Version: 1.0\r\n"));
}

#[test]
fn line_breaking_never_drops_a_space_or_creates_a_delimiter() {
    for len in 985..1_070 {
        let parts = ["--mixed", " "].map(|end| format!("\r\n{}{end}\r\nnext", "x".repeat(len)));
        let completed = complete(&multipart("mixed", &[&parts[0]]));
        assert_eq!(completed.matches("\r\n--mixed").count(), 2);
        assert_short_lines_and_same_content(&format!("Subject: x\r\n{}\r\n", parts[1]));
    }
}

#[test]
fn a_large_body_streams_through_and_a_large_header_is_refused() {
    let many_fields = format!("X: {}\r\n", "x".repeat(900)).repeat(1_200);
    let message = format!("{COMPLETE_HEADER}\r\n{many_fields}");
    let (mut streaming, mut out) = (completion(), Vec::new());
    streaming.push(message.as_bytes(), &mut out);
    assert!(out == message.as_bytes());
    let mut refused = completion();
    refused.push(multipart("mixed", &[&many_fields, "\r\nx"]).as_bytes(), &mut out);
    assert_eq!(refused.finish(&mut out), Err(HeaderTooLarge));
}

#[test]
fn header_prepared_for_signing_needs_no_further_rewrite() {
    let (id, name) = ("x".repeat(2_500), "ä".repeat(600));
    let message =
        format!("{COMPLETE_HEADER}Subject: one\r\ntwo\r\nIn-Reply-To: <{id}>\r\nX-Name:  {name}\r\n\r\ntext\r\n");
    let completed = rewrite(|| MessageRewriter::for_signing(additions()), message.as_bytes());
    assert!(completed.lines().all(|line| line.len() <= 998), "{completed}");
    assert!(completed.contains("Subject: one\r\n two\r\n"), "{completed}");
    let letters = |text: &str| text.replace(char::is_whitespace, "");
    assert_eq!(letters(&completed), letters(&message));
}

#[test]
fn authors_are_parsed_from_the_rewritten_header() {
    let boss = Author::Address(mail_model::Address::new("boss@a.org").unwrap());
    let name = "x".repeat(998 - r#"From: "\"#.len());
    for start in ["Boss\\\r\n".to_owned(), format!("{name}\\")] {
        let header = format!("From: \"{start}\"<boss@a.org>(\"{name}<ann@a.org>)\r\n");
        assert!(!authors(header.as_bytes()).contains(&boss));
        let (mut completion, mut out) = (MessageRewriter::for_signing(additions()), Vec::new());
        completion.push(header.as_bytes(), &mut out);
        let checked = completion.finish(&mut out).unwrap();
        assert_eq!(authors(&out), std::slice::from_ref(&boss));
        assert_eq!(checked[0], boss);
    }
    let mut completion = MessageRewriter::for_signing(additions());
    let header = format!("To: a@b\r\nFrom{}: boss@a.org\r\n", " ".repeat(1_000));
    completion.push(header.as_bytes(), &mut Vec::new());
    assert_eq!(completion.finish(&mut Vec::new()).unwrap(), [boss]);
}

#[test]
fn name_with_comma_stays_one_author_after_7bit_conversion() {
    let converted = rewrite(
        MessageRewriter::for_seven_bits,
        "From: Müller, Hans <h@a.org>\r\n".as_bytes(),
    );
    assert_eq!(converted, "From: =?utf-8?q?M=C3=BCller=2C=20Hans?=\r\n <h@a.org>\r\n");
    let converted = rewrite(
        MessageRewriter::for_seven_bits,
        "From: Ann @ Café, Inc. <ann@a.org>\r\n".as_bytes(),
    );
    assert_eq!(
        converted,
        "From: =?utf-8?q?Ann=40Caf=C3=A9=2C=20Inc=2E?=\r\n <ann@a.org>\r\n"
    );
}

#[test]
fn content_without_7bit_form_is_unchanged_and_keeps_its_label() {
    let labelled = |kind: &str| format!("Content-Type: {kind}\r\n{ENCODING}: 8bit\r\n\r\nä\r\n");
    for unchanged_message in [
        "To: jörg@b.org\r\n".to_owned(),
        "To: Jörg <j@b.org>, root\r\n".to_owned(),
        format!(
            "Content-Type: a/b;\r\n {}=\r\n {}\r\n",
            "n".repeat(900),
            "ä".repeat(450)
        ),
        format!("{ENCODING}: x-unknown\r\n\r\nä\r\n"),
        labelled("message/delivery-status"),
        labelled("message/partial; id=1"),
        labelled("multipart/mixed"),
    ] {
        assert_eq!(
            rewrite(MessageRewriter::for_seven_bits, unchanged_message.as_bytes()),
            unchanged_message
        );
    }
}

#[test]
fn in_forwarded_mail_only_long_lines_change() {
    let forwarded = |message: &str| rewrite(MessageRewriter::for_short_lines, message.as_bytes());
    let long = format!("Bcc: c@d\r\n\r\nä{}\r\n", "x".repeat(3_000));
    let huge_header = format!("X: {}\r\n", "x".repeat(900)).repeat(600);
    for unchanged_message in [
        "Bcc: c@d\r\nstray\r\n\r\nä\r\n".to_owned(),
        format!("DKIM-Signature: v=1\r\n{long}"),
        format!("{huge_header}{long}"),
    ] {
        assert!(
            forwarded(&unchanged_message) == unchanged_message,
            "{unchanged_message:.80}"
        );
    }
    let short = forwarded(&long);
    assert!(short.starts_with("Bcc: c@d\r\n") && short.lines().all(|line| line.len() <= 76));
    let [before, after] = [&long, &short].map(|text| MessageParser::new().parse(text).unwrap());
    assert_eq!(contents(&before), contents(&after));
}

#[test]
fn eight_bit_text_is_encoded_without_changing_content() {
    let text = format!("Content-Type: text/plain; charset=utf-8\r\n{ENCODING}: 8bit\r\n\r\nfirst \r\nGrüße = \r\n");
    let quoted =
        format!("Content-Type: text/plain; charset=utf-8\r\n{ENCODING}: quoted-printable\r\n\r\n=C3=A4 ö=\r\nü");
    let parts = [
        &text,
        &quoted,
        &format!("{ENCODING}: 8bit\r\n\r\nonly ASCII"),
        &format!("Content-Type: message/rfc822\r\n{ENCODING}: 8bit\r\n\r\nSubject: ä\r\n{text}"),
        &format!("Content-Type: message/global-headers\r\n{ENCODING}: 8bit\r\n\r\nTo: ä@b"),
        &multipart("signed", &[&text, "\r\nsignature"]),
    ];
    let mixed = multipart("mixed", &parts.map(String::as_str)).replacen("\r\n\r\n", "\r\n\r\nFür MIME\r\n", 1);
    for message in [
        format!("DKIM-Signature: v=1\r\nSubject: Grüße\r\nTo: Jörg <j@b.org>\r\n{text}"),
        format!("{ENCODING}: 8bit\r\n{mixed}ä\r\n"),
        "Subject: no MIME\r\n\r\nGrüße\r\n".to_owned(),
        format!("{text}ä\r\n").replace("first", &format!("{}\r\n", "x".repeat(900)).repeat(1_200)),
    ] {
        let converted = rewrite(MessageRewriter::for_seven_bits, message.as_bytes());
        assert!(converted.is_ascii() && !converted.contains("8bit"), "{converted:.2000}");
        let [before, after] = [&message, &converted].map(|text| MessageParser::new().parse(text).unwrap());
        assert!(contents(&before) == contents(&after), "{converted:.2000}");
        assert_eq!((before.subject(), before.to()), (after.subject(), after.to()));
    }
    let latin = rewrite(MessageRewriter::for_seven_bits, b"Subject: x\r\n\r\nGr\xfc\xdfe\r\n");
    assert!(latin.contains("charset=unknown-8bit\r\n") && latin.ends_with("\r\n\r\nGr=FC=DFe\r\n"));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn completion_is_idempotent(
        message in "(\r\n|\r\n\r\n|\r\n--b\r\n|Content-Type: multipart/mixed; boundary=b\r\n|Bcc:|To:|[a=, -]{499}){0,16}"
    ) {
        let once = complete(&format!("{COMPLETE_HEADER}X: {message}"));
        prop_assert_eq!(complete(&once), once);
    }
}
