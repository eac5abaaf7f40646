//! ID (RFC 2971). The client's values are only logged.

use imap_wire::command::IdPairs;
use imap_wire::response::write_id;

use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) fn id(&mut self, client: &IdPairs) -> CommandResult {
        tracing::debug!(?client, "received the client's ID");
        let server_id = [("name", "Holdfast"), ("version", env!("CARGO_PKG_VERSION"))];
        write_id(&mut self.channel.out, &server_id);
        Ok(Done::new("pleased to meet you"))
    }
}
