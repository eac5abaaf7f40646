//! AUTH (RFC 4954).

use auth::LoginError;
use mail_session::login::{Admitted, LoginClient, SMTP};
use mail_session::sasl::Outcome;
use smtp_wire::{Machine, SaslStep, replies};

use super::session::{End, Session};

impl Session {
    fn login_client(&self) -> LoginClient<'_> {
        LoginClient {
            context: &self.context.session,
            protocol: SMTP,
            connection: &self.pump.channel.connection,
        }
    }

    /// Tells the protocol state machine which SASL mechanisms are now available on the connection.
    pub(super) fn offer_mechanisms(&mut self) {
        let mechanisms = self.login_client().mechanisms();
        self.pump.machine.offer_mechanisms(mechanisms);
    }

    pub(super) async fn sasl_step(&mut self, step: SaslStep) -> Result<(), End> {
        let exchange = self.exchange.take();
        match self.login_client().step(exchange, step).await {
            Outcome::Challenge(challenge, exchange) => {
                self.exchange = Some(exchange);
                Ok(self.pump.machine.challenge(&challenge)?)
            }
            Outcome::Ended(login_result) => self.finish_login(login_result),
            Outcome::Malformed(_) => Ok(self.pump.machine.reject_response()?),
        }
    }

    fn finish_login(&mut self, login_result: Result<Admitted, LoginError>) -> Result<(), End> {
        let reply = match login_result {
            Ok((user, pass)) => {
                self.user = Some(user);
                self.pump.channel.admit(pass);
                return Ok(self.pump.machine.accept()?);
            }
            Err(LoginError::TooManyConnections) => replies::too_many_account_connections(),
            Err(LoginError::Denied) => replies::bad_credentials(),
            Err(LoginError::BadToken(_)) => replies::bad_token(),
            Err(LoginError::BadBinding) => replies::bad_binding(),
            Err(LoginError::Disabled) => replies::account_disabled(),
            Err(LoginError::MustChangePassword) => replies::must_change_password(),
            Err(LoginError::NeedsAppPassword) => replies::needs_app_password(),
            Err(
                LoginError::NotReady
                | LoginError::Busy
                | LoginError::Stopped
                | LoginError::NoIssuerKeys
                | LoginError::Unavailable(_),
            ) => replies::cannot_authenticate(),
        };
        Ok(self.pump.machine.refuse(reply)?)
    }
}
