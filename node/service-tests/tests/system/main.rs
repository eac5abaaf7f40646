//! Tests that need root or other programs. `make test-system` runs them.
