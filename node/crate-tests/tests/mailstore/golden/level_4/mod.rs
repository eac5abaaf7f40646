//! The scripts of level 4. Older scripts whose effects differ at this level are recorded again.

mod deletion_limits;
mod machines;
mod rebalance;
mod recent;
pub(super) mod seats;

use super::{Script, level_0};

pub(super) const SCRIPTS: &[&[Script]] = &[
    machines::SCRIPTS,
    rebalance::SCRIPTS,
    seats::SCRIPTS,
    recent::SCRIPTS,
    deletion_limits::SCRIPTS,
    level_0::AT_LEVEL_4,
];
