//! How a room answers.

use calendar::{Calendar, Window, parse_utc};
use itip::{Booking, Objection, Policy, Trust};

use super::{MOVED, ONCE, Post, User, WEEKLY, foreign, meeting, topics};

fn room() -> User {
    User {
        is_room: true,
        ..User::new("room")
    }
}

/// Applies a request of Ann's, and stores it together with the room's decision.
fn request(room: &mut User, lines: &str, others: &[Calendar], policy: Policy) -> (Booking, Vec<Post>) {
    let mut received = room.clone();
    received
        .receive(&foreign("REQUEST", lines), "ann", Trust::Known)
        .unwrap();
    let explain = |_: &Objection| "Taken".to_owned();
    let booking = room
        .scheduler()
        .book(&received.calendar(), &mut others.iter().cloned(), policy, &explain)
        .unwrap();
    let posts = room.store(&booking.write);
    (booking, posts)
}

fn decision(lines: &str, others: &[Calendar], policy: Policy) -> Option<Objection> {
    request(&mut room(), &format!("{lines} @room"), others, policy)
        .0
        .objection
}

fn hour(start: &str) -> Window {
    let start = parse_utc(start).unwrap();
    Window::new(start, start + 3_600)
}

#[test]
fn room_is_not_booked_twice() {
    let mut first = room();
    let (_, posts) = request(
        &mut first,
        &format!("{ONCE} TRANSP:TRANSPARENT @room"),
        &[],
        Policy::default(),
    );
    assert_eq!(topics(&posts), "ann Reply(Accepted)");
    let others = [first.calendar()];
    let (booking, posts) = request(&mut room(), &format!("{WEEKLY} @room"), &others, Policy::default());
    assert_eq!(
        (topics(&posts).as_str(), posts[0].message.comment.as_str()),
        ("ann Reply(Declined)", "Taken")
    );
    let first = vec![hour("20260302T090000Z")];
    assert_eq!(booking.objection, Some(Objection::Conflicts { first, count: 1 }));
    assert_eq!(
        decision("DTSTART:20260302T100000Z DURATION:PT1H", &others, Policy::default()),
        None
    );
    for free in ["@room=DECLINED", "@room=ACCEPTED STATUS:CANCELLED"] {
        assert_eq!(
            decision(ONCE, &[meeting(&format!("{ONCE} {free}"))], Policy::default()),
            None
        );
    }
}

#[test]
fn room_declines_only_the_instance_that_is_moved_onto_a_booking() {
    let (mut room, others) = (room(), [meeting("DTSTART:20260309T113000Z DURATION:PT1H")]);
    request(&mut room, &format!("{WEEKLY} @room"), &others, Policy::default());
    let (_, posts) = request(
        &mut room,
        &format!("{MOVED} SEQUENCE:1 @room=ACCEPTED"),
        &others,
        Policy::default(),
    );
    assert_eq!(topics(&posts), "ann Reply(Declined) 0309");
    assert_eq!(
        room.agenda("room"),
        "0302T09 Plan ACCEPTED, 0309T11 Plan DECLINED, 0316T09 Plan ACCEPTED"
    );
}

#[test]
fn endless_series_meets_a_booking_after_the_search() {
    let far = meeting("DTSTART:20610302T093000Z DURATION:PT1H");
    let endless = format!("{ONCE} RRULE:FREQ=DAILY");
    let first = vec![hour("20610302T090000Z")];
    let objection = decision(&endless, std::slice::from_ref(&far), Policy::default());
    assert_eq!(objection, Some(Objection::Conflicts { first, count: 1 }));
    let conflicts = room()
        .scheduler()
        .conflicts(&far, &mut std::iter::once(meeting(&endless)));
    assert_eq!(conflicts, Ok(vec![hour("20610302T093000Z")]));
}

#[test]
fn series_that_first_meet_after_years_have_a_conflict() {
    let request = format!("{ONCE} RRULE:FREQ=WEEKLY;INTERVAL=20");
    // The first pair meets in 2033. The second begins after the search of the request's own years.
    for (start, weeks, meets) in [("20260309", 21, true), ("20700303", 21, true), ("20260309", 20, false)] {
        let other = meeting(&format!(
            "DTSTART:{start}T090000Z DURATION:PT1H RRULE:FREQ=WEEKLY;INTERVAL={weeks}"
        ));
        let objection = decision(&request, &[other], Policy::default());
        assert_eq!(objection.is_some(), meets, "{start} {weeks}");
    }
}

#[test]
fn room_follows_its_policy_whatever_the_invitation_claims() {
    let policy = Policy {
        needs_approval: true,
        minutes_max: Some(60),
        days_ahead_max: Some(7),
    };
    assert_eq!(
        decision("DTSTART:20260302T090000Z DURATION:PT61M", &[], policy),
        Some(Objection::TooLong(60))
    );
    assert_eq!(
        decision("DTSTART:20260309T090000Z", &[], policy),
        Some(Objection::TooFarAhead(7))
    );
    let mut waiting = room();
    let (booking, posts) = request(&mut waiting, &format!("{ONCE} @room=ACCEPTED"), &[], policy);
    assert!(booking.needs_approval && posts.is_empty());
    assert_eq!(waiting.agenda("room"), "0302T09 Plan NEEDS-ACTION");
    assert!(matches!(
        decision(ONCE, &[waiting.calendar()], policy),
        Some(Objection::Conflicts { .. })
    ));
}
