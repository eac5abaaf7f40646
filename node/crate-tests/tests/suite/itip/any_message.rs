//! What has to hold for any bytes, as a scheduling message. The fuzz target `calendar` shares this file.

use calendar::{Calendar, Expander};
use itip::{Answer, Author, Incoming, Method, Owner, Policy, PutOptions, Scheduler, Trust};
use mail_model::Address;

/// The start of 1 March 2026.
const NOW: i64 = 1_772_323_200;
/// The copy of both Ann and Bob.
pub(crate) const STORED: &str = "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nUID:a\r\nDTSTAMP:20260101T000000Z\r\n\
    DTSTART;TZID=Europe/Berlin:20260322T023000\r\nDURATION:PT1H\r\nRRULE:FREQ=WEEKLY;COUNT=9\r\n\
    ORGANIZER:mailto:ann@a.test\r\nATTENDEE:mailto:bob@a.test\r\n\
    BEGIN:VALARM\r\nTRIGGER:-PT5M\r\nEND:VALARM\r\nEND:VEVENT\r\nEND:VCALENDAR\r\n";

fn addresses(name: &str) -> Vec<Address> {
    vec![Address::new(&format!("{name}@a.test")).unwrap()]
}

fn scheduler(name: &str) -> Scheduler {
    let (addresses, is_room) = (addresses(name), false);
    Scheduler::new(Expander::new(jiff::tz::db()), Owner { addresses, is_room }, NOW)
}

/// Returns the number of copies that the message changes.
pub(crate) fn check(bytes: &[u8]) -> usize {
    let _ = Incoming::of_mail(bytes);
    let text = String::from_utf8_lossy(bytes);
    let _ = scheduler("ann").read_busy_request(&text);
    let Ok(incoming) = Incoming::parse(&text, Some("REQUEST")) else {
        return 0;
    };
    let stored = Calendar::parse(STORED).unwrap();
    let stored = (incoming.uid() == "a").then_some(&stored);
    let mut changed = 0;
    for (owner, from, stored) in [("bob", "ann", None), ("bob", "ann", stored), ("ann", "bob", stored)] {
        let receive = |from: &str, trust: Trust| {
            let author = Author {
                addresses: &addresses(from),
                teams: &[],
                trust,
            };
            scheduler(owner).receive(&incoming, stored, author)
        };
        assert!(receive(from, Trust::Unconfirmed).is_err());
        assert!(receive("stranger", Trust::Confirmed).is_err());
        if let Ok(write) = receive(from, Trust::Known) {
            assert!(!write.announces);
            check_copy(owner, &Calendar::parse(&write.text).unwrap(), stored, incoming.method());
            changed += 1;
        }
        if let Ok(write) = scheduler(owner).put(stored, incoming.calendar(), PutOptions::default()) {
            check_messages(owner, stored, Some(&Calendar::parse(&write.text).unwrap()));
        }
    }
    changed
}

fn check_copy(owner: &str, copy: &Calendar, stored: Option<&Calendar>, method: Option<Method>) {
    let alarms = |calendar: &Calendar| {
        let alarms = calendar
            .main()
            .unwrap()
            .components()
            .filter(|component| component.name() == "VALARM");
        Vec::from_iter(alarms.map(ToString::to_string))
    };
    assert_eq!(alarms(copy), stored.map(alarms).unwrap_or_default());
    if method == Some(Method::Reply) {
        let start = |calendar: &Calendar| calendar.main().unwrap().first("DTSTART").cloned();
        assert_eq!(start(copy), stored.and_then(start));
    }
    if let Ok(write) = scheduler(owner).answer(copy, None, Answer::Accepted, "a\nb") {
        check_messages(owner, Some(copy), Some(&Calendar::parse(&write.text).unwrap()));
    }
    let others = &mut stored.cloned().into_iter();
    let _ = scheduler(owner).book(copy, others, Policy::default(), &|_| String::new());
    check_messages(owner, Some(copy), None);
}

/// What is sent can be received.
fn check_messages(owner: &str, before: Option<&Calendar>, after: Option<&Calendar>) {
    let mut scheduler = scheduler(owner);
    let outgoing = scheduler.messages(before, after, &[]).unwrap_or_default();
    let batch = scheduler.batch(&outgoing, 0, 10);
    for message in batch.into_iter().flat_map(|batch| batch.messages) {
        assert_eq!(
            Incoming::parse(&message.calendar, None).unwrap().method(),
            Some(message.topic.method())
        );
    }
}
