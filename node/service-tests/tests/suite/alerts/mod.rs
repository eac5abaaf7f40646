//! Tests of `alerts`.

mod alert;
mod monitor;
mod tracker;
