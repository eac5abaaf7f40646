//! How clients reach the cluster under one name: its DNS zone, floating addresses and ACME certificates.
//!
//! Must not know: mail protocols.

pub mod acme;
pub mod dns;
pub mod floating;
