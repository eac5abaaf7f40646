//! Fuzzes the SMTP client with arbitrary server replies and message contents. Checks for no panic, one outcome for each
//! recipient, no bare CR or LF, and no plaintext where TLS is required.

use mail_model::{Domain, Host, Mailbox, MessageDsn, RecipientDsn, ReversePath, Secret};
use smtp_wire::client::{Client, Config, Envelope, Failure, Login, Outcome, Step, Tls};

// A file that `service_text` includes looks for its limits here.
pub(crate) use crate::service_text::limits;

pub(crate) fn run(input: &[u8]) {
    let [kind, bytes @ ..] = input else { return };
    let tls = [Tls::Never, Tls::IfOffered, Tls::Required, Tls::Active][usize::from(kind % 4)];
    let domain = Domain::new("far.test").unwrap();
    let login = if kind & 16 == 0 { Login::Password } else { Login::Token };
    let mut client = Client::new(Config {
        helo: domain.clone(),
        tls,
        login: (kind & 4 != 0).then(|| login("site".to_owned(), Secret::new("secret".to_owned()))),
    });
    let recipients = ["a", "b", "\u{fc}"].map(|local| {
        let mailbox = Mailbox::new(local.to_owned(), Host::Domain(domain.clone()));
        (mailbox.unwrap(), RecipientDsn::default())
    });
    let envelope = Envelope {
        sender: &ReversePath::Null,
        dsn: &MessageDsn::default(),
        recipients: recipients.iter().collect(),
        is_utf8: kind & 8 != 0,
        bytes: 100,
    };
    // A NUL ends a packet. An empty packet ends the message.
    let mut packets = bytes.split(|byte| *byte == 0);
    let (mut has_tls, mut is_complete, mut transactions) = (tls == Tls::Active, false, 0);
    let mut wire = Vec::new();
    loop {
        let said = client.take_output();
        assert!(has_tls || !said.starts_with(b"AUTH ") || transactions > 0);
        wire.extend_from_slice(&said);
        match client.step() {
            Step::Read(_) => match packets.next() {
                Some(packet) => client.receive(packet),
                None => client.fail(Failure::Lost("closed".to_owned())),
            },
            Step::StartTls => {
                has_tls = true;
                client.tls_started();
            }
            Step::Ready if transactions < 3 => {
                assert!(has_tls || (tls != Tls::Required && kind & 4 == 0));
                (is_complete, transactions) = (false, transactions + 1);
                client.begin(&envelope);
            }
            Step::Content => match packets.next().filter(|packet| !packet.is_empty()) {
                Some(packet) => client.content(packet),
                None => {
                    is_complete = true;
                    client.end_content();
                }
            },
            Step::Done(outcomes) => {
                assert_eq!(outcomes.len(), recipients.len());
                assert!(is_complete || !outcomes.iter().any(|one| matches!(one, Outcome::Accepted(_))));
                assert!(outcomes.iter().any(|one| *one != Outcome::TooManyRecipients));
            }
            Step::Ready | Step::Failed(_) => break,
        }
    }
    assert!(wire.windows(2).all(|pair| (pair[0] == b'\r') == (pair[1] == b'\n')));
}
