//! Asks a node whether it is part of the standby site, and whether it keeps up. The cluster file has no roles, so each node of a
//! cluster with sites is asked.

use mail_model::Domain;
use tokio::io::{AsyncRead, AsyncWrite};

use super::port::Service;
use super::probe::{Reason, head_status};
use super::report::{Check, State};

/// A node of the standby site answers 204 here while it keeps up, and else 503. Other nodes answer 404.
pub const STANDBY_PATH: &str = "/selftest/standby";

const LAGS: Reason = "the standby lags behind";

/// Requests that path, on a connection that is already encrypted.
pub(super) async fn probe(stream: impl AsyncRead + AsyncWrite + Unpin, host: &Domain) -> Result<State, Reason> {
    match head_status(stream, host, STANDBY_PATH).await? {
        Some(204) => Ok(State::Ok),
        Some(503) => Err(LAGS),
        _ => Ok(State::NotOffered),
    }
}

/// Whether a check belongs in the report. The standby's row has only nodes that say that they are part of it.
pub(super) fn is_relevant(check: &Check) -> bool {
    check.service != Service::Standby || check.state == State::Ok || check.reason == Some(LAGS)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_a_standby_that_lags_is_a_fault() {
        for (response, expected) in [
            ("HTTP/1.1 204 No Content\r\n\r\n", Ok(State::Ok)),
            ("HTTP/1.1 503 Service Unavailable\r\n\r\n", Err(LAGS)),
            ("HTTP/1.1 404 Not Found\r\n\r\n", Ok(State::NotOffered)),
        ] {
            let server = tokio::io::join(response.as_bytes(), tokio::io::sink());
            let host = Domain::new("mail.a.org").unwrap();
            assert_eq!(probe(server, &host).await, expected, "{response}");
        }
    }
}
