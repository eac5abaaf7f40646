//! SetPosixSettings: switches the automatic assignment of POSIX numbers on or off, and sets the defaults. From level 24 on.

use minicbor::{Decode, Encode};
use replication::StateTxn;

use super::{ChangeReply, require_cluster};
use crate::record::PosixSettings;
use crate::rejection::CommandError;
use crate::{key, posix, rows};

/// Replaces the settings. Existing persons and teams keep what they have.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetPosixSettings {
    /// The new settings.
    #[n(0)]
    pub settings: PosixSettings,
}

impl SetPosixSettings {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        posix::ensure_text_fits(&self.settings.home_base)?;
        posix::ensure_text_fits(&self.settings.shell)?;
        posix::check_settings(&self.settings)?;
        rows::write(txn, key::POSIX_SETTINGS.to_vec(), &self.settings);
        Ok(ChangeReply::Done)
    }
}
