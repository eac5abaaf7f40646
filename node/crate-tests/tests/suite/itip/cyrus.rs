//! Messages in the forms that Cyrus 3.6 sends.

use itip::{Answer, Ignored, Incoming, Trust};

use super::{ONCE, User, WEEKLY, accepted, meeting_text};

const LATER: &str = "DTSTAMP:20260301T100000Z";

fn receive(user: &mut User, from: &str, method: &str, lines: &str) -> Result<(), Ignored> {
    let head = "VERSION:2.0\r\nPRODID:-//CyrusIMAP.org/Cyrus 3.6.1//EN";
    let incoming = Incoming::parse(&meeting_text(lines).replace("VERSION:2.0", head), Some(method)).unwrap();
    user.receive(&incoming, from, Trust::Known).map(drop)
}

fn apply(bob: &mut User, method: &str, sequence: u8, day: u8, title: &str) -> Result<(), Ignored> {
    let lines = format!("{ONCE} @bob SEQUENCE:{sequence} DTSTAMP:202602{day}T000000Z");
    receive(bob, "ann", method, &lines.replace("Plan", title))
}

#[test]
fn update_and_cancellation_count_with_a_lower_sequence_than_the_invitation() {
    let mut bob = User::new("bob");
    apply(&mut bob, "REQUEST", 2, 20, "Plan").unwrap();
    assert_eq!(apply(&mut bob, "REQUEST", 1, 19, "Earlier"), Err(Ignored::Outdated));
    assert_eq!(apply(&mut bob, "REQUEST", 0, 21, "Restored"), Err(Ignored::Outdated));
    apply(&mut bob, "REQUEST", 1, 20, "Aims").unwrap();
    apply(&mut bob, "REQUEST", 1, 21, "Review").unwrap();
    assert_eq!(apply(&mut bob, "REQUEST", 1, 21, "Review"), Err(Ignored::Repeated));
    assert_eq!(apply(&mut bob, "REQUEST", 2, 20, "Plan"), Err(Ignored::Outdated));
    assert_eq!(bob.agenda("bob"), "0302T09 Review NEEDS-ACTION");
    apply(&mut bob, "CANCEL", 1, 22, "Review").unwrap();
    assert_eq!(bob.agenda("bob"), "");
}

#[test]
fn delayed_invitation_undoes_no_update_or_cancellation() {
    for (method, agenda) in [("REQUEST", "0302T09 Review NEEDS-ACTION"), ("CANCEL", "")] {
        let mut bob = User::new("bob");
        apply(&mut bob, method, 0, 21, "Review").unwrap();
        assert_eq!(apply(&mut bob, "REQUEST", 1, 20, "Plan"), Err(Ignored::Outdated));
        assert_eq!(bob.agenda("bob"), agenda);
    }
}

#[test]
fn deleted_instance_returns_only_unanswered() {
    let mut bob = User::new("bob");
    receive(
        &mut bob,
        "ann",
        "REQUEST",
        &format!("{WEEKLY} @bob DTSTAMP:20260220T000000Z"),
    )
    .unwrap();
    bob.answer(None, Answer::Accepted);
    bob.add_lines("EXDATE:20260309T090000Z");
    let update = |sequence: u8, answer: &str| {
        let version = format!("SEQUENCE:{sequence} DTSTAMP:2026022{sequence}T000000Z");
        let instance = "RECURRENCE-ID:20260309T090000Z DTSTART:20260309T090000Z DURATION:PT1H SUMMARY:Plan";
        format!("{WEEKLY} {version} @bob=ACCEPTED | {instance} {version} @bob={answer}")
    };
    receive(&mut bob, "ann", "REQUEST", &update(1, "DECLINED")).unwrap();
    assert_eq!(bob.agenda("bob"), "0302T09 Plan ACCEPTED, 0316T09 Plan ACCEPTED");
    receive(&mut bob, "ann", "REQUEST", &update(2, "NEEDS-ACTION")).unwrap();
    assert_eq!(bob.instances_of("bob")[1], "0309T09 Plan NEEDS-ACTION");
}

#[test]
fn exdate_in_a_reply_declines_that_instance() {
    let (mut ann, _) = accepted(WEEKLY);
    ann.add_lines("EXDATE:20260316T090000Z");
    let reply = format!("{WEEKLY} {LATER} @bob=TENTATIVE EXDATE:20260309T090000Z,20260316T090000Z");
    assert_eq!(receive(&mut ann, "eve", "REPLY", &reply), Err(Ignored::NotFromAttendee));
    receive(&mut ann, "bob", "REPLY", &reply).unwrap();
    assert_eq!(ann.agenda("bob"), "0302T09 Plan TENTATIVE, 0309T09 Plan DECLINED");
    assert_eq!(
        ann.agenda("eve"),
        "0302T09 Plan NEEDS-ACTION, 0309T09 Plan NEEDS-ACTION"
    );
    assert_eq!(receive(&mut ann, "bob", "REPLY", &reply), Err(Ignored::Repeated));
}

#[test]
fn answer_for_an_instance_counts_before_its_exdate() {
    let (mut ann, _) = accepted(WEEKLY);
    let series = format!("{WEEKLY} {LATER} @bob=ACCEPTED EXDATE:20260309T090000Z");
    let instance = format!("RECURRENCE-ID:20260309T090000Z {LATER} @bob=TENTATIVE");
    receive(&mut ann, "bob", "REPLY", &format!("{series} | {instance}")).unwrap();
    assert_eq!(ann.instances_of("bob")[1], "0309T09 Plan TENTATIVE");
}

#[test]
fn answer_for_the_series_counts_without_room_for_its_exdates() {
    let mut ann = User::new("ann");
    ann.put(&format!("{WEEKLY} @bob DESCRIPTION:{}", "x".repeat(250_000)));
    let reply = format!("{WEEKLY} {LATER} @bob=ACCEPTED EXDATE:20260309T090000Z,20260316T090000Z");
    receive(&mut ann, "bob", "REPLY", &reply).unwrap();
    assert_eq!(ann.instances_of("bob")[0], "0302T09 Plan ACCEPTED");
}
