//! Tests of `dns-client`, against DNS servers that the tests start.

mod client;
mod name;
