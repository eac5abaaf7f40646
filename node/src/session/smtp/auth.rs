//! AUTH (RFC 4954).

use mail_model::PlainCredentials;
use smtp_wire::replies;

use super::session::{End, Session};
use crate::auth::LoginError;
use crate::session::login::log_in;

impl Session {
    pub(super) async fn auth(&mut self, credentials: &PlainCredentials) -> Result<(), End> {
        let reply = match log_in(&self.services, "smtp", &self.pump.channel.connection, credentials).await {
            Ok((user, pass)) => {
                self.user = Some(user);
                self.pump.channel.admit(pass);
                return Ok(self.pump.machine.accept()?);
            }
            Err(LoginError::TooManyConnections) => replies::too_many_account_connections(),
            Err(LoginError::Denied) => replies::bad_credentials(),
            Err(LoginError::Disabled) => replies::account_disabled(),
            Err(LoginError::NotReady | LoginError::Busy | LoginError::Stopped | LoginError::Unavailable(_)) => {
                replies::cannot_authenticate()
            }
        };
        Ok(self.pump.machine.refuse(reply)?)
    }
}
