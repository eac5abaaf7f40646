//! Limits for closing a connection.

use std::time::Duration;

/// How long a client that sent QUIT ahead of our `250` has to close the connection.
pub const CLIENT_CLOSE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a client that has closed the connection has to acknowledge our last octets.
pub const FINAL_ACK_TIMEOUT: Duration = Duration::from_secs(3);
/// How long to wait for the FIN of a TLS client after its `close_notify`. A client that takes longer is waiting for our
/// `close_notify`.
pub const FIN_AFTER_ALERT_TIMEOUT: Duration = Duration::from_millis(100);
/// The initial interval for polling a closing connection for the final ACK. It doubles after each poll.
pub const FINAL_ACK_POLL_INTERVAL_MIN: Duration = Duration::from_millis(1);

mail_model::limits_table!("node: delivery":
    CLIENT_CLOSE_TIMEOUT as "CLIENT_ENDS_WITHIN", FINAL_ACK_TIMEOUT as "ACKNOWLEDGED_WITHIN",
    FIN_AFTER_ALERT_TIMEOUT as "FIN_AFTER_ALERT_WITHIN", FINAL_ACK_POLL_INTERVAL_MIN as "ACKNOWLEDGED_PAUSE_MIN",
);
