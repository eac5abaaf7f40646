//! Messages as mail (RFC 6047), also in the forms that other programs send.

use calendar::CalendarError;
use itip::{Answer, Incoming, Mail, Method, Person, Trust};
use mail_model::InternalDate;
use mail_parser::MessageParser;

use super::{NOW, ONCE, User, WEEKLY, accepted, address, meeting_text};

fn mail(content_type: &str, body: &str) -> String {
    format!("From: ann@a.test\r\nContent-Type: {content_type}\r\n\r\n{body}")
}

fn with_method(method: &str, lines: &str) -> String {
    meeting_text(lines).replace("VERSION:2.0", &format!("VERSION:2.0\r\nMETHOD:{method}"))
}

fn read(mail: &str) -> Option<Incoming> {
    Incoming::of_mail(mail.as_bytes()).unwrap()
}

#[test]
fn s2_4_calendar_is_an_alternative_that_names_its_method() {
    let posts = User::new("ann").put(&format!("{ONCE} LOCATION:Z\u{fc}rich @bob"));
    let sender = Person {
        name: "S\u{f6}ren \"S\"".to_owned(),
        address: address("soren"),
    };
    let mail = Mail {
        sender: Some(&sender),
        to: &[address("bob"), address("eve")],
        subject: "Einladung: Z\u{fc}rich\r\nBcc: dan@a.test",
        text: "Plan\n--=_0\nContent-Type: text/calendar",
        language: "de",
        date: InternalDate {
            utc_seconds: NOW,
            offset_minutes: 0,
        },
        id: "1.2",
        is_automatic: false,
    };
    let bytes = mail.write(&posts[0].message);
    assert!(bytes.is_ascii());
    let parsed = MessageParser::new().parse(&bytes).unwrap();
    assert_eq!(parsed.subject(), Some("Einladung: Z\u{fc}rich Bcc: dan@a.test"));
    assert_eq!(parsed.from().unwrap().first().unwrap().address(), Some("ann@a.test"));
    assert_eq!(
        parsed.sender().unwrap().first().unwrap().address(),
        Some("soren@a.test")
    );
    let types = Vec::from_iter(parsed.parts().map(|part| part.content_type().unwrap()));
    assert!(
        types
            .iter()
            .map(|kind| kind.subtype().unwrap())
            .eq(["alternative", "plain", "calendar"])
    );
    assert_eq!(types[2].attribute("method"), Some("REQUEST"));
    let calendar = parsed.part(2).unwrap().text().unwrap();
    assert!(
        calendar.trim_end().lines().eq(posts[0].message.calendar.lines()),
        "{calendar}"
    );
    let incoming = Incoming::of_mail(&bytes).unwrap().unwrap();
    assert_eq!((incoming.method(), incoming.uid()), (Some(Method::Request), "m"));
    assert!(incoming.inbox_text().contains("METHOD:REQUEST"));
}

#[test]
fn s2_4_odd_types_are_read() {
    let lines = format!("{ONCE} @bob");
    for (content_type, body, method) in [
        ("text/calendar", with_method("REQUEST", &lines), Some(Method::Request)),
        (
            "APPLICATION/ICS; name=invite.ics",
            with_method("request", &lines),
            Some(Method::Request),
        ),
        (
            "text/calendar; method=REQUEST",
            with_method("CANCEL", &lines),
            Some(Method::Cancel),
        ),
        (
            "text/calendar; method=\"reply\"",
            meeting_text(&lines).replace("\r\n", "\n"),
            Some(Method::Reply),
        ),
        ("text/calendar", meeting_text(&lines), None),
    ] {
        assert_eq!(
            read(&mail(content_type, &body)).unwrap().method(),
            method,
            "{content_type}"
        );
    }
    let text = mail(
        "text/calendar",
        &with_method("REQUEST", "DTSTART:20260302 SUMMARY:Z#rich"),
    );
    let latin = Vec::from_iter(text.bytes().map(|byte| if byte == b'#' { 0xfc } else { byte }));
    assert!(
        Incoming::of_mail(&latin)
            .unwrap()
            .unwrap()
            .inbox_text()
            .contains("Z\u{fc}rich")
    );
    let several = meeting_text(&format!("{ONCE} | {ONCE}")).replacen("UID:m", "UID:n", 1);
    assert_eq!(
        Incoming::parse(&several, None).unwrap_err(),
        CalendarError::SeveralItems
    );
}

#[test]
fn s2_4_part_with_a_method_counts_and_an_enclosed_one_never() {
    let request = mail("text/calendar; method=REQUEST", &with_method("REQUEST", ONCE));
    let mixed = |first: &str, second: &str| {
        mail(
            "multipart/mixed; boundary=b",
            &format!("--b\r\n{first}\r\n--b\r\n{second}\r\n--b--\r\n"),
        )
    };
    let attached = mail("application/ics", &with_method("PUBLISH", ONCE));
    assert_eq!(
        read(&mixed(&attached, &request)).unwrap().method(),
        Some(Method::Request)
    );
    assert!(
        read(&mixed(
            &mail("text/plain", "Returned"),
            &mail("message/rfc822", &request)
        ))
        .is_none()
    );
}

#[test]
fn reply_of_outlook_without_an_organizer_is_applied() {
    let (mut ann, _) = accepted(WEEKLY);
    let reply = "BEGIN:VCALENDAR\r\nMETHOD:REPLY\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\n\
                 ATTENDEE;PARTSTAT=TENTATIVE;CN=Eve:MAILTO:Eve@A.test\r\nUID:m\r\nSUMMARY;LANGUAGE=en-GB:Tentative: Plan\r\n\
                 RECURRENCE-ID;TZID=W. Europe Standard Time:20260309T100000\r\n\
                 DTSTART;TZID=Nowhere:20260309T100000\r\nDTSTAMP:20260301T105935Z\r\nSEQUENCE:0\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";
    ann.receive(&read(&mail("text/calendar", reply)).unwrap(), "eve", Trust::Confirmed)
        .unwrap();
    assert_eq!(
        ann.agenda("eve"),
        "0302T09 Plan NEEDS-ACTION, 0309T09 Plan TENTATIVE, 0316T09 Plan NEEDS-ACTION"
    );
}

#[test]
fn instance_of_an_all_day_series_may_be_named_by_its_midnight() {
    let (_, mut bob) = accepted("DTSTART;VALUE=DATE:20260302 RRULE:FREQ=DAILY;COUNT=2 SUMMARY:Plan");
    let cancel = with_method("CANCEL", "RECURRENCE-ID;TZID=Asia/Tokyo:20260303T000000 SEQUENCE:1");
    bob.receive(&Incoming::parse(&cancel, None).unwrap(), "ann", Trust::Confirmed)
        .unwrap();
    assert_eq!(bob.agenda("bob"), "0302T00 Plan ACCEPTED");
}

#[test]
fn instance_without_its_series_can_be_answered_at_a_tagged_address() {
    let (mut ann, mut dan) = (User::new("ann"), User::new("dan"));
    let posts = ann.put(&format!("{WEEKLY} | {} @dan+lab", super::MOVED));
    dan.read(&posts[0]).unwrap();
    ann.read_all(&dan.answer(None, Answer::Accepted));
    assert_eq!(ann.agenda("dan+lab"), "0309T11 Plan ACCEPTED");
}
