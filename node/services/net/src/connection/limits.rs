//! Limits for the end of a connection.

use std::time::Duration;

/// Time for a client that sent QUIT ahead of our `250` to end the connection.
pub const CLIENT_ENDS_WITHIN: Duration = Duration::from_secs(1);
/// Time for a client that has ended the connection to acknowledge our last octets.
pub const ACKNOWLEDGED_WITHIN: Duration = Duration::from_secs(3);
/// Time between the closing alert of a TLS client and its FIN. A client that takes longer waits for our alert.
pub const FIN_AFTER_ALERT_WITHIN: Duration = Duration::from_millis(100);
/// Initial interval for polling such a connection. It doubles after each poll.
pub const ACKNOWLEDGED_PAUSE_MIN: Duration = Duration::from_millis(1);

mail_model::limits_table!("node: delivery":
    CLIENT_ENDS_WITHIN, ACKNOWLEDGED_WITHIN, FIN_AFTER_ALERT_WITHIN, ACKNOWLEDGED_PAUSE_MIN,
);
