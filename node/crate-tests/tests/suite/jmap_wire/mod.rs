//! Tests of `jmap-wire`.

mod json;
mod request;
