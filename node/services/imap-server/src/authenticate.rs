//! AUTHENTICATE (RFC 3501, section 6.2.2; SASL-IR, RFC 4959).

use imap_wire::Tag;
use imap_wire::command::{AuthResponse, Authenticate};
use imap_wire::response::{Code, write_challenge};
use line_wire::{Response, SaslStep};
use mail_session::sasl::{Exchange, Outcome};

use super::error::{End, Failure};
use super::outcome::Done;
use super::session::{InProgress, Session};

impl Session {
    /// Starts a SASL exchange. Returns `None` if the exchange continues.
    pub(super) async fn authenticate(&mut self, tag: &Tag, command: Authenticate) -> Result<Option<Done>, Failure> {
        let mut offered = self.login_client().mechanisms().iter().copied();
        let mechanism = offered.find(|name| *name == command.mechanism);
        let mechanism = mechanism.ok_or_else(|| Failure::no(Code::Cannot, "this mechanism is not offered here"))?;
        self.check_privacy()?;
        let initial = command
            .initial_response
            .map(|initial| Response(initial.expose().to_vec()));
        self.sasl_step(tag, None, SaslStep::Begin(mechanism, initial)).await
    }

    /// Handles the client's response to a challenge.
    pub(super) async fn auth_line(&mut self, line: AuthResponse) -> Result<(), End> {
        match std::mem::replace(&mut self.in_progress, InProgress::Nothing) {
            InProgress::Exchange(tag, exchange) => {
                let step = SaslStep::Response(Response(line.expose().to_vec()));
                match self.sasl_step(&tag, Some(exchange), step).await.transpose() {
                    Some(outcome) => self.complete(&tag, outcome),
                    None => Ok(()),
                }
            }
            other => {
                self.in_progress = other;
                Ok(())
            }
        }
    }

    async fn sasl_step(
        &mut self,
        tag: &Tag,
        exchange: Option<Exchange>,
        step: SaslStep,
    ) -> Result<Option<Done>, Failure> {
        match self.login_client().step(exchange, step).await {
            Outcome::Challenge(challenge, exchange) => {
                write_challenge(&mut self.channel.out, &challenge);
                self.machine.expect_auth_line(tag.clone());
                self.in_progress = InProgress::Exchange(tag.clone(), exchange);
                Ok(None)
            }
            Outcome::Ended(login_result) => self.finish_login(login_result).await.map(Some),
            Outcome::Malformed(error) => Err(Failure::no(Code::AuthenticationFailed, error.to_string())),
        }
    }
}
