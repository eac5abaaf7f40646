//! CAPA, and the commands of the AUTHORIZATION state (RFC 1939 4, RFC 2595 4, RFC 5034).

use line_wire::{Response, SaslStep, WrongAnswer};
use mail_model::{PlainCredentials, Secret};

use super::{Question, Server, State};
use crate::config::{AuthPolicy, Tls};
use crate::event::Event;
use crate::status;

impl Server {
    pub(super) fn handle_capa(&mut self) {
        let sasl = format!("SASL {}", self.lines.mechanisms.join(" "));
        let mut lines = vec![
            status::CAPABILITIES,
            "TOP",
            "UIDL",
            "RESP-CODES",
            "AUTH-RESP-CODE",
            "PIPELINING",
            "EXPIRE NEVER",
        ];
        if self.config.passwords.is_offered(self.config.tls) {
            lines.push("USER");
            lines.extend((!self.lines.mechanisms.is_empty()).then_some(sasl.as_str()));
        }
        if self.config.tls == Tls::Offered && matches!(self.state, State::Authorization(_)) {
            lines.push("STLS");
        }
        lines.push(".");
        lines.into_iter().for_each(|line| self.write_line(line));
    }

    pub(super) fn handle_user(&mut self, name: String) {
        if self.reject_if_login_disallowed() {
            return;
        }
        // The reply is the same for any name, so it does not reveal which accounts exist.
        self.state = State::Authorization(Some(name));
        self.write_line(status::SEND_PASSWORD);
    }

    pub(super) fn handle_pass(&mut self, password: Secret) {
        if self.reject_if_login_disallowed() {
            return;
        }
        let name = match &mut self.state {
            State::Authorization(name) => name.take(),
            State::Transaction(_) => None,
        };
        match name {
            Some(authcid) => {
                let authzid = String::new();
                let credentials = PlainCredentials {
                    authzid,
                    authcid,
                    password,
                };
                self.lines.ask(Question::Auth, Event::Auth(credentials));
            }
            None => self.reply_error(status::USER_FIRST),
        }
    }

    pub(super) fn handle_auth(&mut self, mechanism: &str, initial_response: Option<Response>) {
        if self.reject_if_login_disallowed() {
            return;
        }
        self.state = State::Authorization(None);
        let Some(mechanism) = self.lines.mechanism(mechanism) else {
            return self.reply_error(&status::unknown_mechanism(self.lines.mechanisms));
        };
        let step = SaslStep::Begin(mechanism, initial_response);
        self.lines.ask(Question::Auth, Event::Sasl(step));
    }

    pub(super) fn take_auth_question(&mut self) -> Result<(), WrongAnswer> {
        let question = self.lines.question.take_if(|pending| matches!(pending, Question::Auth));
        question.map(drop).ok_or(WrongAnswer)
    }

    /// Replies with an error and returns true if login is not allowed now.
    fn reject_if_login_disallowed(&mut self) -> bool {
        let refusal = match (&self.state, self.config.tls) {
            (State::Transaction(_), _) => status::LOGGED_IN,
            _ if self.config.passwords.is_offered(self.config.tls) => return false,
            (_, Tls::Offered) if self.config.passwords == AuthPolicy::AfterTls => status::TLS_FIRST,
            _ => status::PASSWORDS_ABSENT,
        };
        self.reply_error(refusal);
        true
    }

    pub(super) fn handle_stls(&mut self) {
        match (&self.state, self.config.tls) {
            (State::Transaction(_), _) => self.reply_error(status::LOGGED_IN),
            (_, Tls::Absent) => self.reply_error(status::TLS_ABSENT),
            (_, Tls::Active) => self.reply_error(status::TLS_ACTIVE),
            (_, Tls::Offered) => self.lines.ask(Question::StartTls, Event::StartTls),
        }
    }

    pub(super) fn await_handshake(&mut self) {
        self.write_line(status::BEGIN_TLS);
        self.lines.await_handshake();
    }
}
