//! Tests on real processes of what clients, disks and administrators can do to a cluster. Each case must get a clear error or a
//! bounded rejection, memory must stay bounded, and well-behaved clients must be served throughout.
//!
//! Parsers and timeouts have their own tests beside the code.

mod crowds;
mod disk;
mod garbage;
mod large;
mod mailboxes;
mod start;
mod support;
