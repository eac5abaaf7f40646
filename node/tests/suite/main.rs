//! Integration tests: three nodes in one process, the systemd unit file, and the repository's conventions.

mod cycles;
mod incidents;
mod pages;
mod runbooks;
mod three_nodes;
mod tidy;
mod unit_file;
