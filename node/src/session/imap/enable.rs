//! ENABLE (RFC 5161). UTF8=ACCEPT changes how mailbox names are written, and FETCH downgrades no message any more.

use imap_wire::command::Enable;
use imap_wire::response::write_enabled;

use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    pub(super) fn enable(&mut self, command: Enable) -> CommandResult {
        if command.utf8 {
            self.machine.enable_utf8();
        }
        write_enabled(&mut self.channel.out, command);
        Ok(Done::new("that is all"))
    }
}
