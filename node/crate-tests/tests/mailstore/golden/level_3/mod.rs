//! The scripts of level 3. The level 0 scripts whose effects differ at this level are recorded again.

pub(super) mod accounts;
mod downgrades;
mod sending;

use super::{Script, level_0};

pub(super) const SCRIPTS: [&[Script]; 4] = [
    accounts::SCRIPTS,
    downgrades::SCRIPTS,
    sending::SCRIPTS,
    level_0::AT_LEVEL_3,
];
