//! Decides what follows if the quota of an old server counts more mail than that server shows.
//!
//! The quota may be out of date or shared, so the difference stops no command. But it may be the only sign of hidden mail, so the
//! command reports it as missing until the administrator rules that out.

use mail_transfer::QUOTA_EXCESS;

/// The option of the commands that compare an account with an old server.
#[derive(Clone, Copy, Default, clap::Args)]
pub(in crate::command) struct QuotaCheck {
    /// Do not report mail as missing because the old server's quota counts more than it shows
    #[arg(long)]
    ignore_quota: bool,
}

impl QuotaCheck {
    pub(in crate::command) const IGNORED: Self = Self { ignore_quota: true };

    /// Removes the note on such a difference, and returns it as a line on what is missing.
    pub(in crate::command) fn take_excess(self, notes: &mut Vec<String>) -> Option<String> {
        if self.ignore_quota {
            return None;
        }
        let position = notes.iter().position(|note| note.starts_with(QUOTA_EXCESS))?;
        let note = notes.remove(position);
        Some(format!(
            "{note}, or add --ignore-quota if that quota is shared or out of date"
        ))
    }
}
