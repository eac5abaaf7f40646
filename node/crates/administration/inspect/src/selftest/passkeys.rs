//! Asks a node whether the domain of the passkeys contains its names. The cluster file does not say whether passkeys are on, so
//! each node is asked.

use mail_model::Domain;
use tokio::io::{AsyncRead, AsyncWrite};

use super::port::Service;
use super::probe::{Reason, head_status};
use super::report::{Check, State};

/// While passkeys are on, a node answers 204 here if they work at its main names, and else 503. Otherwise it answers 404.
pub const PASSKEYS_PATH: &str = "/selftest/passkeys";

const OTHER_DOMAIN: Reason = "a name of the sign-in is outside the domain of the passkeys";

/// Requests that path, on a connection that is already encrypted.
pub(super) async fn probe(stream: impl AsyncRead + AsyncWrite + Unpin, host: &Domain) -> Result<State, Reason> {
    match head_status(stream, host, PASSKEYS_PATH).await? {
        Some(204) => Ok(State::Ok),
        Some(503) => Err(OTHER_DOMAIN),
        _ => Ok(State::NotOffered),
    }
}

/// Whether a check belongs in the report. The row has only nodes that say that passkeys are on.
pub(super) fn is_relevant(check: &Check) -> bool {
    check.service != Service::Passkeys || check.state == State::Ok || check.reason == Some(OTHER_DOMAIN)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_a_name_outside_the_domain_is_a_fault() {
        for (response, expected) in [
            ("HTTP/1.1 204 No Content\r\n\r\n", Ok(State::Ok)),
            ("HTTP/1.1 503 Service Unavailable\r\n\r\n", Err(OTHER_DOMAIN)),
            ("HTTP/1.1 404 Not Found\r\n\r\n", Ok(State::NotOffered)),
        ] {
            let server = tokio::io::join(response.as_bytes(), tokio::io::sink());
            let host = Domain::new("mail.a.org").unwrap();
            assert_eq!(probe(server, &host).await, expected, "{response}");
        }
    }
}
