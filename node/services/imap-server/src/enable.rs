//! ENABLE (RFC 5161). UTF8=ACCEPT changes how mailbox names are written, and stops FETCH from downgrading messages. CONDSTORE and
//! QRESYNC change how updates are reported. `rev2.rs` lists what IMAP4rev2 changes.

use imap_wire::command::Enable;
use imap_wire::response::write_enabled;

use super::outcome::{CommandResult, Done};
use super::selected::ChangeTracking;
use super::session::Session;

impl Session {
    pub(super) fn enable(&mut self, mut command: Enable) -> CommandResult {
        if !self.offers_condstore() {
            (command.condstore, command.qresync) = (false, false);
        }
        write_enabled(&mut self.channel.out, command);
        if command.rev2 {
            self.enable_rev2();
        }
        if command.utf8 {
            self.machine.enable_utf8();
        }
        if command.qresync {
            self.enable_tracking(ChangeTracking::Qresync);
        } else if command.condstore {
            self.enable_tracking(ChangeTracking::Condstore);
        }
        Ok(Done::new("that is all"))
    }
}
