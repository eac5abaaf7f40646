//! Per-listener settings.

pub use line_wire::{AuthPolicy, Tls};

/// The initial settings of a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The name of this server, for the greeting: printable ASCII.
    pub host: String,
    /// The initial TLS state.
    pub tls: Tls,
    /// When USER and AUTH are offered.
    pub passwords: AuthPolicy,
}
