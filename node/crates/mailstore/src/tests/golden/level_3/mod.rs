//! The scripts of level 3. Those of level 0 that have other effects now are recorded again.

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
