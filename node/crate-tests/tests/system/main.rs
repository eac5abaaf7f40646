//! Tests that need root or other programs. `make test-system` runs them.

mod full_disk;
