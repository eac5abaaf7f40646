//! Moves between groups in memory, with crashes and with groups that lose entries.

mod faults;
mod moves;
mod restores;
mod world;
