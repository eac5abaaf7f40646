//! Asks a node whether it serves sharing. IMAP and JMAP tell that only after a login, so the node has a path for it.
//!
//! Invariant: no answer to the request is a fault, because a cluster that shares nothing need not have finished its upgrade.

use mail_model::Domain;
use tokio::io::{AsyncRead, AsyncWrite};

use super::probe::{Reason, head_status};
use super::report::State;

/// A node answers 204 here if the cluster has the level of sharing, and the node can read shares from the directory.
pub const SHARING_PATH: &str = "/selftest/sharing";

/// Requests that path, on a connection that is already encrypted.
pub(super) async fn probe(stream: impl AsyncRead + AsyncWrite + Unpin, host: &Domain) -> Result<State, Reason> {
    match head_status(stream, host, SHARING_PATH).await? {
        Some(204) => Ok(State::Ok),
        _ => Ok(State::NotOffered),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn server_without_sharing_is_shown_but_is_no_fault() {
        for (response, expected) in [
            ("HTTP/1.1 204 No Content\r\n\r\n", State::Ok),
            ("HTTP/1.1 503 Service Unavailable\r\n\r\n", State::NotOffered),
            // An earlier release does not know the path.
            ("HTTP/1.1 404 Not Found\r\n\r\n", State::NotOffered),
        ] {
            let server = tokio::io::join(response.as_bytes(), tokio::io::sink());
            let host = Domain::new("mail.a.org").unwrap();
            assert_eq!(probe(server, &host).await, Ok(expected), "{response}");
            assert!(!expected.is_fault());
        }
    }
}
