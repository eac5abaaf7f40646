//! NOOP and CHECK (RFC 3501, sections 6.1.2 and 6.4.1) report every change that any node has acknowledged (DESIGN D6). CHECK has
//! nothing else to do, because acknowledged changes are durable.

use mailstore::front::Freshness;

use super::outcome::{CommandResult, Done};
use super::selected::UpdateMode;
use super::session::Session;

impl Session {
    pub(super) async fn noop(&mut self) -> CommandResult {
        self.report_all(Freshness::Latest, UpdateMode::ALL).await?;
        Ok(Done::new("done"))
    }
}
