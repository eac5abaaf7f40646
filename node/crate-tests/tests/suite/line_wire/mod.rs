//! Tests of `line-wire`.

mod lines;
