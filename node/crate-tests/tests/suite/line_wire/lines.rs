//! Tests of the guarantees that every protocol relies on.

use std::time::{Duration, Instant};

use line_wire::{Cause, Lines, Read, Rules, WrongAnswer};

const MINUTE: Duration = Duration::from_mins(1);

static RULES: Rules = Rules {
    command_bytes_max: 10,
    auth_line_bytes_max: 40,
    auth_verb: "AUTH ",
    input_bytes_max: 50,
    output_bytes_pause: 100,
    errors_max: 2,
    unknown_commands_max: 1,
    auth_failures_max: 2,
    allows_unsolicited: false,
};

type TestLines = Lines<&'static str, &'static str, ()>;

fn open() -> (TestLines, Instant) {
    let now = Instant::now();
    (Lines::new(&RULES, now), now)
}

/// Feeds `input` and returns the resulting items, until more input is needed.
fn read(lines: &mut TestLines, input: &[u8], now: Instant) -> Vec<String> {
    assert_eq!(lines.receive(input, now), input.len());
    let text = |line: &[u8]| String::from_utf8_lossy(line).into_owned();
    let step = |read| match read {
        Read::Command(line) => text(&line),
        other => format!("{other:?}"),
    };
    std::iter::from_fn(|| lines.read()).map(step).collect()
}

#[test]
fn lines_are_read_in_order_regardless_of_chunking() {
    let (mut lines, now) = open();
    assert_eq!(read(&mut lines, b"NOOP\r\nQU", now), ["NOOP"]);
    assert_eq!(read(&mut lines, b"IT\r", now), [""; 0]);
    assert_eq!(
        read(&mut lines, b"\nA\n\n", now),
        ["QUIT", "Fault(BareLineFeed)", "Skipped(1)"]
    );
}

#[test]
fn an_overlong_line_is_one_fault_and_the_next_line_is_read() {
    let (mut lines, now) = open();
    assert_eq!(read(&mut lines, b"12345678\r\n", now), ["12345678"]);
    assert_eq!(read(&mut lines, b"123456789\r", now), ["Skipped(9)"]);
    let rest = read(&mut lines, b"\nNOOP\r\n", now);
    assert_eq!(rest, ["Skipped(2)", "Fault(TooLong { is_auth: false })", "NOOP"]);
    assert_eq!(read(&mut lines, b"auth 123456\r\n", now), ["auth 123456"]);
}

#[test]
fn line_after_a_challenge_is_a_response_or_a_fault() {
    let (mut lines, now) = open();
    lines.challenge("+ ", b"Username:");
    assert_eq!(&lines.take_output()[..], b"+ VXNlcm5hbWU6\r\n");
    let longer_than_a_command = read(&mut lines, b"ZGVtbyBkZW1v\r\nNOOP\r\n", now);
    assert_eq!(longer_than_a_command, ["Response(Response(..))", "NOOP"]);
    for (line, fault) in [
        (&b"*\r\n"[..], "Fault(Cancelled)"),
        (b"%\r\n", "Fault(NotBase64)"),
        (b"\n", "Fault(BareLineFeed)"),
    ] {
        lines.challenge("+ ", b"");
        assert_eq!(read(&mut lines, line, now), [fault]);
    }
    assert_eq!(read(&mut lines, b"\r\nNOOP\r\n", now), ["Skipped(2)", "NOOP"]);
}

#[test]
fn pending_question_or_unsent_output_pauses_reading_and_bounds_input() {
    let (mut lines, now) = open();
    lines.ask("may I?", "asked");
    assert_eq!(lines.receive(&b"NOOP\r\n".repeat(20), now), RULES.input_bytes_max);
    assert!(lines.read().is_none() && lines.input_capacity() == 0);
    lines.question = None;
    lines.output.extend_from_slice(&[b'x'; 100]);
    assert!(lines.read().is_none());
    assert_eq!(lines.take_output().len(), 100);
    assert_eq!(read(&mut lines, b"", now).len(), 8);
}

#[test]
fn plaintext_input_is_discarded_before_tls() {
    let (mut lines, now) = open();
    assert_eq!(lines.tls_started(now), Err(WrongAnswer));
    lines.receive(b"evil\r\n", now);
    lines.await_handshake();
    assert_eq!((lines.receive(b"evil\r\n", now), lines.input_capacity()), (0, 0));
    assert_eq!(lines.tls_started(now), Ok(()));
    assert_eq!(read(&mut lines, b"good\r\n", now), ["good"]);
}

#[test]
fn exceeding_an_error_limit_closes_with_the_first_cause() {
    type Count = fn(&mut TestLines);
    let counts: [(Count, usize, &str); 3] = [
        (TestLines::count_error, 3, "Close(Errors)"),
        (TestLines::count_unknown_command, 2, "Close(UnknownCommands)"),
        (TestLines::count_auth_failure, 2, "Close(AuthFailures)"),
    ];
    for (count, times, close) in counts {
        let (mut lines, now) = open();
        (1..times).for_each(|_| count(&mut lines));
        assert_eq!(read(&mut lines, b"NOOP\r\n", now), ["NOOP"]);
        count(&mut lines);
        lines.time_out();
        assert_eq!(read(&mut lines, b"", now), [close]);
    }
}

#[test]
fn shutdown_waits_only_for_a_body_in_progress() {
    let (mut lines, now) = open();
    lines.begin_body(());
    lines.shut_down();
    lines.lock_out();
    assert!(matches!(lines.read(), Some(Read::Body)));
    assert_eq!(lines.end_body(), Some(()));
    assert!(matches!(lines.read(), Some(Read::Close(Cause::ShuttingDown))));
    lines.close("over");
    lines.close("over again");
    assert_eq!(lines.events, ["over"]);
    assert_eq!((lines.receive(b"NOOP\r\n", now), lines.input.len()), (6, 0));
    assert!(lines.read().is_none() && lines.end_body().is_none());
}

#[test]
fn lockout_is_immediate_only_if_unsolicited_replies_are_allowed() {
    static UNSOLICITED_RULES: Rules = Rules {
        allows_unsolicited: true,
        ..RULES
    };
    let (mut lines, now) = open();
    lines.lock_out();
    assert!(lines.read().is_none());
    assert_eq!(read(&mut lines, b"NOOP\r\n", now)[0], "Close(LockedOut)");
    let mut lines = TestLines::new(&UNSOLICITED_RULES, now);
    lines.lock_out();
    assert!(matches!(lines.read(), Some(Read::Close(Cause::LockedOut))));
}

#[test]
fn trickled_line_or_body_times_out() {
    let (mut lines, now) = open();
    assert_eq!(lines.deadline(now + MINUTE, MINUTE), now + 2 * MINUTE);
    lines.receive(b"N", now);
    lines.receive(b"O", now + MINUTE);
    assert_eq!(lines.deadline(now + MINUTE, MINUTE), now + MINUTE);
    lines.receive(b"\r\n", now + MINUTE);
    assert!(matches!(lines.read(), Some(Read::Command(_))));
    assert_eq!(lines.deadline(now + MINUTE, MINUTE), now + 2 * MINUTE);
    lines.begin_body(());
    lines.receive(b"x", now + 2 * MINUTE);
    let deadline = |pause| lines.deadline_of_body(now + 2 * MINUTE, pause, 3 * MINUTE);
    assert_eq!(
        (deadline(MINUTE), deadline(9 * MINUTE)),
        (now + 3 * MINUTE, now + 4 * MINUTE)
    );
}

#[test]
fn no_command_begins_after_a_bare_line_feed() {
    for line in [
        "x\nMAIL\r\nNOOP\r\n",
        "x\n\n\rMAIL\r\nNOOP\r\n",
        "12345678901\nMAIL\r\nNOOP\r\n",
    ] {
        for chunk_size in 1..8 {
            let (mut lines, now) = open();
            let all = line
                .as_bytes()
                .chunks(chunk_size)
                .flat_map(|piece| read(&mut lines, piece, now));
            let steps: Vec<_> = all.filter(|step| !step.starts_with("Skipped")).collect();
            assert!(
                steps[0].starts_with("Fault") && steps[1..] == ["NOOP"],
                "{line:?} by {chunk_size}: {steps:?}"
            );
        }
    }
}
