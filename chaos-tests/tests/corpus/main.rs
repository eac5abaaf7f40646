//! Tests on the data in `../shared`, which the crate `test-data` finds. They fail without it. `make test-corpus` runs them.

mod migration;
mod released;
