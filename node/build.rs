//! Warns if a release build takes the C libraries for development. Cargo's configuration cannot select them by profile.

use std::env::var;

fn main() {
    println!("cargo::rerun-if-env-changed=HOLDFAST_C_LIBRARIES");
    if var("PROFILE").as_deref() == Ok("release") && var("HOLDFAST_C_LIBRARIES").as_deref() == Ok("development") {
        println!("cargo::warning=RocksDB and jemalloc are only lightly optimised in this build; use `make release`");
    }
}
