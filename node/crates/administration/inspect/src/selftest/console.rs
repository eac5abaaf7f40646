//! Probes the console as a browser without a session starts: the node sends it on to the sign-in. Probes the API too.

use mail_model::Domain;
use tokio::io::{AsyncRead, AsyncWrite};

use super::probe::{Lines, Reason};
use super::report::State;

const NOT_SERVED: Reason = "the server does not serve the console";

/// Requests the first page, on a connection that is already encrypted.
pub(super) async fn probe(stream: impl AsyncRead + AsyncWrite + Unpin, host: &Domain) -> Result<State, Reason> {
    let request = format!("HEAD / HTTP/1.1\r\nhost: {host}\r\nconnection: close\r\n\r\n");
    let mut lines = Lines::new(stream);
    let head = lines.exchange((&request, "HTTP/1.1 "), |line| line == "\r\n").await?;
    match head.split_ascii_whitespace().nth(1) {
        // The machine that probes need not be in `console_from`.
        Some("303" | "403") => Ok(State::Ok),
        _ => Err(NOT_SERVED),
    }
}

/// Calls the API without a token, which the node must refuse.
pub(super) async fn probe_api(stream: impl AsyncRead + AsyncWrite + Unpin, host: &Domain) -> Result<State, Reason> {
    let request = format!("HEAD /api/v1/session HTTP/1.1\r\nhost: {host}\r\nconnection: close\r\n\r\n");
    let mut lines = Lines::new(stream);
    let head = lines.exchange((&request, "HTTP/1.1 "), |line| line == "\r\n").await?;
    match head.split_ascii_whitespace().nth(1) {
        Some("401" | "403") => Ok(State::Ok),
        _ => Err("the server does not serve the API"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn server_must_redirect_the_visitor_or_refuse_its_network() {
        for (response, expected) in [
            ("HTTP/1.1 303 See Other\r\nlocation: /a\r\n\r\n", Ok(State::Ok)),
            ("HTTP/1.1 403 Forbidden\r\n\r\n", Ok(State::Ok)),
            // A node that does not know the name shows the service page.
            ("HTTP/1.1 200 OK\r\n\r\n", Err(NOT_SERVED)),
        ] {
            let server = tokio::io::join(response.as_bytes(), tokio::io::sink());
            let host = Domain::new("console.a.org").unwrap();
            assert_eq!(probe(server, &host).await, expected, "{response}");
        }
    }
}
