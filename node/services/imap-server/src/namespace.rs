//! NAMESPACE (RFC 2342).

use imap_wire::response::write_namespace;

use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) fn namespace(&mut self) -> CommandResult {
        let has_others = self.has_shared_namespace();
        write_namespace(&mut self.channel.out, has_others);
        Ok(Done::new("that is all"))
    }
}
