//! Executes each command according to the connection state (RFC 5321 4.1.4).

use mail_model::{ForwardPath, MessageDsn, RecipientDsn};

use super::{Question, Server, Transaction};
use crate::command::{BadCommand, Command, Hello, HelloVerb, MailRequest};
use crate::config::{Profile, Tls};
use crate::event::{CloseReason, Event};
use crate::limits::{RECIPIENTS_MAX, TRANSACTIONS_MAX};
use crate::replies;

impl Server {
    pub(super) fn handle_command(&mut self, line: &[u8]) {
        let command = match Command::read(line) {
            Ok(command) => command,
            Err(fault) => return self.handle_bad_command(fault),
        };
        match command {
            Command::Hello(hello) => self.handle_hello(hello),
            Command::Mail(request) => self.handle_mail(request),
            Command::Rcpt {
                recipient,
                dsn,
                needs_utf8,
            } => self.handle_rcpt(recipient, dsn, needs_utf8),
            Command::Data => self.handle_data(),
            Command::Bdat { bytes, is_last } => self.handle_bdat(bytes, is_last),
            Command::Reset => {
                self.drop_transaction();
                self.write_reply(&replies::ok());
                self.count_junk_command();
            }
            Command::Quit => {
                self.write_reply(&replies::goodbye(&self.config.host));
                self.lines.close(Event::Quit);
            }
            Command::StartTls => self.handle_starttls(),
            Command::Auth(auth) => self.handle_auth(auth),
            Command::Expand => self.reply_with_error(&replies::no_expansion()),
            Command::Noop | Command::Verify | Command::Help => {
                self.write_reply(&match command {
                    Command::Verify => replies::not_verified(),
                    Command::Help => replies::help(),
                    _ => replies::ok(),
                });
                self.count_junk_command();
            }
        }
    }

    fn handle_bad_command(&mut self, fault: BadCommand) {
        match fault {
            BadCommand::OtherProtocol => self.close(&fault.reply(), CloseReason::OtherProtocol),
            BadCommand::Bdat => self.close(&fault.reply(), CloseReason::BadChunkSize),
            BadCommand::Unknown => {
                self.reply_with_error(&fault.reply());
                self.lines.count_unknown_command();
            }
            _ => self.reply_with_error(&fault.reply()),
        }
    }

    fn handle_hello(&mut self, hello: Hello) {
        let is_lmtp = self.config.profile == Profile::Lmtp;
        if is_lmtp != (hello.verb == HelloVerb::Lhlo) {
            let expected = if is_lmtp { "LHLO" } else { "EHLO" };
            return self.reply_with_error(&replies::wrong_hello(expected));
        }
        self.drop_transaction();
        let capabilities = match hello.verb {
            HelloVerb::Helo => Vec::new(),
            HelloVerb::Ehlo | HelloVerb::Lhlo => self.capabilities(),
        };
        self.write_reply(&replies::hello(&self.config.host, &hello.name, &capabilities));
        self.hello = Some(hello.clone());
        self.lines.events.push_back(Event::Hello(hello));
        self.count_junk_command();
    }

    fn capabilities(&self) -> Vec<String> {
        let mut capabilities = vec![
            "PIPELINING".to_owned(),
            format!("SIZE {}", self.config.message_bytes_max),
            "8BITMIME".to_owned(),
            "SMTPUTF8".to_owned(),
            "CHUNKING".to_owned(),
            "ENHANCEDSTATUSCODES".to_owned(),
        ];
        if self.offers_dsn {
            capabilities.push("DSN".to_owned());
        }
        if self.config.tls == Tls::Offered {
            capabilities.push("STARTTLS".to_owned());
        }
        let mechanisms = self.lines.mechanisms;
        if self.config.auth.is_offered(self.config.tls) && !self.is_authenticated && !mechanisms.is_empty() {
            capabilities.push(format!("AUTH {}", mechanisms.join(" ")));
        }
        capabilities
    }

    fn handle_mail(&mut self, request: MailRequest) {
        if !self.offers_dsn && request.dsn != MessageDsn::default() {
            return self.reply_with_error(&replies::unknown_parameter());
        }
        if self.hello.is_none() {
            return self.reply_with_error(&replies::hello_required());
        }
        if self.config.profile == Profile::Submission && !self.is_authenticated {
            return self.reply_with_error(&replies::auth_required());
        }
        if self.transaction.is_some() {
            return self.reply_with_error(&replies::nested_mail());
        }
        if request
            .declared_bytes
            .is_some_and(|bytes| bytes > self.config.message_bytes_max)
        {
            return self.write_reply(&replies::too_large());
        }
        if self.counters.transactions >= TRANSACTIONS_MAX {
            return self.close(&replies::too_many_transactions(), CloseReason::TooManyTransactions);
        }
        self.counters.transactions += 1;
        self.is_utf8 = request.is_utf8;
        self.lines.ask(Question::Mail, Event::Mail(request));
    }

    pub(super) fn begin_transaction(&mut self) {
        self.transaction = Some(Transaction::default());
        self.write_reply(&replies::sender_ok());
    }

    fn handle_rcpt(&mut self, recipient: ForwardPath, dsn: RecipientDsn, needs_utf8: bool) {
        if !self.offers_dsn && dsn != RecipientDsn::default() {
            return self.reply_with_error(&replies::unknown_parameter());
        }
        let Some(transaction) = &self.transaction else {
            return self.reply_with_error(&replies::mail_required());
        };
        if transaction.validator.is_some() || transaction.failure.is_some() {
            return self.reply_with_error(&replies::bdat_in_progress());
        }
        if needs_utf8 && !self.is_utf8 {
            return self.reply_with_error(&replies::no_smtputf8());
        }
        if transaction.recipients >= RECIPIENTS_MAX {
            return self.write_reply(&replies::too_many_recipients());
        }
        self.lines.ask(Question::Rcpt, Event::Rcpt(recipient, dsn));
    }

    pub(super) fn add_recipient(&mut self) {
        if let Some(transaction) = &mut self.transaction {
            transaction.recipients += 1;
        }
        self.write_reply(&replies::recipient_ok());
    }

    /// Aborts any open transaction and notifies the session.
    pub(super) fn drop_transaction(&mut self) {
        if self.transaction.take().is_some() {
            self.lines.events.push_back(Event::Reset);
        }
    }

    fn handle_starttls(&mut self) {
        match self.config.tls {
            Tls::Absent => self.reply_with_error(&replies::tls_absent()),
            Tls::Active => self.reply_with_error(&replies::tls_active()),
            Tls::Offered => self.lines.ask(Question::StartTls, Event::StartTls),
        }
    }

    pub(super) fn await_handshake(&mut self) {
        self.drop_transaction();
        self.write_reply(&replies::ready_for_tls());
        self.lines.await_handshake();
    }
}
