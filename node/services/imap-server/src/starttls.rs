//! STARTTLS (RFC 3501, section 6.2.1). Cleartext input after the command is discarded, because an attacker could have injected
//! it.

use imap_wire::Tag;

use super::error::Failure;
use super::outcome::Done;
use super::session::Session;

impl Session {
    /// Replies and starts TLS.
    pub(super) async fn start_tls(&mut self, tag: &Tag) -> Result<(), Failure> {
        if !self.channel.connection.can_start_tls() {
            return Err(Failure::Bad("TLS cannot be started here"));
        }
        self.complete(tag, Ok(Done::new("begin TLS")))?;
        self.machine.reset_after_starttls();
        Ok(self.channel.start_tls().await?)
    }
}
