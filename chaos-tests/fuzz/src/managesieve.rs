//! Fuzzes what a ManageSieve client sends. Checks for no panic, and that results do not depend on packet boundaries.

use std::time::Instant;

use managesieve_wire::{AuthPolicy, Config, Event, Machine, Request, SaslStep, Server, Tls};

pub(crate) fn run(input: &[u8]) {
    let [kind, cut, bytes @ ..] = input else { return };
    // TLS is never on offer: what STARTTLS does with the bytes after it depends on when they arrive.
    let config = Config {
        extensions: "fileinto".to_owned(),
        notification_methods: String::new(),
        redirects_max: 4,
        tls: if kind & 1 == 0 { Tls::Absent } else { Tls::Active },
        passwords: [AuthPolicy::Offered, AuthPolicy::AfterTls][usize::from(kind >> 1 & 1)],
    };
    let login = ["AUTHENTICATE \"PLAIN\" \"AGEAYg==\"\r\n", ""][usize::from(kind >> 2 & 1)];
    let bytes = [login.as_bytes(), bytes].concat();
    assert_eq!(
        run_session(&config, &bytes, usize::from(*cut).max(1)),
        run_session(&config, &bytes, 1)
    );
}

/// Returns everything that is externally observable about one connection.
fn run_session(config: &Config, mut bytes: &[u8], packet_bytes: usize) -> (Vec<Event>, Vec<u8>) {
    let (now, mut events, mut output) = (Instant::now(), Vec::new(), Vec::new());
    let mut server = Server::new(config.clone(), now);
    server.offer_mechanisms(&["PLAIN"]);
    loop {
        let taken = server.receive(&bytes[..packet_bytes.min(bytes.len())], now);
        bytes = &bytes[taken..];
        while let Some(event) = server.next_event() {
            answer(&mut server, &event);
            events.push(event);
        }
        let written = server.take_output();
        output.extend_from_slice(&written);
        if events.last() == Some(&Event::Closed) || (taken == 0 && written.is_empty()) {
            return (events, output);
        }
    }
}

fn answer(server: &mut Server, event: &Event) {
    let answered = match event {
        Event::Sasl(SaslStep::Begin(_, None)) => server.challenge(b""),
        Event::Sasl(_) => server.log_in("ann@a.test".to_owned()),
        Event::Request(Request::Get(name)) => server.send_script(name.as_str().as_bytes()),
        Event::Request(Request::Delete(name)) => server.refuse(None, name.as_str()),
        Event::Request(_) => server.done(),
        Event::StartTls | Event::Closed => Ok(()),
    };
    answered.expect("the question is pending");
}
