//! Tests of `shelf` and `replication`. They are a program of their own, because they link RocksDB and some run on real timers.

mod replication;
mod shelf;
