//! Runs transcripts against sessions of line-based protocols (SMTP, LMTP, POP3).
//!
//! - `C: text` sends a line; `S: text` expects the next line, in which `…` stands for anything.
//! - `C= text` sends octets without a line ending. The escapes `\r`, `\n` and `\0` are decoded.
//! - `S# number` skips that many lines; `S!` expects that the session has ended.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use net::connection::Connection;
use net::peer::Peer;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer, ServerName};
use rustls::{ClientConfig, RootCertStore, ServerConfig, SupportedProtocolVersion};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

/// The buffer size of the in-memory stream. It is smaller than a message, so that neither side can send far ahead of the other.
const STREAM_BYTES: usize = 4 << 10;
/// Timeout for one line.
const LINE_TIMEOUT: Duration = Duration::from_secs(60);
/// The name in the certificate.
const HOST: &str = "mail.demo.test";

/// The client's end of a stream, in plaintext or with TLS.
pub trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<S: AsyncRead + AsyncWrite + Send + Unpin> Stream for S {}

/// The client's end of a session.
pub struct Client {
    stream: BufReader<Box<dyn Stream>>,
}

/// A self-signed certificate, with a server configuration that serves it and a client configuration that trusts it.
pub struct TestTls {
    /// The server's TLS settings, with the self-signed certificate.
    pub server: Arc<ServerConfig>,
    client: Arc<ClientConfig>,
}

impl TestTls {
    /// Generates a self-signed certificate, for clients with the default TLS versions of rustls.
    pub fn self_signed() -> Self {
        Self::with_client_versions(rustls::DEFAULT_VERSIONS)
    }

    /// Generates a self-signed certificate, for clients that offer only these TLS versions.
    pub fn with_client_versions(versions: &[&'static SupportedProtocolVersion]) -> Self {
        let generated = rcgen::generate_simple_self_signed([HOST.to_owned()]).expect("makes a certificate");
        let certificate: CertificateDer<'static> = generated.cert.der().clone();
        let key = PrivateKeyDer::from(PrivatePkcs8KeyDer::from(generated.signing_key.serialize_der()));
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let server = ServerConfig::builder_with_provider(provider.clone())
            .with_safe_default_protocol_versions()
            .expect("versions")
            .with_no_client_auth()
            .with_single_cert(vec![certificate.clone()], key)
            .expect("a certificate");
        let mut roots = RootCertStore::empty();
        roots.add(certificate).expect("a root");
        let client = ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(versions)
            .expect("versions")
            .with_root_certificates(roots)
            .with_no_client_auth();
        let (server, client) = (Arc::new(server), Arc::new(client));
        Self { server, client }
    }

    /// Starts TLS at the client's end.
    pub async fn handshake(&self, stream: Box<dyn Stream>) -> Box<dyn Stream> {
        Box::new(self.connect(stream).await)
    }

    async fn connect(&self, stream: Box<dyn Stream>) -> TlsStream<Box<dyn Stream>> {
        let name = ServerName::try_from(HOST).expect("a name");
        let connector = TlsConnector::from(self.client.clone());
        let stream = timeout(LINE_TIMEOUT, connector.connect(name, stream)).await;
        stream.expect("the handshake does not time out").expect("a handshake")
    }
}

/// Creates an in-memory stream. Returns the client's end, and the session's end as a plaintext connection.
pub fn pair(peer: Peer, tls: Option<&TestTls>) -> (Client, Connection) {
    let (client_side, server_side) = tokio::io::duplex(STREAM_BYTES);
    let connection = Connection::plain(server_side, peer, tls.map(|tls| tls.server.clone()));
    (Client::over(client_side), connection)
}

impl Client {
    /// Wraps the client's end of an open stream, and buffers reads.
    pub fn over(stream: impl Stream + 'static) -> Self {
        let stream: Box<dyn Stream> = Box::new(stream);
        let stream = BufReader::new(stream);
        Self { stream }
    }

    /// Starts TLS, after the session has agreed to it.
    pub async fn start_tls(self, tls: &TestTls) -> Self {
        assert!(
            self.stream.buffer().is_empty(),
            "no plaintext is left unread before TLS"
        );
        let stream = BufReader::new(tls.handshake(self.stream.into_inner()).await);
        Self { stream }
    }

    /// Like [`Self::start_tls`], but also returns the channel binding inputs: the `tls-exporter` value and the server's
    /// certificate.
    pub async fn start_tls_with_bindings(self, tls: &TestTls) -> (Self, [u8; 32], Vec<u8>) {
        let stream = tls.connect(self.stream.into_inner()).await;
        let (_, session) = stream.get_ref();
        let exporter = session.export_keying_material([0; 32], b"EXPORTER-Channel-Binding", Some(&[]));
        let certificate = session.peer_certificates().expect("a chain")[0].to_vec();
        (Self::over(stream), exporter.expect("keys"), certificate)
    }

    /// Writes and flushes the octets, without a timeout.
    pub async fn try_send(&mut self, octets: &[u8]) -> io::Result<()> {
        let stream = self.stream.get_mut();
        stream.write_all(octets).await?;
        stream.flush().await
    }

    /// Writes and flushes the octets. Panics on an error or after `LINE_TIMEOUT`.
    pub async fn send(&mut self, octets: &[u8]) {
        let sent = timeout(LINE_TIMEOUT, self.try_send(octets)).await;
        sent.expect("the session reads in time").expect("the session reads");
    }

    /// Reads the next line without its line ending. Returns `None` when the session has ended.
    pub async fn line(&mut self) -> Option<String> {
        let mut line = Vec::new();
        let read = timeout(LINE_TIMEOUT, self.stream.read_until(b'\n', &mut line)).await;
        read.expect("a line in time").expect("the stream does not fail");
        let line = line.strip_suffix(b"\r\n")?;
        Some(String::from_utf8_lossy(line).into_owned())
    }

    /// Reads a message up to the terminating dot, and removes the dot-stuffing.
    pub async fn message(&mut self) -> Vec<u8> {
        let mut message = Vec::new();
        loop {
            let mut line = Vec::new();
            let read = timeout(LINE_TIMEOUT, self.stream.read_until(b'\n', &mut line)).await;
            let len = read.expect("a line in time").expect("the stream does not fail");
            assert!(len > 0, "the message is truncated");
            match line.as_slice() {
                b".\r\n" => return message,
                [b'.', rest @ ..] => message.extend_from_slice(rest),
                line => message.extend_from_slice(line),
            }
        }
    }

    /// Sends a line, and returns the reply line.
    pub async fn ask(&mut self, line: &str) -> String {
        self.send(format!("{line}\r\n").as_bytes()).await;
        self.line()
            .await
            .unwrap_or_else(|| panic!("the session ended after {line}"))
    }

    /// Runs a transcript; panics where client and session disagree.
    pub async fn run(&mut self, script: &str) {
        for (index, line) in script.lines().enumerate() {
            let line = line.trim_start();
            if line.is_empty() {
                continue;
            }
            let (kind, text) = line.split_at(2);
            let text = text.strip_prefix(' ').unwrap_or(text);
            let location = format!("line {} of the transcript: {line}", index + 1);
            self.step(kind, text, &location).await;
        }
    }

    async fn step(&mut self, kind: &str, text: &str, location: &str) {
        match kind {
            "C:" => self.send(format!("{text}\r\n").as_bytes()).await,
            "C=" => self.send(unescape(text).as_bytes()).await,
            "S:" => {
                let line = self.line().await;
                let line = line.unwrap_or_else(|| panic!("the session ended before {location}"));
                assert!(matches_pattern(&line, text), "got {line:?} at {location}");
            }
            "S!" => assert_eq!(self.line().await, None, "at {location}"),
            "S#" => {
                for _ in 0..text.parse().expect("a number of lines") {
                    let line = self.line().await;
                    line.unwrap_or_else(|| panic!("the session ended before {location}"));
                }
            }
            _ => panic!("unknown directive at {location}"),
        }
    }
}

fn unescape(text: &str) -> String {
    text.replace("\\r", "\r").replace("\\n", "\n").replace("\\0", "\0")
}

/// Whether `line` matches `pattern`, in which `…` matches any text.
pub(crate) fn matches_pattern(line: &str, pattern: &str) -> bool {
    match pattern.split_once('…') {
        None => line == pattern,
        Some((head, rest)) => line.strip_prefix(head).is_some_and(|line| {
            let starts = (0..=line.len()).filter(|offset| line.is_char_boundary(*offset));
            starts.into_iter().any(|offset| matches_pattern(&line[offset..], rest))
        }),
    }
}
