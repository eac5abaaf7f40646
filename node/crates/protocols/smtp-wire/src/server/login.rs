//! The AUTH exchange (RFC 4954 4).

use line_wire::{SaslStep, WrongAnswer};

use super::{Question, Server};
use crate::command::AuthCommand;
use crate::config::AuthPolicy;
use crate::event::Event;
use crate::replies;
use crate::reply::Reply;

impl Server {
    pub(super) fn handle_auth(&mut self, auth: AuthCommand) {
        if !self.config.auth.is_offered(self.config.tls) {
            let reply = match self.config.auth {
                AuthPolicy::AfterTls => replies::auth_requires_tls(),
                AuthPolicy::Offered | AuthPolicy::Hidden => replies::auth_absent(),
            };
            return self.reply_with_error(&reply);
        }
        if self.hello.is_none() {
            return self.reply_with_error(&replies::hello_required());
        }
        if self.is_authenticated || self.transaction.is_some() {
            return self.reply_with_error(&replies::auth_misplaced());
        }
        let Some(mechanism) = self.lines.mechanism(&auth.mechanism) else {
            return self.reply_with_error(&replies::unknown_mechanism(self.lines.mechanisms));
        };
        let step = SaslStep::Begin(mechanism, auth.initial_response);
        self.lines.ask(Question::Auth, Event::Auth(step));
    }

    pub(super) fn take_auth_question(&mut self) -> Result<(), WrongAnswer> {
        let question = self.lines.question.take_if(|pending| matches!(pending, Question::Auth));
        question.map(drop).ok_or(WrongAnswer)
    }

    pub(super) fn log_in(&mut self) {
        self.is_authenticated = true;
        self.write_reply(&replies::authenticated());
    }

    pub(super) fn refuse_login(&mut self, reply: &Reply) {
        self.write_reply(reply);
        self.lines.count_auth_failure();
    }
}
