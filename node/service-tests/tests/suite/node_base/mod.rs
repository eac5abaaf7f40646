//! Tests of `node-base`.

mod events;
mod poll;
mod time_zone;
mod worker;
