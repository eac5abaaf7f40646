//! Connection setup, from the greeting until mail can be sent: EHLO or HELO, STARTTLS (RFC 3207), AUTH (RFC 4954).

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use mail_model::Secret;

use super::extensions::Extensions;
use super::{Client, Failure, Login, PendingCommand, Phase, Reply, Tls};
use crate::limits::AUTH_SENT_BYTES_MAX;

/// The command that a reply belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Command {
    Connect,
    Ehlo,
    Helo,
    StartTls,
    AuthLogin,
    User,
    /// The line that carries the password.
    Password,
    /// `AUTH XOAUTH2` without the token.
    AuthToken,
    /// The line that carries the token.
    Token,
    /// The empty line that a server expects after it has explained why it rejects a token.
    TokenRefused,
}

impl Client {
    /// Call when the TLS handshake is complete. The client starts over with EHLO.
    ///
    /// # Panics
    /// Panics unless the step is [`StartTls`](super::Step::StartTls).
    pub fn tls_started(&mut self) {
        assert!(matches!(self.phase, Phase::Handshake), "no TLS handshake is pending");
        (self.phase, self.config.tls) = (Phase::Opening, Tls::Active);
        self.extensions = Extensions::default();
        self.greet("EHLO", Command::Ehlo);
    }

    pub(super) fn handle_opening_reply(&mut self, command: Command, reply: Reply) {
        match (command, reply.code(), &self.config.login) {
            (Command::Connect, 220, _) if self.skips_ehlo => self.greet("HELO", Command::Helo),
            (Command::Connect, 220, _) => self.greet("EHLO", Command::Ehlo),
            (Command::Ehlo, 250, _) => {
                self.extensions = Extensions::from_reply(&reply);
                self.start_tls_or_log_in();
            }
            // RFC 5321 3.2.
            (Command::Ehlo, 500.., _) => self.greet("HELO", Command::Helo),
            (Command::Helo, 250, _) => self.start_tls_or_log_in(),
            (Command::Connect | Command::Ehlo | Command::Helo, ..) => self.fail(Failure::Refused(reply)),
            (Command::StartTls, 220, _) => self.phase = Phase::Handshake,
            (Command::StartTls, ..) => self.log_in(Some(reply)),
            (Command::AuthLogin, 334, Some(Login::Password(user, _))) => {
                self.send_opening_command(&STANDARD.encode(user), Command::User)
            }
            (Command::User, 334, Some(Login::Password(_, password))) => {
                self.send_opening_command(&STANDARD.encode(password.expose()), Command::Password);
            }
            (Command::AuthToken, 334, Some(Login::Token(user, token))) => {
                self.send_opening_command(&xoauth2(user, token), Command::Token)
            }
            (Command::Token, 334, _) => self.send_opening_command("", Command::TokenRefused),
            (Command::Password | Command::Token, 235, _) => self.phase = Phase::Ready,
            (
                Command::AuthLogin
                | Command::User
                | Command::Password
                | Command::AuthToken
                | Command::Token
                | Command::TokenRefused,
                ..,
            ) => self.fail(Failure::LogIn(reply)),
        }
    }

    fn greet(&mut self, verb: &str, command: Command) {
        self.send_opening_command(&format!("{verb} {}", self.config.helo), command);
    }

    fn send_opening_command(&mut self, line: &str, command: Command) {
        self.write_command(line, PendingCommand::Opening(command));
    }

    fn start_tls_or_log_in(&mut self) {
        if self.extensions.starttls && matches!(self.config.tls, Tls::IfOffered | Tls::Required) {
            self.send_opening_command("STARTTLS", Command::StartTls);
        } else {
            self.log_in(None);
        }
    }

    /// Continues once TLS is established or ruled out. `refusal` is the server's negative reply to STARTTLS.
    fn log_in(&mut self, refusal: Option<Reply>) {
        match (self.config.tls, &self.config.login) {
            (Tls::Required, _) | (Tls::Never | Tls::IfOffered, Some(_)) => {
                self.fail(refusal.map_or(Failure::NoTls, Failure::TlsRefused));
            }
            (_, None) => self.phase = Phase::Ready,
            (Tls::Active, Some(Login::Token(user, token))) if self.extensions.auth_xoauth2 => {
                let line = format!("AUTH XOAUTH2 {}", xoauth2(user, token));
                if line.len() + "\r\n".len() <= AUTH_SENT_BYTES_MAX {
                    self.send_opening_command(&line, Command::Token)
                } else {
                    self.send_opening_command("AUTH XOAUTH2", Command::AuthToken)
                }
            }
            (Tls::Active, Some(Login::Token(..))) => self.fail(Failure::NoTokenMechanism),
            (Tls::Active, Some(Login::Password(user, password))) if self.extensions.auth_plain => {
                let response = STANDARD.encode(format!("\0{user}\0{}", password.expose()));
                self.send_opening_command(&format!("AUTH PLAIN {response}"), Command::Password);
            }
            (Tls::Active, Some(_)) if self.extensions.auth_login => {
                self.send_opening_command("AUTH LOGIN", Command::AuthLogin)
            }
            (Tls::Active, Some(_)) => self.fail(Failure::NoMechanism),
        }
    }
}

fn xoauth2(user: &str, token: &Secret) -> String {
    STANDARD.encode(format!("user={user}\x01auth=Bearer {}\x01\x01", token.expose()))
}
