//! State strings. They are made of replicated data only, so they mean the same at every node.

use mailstore::derive_id;
use mailstore::record::LogState;

/// The text of a position in the change log.
pub(crate) fn format(state: LogState) -> String {
    format!("{:x}-{:x}", state.epoch, state.position)
}

/// The inverse of [`format`].
pub(crate) fn parse(text: &str) -> Option<LogState> {
    let (epoch, position) = text.split_once('-')?;
    let state = LogState {
        epoch: u64::from_str_radix(epoch, 16).ok()?,
        position: u64::from_str_radix(position, 16).ok()?,
    };
    (format(state) == text).then_some(state)
}

/// 32 hexadecimal digits that stand for `content`.
pub(crate) fn digest(content: impl AsRef<[u8]>) -> String {
    format!("{:032x}", u128::from_be_bytes(derive_id(&[content.as_ref()])))
}

/// The state of the books or the cards. The first change of one type gives both an epoch, which must not show in the other's state.
pub(crate) fn of_contacts(state: LogState) -> String {
    format(if state.position == 0 {
        LogState::default()
    } else {
        state
    })
}

/// The state of the scripts and the vacation response.
pub(crate) fn of_scripts(version: u64) -> String {
    format!("{version:x}")
}
