//! From the greeting to a connection that takes mail: EHLO or HELO, STARTTLS (RFC 3207), AUTH (RFC 4954).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::extensions::Extensions;
use super::{Client, Due, Failure, Phase, Reply, Tls};

/// What a reply answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Command {
    Connect,
    Ehlo,
    Helo,
    StartTls,
    AuthLogin,
    User,
    /// The line that has the password.
    Password,
}

impl Client {
    /// TLS has been negotiated: the client begins anew.
    ///
    /// # Panics
    /// Unless the step is [`StartTls`](super::Step::StartTls).
    pub fn tls_started(&mut self) {
        assert!(matches!(self.phase, Phase::Handshake), "nobody has asked for TLS");
        (self.phase, self.config.tls) = (Phase::Opening, Tls::Active);
        self.extensions = Extensions::default();
        self.greet("EHLO", Command::Ehlo);
    }

    pub(super) fn open_on(&mut self, command: Command, reply: Reply) {
        match (command, reply.code(), &self.config.login) {
            (Command::Connect, 220, _) => self.greet("EHLO", Command::Ehlo),
            (Command::Ehlo, 250, _) => {
                self.extensions = Extensions::of(&reply);
                self.secure();
            }
            // RFC 5321 3.2.
            (Command::Ehlo, 500.., _) => self.greet("HELO", Command::Helo),
            (Command::Helo, 250, _) => self.secure(),
            (Command::Connect | Command::Ehlo | Command::Helo, ..) => self.fail(Failure::Refused(reply)),
            (Command::StartTls, 220, _) => self.phase = Phase::Handshake,
            (Command::StartTls, ..) => self.log_in(Some(reply)),
            (Command::AuthLogin, 334, Some((user, _))) => self.ask(&STANDARD.encode(user), Command::User),
            (Command::User, 334, Some((_, password))) => {
                self.ask(&STANDARD.encode(password.expose()), Command::Password);
            }
            (Command::Password, 235, _) => self.phase = Phase::Ready,
            (Command::AuthLogin | Command::User | Command::Password, ..) => self.fail(Failure::LogIn(reply)),
        }
    }

    fn greet(&mut self, verb: &str, command: Command) {
        self.ask(&format!("{verb} {}", self.config.helo), command);
    }

    fn ask(&mut self, line: &str, command: Command) {
        self.say(line, Due::Opening(command));
    }

    fn secure(&mut self) {
        if self.extensions.starttls && matches!(self.config.tls, Tls::IfOffered | Tls::Required) {
            self.ask("STARTTLS", Command::StartTls);
        } else {
            self.log_in(None);
        }
    }

    /// Goes on once the connection has all the TLS that it will get. `refusal` is the server's no to STARTTLS.
    fn log_in(&mut self, refusal: Option<Reply>) {
        match (self.config.tls, &self.config.login) {
            (Tls::Required, _) | (Tls::Never | Tls::IfOffered, Some(_)) => {
                self.fail(refusal.map_or(Failure::NoTls, Failure::TlsRefused));
            }
            (_, None) => self.phase = Phase::Ready,
            (Tls::Active, Some((user, password))) if self.extensions.auth_plain => {
                let response = STANDARD.encode(format!("\0{user}\0{}", password.expose()));
                self.ask(&format!("AUTH PLAIN {response}"), Command::Password);
            }
            (Tls::Active, Some(_)) if self.extensions.auth_login => self.ask("AUTH LOGIN", Command::AuthLogin),
            (Tls::Active, Some(_)) => self.fail(Failure::NoMechanism),
        }
    }
}
