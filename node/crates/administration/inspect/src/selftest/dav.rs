//! Probes CardDAV or CalDAV as a client starts (RFC 6764 section 6), up to the request for a password.

use cluster_config::{CALDAV_WELL_KNOWN_PATH, CARDDAV_WELL_KNOWN_PATH, DAV_PATH};
use mail_model::Domain;
use tokio::io::{AsyncRead, AsyncWrite};

use super::probe::{Lines, Reason};
use super::report::State;

/// Where a client of one protocol starts, and the reasons of its faults.
pub(super) struct Protocol {
    well_known_path: &'static str,
    not_served: Reason,
    no_login: Reason,
}

pub(super) const CARDDAV: Protocol = Protocol {
    well_known_path: CARDDAV_WELL_KNOWN_PATH,
    not_served: "the server does not serve CardDAV",
    no_login: "the server offers no log-in for CardDAV",
};

pub(super) const CALDAV: Protocol = Protocol {
    well_known_path: CALDAV_WELL_KNOWN_PATH,
    not_served: "the server does not serve CalDAV",
    no_login: "the server offers no log-in for CalDAV",
};

/// Follows the redirect of the well-known path, on a connection that is already encrypted.
pub(super) async fn probe(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    host: &Domain,
    protocol: Protocol,
) -> Result<State, Reason> {
    let (mut lines, is_last) = (Lines::new(stream), |line: &str| line == "\r\n");
    let request = format!("HEAD {} HTTP/1.1\r\nhost: {host}\r\n\r\n", protocol.well_known_path);
    let head = lines.exchange((&request, "HTTP/1.1 30"), is_last).await;
    let head = head.map_err(|_| protocol.not_served)?.to_lowercase();
    let mut locations = head.lines().filter_map(|line| line.strip_prefix("location:"));
    if !locations.any(|location| location.ends_with(DAV_PATH)) {
        return Err(protocol.not_served);
    }
    let request = format!("PROPFIND {DAV_PATH} HTTP/1.1\r\nhost: {host}\r\ndepth: 0\r\nconnection: close\r\n\r\n");
    let head = lines.exchange((&request, "HTTP/1.1 401"), is_last).await;
    if head.is_ok_and(|head| head.to_lowercase().contains("\nwww-authenticate: basic")) {
        Ok(State::Ok)
    } else {
        Err(protocol.no_login)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn server_must_redirect_to_the_context_path_and_ask_for_a_password_there() {
        let redirect = "HTTP/1.1 301 Moved Permanently\r\nLocation: /dav/\r\n\r\n";
        let challenge = "HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: Basic realm=\"a\"\r\n\r\n";
        let not_found = "HTTP/1.1 404 Not Found\r\n\r\n";
        let (elsewhere, token_only) = (redirect.replace("/dav/", "/"), challenge.replace("Basic", "Bearer"));
        for (responses, expected) in [
            ([redirect, challenge], Ok(State::Ok)),
            ([not_found, challenge], Err(CALDAV.not_served)),
            ([elsewhere.as_str(), challenge], Err(CALDAV.not_served)),
            ([redirect, not_found], Err(CALDAV.no_login)),
            ([redirect, token_only.as_str()], Err(CALDAV.no_login)),
            ([redirect, ""], Err(CALDAV.no_login)),
        ] {
            let responses = responses.concat();
            let server = tokio::io::join(responses.as_bytes(), tokio::io::sink());
            let host = Domain::new("mail.a.org").unwrap();
            assert_eq!(probe(server, &host, CALDAV).await, expected, "{responses}");
        }
    }
}
