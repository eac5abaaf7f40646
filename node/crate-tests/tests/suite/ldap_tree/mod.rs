//! Tests of the tree through its public interface, with requests and responses in their wire format.

mod controls;
mod entries;
mod posix;
mod site;
mod slapd;
mod slapd_data;
mod updates;
