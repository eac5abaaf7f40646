//! Tests of the client: transcripts in which the test plays the server, and arbitrary messages sent to our own server.
//!
//! Consecutive `S:` lines arrive as one piece. Consecutive `C:` lines are all that the client sends before it has to wait. `TLS`
//! is a handshake, and `LOST` the end of the connection.

use mail_model::{Domain, Host, Mailbox, MessageDsn, Notify, RecipientDsn, Returned, ReversePath, Secret, StatusCode};
use proptest::prelude::*;
use smtp_wire::Profile;
use smtp_wire::client::{Client, Config, Envelope, Failure, Login, Outcome, Step, Tls};
use smtp_wire::limits::{RECIPIENTS_SENT_MAX, REPLY_READ_BYTES_MAX, REPLY_STORED_BYTES_MAX, SEND_BUFFER_BYTES};

use crate::smtp_wire::harness::{self, Session};

fn mailbox(address: &str) -> Mailbox {
    let (local, domain) = address.rsplit_once('@').unwrap();
    Mailbox::new(local.to_owned(), Host::Domain(Domain::new(domain).unwrap())).unwrap()
}

/// Sends one message, in as many transactions as it takes.
struct TestClient {
    client: Client,
    sender: ReversePath,
    dsn: MessageDsn,
    /// The remaining recipients.
    recipients: Vec<(Mailbox, RecipientDsn)>,
    is_utf8: bool,
    pieces: Vec<Vec<u8>>,
    given: usize,
    outcomes: Vec<Outcome>,
    failure: Option<Failure>,
}

fn config(tls: Tls, login: Option<Login>) -> Config {
    let helo = Domain::new("out.test").unwrap();
    Config { helo, tls, login }
}

fn caller(tls: Tls, password: Option<&str>, recipients: &[&str]) -> TestClient {
    let login = password.map(|password| Login::Password("site".to_owned(), Secret::new(password.to_owned())));
    TestClient {
        client: Client::new(config(tls, login)),
        sender: ReversePath::Mailbox(mailbox("ann@here.test")),
        dsn: MessageDsn::default(),
        recipients: Vec::from_iter(recipients.iter().map(|to| (mailbox(to), RecipientDsn::default()))),
        is_utf8: false,
        pieces: vec![b"hi\r\n".to_vec()],
        given: 0,
        outcomes: Vec::new(),
        failure: None,
    }
}

fn client_for(recipients: &[&str]) -> TestClient {
    caller(Tls::IfOffered, None, recipients)
}

impl TestClient {
    /// The client's output until it has to wait.
    fn drain_output(&mut self) -> Vec<u8> {
        let mut output = Vec::new();
        loop {
            output.extend_from_slice(&self.client.take_output());
            match self.client.step() {
                Step::Ready if !self.recipients.is_empty() => {
                    self.given = 0;
                    self.client.begin(&Envelope {
                        sender: &self.sender,
                        dsn: &self.dsn,
                        recipients: self.recipients.iter().collect(),
                        is_utf8: self.is_utf8,
                        bytes: self.pieces.concat().len() as u64,
                    });
                }
                Step::Content => {
                    match self.pieces.get(self.given) {
                        Some(piece) => self.client.content(piece),
                        None => self.client.end_content(),
                    }
                    self.given += 1;
                }
                Step::Done(outcomes) => {
                    assert_eq!(outcomes.len(), self.recipients.len());
                    let mut outcome_iter = outcomes.iter();
                    self.recipients
                        .retain(|_| outcome_iter.next() == Some(&Outcome::TooManyRecipients));
                    self.outcomes
                        .extend(outcomes.into_iter().filter(|one| *one != Outcome::TooManyRecipients));
                }
                Step::Failed(failure) => {
                    self.failure = Some(failure);
                    return output;
                }
                Step::Ready | Step::Read(_) | Step::StartTls => return output,
            }
        }
    }

    fn with_message(mut self, message: &str) -> Self {
        self.pieces = vec![message.into()];
        self
    }

    fn play(mut self, transcript: &str) -> Self {
        let lines = Vec::from_iter(transcript.lines().map(str::trim).filter(|line| !line.is_empty()));
        for run in lines.chunk_by(|one, next| one[..2] == next[..2]) {
            let text = String::from_iter(run.iter().map(|line| format!("{}\r\n", line[2..].trim_start())));
            let output = String::from_utf8(self.drain_output()).unwrap();
            assert_eq!(output, if run[0].starts_with("C:") { &text[..] } else { "" });
            match run[0] {
                "TLS" => self.client.tls_started(),
                "LOST" => self.client.fail(Failure::Lost("lost".to_owned())),
                line if line.starts_with("S:") => self.client.receive(text.as_bytes()),
                _ => {}
            }
        }
        assert_eq!(String::from_utf8(self.drain_output()).unwrap(), "", "said at the end");
        self
    }

    /// Plays the greeting of a server with these extensions.
    fn greeted_with(self, extensions: &[&str]) -> Self {
        let offers = String::from_iter(extensions.iter().map(|name| format!("250-{name}\r\n")));
        let mut caller = self.play("S: 220 far.test\nC: EHLO out.test");
        caller
            .client
            .receive(format!("250-far.test\r\n{offers}250 HELP\r\n").as_bytes());
        caller
    }

    fn outcome_texts(&self) -> Vec<String> {
        let describe = |outcome: &Outcome| match outcome {
            Outcome::Accepted(reply) => format!("taken {reply}"),
            Outcome::Refused(reply) => format!("refused {reply}"),
            Outcome::Unfit(lack) => format!("{lack:?}"),
            Outcome::Interrupted { failure, is_in_doubt } => {
                format!("{failure}{}", if *is_in_doubt { "?" } else { "" })
            }
            Outcome::TooManyRecipients => unreachable!(),
        };
        self.outcomes.iter().map(describe).collect()
    }

    fn failure_text(&self) -> String {
        self.failure.as_ref().expect("the connection has failed").to_string()
    }
}

#[test]
fn an_old_server_gets_helo_and_one_command_at_a_time() {
    let mut caller = client_for(&["a@far.test", "b c@far.test"])
        .with_message(".one\n.\rtwo")
        .play(
            "S: 220 far.test
         C: EHLO out.test
         S: 502 what?
         C: HELO out.test
         S: 250 far.test
         C: MAIL FROM:<ann@here.test>
         S: 250
         C: RCPT TO:<a@far.test>
         S: 550-5.1.1 no such
         S: 550 5.1.1 user
         C: RCPT TO:<\"b c\"@far.test>
         S: 251 will forward
         C: DATA
         S: 354 go on
         C: ..one
         C: .. two
         C: .
         S: 250 queued",
        );
    assert_eq!(
        caller.outcome_texts(),
        ["refused 550 5.1.1 no such user", "taken 250 queued"]
    );
    assert_eq!(caller.client.quit(), b"QUIT\r\n");
}

#[test]
fn a_modern_server_gets_all_parameters_in_two_round_trips() {
    let mut caller = client_for(&["j\u{fc}rgen@b\u{fc}cher.test", "b@far.test"]).with_message("a: b\n\n.\u{e9}\r");
    caller.dsn = MessageDsn {
        returned: Some(Returned::Header),
        envelope_id: Some("a+b =\r\n".to_owned()),
    };
    let dsn = |success, original: &str| RecipientDsn {
        notify: Some(Notify {
            success,
            failure: success,
            delay: false,
        }),
        original: Some(original.to_owned()),
    };
    caller.recipients[0].1 = dsn(true, "utf-8;j\\x{FC}@a.test");
    caller.recipients[1].1 = dsn(false, "rfc822;b+x@a.test");
    let offers = ["pipelining", "SIZE 10", "8BITMIME", "SMTPUTF8", "CHUNKING", "DSN"];
    let caller = caller.greeted_with(&offers).play(
        "C: MAIL FROM:<ann@here.test> SIZE=10 BODY=8BITMIME SMTPUTF8 RET=HDRS ENVID=a+2Bb+20+3D+0D+0A
         C: RCPT TO:<j\u{fc}rgen@xn--bcher-kva.test> NOTIFY=SUCCESS,FAILURE ORCPT=utf-8;j\\x{FC}@a.test
         C: RCPT TO:<b@far.test> NOTIFY=NEVER ORCPT=rfc822;b+2Bx@a.test
         S: 250 ok
         S: 250 ok
         S: 450 4.7.1 greylisted
         C: BDAT 13 LAST
         C: a: b
         C:
         C: .\u{e9}
         S: 250 2.0.0 queued",
    );
    assert_eq!(
        caller.outcome_texts(),
        ["taken 250 2.0.0 queued", "refused 450 4.7.1 greylisted"]
    );
    assert!(caller.client.has_dsn());
}

#[test]
fn state_from_before_starttls_is_discarded() {
    let caller = client_for(&["a@far.test"]).greeted_with(&["STARTTLS", "SIZE 1"]).play(
        "C: STARTTLS
         S: 220 go ahead
         S: 250-injected
         TLS
         C: EHLO out.test
         S: 502 what?
         C: HELO out.test
         S: 250 far.test
         C: MAIL FROM:<ann@here.test>",
    );
    assert_eq!(caller.failure, None);
}

#[test]
fn without_tls_only_a_client_that_allows_clear_text_continues() {
    let refusal = "C: STARTTLS\nS: 454 no";
    client_for(&["a@far.test"])
        .greeted_with(&["STARTTLS"])
        .play(&format!("{refusal}\nC: MAIL FROM:<ann@here.test>"));
    for (tls, password) in [(Tls::Required, None), (Tls::IfOffered, Some("secret"))] {
        let strict = || caller(tls, password, &["a@far.test"]);
        let stripped = strict().greeted_with(&["AUTH PLAIN"]).play("");
        assert_eq!(stripped.failure, Some(Failure::NoTls));
        let refused = strict().greeted_with(&["AUTH PLAIN", "STARTTLS"]).play(refusal);
        assert_eq!(refused.failure_text(), "the server refuses STARTTLS: 454 no");
    }
}

#[test]
fn the_client_logs_in_with_plain_or_else_login() {
    let offered = |offer| caller(Tls::Active, Some("secret"), &[]).greeted_with(&[offer]);
    let plain = "C: AUTH PLAIN AHNpdGUAc2VjcmV0";
    assert!(
        offered("AUTH LOGIN PLAIN")
            .play(&format!("{plain}\nS: 235 ok"))
            .client
            .is_ready()
    );
    let login = "C: AUTH LOGIN\nS: 334 VXNlcm5hbWU6\nC: c2l0ZQ==\nS: 334 UGFzc3dvcmQ6\nC: c2VjcmV0\nS: 235 ok";
    assert!(offered("AUTH=LOGIN").play(login).client.is_ready());
    let refused = offered("AUTH PLAIN").play(&format!("{plain}\nS: 535 5.7.8 no"));
    assert_eq!(refused.failure_text(), "the server refuses the log-in: 535 5.7.8 no");
    assert_eq!(offered("AUTH CRAM-MD5").play("").failure, Some(Failure::NoMechanism));
}

#[test]
fn the_client_logs_in_with_a_token_by_xoauth2_only() {
    let offered = |tls, token: &str, offer| {
        let login = Login::Token("site".to_owned(), Secret::new(token.to_owned()));
        let client = Client::new(config(tls, Some(login)));
        TestClient {
            client,
            ..client_for(&[])
        }
        .greeted_with(&[offer])
    };
    let short = || offered(Tls::Active, "abc", "AUTH LOGIN XOAUTH2");
    let auth_line = "C: AUTH XOAUTH2 dXNlcj1zaXRlAWF1dGg9QmVhcmVyIGFiYwEB";
    assert!(short().play(&format!("{auth_line}\nS: 235 ok")).client.is_ready());
    let refused = short().play(&format!("{auth_line}\nS: 334 e30=\nC:\nS: 535 5.7.8 expired"));
    assert_eq!(
        refused.failure_text(),
        "the server refuses the log-in: 535 5.7.8 expired"
    );

    // A long token does not fit in the command.
    let long = offered(Tls::Active, &format!("ab{}c", "xxx".repeat(600)), "AUTH XOAUTH2");
    let response = format!("dXNlcj1zaXRlAWF1dGg9QmVhcmVyIGFi{}YwEB", "eHh4".repeat(600));
    let exchange = format!("C: AUTH XOAUTH2\nS: 334\nC: {response}\nS: 235 ok");
    assert!(long.play(&exchange).client.is_ready());

    let failure = |tls, offer| offered(tls, "abc", offer).play("").failure;
    assert_eq!(failure(Tls::Active, "AUTH PLAIN"), Some(Failure::NoTokenMechanism));
    assert_eq!(failure(Tls::IfOffered, "AUTH XOAUTH2"), Some(Failure::NoTls));
}

#[test]
fn client_detects_connection_loss_at_ehlo_and_can_start_with_helo() {
    let is_at_ehlo = |transcript| client_for(&[]).play(transcript).client.is_lost_at_ehlo();
    assert!(is_at_ehlo("S: 220 far.test\nC: EHLO out.test\nLOST"));
    assert!(!is_at_ehlo("LOST"));
    let mut slow = client_for(&[]).play("S: 220 far.test\nC: EHLO out.test").client;
    slow.fail(Failure::TimedOut);
    assert!(!slow.is_lost_at_ehlo());
    assert!(!is_at_ehlo("S: 220 far.test\nC: EHLO out.test\nS: 421 busy"));
    let client = Client::without_ehlo(config(Tls::IfOffered, None));
    let caller = TestClient {
        client,
        ..client_for(&[])
    }
    .play("S: 220 far.test\nC: HELO out.test\nS: 250 far.test");
    assert!(caller.client.is_ready());
}

#[test]
fn excess_recipients_go_into_the_next_transaction() {
    let caller = client_for(&["a@far.test", "b@far.test", "c@far.test", "d@far.test"]);
    let caller = caller.greeted_with(&["PIPELINING", "CHUNKING"]).play(
        "C: MAIL FROM:<ann@here.test>
         C: RCPT TO:<a@far.test>
         C: RCPT TO:<b@far.test>
         C: RCPT TO:<c@far.test>
         C: RCPT TO:<d@far.test>
         S: 250 ok
         S: 250 ok
         S: 552 5.2.2 full
         S: 552 too many, or full
         S: 452 4.5.3 too many
         C: BDAT 4 LAST
         C: hi
         S: 250 first
         C: MAIL FROM:<ann@here.test>
         C: RCPT TO:<c@far.test>
         C: RCPT TO:<d@far.test>
         S: 250 ok
         S: 552 too many, or full
         S: 250 ok
         C: BDAT 4 LAST
         C: hi
         S: 250 second",
    );
    let expected = [
        "taken 250 first",
        "refused 552 5.2.2 full",
        "refused 552 too many, or full",
        "taken 250 second",
    ];
    assert_eq!(caller.outcome_texts(), expected);
}

#[test]
fn sender_refusal_applies_to_all_recipients_and_an_unused_transaction_is_reset() {
    let envelope_lines = "C: MAIL FROM:<ann@here.test>\nC: RCPT TO:<a@far.test>\nC: DATA";
    let play_ending = |end: &str| {
        client_for(&["a@far.test"])
            .greeted_with(&["PIPELINING"])
            .play(&format!("{envelope_lines}\n{end}"))
    };
    let sender = play_ending("S: 451 later\nS: 503 no sender\nS: 503 no sender");
    assert_eq!(sender.outcome_texts(), ["refused 451 later"]);
    let lax = play_ending("S: 250 ok\nS: 550 unknown\nS: 354 go on\nC: .\nS: 250 ok");
    assert_eq!(lax.outcome_texts(), ["refused 550 unknown"]);
    let mut strict = play_ending("S: 250 ok\nS: 550 unknown\nS: 554 no recipient");
    strict.recipients = client_for(&["a@far.test"]).recipients;
    strict.play(&format!("C: RSET\n{envelope_lines}"));
}

#[test]
fn lost_connection_is_in_doubt_only_after_the_whole_message() {
    let envelope_lines = "C: MAIL FROM:<ann@here.test>\nC: RCPT TO:<a@far.test>\nC: RCPT TO:<b@far.test>\nC: DATA
                 S: 250 ok\nS: 550 unknown";
    let sent = "S: 250 ok\nS: 354 go on\nC: hi\nC: .";
    for (end, expected) in [
        ("LOST".to_owned(), "lost"),
        ("S: 421 busy".to_owned(), "421 busy"),
        (
            "S: 250 ok\nS: 354 go on\nS: 250 early".to_owned(),
            "the server replies out of turn: 250 early",
        ),
        (
            "S: 250 ok\nS: 250 no 354".to_owned(),
            "the server replies out of turn: 250 no 354",
        ),
        (format!("{sent}\nLOST"), "lost?"),
        (
            format!("{sent}\nS: 250-yes\nS: 550 no"),
            "the server does not speak SMTP: 550 no?",
        ),
        (format!("{sent}\nS: 421 busy"), "421 busy"),
        (format!("{sent}\nS: 250 queued\nS: 421 bye"), "taken 250 queued"),
    ] {
        let caller = client_for(&["a@far.test", "b@far.test"]).greeted_with(&["PIPELINING"]);
        let mut caller = caller.play(&format!("{envelope_lines}\n{end}"));
        assert_eq!(caller.outcome_texts(), ["refused 550 unknown", expected]);
        assert_eq!(caller.client.quit(), b"", "{end}");
    }
}

#[test]
fn a_refused_chunk_ends_the_message() {
    let mut caller = client_for(&["a@far.test"]).greeted_with(&["CHUNKING"]);
    caller.pieces = vec![vec![b'x'; SEND_BUFFER_BYTES]; 2];
    let mut caller = caller.play("C: MAIL FROM:<ann@here.test>\nS: 250 ok\nC: RCPT TO:<a@far.test>");
    caller.client.receive(b"250 ok\r\n");
    assert_eq!(caller.drain_output().len(), "BDAT 65536\r\n".len() + SEND_BUFFER_BYTES);
    assert_eq!(
        caller.play("S: 552 too large").outcome_texts(),
        ["refused 552 too large"]
    );
}

#[test]
fn message_with_unmet_requirements_is_not_sent() {
    let outcomes_of = |mut caller: TestClient, is_utf8, offers: &[&str], transcript: &str| {
        caller.is_utf8 = is_utf8;
        caller.greeted_with(offers).play(transcript).outcome_texts()
    };
    let plain = || client_for(&["a@b\u{fc}cher.test"]);
    assert_eq!(outcomes_of(plain(), false, &["SIZE 3"], ""), ["Room(3)"]);
    assert_eq!(
        outcomes_of(client_for(&["\u{fc}@far.test"]), true, &[], ""),
        ["Utf8Address"]
    );
    let envelope_lines = |body: &str| {
        format!(
            "C: MAIL FROM:<ann@here.test>{body}\nS: 250\nC: RCPT TO:<a@xn--bcher-kva.test>\nS: 250\nC: DATA\nS: 354"
        )
    };
    assert_eq!(
        outcomes_of(plain().with_message("a: \u{e9}\r\n"), true, &[], &envelope_lines("")),
        ["Utf8Header"]
    );
    let envelope_lines = envelope_lines(" BODY=8BITMIME");
    assert_eq!(
        outcomes_of(
            plain().with_message("a: \u{e9}\r\n"),
            true,
            &["8BITMIME"],
            &envelope_lines
        ),
        ["Utf8Header"]
    );
    let sent = format!("{envelope_lines}\nC: a: b\nC:\nC: \u{e9}\nC: .\nS: 250 ok");
    assert_eq!(
        outcomes_of(plain().with_message("a: b\r\n\r\n\u{e9}"), true, &["8BITMIME"], &sent),
        ["taken 250 ok"]
    );
}

#[test]
fn replies_are_bounded_and_printable() {
    let greeted = |bytes: &[u8]| {
        let mut caller = client_for(&[]);
        caller.client.receive(bytes);
        caller.play("").failure.unwrap()
    };
    assert_eq!(
        greeted(&b"220-x\r\n".repeat(REPLY_READ_BYTES_MAX)),
        Failure::EndlessReply
    );
    assert_eq!(greeted(&[b'2'; REPLY_READ_BYTES_MAX + 1]), Failure::EndlessReply);
    assert_eq!(
        greeted(b"HTTP/1.1 400\r\n"),
        Failure::Garbled("HTTP/1.1 400".to_owned())
    );
    let Failure::Refused(reply) = greeted(&[&b"554 4.7.1 \x1b[2J\r\xff"[..], &[b'x'; 999], b"\n"].concat()) else {
        panic!("the greeting is a refusal");
    };
    assert!(reply.to_string().starts_with("554 4.7.1 ?[2J??xx"));
    assert_eq!(
        (reply.to_string().len(), reply.status()),
        (REPLY_STORED_BYTES_MAX, StatusCode(5, 0, 0))
    );
}

/// Sends to our own server, with the `hidden` extensions removed from its reply. Returns the server and the client's output.
fn to_our_server(caller: &mut TestClient, hidden: &[&str]) -> (Session, Vec<u8>) {
    let mut config = harness::config(Profile::Smtp);
    config.message_bytes_max = 1 << 20;
    let (mut session, mut wire) = (Session::new(config), Vec::new());
    let mut replies = "220 n1.demo.test\r\n".to_owned();
    while !replies.is_empty() {
        caller.client.receive(
            hidden
                .iter()
                .fold(replies, |all, name| all.replace(name, "X"))
                .as_bytes(),
        );
        let output = caller.drain_output();
        replies = session.send(&output);
        wire.extend(output);
    }
    (session, wire)
}

#[test]
fn recipients_beyond_the_transaction_limit_get_the_message_once_each() {
    let addresses = Vec::from_iter((0..=2 * RECIPIENTS_SENT_MAX).map(|number| format!("u{number}@demo.test")));
    let mut caller = client_for(&Vec::from_iter(addresses.iter().map(String::as_str)));
    let (session, _) = to_our_server(&mut caller, &[]);
    let delivered_recipients = Vec::from_iter(session.delivered.into_iter().map(|message| message.recipients));
    assert!(delivered_recipients.iter().eq(addresses.chunks(RECIPIENTS_SENT_MAX)));
}

proptest! {
    #[test]
    fn message_arrives_unchanged_for_any_chunking_and_extensions(
        pieces in prop::collection::vec(
            prop_oneof![
                40 => prop::collection::vec(prop::sample::select(&b"\r\n..a\xe9"[..]), 0..6),
                1 => Just(vec![b'x'; SEND_BUFFER_BYTES]),
            ],
            0..12,
        ),
        hidden in prop::sample::subsequence(&["PIPELINING", "CHUNKING"], 0..=2),
    ) {
        let pieces = [vec![b"a: b\r\n\r\n".to_vec()], pieces].concat();
        let arrived = |pieces: Vec<Vec<u8>>, hidden: &[&str]| {
            let mut caller = client_for(&["a@demo.test"]);
            caller.pieces = pieces;
            let (mut session, wire) = to_our_server(&mut caller, hidden);
            assert!(matches!(caller.outcomes[..], [Outcome::Accepted(_)]), "{:?}", caller.outcomes);
            assert!(wire.windows(2).all(|pair| (pair[0] == b'\r') == (pair[1] == b'\n')), "a bare CR or LF");
            assert_eq!(session.delivered.len(), 1);
            session.delivered.remove(0).bytes
        };
        let (whole, cut) = (arrived(vec![pieces.concat()], &[]), arrived(pieces.clone(), &hidden));
        prop_assert_eq!(&whole, &cut);
        let text = |bytes: Vec<u8>| Vec::from_iter(bytes.into_iter().filter(|byte| !b"\r\n".contains(byte)));
        prop_assert_eq!(text(whole), text(pieces.concat()));
    }
}
