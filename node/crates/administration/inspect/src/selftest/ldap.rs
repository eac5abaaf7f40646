//! Probes an LDAP port (RFC 4511): the root DSE, StartTLS, and whether a password without TLS is refused.
//!
//! The requests are constants, and only the type and the result code of a response are read.

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use super::port::{Mode, Port};
use super::probe::{CONNECTION_LOST, Reason, tls_handshake};
use super::report::State;
use crate::limits::PROBE_ANSWER_BYTES_MAX;

/// A search for the root DSE, with the filter `(objectClass=*)` and the attribute `namingContexts`.
const SEARCH_ROOT_DSE: &[u8] = b"\x30\x35\x02\x01\x01\x63\x30\x04\x00\x0a\x01\x00\x0a\x01\x00\x02\x01\x00\x02\x01\x00\
    \x01\x01\x00\x87\x0bobjectClass\x30\x10\x04\x0enamingContexts";
/// A simple bind with a name that nobody has.
const BIND: &[u8] = b"\x30\x18\x02\x01\x02\x60\x13\x02\x01\x03\x04\x0bcn=selftest\x80\x01x";
const START_TLS: &[u8] = b"\x30\x1d\x02\x01\x03\x77\x18\x80\x161.3.6.1.4.1.1466.20037";
const UNBIND: &[u8] = b"\x30\x05\x02\x01\x04\x42\x00";

const SEQUENCE: u8 = 0x30;
const ENUMERATED: u8 = 0x0a;
const BIND_RESPONSE: u8 = 0x61;
const SEARCH_ENTRY: u8 = 0x64;
const SEARCH_DONE: u8 = 0x65;
const EXTENDED_RESPONSE: u8 = 0x78;

const SUCCESS: u8 = 0;
const CONFIDENTIALITY_REQUIRED: u8 = 13;

const UNEXPECTED_REPLY: Reason = "the server sent an unexpected reply";

/// The tag of a response, and its result code if it has one.
type Response = (u8, Option<u8>);

/// Appends the state of each mode to `results`, in order. `allows_plaintext`: the probe comes from `plaintext_passwords_from`.
pub(super) async fn probe(
    mut stream: TcpStream,
    port: &Port,
    tls: &TlsConnector,
    allows_plaintext: bool,
    results: &mut Vec<(State, Option<Reason>)>,
) -> Result<(), Reason> {
    if port.modes != [Mode::Tls] {
        results.push(probe_plaintext(&mut stream, allows_plaintext).await?);
        if exchange(&mut stream, START_TLS).await != Ok((EXTENDED_RESPONSE, Some(SUCCESS))) {
            return Err("the server does not start TLS");
        }
    }
    let mut stream = tls_handshake(stream, port, tls).await?;
    read_root_dse(&mut stream).await?;
    results.push((State::Ok, None));
    send(&mut stream, UNBIND).await
}

async fn probe_plaintext(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    allows_plaintext: bool,
) -> Result<(State, Option<Reason>), Reason> {
    read_root_dse(stream).await?;
    // LDAP does not announce whether it takes passwords. From this network, a bind would count as a failed log-in.
    if allows_plaintext {
        return Ok((State::LocalLogin, None));
    }
    Ok(match exchange(stream, BIND).await? {
        (BIND_RESPONSE, Some(CONFIDENTIALITY_REQUIRED)) => (State::NoLogin, None),
        _ => (State::Failed, Some("the server asks for passwords without encryption")),
    })
}

async fn read_root_dse(stream: &mut (impl AsyncRead + AsyncWrite + Unpin)) -> Result<(), Reason> {
    match exchange(stream, SEARCH_ROOT_DSE).await? {
        (SEARCH_ENTRY, _) if read_response(stream).await? == (SEARCH_DONE, Some(SUCCESS)) => Ok(()),
        // A notice of disconnection.
        (EXTENDED_RESPONSE, _) => Err("the server rejects clients"),
        _ => Err("the server does not answer a search"),
    }
}

async fn send(stream: &mut (impl AsyncWrite + Unpin), request: &[u8]) -> Result<(), Reason> {
    stream.write_all(request).await.map_err(|_| CONNECTION_LOST)?;
    stream.flush().await.map_err(|_| CONNECTION_LOST)
}

async fn exchange(stream: &mut (impl AsyncRead + AsyncWrite + Unpin), request: &[u8]) -> Result<Response, Reason> {
    send(stream, request).await?;
    read_response(stream).await
}

/// Reads exactly one message, because a TLS handshake may follow it.
async fn read_response(stream: &mut (impl AsyncRead + Unpin)) -> Result<Response, Reason> {
    let (SEQUENCE, message) = read_element(stream).await? else {
        return Err(UNEXPECTED_REPLY);
    };
    let mut fields = &message[..];
    let _message_id = read_element(&mut fields).await?;
    let (tag, operation) = read_element(&mut fields).await?;
    Ok(match operation[..] {
        [ENUMERATED, 1, code, ..] => (tag, Some(code)),
        _ => (tag, None),
    })
}

/// Reads a BER element, and returns its tag and content.
async fn read_element(stream: &mut (impl AsyncRead + Unpin)) -> Result<(u8, Vec<u8>), Reason> {
    let [tag, first] = stream.read_u16().await.map_err(|_| CONNECTION_LOST)?.to_be_bytes();
    let mut length = [0; 4];
    match first {
        0..=0x7f => length[3] = first,
        0x81..=0x84 => {
            let digits = &mut length[usize::from(0x84 - first)..];
            stream.read_exact(digits).await.map_err(|_| CONNECTION_LOST)?;
        }
        _ => return Err(UNEXPECTED_REPLY),
    }
    let length = u32::from_be_bytes(length);
    if u64::from(length) > PROBE_ANSWER_BYTES_MAX {
        return Err(UNEXPECTED_REPLY);
    }
    let mut content = vec![0; length as usize];
    stream.read_exact(&mut content).await.map_err(|_| CONNECTION_LOST)?;
    Ok((tag, content))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An entry whose length has the long form, as some servers write it.
    const ENTRY: &[u8] = b"\x30\x84\0\0\0\x09\x02\x01\x01\x64\x04\x04\x00\x30\x00";

    fn result(tag: u8, code: u8) -> Vec<u8> {
        vec![SEQUENCE, 12, 2, 1, 1, tag, 7, ENUMERATED, 1, code, 4, 0, 4, 0]
    }

    /// The outcome of a probe of a server that sends `responses`, and the requests that the server has received.
    async fn plaintext_state(responses: &[&[u8]], allows_plaintext: bool) -> (Result<State, Reason>, Vec<u8>) {
        let (responses, mut requests) = (responses.concat(), Vec::new());
        let outcome = probe_plaintext(&mut tokio::io::join(&responses[..], &mut requests), allows_plaintext).await;
        (outcome.map(|(state, _)| state), requests)
    }

    #[tokio::test]
    async fn password_without_tls_must_be_refused_outside_the_allowed_networks() {
        let done = result(SEARCH_DONE, SUCCESS);
        let (refused, checked) = (result(BIND_RESPONSE, 13), result(BIND_RESPONSE, 49));
        assert_eq!(
            plaintext_state(&[ENTRY, &done, &refused], false).await,
            (Ok(State::NoLogin), [SEARCH_ROOT_DSE, BIND].concat())
        );
        assert_eq!(
            plaintext_state(&[ENTRY, &done, &checked], false).await.0,
            Ok(State::Failed)
        );
        assert_eq!(
            plaintext_state(&[ENTRY, &done], true).await,
            (Ok(State::LocalLogin), SEARCH_ROOT_DSE.to_vec())
        );
    }

    #[tokio::test]
    async fn server_without_a_root_dse_fails_with_the_reason() {
        for (response, reason) in [
            (result(SEARCH_DONE, SUCCESS), "the server does not answer a search"),
            (result(EXTENDED_RESPONSE, 51), "the server rejects clients"),
            (b"\x30\x84\x7f\xff\xff\xff".to_vec(), UNEXPECTED_REPLY),
            (ENTRY.to_vec(), CONNECTION_LOST),
        ] {
            assert_eq!(plaintext_state(&[&response], true).await.0, Err(reason));
        }
    }
}
