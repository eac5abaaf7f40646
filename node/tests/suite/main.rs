//! Integration tests: three nodes in one process, the systemd unit file, and the repository's conventions.

mod three_nodes;
mod cycles;
mod tidy;
mod unit_file;
