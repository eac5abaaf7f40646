//! Disks that fail below running processes. Tests each file system fault in isolation against plain file operations, and clusters
//! whose shelves are on the faulty file system.

mod files;
mod link;
mod machine;
mod moves;
mod opening;
mod power;
mod rotten_piece;
mod shelves;
mod support;
