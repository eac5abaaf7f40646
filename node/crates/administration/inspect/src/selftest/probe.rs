//! Probes one port: the greeting, TLS, and whether a login is offered.

use std::io;

use cluster_config::{JMAP_SESSION_PATH, PUSH_KEY_PATH, ServiceConfig, mta_sts};
use mail_model::Domain;
use rustls::CertificateError;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;

use super::port::{Mode, Port, Service};
use super::report::{Check, State};
use super::{console, dav, ldap, passkeys, sharing, standby, webmail};
use crate::limits::{PROBE_ANSWER_BYTES_MAX, PROBE_CONNECT_TIMEOUT, PROBE_SESSION_TIMEOUT};

/// The PROXY header that a load balancer sends for its own connections.
const PROXY_LOCAL_HEADER: &[u8] = b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0";

/// A user-facing explanation of a failure.
pub(super) type Reason = &'static str;

pub(super) const CONNECTION_LOST: Reason = "the connection was lost";

/// The commands and expected replies of one mail protocol. Each exchange is a command and the prefix of its reply.
struct Dialect {
    greeting: &'static str,
    /// Whether the capabilities come unasked, in place of a greeting and after STARTTLS.
    greets_with_capabilities: bool,
    capabilities: (&'static str, &'static str),
    start_tls: (&'static str, &'static str),
    quit: (&'static str, &'static str),
    /// Whether a line ends the answer to `capabilities`.
    is_last: fn(&str) -> bool,
    offers_password: fn(&str) -> bool,
}

const IMAP: Dialect = Dialect {
    greeting: "* OK",
    greets_with_capabilities: false,
    capabilities: ("a CAPABILITY\r\n", "* CAPABILITY"),
    start_tls: ("b STARTTLS\r\n", "b OK"),
    quit: ("c LOGOUT\r\n", "* BYE"),
    is_last: |line| !line.starts_with('*'),
    offers_password: |answer| !answer.contains("LOGINDISABLED"),
};

const POP3: Dialect = Dialect {
    greeting: "+OK",
    greets_with_capabilities: false,
    capabilities: ("CAPA\r\n", "+OK"),
    start_tls: ("STLS\r\n", "+OK"),
    quit: ("QUIT\r\n", "+OK"),
    is_last: |line| line == ".\r\n" || line.starts_with("-ERR"),
    offers_password: |answer| answer.contains("\nUSER\r"),
};

const SMTP: Dialect = Dialect {
    greeting: "220 ",
    greets_with_capabilities: false,
    capabilities: ("EHLO selftest.invalid\r\n", "250"),
    start_tls: ("STARTTLS\r\n", "220 "),
    quit: ("QUIT\r\n", "221 "),
    is_last: |line| !line.starts_with("250-"),
    offers_password: |answer| answer.contains(" PLAIN"),
};

const MANAGESIEVE: Dialect = Dialect {
    greeting: "\"",
    greets_with_capabilities: true,
    capabilities: ("", "\"IMPLEMENTATION\""),
    start_tls: ("STARTTLS\r\n", "OK"),
    quit: ("LOGOUT\r\n", "OK"),
    is_last: |line| !line.starts_with('"'),
    offers_password: |answer| answer.contains("PLAIN"),
};

/// Returns one check for each mode of the port.
pub(super) async fn probe(port: Port, tls: &TlsConnector, service: &ServiceConfig) -> Vec<Check> {
    let mut results = Vec::new();
    // The state of the modes that the probe did not reach.
    let fallback_state = match (connect(&port).await, port.is_enabled) {
        (Err(_), false) => (State::Off, None),
        (Ok(_), false) => (
            State::Open,
            Some("the listener is disabled, but the port accepts connections"),
        ),
        (Err(reason), true) => (State::Closed, Some(reason)),
        (Ok(stream), true) => {
            let session_result = timeout(
                PROBE_SESSION_TIMEOUT,
                Box::pin(run_session(stream, &port, tls, service, &mut results)),
            )
            .await;
            let session_result = session_result.unwrap_or(Err("the server accepts the connection but does not answer"));
            (State::Failed, session_result.err())
        }
    };
    let check = |(mode, (state, reason)): (&Mode, _)| Check {
        node: port.node.clone(),
        service: port.service,
        mode: *mode,
        port: port.number,
        state,
        reason,
    };
    let states = results.into_iter().chain(std::iter::repeat(fallback_state));
    port.modes.iter().zip(states).map(check).collect()
}

/// Sends HEAD on a connection that is already encrypted, and returns the status code of the response.
pub(super) async fn head_status(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    host: &Domain,
    path: &str,
) -> Result<Option<u16>, Reason> {
    let request = format!("HEAD {path} HTTP/1.1\r\nhost: {host}\r\nconnection: close\r\n\r\n");
    let mut lines = Lines::new(stream);
    let head = lines.exchange((&request, "HTTP/1.1 "), |line| line == "\r\n").await?;
    Ok(head.split_ascii_whitespace().nth(1).and_then(|code| code.parse().ok()))
}

async fn connect(port: &Port) -> Result<TcpStream, Reason> {
    match timeout(
        PROBE_CONNECT_TIMEOUT,
        TcpStream::connect((port.host.as_str(), port.number)),
    )
    .await
    {
        Ok(Ok(stream)) => Ok(stream),
        Ok(Err(error)) if error.kind() == io::ErrorKind::ConnectionRefused => Err("the connection is refused"),
        Ok(Err(_)) => Err("the server cannot be reached"),
        Err(_) => Err("nothing answers"),
    }
}

/// Appends the state of each mode to `results`, in order.
async fn run_session(
    mut stream: TcpStream,
    port: &Port,
    tls: &TlsConnector,
    service: &ServiceConfig,
    results: &mut Vec<(State, Option<Reason>)>,
) -> Result<(), Reason> {
    let local_ip = stream.local_addr().map_err(|_| CONNECTION_LOST)?.ip();
    let listener = match port.service.listeners() {
        (_, Some(secure)) if port.modes == [Mode::Tls] => secure,
        (plain, _) => plain,
    };
    if service.expects_proxy_header(listener, local_ip) {
        stream
            .write_all(PROXY_LOCAL_HEADER)
            .await
            .map_err(|_| CONNECTION_LOST)?;
    }
    let dialect = match port.service {
        Service::Imap => IMAP,
        Service::Pop3 => POP3,
        Service::ManageSieve => MANAGESIEVE,
        Service::Ldap => {
            let allows_plaintext = service.plaintext_passwords_from.contains(local_ip);
            return ldap::probe(stream, port, tls, allows_plaintext, results).await;
        }
        Service::MtaSts if port.modes == [Mode::Tls] => {
            results.push((fetch_policy(stream, port, tls, service).await?, None));
            return Ok(());
        }
        Service::Submission | Service::Smtp | Service::MtaSts => SMTP,
        Service::Jmap => {
            results.push((probe_jmap(stream, port, tls).await?, None));
            return Ok(());
        }
        Service::Push => {
            results.push((probe_push(stream, port, tls).await?, None));
            return Ok(());
        }
        Service::Webmail => {
            let stream = tls_handshake(stream, port, tls).await?;
            results.push((webmail::probe(stream, &port.name).await?, None));
            return Ok(());
        }
        Service::Api => {
            let stream = tls_handshake(stream, port, tls).await?;
            results.push((console::probe_api(stream, &port.name).await?, None));
            return Ok(());
        }
        Service::Console => {
            let stream = tls_handshake(stream, port, tls).await?;
            results.push((console::probe(stream, &port.name).await?, None));
            return Ok(());
        }
        Service::CardDav => {
            let stream = tls_handshake(stream, port, tls).await?;
            results.push((dav::probe(stream, &port.name, dav::CARDDAV).await?, None));
            return Ok(());
        }
        Service::CalDav => {
            let stream = tls_handshake(stream, port, tls).await?;
            results.push((dav::probe(stream, &port.name, dav::CALDAV).await?, None));
            return Ok(());
        }
        Service::Sharing => {
            let stream = tls_handshake(stream, port, tls).await?;
            results.push((sharing::probe(stream, &port.name).await?, None));
            return Ok(());
        }
        Service::Passkeys => {
            let stream = tls_handshake(stream, port, tls).await?;
            results.push((passkeys::probe(stream, &port.name).await?, None));
            return Ok(());
        }
        Service::Standby => {
            let stream = tls_handshake(stream, port, tls).await?;
            results.push((standby::probe(stream, &port.name).await?, None));
            return Ok(());
        }
        Service::Web => {
            results.push((probe_web(stream, port, tls).await?, None));
            return Ok(());
        }
    };
    let has_passwords = !matches!(port.service, Service::Smtp | Service::MtaSts);
    let mut lines = if port.modes == [Mode::Tls] {
        let mut lines = Lines::new(tls_handshake(stream, port, tls).await?);
        lines.read_greeting(&dialect).await?;
        lines
    } else {
        let mut lines = Lines::new(stream);
        lines.read_greeting(&dialect).await?;
        let plaintext_result = match lines.offers_password(&dialect).await? {
            _ if !has_passwords => (State::Ok, None),
            false => (State::NoLogin, None),
            true if service.plaintext_passwords_from.contains(local_ip) => (State::LocalLogin, None),
            true => (State::Failed, Some("the server asks for passwords without encryption")),
        };
        results.extend(port.modes.contains(&Mode::Plaintext).then_some(plaintext_result));
        let started = lines.exchange(dialect.start_tls, |_| true).await;
        started.map_err(|_| "the server does not start TLS")?;
        Lines::new(tls_handshake(lines.0.into_inner(), port, tls).await?)
    };
    if !lines.offers_password(&dialect).await? && has_passwords {
        return Err("the server offers no log-in");
    }
    results.push((State::Ok, None));
    lines.exchange(dialect.quit, |_| true).await.map(drop)
}

/// Requests the style sheet, because the page itself would start a self-test.
async fn probe_web(stream: TcpStream, port: &Port, tls: &TlsConnector) -> Result<State, Reason> {
    let request = format!(
        "HEAD /style.css HTTP/1.1\r\nhost: {}\r\nconnection: close\r\n\r\n",
        port.name
    );
    let is_last = |line: &str| line == "\r\n";
    if port.modes == [Mode::Tls] {
        let mut lines = Lines::new(tls_handshake(stream, port, tls).await?);
        lines.exchange((&request, "HTTP/1.1 200"), is_last).await?;
        return Ok(State::Ok);
    }
    let head = Lines::new(stream).exchange((&request, "HTTP/1.1 "), is_last).await?;
    if head.to_lowercase().contains("\nlocation: https://") {
        Ok(State::Redirects)
    } else {
        Err("the server does not redirect to HTTPS")
    }
}

/// Requests the session without credentials, and expects to be asked for them.
async fn probe_jmap(stream: TcpStream, port: &Port, tls: &TlsConnector) -> Result<State, Reason> {
    let request = format!(
        "HEAD {JMAP_SESSION_PATH} HTTP/1.1\r\nhost: {}\r\nconnection: close\r\n\r\n",
        port.name
    );
    let mut lines = Lines::new(tls_handshake(stream, port, tls).await?);
    let head = lines.exchange((&request, "HTTP/1.1 401"), |line| line == "\r\n").await;
    head.map(|_| State::Ok).map_err(|_| "the server does not serve JMAP")
}

/// Requests the key with which the node signs push messages. No push service is called.
async fn probe_push(stream: TcpStream, port: &Port, tls: &TlsConnector) -> Result<State, Reason> {
    let request = format!(
        "HEAD {PUSH_KEY_PATH} HTTP/1.1\r\nhost: {}\r\nconnection: close\r\n\r\n",
        port.name
    );
    let mut lines = Lines::new(tls_handshake(stream, port, tls).await?);
    let head = lines.exchange((&request, "HTTP/1.1 "), |line| line == "\r\n").await?;
    match head.split_ascii_whitespace().nth(1) {
        Some("200") => Ok(State::Ok),
        Some("503") => Err("the server has no key for push messages, or the upgrade is not finished"),
        _ => Err("the server does not offer push subscriptions"),
    }
}

/// Fetches the MTA-STS policy as another server does.
async fn fetch_policy(
    stream: TcpStream,
    port: &Port,
    tls: &TlsConnector,
    service: &ServiceConfig,
) -> Result<State, Reason> {
    let request = format!(
        "GET {} HTTP/1.1\r\nhost: {}\r\nconnection: close\r\n\r\n",
        mta_sts::PATH,
        port.name
    );
    let mut lines = Lines::new(tls_handshake(stream, port, tls).await?);
    let answer = lines
        .exchange((&request, "HTTP/1.1 200"), |line| line.starts_with("max_age:"))
        .await;
    let answer = answer.map_err(|_| "the server does not serve the MTA-STS policy")?;
    let served = answer.split_once("\r\n\r\n").map(|(_, body)| body.to_owned());
    if served == service.mta_sts.as_ref().map(mta_sts::Policy::text) {
        Ok(State::Ok)
    } else {
        Err("the server has another MTA-STS policy than the cluster file")
    }
}

pub(super) async fn tls_handshake(
    stream: TcpStream,
    port: &Port,
    tls: &TlsConnector,
) -> Result<tokio_rustls::client::TlsStream<TcpStream>, Reason> {
    let name = ServerName::try_from(port.name.to_string()).map_err(|_| "no certificate can have the service's name")?;
    tls.connect(name, stream).await.map_err(|error| {
        let Some(rustls::Error::InvalidCertificate(certificate_error)) =
            error.get_ref().and_then(|inner| inner.downcast_ref())
        else {
            return "the TLS handshake fails";
        };
        match certificate_error {
            CertificateError::ExpiredContext { .. } => "the certificate has expired",
            CertificateError::NotValidYetContext { .. } => "the certificate is not valid yet",
            CertificateError::NotValidForNameContext { .. } if port.service == Service::MtaSts => {
                "the certificate lacks a name that MTA-STS needs"
            }
            // Until ACME has certified the name, the node may present a certificate of the cluster's CA.
            CertificateError::NotValidForNameContext { .. } | CertificateError::UnknownIssuer
                if port.service == Service::Webmail =>
            {
                "there is no trusted certificate for the name of webmail"
            }
            CertificateError::NotValidForNameContext { .. } | CertificateError::UnknownIssuer
                if matches!(port.service, Service::Console | Service::Api) =>
            {
                "there is no trusted certificate for the name of the console"
            }
            CertificateError::NotValidForNameContext { .. } => "the certificate is for another name",
            CertificateError::UnknownIssuer => "the certificate is from an unknown authority",
            _ => "the certificate is not valid",
        }
    })
}

/// A connection that is read line by line.
pub(super) struct Lines<S>(BufReader<S>);

impl<S: AsyncRead + AsyncWrite + Unpin> Lines<S> {
    pub(super) fn new(stream: S) -> Self {
        Self(BufReader::new(stream))
    }

    async fn read_greeting(&mut self, dialect: &Dialect) -> Result<(), Reason> {
        if dialect.greets_with_capabilities {
            let start = self.0.fill_buf().await.map_err(|_| CONNECTION_LOST)?;
            return start
                .starts_with(dialect.greeting.as_bytes())
                .then_some(())
                .ok_or("the server rejects clients");
        }
        let greeted = self.exchange(("", dialect.greeting), |_| true).await;
        greeted.map(drop).map_err(|_| "the server rejects clients")
    }

    async fn offers_password(&mut self, dialect: &Dialect) -> Result<bool, Reason> {
        let answer = self.exchange(dialect.capabilities, dialect.is_last).await?;
        Ok((dialect.offers_password)(&answer))
    }

    /// Sends a command, and returns the reply if it has the expected prefix.
    pub(super) async fn exchange(
        &mut self,
        (command, expected): (&str, &str),
        is_last: fn(&str) -> bool,
    ) -> Result<String, Reason> {
        self.0
            .write_all(command.as_bytes())
            .await
            .map_err(|_| CONNECTION_LOST)?;
        self.0.flush().await.map_err(|_| CONNECTION_LOST)?;
        let (mut answer, mut bounded) = (String::new(), (&mut self.0).take(PROBE_ANSWER_BYTES_MAX));
        loop {
            let start = answer.len();
            if bounded.read_line(&mut answer).await.map_err(|_| CONNECTION_LOST)? == 0 {
                return Err(CONNECTION_LOST);
            }
            if !answer.starts_with(expected) {
                return Err("the server sent an unexpected reply");
            }
            if is_last(&answer[start..]) {
                return Ok(answer);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;
    use std::sync::Arc;

    use cluster_config::{ClusterConfig, Networks, demo};
    use rustls::{ClientConfig, RootCertStore};
    use tokio::net::TcpListener;

    use super::*;

    /// The result of a probe from an external network, for an IMAP port that sends `server_output` and then nothing more.
    async fn probe_results(server_output: String, is_listener_enabled: bool) -> Vec<(State, Option<Reason>)> {
        let shape = demo::DemoShape {
            nodes: 1,
            shelves: 1,
            groups: 1,
            base_port: 20_000,
        };
        let mut config = ClusterConfig::parse(
            Path::new("/d/c"),
            &demo::cluster_file(&shape).unwrap(),
            cluster_config::SyntaxChecks::NONE,
        )
        .unwrap();
        config.service.plaintext_passwords_from = Networks::default();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let port = Port {
            number: listener.local_addr().unwrap().port(),
            is_enabled: is_listener_enabled,
            ..Port::all_for_node(&config, &config.nodes[0]).remove(0)
        };
        tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await?;
            stream.write_all(server_output.as_bytes()).await?;
            stream.shutdown().await?;
            stream.read_to_end(&mut Vec::new()).await
        });
        let tls = ClientConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into())
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_root_certificates(RootCertStore::empty());
        let checks = probe(port, &Arc::new(tls.with_no_client_auth()).into(), &config.service).await;
        checks.into_iter().map(|check| (check.state, check.reason)).collect()
    }

    #[tokio::test]
    async fn i21_each_encryption_mode_of_a_port_has_its_own_state() {
        let server_output =
            |capabilities: &str, rest: &str| format!("* OK\r\n* CAPABILITY {capabilities}\r\na OK\r\n{rest}\r\n");
        let failed = |reason| (State::Failed, Some(reason));
        assert_eq!(
            probe_results(server_output("LOGINDISABLED", "b BAD"), true).await,
            [(State::NoLogin, None), failed("the server does not start TLS")]
        );
        assert_eq!(
            probe_results(server_output("AUTH=PLAIN", "b OK"), true).await,
            [
                failed("the server asks for passwords without encryption"),
                failed("the TLS handshake fails")
            ]
        );
        assert_eq!(
            probe_results("* BYE <b>\r\n".to_owned(), true).await,
            [failed("the server rejects clients"); 2]
        );
        let long = server_output(&"x".repeat(PROBE_ANSWER_BYTES_MAX as usize), "b OK");
        assert_eq!(probe_results(long, true).await, [failed(CONNECTION_LOST); 2]);
    }

    #[tokio::test]
    async fn i33_disabled_port_is_probed_not_assumed_closed() {
        assert_eq!(probe_results(String::new(), false).await[0].0, State::Open);
    }
}
