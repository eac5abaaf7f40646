//! COMPRESS DEFLATE (RFC 4978, section 3). After a refusal, the session continues uncompressed.

use imap_wire::Tag;
use imap_wire::response::Code;
use mail_session::deflate::Deflate;
use net::budget::ReachedLimit;

use super::error::Failure;
use super::outcome::Done;
use super::session::Session;

impl Session {
    /// Sends the reply, then compresses all further traffic.
    pub(super) async fn compress(&mut self, tag: &Tag) -> Result<(), Failure> {
        if self.channel.deflate.is_some() {
            return Err(Failure::no(
                Code::CompressionActive,
                "the connection is compressed already",
            ));
        }
        let Some(permit) = self.context.mail.budgets.compression_permits.try_acquire() else {
            return Err(self.limit_failure(
                ReachedLimit::CompressedConnections,
                "too many connections are compressed",
            ));
        };
        self.complete(tag, Ok(Done::new("begin to compress")))?;
        self.channel.flush().await?;
        self.channel.deflate = Some(Box::new(Deflate::new(&self.machine.take_input(), permit)));
        Ok(())
    }
}
