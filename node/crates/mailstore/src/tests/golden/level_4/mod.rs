//! The scripts of level 4. Older ones that have other effects now are recorded again.

mod recent;
mod remains;

use super::{Script, level_0};

pub(super) const SCRIPTS: &[&[Script]] = &[recent::SCRIPTS, remains::SCRIPTS, level_0::AT_LEVEL_4];
