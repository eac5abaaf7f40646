//! Tests that need root or other programs. `make test-system` runs them.

mod mail_ports;
mod profile_signature;
#[path = "../../src/testing.rs"]
mod testing;
mod unit_file;

// `testing` is also a module of the library, and names this one as `crate::listener`.
use node::listener;
