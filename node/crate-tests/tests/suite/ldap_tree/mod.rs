//! Tests of the tree through its public interface, with requests and responses in their wire format.

mod column;
mod controls;
mod dn;
mod entries;
mod fold;
mod posix;
mod site;
mod updates;
