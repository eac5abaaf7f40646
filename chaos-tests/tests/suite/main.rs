//! The quick tests, which `make test` runs: simulated clusters, ten scenarios on real processes, and the harness itself. They
//! need neither root nor other programs.

mod backup;
mod corrupt_shelf;
mod harness;
mod health;
mod imap_model;
mod killed_nodes;
mod lost_disks;
mod released;
mod simulation;
