//! Tests of the crate through `classify`.

mod any_bytes;
mod examples;
