//! Probes webmail as a browser without a session starts: the node sends it on to the log-in.

use mail_model::Domain;
use tokio::io::{AsyncRead, AsyncWrite};

use super::probe::{Lines, Reason};
use super::report::State;

/// The header in which a node names a file of webmail that it lacks. Older releases need fewer files, and never send it.
pub const MISSING_FILE_HEADER: &str = "x-holdfast-missing-file";

const NOT_SERVED: Reason = "the server does not serve webmail";
const NOT_INSTALLED: Reason = "the files of webmail are not installed";
const INCOMPLETE: Reason = "the files of webmail are not installed completely";

/// Requests the first page, on a connection that is already encrypted.
pub(super) async fn probe(stream: impl AsyncRead + AsyncWrite + Unpin, host: &Domain) -> Result<State, Reason> {
    let request = format!("HEAD / HTTP/1.1\r\nhost: {host}\r\nconnection: close\r\n\r\n");
    let mut lines = Lines::new(stream);
    let head = lines.exchange((&request, "HTTP/1.1 "), |line| line == "\r\n").await?;
    let lacks_file = head.to_lowercase().contains(&format!("\n{MISSING_FILE_HEADER}:"));
    match head.split_ascii_whitespace().nth(1) {
        Some("303") if lacks_file => Err(INCOMPLETE),
        Some("303") => Ok(State::Ok),
        Some("503") => Err(NOT_INSTALLED),
        _ => Err(NOT_SERVED),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::selftest::probe::CONNECTION_LOST;

    #[tokio::test]
    async fn server_must_redirect_a_visitor_without_a_session() {
        for (response, expected) in [
            ("HTTP/1.1 303 See Other\r\nlocation: /a\r\n\r\n", Ok(State::Ok)),
            (
                "HTTP/1.1 303 See Other\r\nX-Holdfast-Missing-File: icon-192.png\r\n\r\n",
                Err(INCOMPLETE),
            ),
            ("HTTP/1.1 503 Service Unavailable\r\n\r\n", Err(NOT_INSTALLED)),
            // A node that does not know the name shows the service page.
            ("HTTP/1.1 200 OK\r\n\r\n", Err(NOT_SERVED)),
            ("", Err(CONNECTION_LOST)),
        ] {
            let server = tokio::io::join(response.as_bytes(), tokio::io::sink());
            let host = Domain::new("webmail.a.org").unwrap();
            assert_eq!(probe(server, &host).await, expected, "{response}");
        }
    }
}
