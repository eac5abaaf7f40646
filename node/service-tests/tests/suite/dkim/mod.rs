//! Tests of `dkim`.

mod plan;
mod published;
mod signing;
