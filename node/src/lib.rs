//! A node of the cluster: listeners, sessions, boot, admin API.
//!
//! Invariant: `boot` puts all modules together, and no module names `boot`.
//!
//! Must not know: openraft, RocksDB, the grammar of a protocol.

pub mod accounts;
mod acme;
mod admin;
pub mod auth;
pub mod backup;
pub mod boot;
pub mod budget;
mod certificate;
mod client_network;
mod clock;
pub mod connection;
mod contact;
pub mod delivery;
pub mod delivery_log;
mod dkim;
mod dns;
mod events;
mod every_limit;
mod floating;
mod http;
mod keys;
pub mod limits;
mod listener;
mod machines;
mod metrics;
mod names;
mod node_calls;
mod outbound;
mod refusals;
mod replicator;
mod resolver;
mod screening;
pub mod services;
pub mod session;
mod shelves;
mod systemd;
#[cfg(test)]
mod testing;
mod time_zone;
mod upkeep;
mod view;
mod web;
mod worker;

pub use every_limit::every_limit;
