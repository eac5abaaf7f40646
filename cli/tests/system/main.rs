//! Tests that need root or other programs. `make test-system` runs them.

#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../suite/archive_fixture.rs"]
mod archive_fixture;
mod pkcs12;
mod ssh_archives;
