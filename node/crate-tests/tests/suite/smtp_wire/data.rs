//! DATA: what ends it, what is refused within it, and that nothing is smuggled through it.

use smtp_wire::{Fault, Profile};

use crate::smtp_wire::harness::{Session, config, play};

const ENVELOPE: &[u8] = b"HELO a\r\nMAIL FROM:<a@b.example>\r\nRCPT TO:<user1@demo.test>\r\nDATA\r\n";

fn in_data() -> Session {
    let mut session = Session::new(config(Profile::Smtp));
    let output = session.send(ENVELOPE);
    assert!(output.contains("\r\n354 "), "{output}");
    session
}

#[test]
fn no_false_end_of_data_lets_a_second_message_through() {
    for false_end in [
        "\n.\n",
        "\r\n.\n",
        "\n.\r\n",
        "\r.\r",
        "\r.\r\n",
        "\r\n\0.\r\n",
        "\r\n.\0\r\n",
        "\r\n.\r\r\n",
        "\n\n.\r\n",
        "\r\n.\r.\r\n",
        "\r\r\n.\r",
    ] {
        let mut session = in_data();
        let smuggled = format!(
            "Subject: first\r\n\r\nbody{false_end}MAIL FROM:<evil@b.example>\r\nRCPT TO:<user2@demo.test>\r\nDATA\r\n\
             second\r\n.\r\nNOOP\r\n"
        );
        let output = session.send(smuggled.as_bytes());
        let replies: Vec<&str> = output.lines().collect();
        assert_eq!(replies.len(), 2, "{false_end:?}: {output}");
        assert_eq!(replies[1], "250 2.0.0 ok");
        // A bare CR or LF is repaired, and everything stays one message.
        let is_accepted = !false_end.contains('\0');
        assert!(
            replies[0].starts_with(if is_accepted { "250 " } else { "550 5.6.0 " }),
            "{false_end:?}: {output}"
        );
        assert_eq!(session.faults.len(), usize::from(!is_accepted), "{false_end:?}");
        let delivered_messages = session
            .delivered
            .iter()
            .map(|message| String::from_utf8_lossy(&message.bytes));
        let delivered_messages: Vec<_> = delivered_messages
            .map(|text| text.contains("MAIL FROM:<evil") && text.ends_with("second\r\n"))
            .collect();
        assert_eq!(
            delivered_messages,
            vec![true; usize::from(is_accepted)],
            "{false_end:?}"
        );
    }
}

#[test]
fn refusal_names_the_nul_byte() {
    let mut session = in_data();
    assert_eq!(
        session.send(b"a\0b\r\n.\r\n"),
        "550 5.6.0 the message has a NUL byte\r\n"
    );
    assert_eq!(session.faults, [Fault::Nul]);
    assert_eq!(session.delivered, []);
}

#[test]
fn oversized_message_is_discarded_and_refused() {
    let mut session = in_data();
    let message = "x".repeat(60) + "\r\n";
    assert_eq!(session.send(message.repeat(40).as_bytes()), "");
    assert_eq!(session.faults, [Fault::TooLarge]);
    let output = session.send(b".\r\nMAIL FROM:<>\r\n");
    assert_eq!(
        output,
        "552 5.3.4 the message is larger than this server takes\r\n250 2.1.0 sender ok\r\n"
    );
}

#[test]
fn message_at_the_size_limit_is_accepted() {
    let mut session = in_data();
    session.send(format!("\r\n{}\r\n.\r\n", "x".repeat(1_996)).as_bytes());
    let facts = session.delivered[0].facts;
    assert_eq!((facts.bytes, facts.long_lines), (2_000, 1));
}

#[test]
fn stuffed_dots_do_not_count_towards_the_size() {
    let mut session = in_data();
    session.send(format!("\r\n{}.\r\n", "..\r\n".repeat(600)).as_bytes());
    assert_eq!(session.delivered[0].facts.bytes, 1_802);
}

#[test]
fn a_message_in_a_loop_is_refused() {
    let mut large_config = config(Profile::Smtp);
    large_config.message_bytes_max = 1 << 20;
    for (fields, is_accepted) in [(100, true), (101, false)] {
        let mut session = Session::new(large_config.clone());
        session.send(ENVELOPE);
        let header = "Received: by a\r\n".repeat(fields);
        let output = session.send(format!("{header}\r\nReceived: quoted\r\n.\r\n").as_bytes());
        assert_eq!(output.starts_with("250 "), is_accepted, "{output}");
        assert_eq!(output.starts_with("554 5.4.6 "), !is_accepted, "{output}");
    }
}

#[test]
fn a_session_that_cannot_store_refuses_before_the_data() {
    let mut session = Session::new(config(Profile::Smtp));
    session.can_store = false;
    let output = session.send(ENVELOPE);
    assert!(
        output.ends_with("\r\n451 4.3.0 not stored for now, try later\r\n"),
        "{output}"
    );
    session.can_store = true;
    assert!(session.send(b"DATA\r\n").starts_with("354 "));
}

#[test]
fn a_message_streams_through_in_pieces() {
    let mut large_config = config(Profile::Smtp);
    large_config.message_bytes_max = 8 << 20;
    let mut session = Session::new(large_config);
    session.send(ENVELOPE);
    let message = "\r\n".to_owned() + &("x".repeat(70) + "\r\n").repeat(50_000);
    session.send(message.as_bytes());
    assert!(session.chunks > 40);
    session.send(b".\r\n");
    assert_eq!(session.delivered[0].bytes, message.as_bytes());
}

#[test]
fn rset_inside_the_data_is_data() {
    let session = play(
        config(Profile::Smtp),
        "C: HELO a
         S: 250 ...
         C: MAIL FROM:<a@b.example>
         S: 250 ...
         C: RCPT TO:<user1@demo.test>
         S: 250 ...
         C: DATA
         S: 354 ...
         C: RSET
         C: .
         S: 250 ...
         C: RSET
         S: 250 2.0.0 ok",
    );
    assert_eq!(session.delivered[0].bytes, b"\r\nRSET\r\n");
    assert_eq!(session.resets, 0);
}
