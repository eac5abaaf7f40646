//! Disks that fail below running processes. Tests each file system fault in isolation against plain file operations, and clusters
//! whose shelves are on the faulty file system.

mod files;
mod lost_syncs;
mod moves;
mod opening;
mod power;
mod shelves;
mod stale_mount;
mod support;
