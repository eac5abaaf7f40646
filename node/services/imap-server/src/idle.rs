//! IDLE (RFC 2177): pushes updates until the client sends DONE. `updates.rs` sends them.

use imap_wire::Tag;
use imap_wire::limits::IDLE_KEEPALIVE_INTERVAL;
use imap_wire::response::{Status, write_continuation, write_untagged};
use mailstore::front::Freshness;
use tokio::time::Instant;

use super::error::Failure;
use super::session::{InProgress, Session};

impl Session {
    /// Starts by reporting every change that any node has acknowledged (DESIGN D6).
    pub(super) async fn idle(&mut self, tag: &Tag) -> Result<(), Failure> {
        write_continuation(&mut self.channel.out, "idling");
        self.machine.begin_idle(tag.clone());
        let keep_alive = Instant::now() + IDLE_KEEPALIVE_INTERVAL;
        self.in_progress = InProgress::Idle { keep_alive };
        Ok(self.push_updates(Freshness::Latest).await?)
    }

    /// Sends a keep-alive line after a period without output.
    pub(super) fn keep_alive(&mut self) {
        write_untagged(&mut self.channel.out, Status::Ok, None, "still here");
        self.reset_keep_alive();
    }

    /// Restarts the keep-alive timer after output.
    pub(super) fn reset_keep_alive(&mut self) {
        if let InProgress::Idle { keep_alive } = &mut self.in_progress {
            *keep_alive = Instant::now() + IDLE_KEEPALIVE_INTERVAL;
        }
    }
}
