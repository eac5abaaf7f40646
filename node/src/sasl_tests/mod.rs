//! Tests that run the same SASL exchanges over IMAP, POP3 and submission.

mod app_passwords;
mod scram;
mod tokens;

use aws_lc_rs::{digest, hmac, pbkdf2};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_directory::{DirectoryCommand, LoginRecord, Read};
use net::peer::Peer;
use node_testing::TestServices;
use node_testing::transcript::{Client, TestTls, pair};
use smtp_wire::Profile;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Protocol {
    Imap,
    Pop3,
    Smtp,
}

const SCRAM: &str = "SCRAM-SHA-256";
const SCRAM_PLUS: &str = "SCRAM-SHA-256-PLUS";
const PROTOCOLS: [Protocol; 3] = [Protocol::Imap, Protocol::Pop3, Protocol::Smtp];

impl Protocol {
    /// Selects this protocol's text from the texts for IMAP, POP3 and SMTP.
    fn pick(self, texts: [&str; 3]) -> &str {
        texts[self as usize]
    }
}

/// A test client. Its methods return `OK`, or `+` followed by a decoded challenge, or the rejection line.
struct SaslClient {
    protocol: Protocol,
    client: Client,
}

impl SaslClient {
    /// Connects from a network that may send passwords in cleartext.
    async fn open(protocol: Protocol, services: &TestServices) -> Self {
        let mut session = Self::greeted(protocol, services, Peer::Local, None).await;
        session.offered_mechanisms().await;
        session
    }

    /// Connects from an untrusted network. The client can start TLS.
    async fn open_untrusted(protocol: Protocol, services: &TestServices, tls: &TestTls) -> Self {
        Self::greeted(protocol, services, Peer::Ip([192, 0, 2, 7].into()), Some(tls)).await
    }

    async fn greeted(protocol: Protocol, services: &TestServices, peer: Peer, tls: Option<&TestTls>) -> Self {
        let ((mut client, connection), servers) = (pair(peer, tls), crate::testing::mail_servers(services));
        match protocol {
            Protocol::Imap => tokio::spawn(imap_server::serve(connection, servers.imap)),
            Protocol::Pop3 => tokio::spawn(pop3_server::serve(connection, servers.pop3)),
            Protocol::Smtp => tokio::spawn(smtp_server::serve(connection, servers.smtp, Profile::Submission)),
        };
        client.run("S# 1").await;
        Self { protocol, client }
    }

    /// Starts TLS. Also returns the `tls-exporter` value and the server's certificate.
    async fn start_tls(mut self, tls: &TestTls) -> (Self, [u8; 32], Vec<u8>) {
        let protocol = self.protocol;
        self.client.ask(protocol.pick(["a STARTTLS", "STLS", "STARTTLS"])).await;
        let (client, exporter, certificate) = self.client.start_tls_with_bindings(tls).await;
        (Self { protocol, client }, exporter, certificate)
    }

    /// Returns the SASL mechanisms that the server lists among its capabilities.
    async fn offered_mechanisms(&mut self) -> String {
        let mut line = self
            .client
            .ask(self.protocol.pick(["a CAPABILITY", "CAPA", "EHLO a"]))
            .await;
        let mut names = Vec::new();
        loop {
            let listed = line.strip_prefix("SASL ").or(line.strip_prefix("250 AUTH "));
            let listed = listed
                .into_iter()
                .chain(line.split(' ').filter_map(|word| word.strip_prefix("AUTH=")));
            names.extend(listed.map(str::to_owned));
            if line.starts_with(self.protocol.pick(["a OK", ".", "250 "])) {
                return names.join(" ");
            }
            line = self.client.line().await.expect("the list goes on");
        }
    }

    async fn begin(&mut self, mechanism: &str, initial: Option<&str>) -> String {
        let verb = self.protocol.pick(["a AUTHENTICATE", "AUTH", "AUTH"]);
        let initial = initial.map(|initial| format!(" {}", STANDARD.encode(initial)));
        self.line(&format!("{verb} {mechanism}{}", initial.unwrap_or_default()))
            .await
    }

    async fn respond(&mut self, response: &str) -> String {
        self.line(&STANDARD.encode(response)).await
    }

    async fn line(&mut self, line: &str) -> String {
        let reply = self.client.ask(line).await;
        match reply.strip_prefix(self.protocol.pick(["+ ", "+ ", "334 "])) {
            Some(challenge) => format!("+{}", String::from_utf8(STANDARD.decode(challenge).unwrap()).unwrap()),
            None if reply.starts_with(self.protocol.pick(["a OK", "+OK", "235 "])) => "OK".to_owned(),
            None => reply,
        }
    }

    async fn plain(&mut self, name: &str, password: &str) -> String {
        self.begin("PLAIN", Some(&format!("\0{name}\0{password}"))).await
    }

    async fn scram(&mut self, name: &str, password: &str) -> String {
        self.scram_with("n,,", &[], name, password).await
    }

    /// Runs a complete SCRAM exchange. `binding` is the channel binding data as the client sees it.
    async fn scram_with(&mut self, header: &str, binding: &[u8], name: &str, password: &str) -> String {
        match self.prove(header, binding, name, password).await {
            Ok(()) => self.respond("").await,
            Err(refusal) => refusal,
        }
    }

    /// Runs the exchange up to the server's signature, and asserts that the signature is correct (RFC 5802 section 3).
    async fn prove(&mut self, header: &str, binding: &[u8], name: &str, password: &str) -> Result<(), String> {
        let mechanism = if binding.is_empty() { SCRAM } else { SCRAM_PLUS };
        let client_first_bare = format!("n={name},r=ours");
        let reply = self
            .begin(mechanism, Some(&format!("{header}{client_first_bare}")))
            .await;
        let server_first = reply.strip_prefix('+').ok_or_else(|| reply.clone())?;
        let values = Vec::from_iter(server_first.split(',').map(|attribute| &attribute[2..]));
        let (salt, rounds, mut salted) = (STANDARD.decode(values[1]).unwrap(), values[2].parse().unwrap(), [0; 32]);
        pbkdf2::derive(
            pbkdf2::PBKDF2_HMAC_SHA256,
            rounds,
            &salt,
            password.as_bytes(),
            &mut salted,
        );
        let client_final = format!(
            "c={},r={}",
            STANDARD.encode([header.as_bytes(), binding].concat()),
            values[0]
        );
        let (message, client_key) = (
            format!("{client_first_bare},{server_first},{client_final}"),
            sign(&salted, "Client Key"),
        );
        let mask = sign(digest::digest(&digest::SHA256, &client_key).as_ref(), &message);
        let proof = Vec::from_iter(client_key.iter().zip(mask).map(|(key, mask)| key ^ mask));
        let reply = self
            .respond(&format!("{client_final},p={}", STANDARD.encode(proof)))
            .await;
        let signature = reply.strip_prefix("+v=").ok_or_else(|| reply.clone())?;
        assert_eq!(signature, STANDARD.encode(sign(&sign(&salted, "Server Key"), &message)));
        Ok(())
    }

    /// Ends the session and waits for the reply. POP3 releases the maildrop before it replies.
    async fn quit(mut self) {
        self.client.ask(self.protocol.pick(["a LOGOUT", "QUIT", "QUIT"])).await;
    }

    /// Returns the permanent login failure reply with this text.
    fn denial(&self, text: &str) -> String {
        let code = ["a NO [AUTHENTICATIONFAILED]", "-ERR [AUTH]", "535 5.7.8"];
        format!("{} {text}", self.protocol.pick(code))
    }
}

const WRONG_CREDENTIALS: &str = "name or password is wrong";

fn sign(key: &[u8], message: &str) -> Vec<u8> {
    let key = hmac::Key::new(hmac::HMAC_SHA256, key);
    hmac::sign(&key, message.as_bytes()).as_ref().to_vec()
}

async fn login_record_of(services: &TestServices, name: &str) -> LoginRecord {
    let record = services.directory.login_record(name, Read::Fresh).await;
    record.expect("the directory responds").expect("an account")
}

async fn change(services: &TestServices, command: impl Into<DirectoryCommand>) {
    services
        .directory
        .change(command)
        .await
        .expect("the change is accepted");
}
