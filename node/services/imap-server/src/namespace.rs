//! NAMESPACE (RFC 2342).

use imap_wire::response::write_namespace;

use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) fn namespace(&mut self) -> CommandResult {
        let root = self.has_shared_namespace.then_some(self.machine.shared_root());
        write_namespace(&mut self.channel.out, root, self.machine.encoding());
        Ok(Done::new("that is all"))
    }
}
