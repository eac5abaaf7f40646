//! The options that say where an old IMAP server is, and how to log in there.

use std::io::{Read, stdin};
use std::path::PathBuf;

use anyhow::{Context, bail, ensure};
use cluster_config::text;
use mail_transfer::ServerSettings;

use super::tokens::TokenOptions;
use crate::command::size::{Size, warn_if_no_unit};
use crate::limits::PASSWORD_BYTES_MAX;

pub(super) const HEADING: &str = "Options for an imaps:// server";

/// How to reach an old server.
#[derive(clap::Args)]
pub(in crate::command) struct ServerOptions {
    /// A user who may log in as any other; the password is then this user's
    #[arg(long, value_name = "USER", help_heading = HEADING)]
    pub(in crate::command) master: Option<String>,
    /// Read the password as one line from standard input instead of prompting on the terminal
    #[arg(long, help_heading = HEADING)]
    password_stdin: bool,
    /// Trust this certificate, or the CA that it belongs to, instead of the CAs of the machine
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    certificate: Option<PathBuf>,
    /// The name in the server's certificate, if it differs from the host
    #[arg(long, value_name = "NAME", help_heading = HEADING)]
    tls_name: Option<String>,
    /// The port of its POP3 server with TLS, which has the UIDLs
    #[arg(long, value_name = "PORT", default_value_t = 995, help_heading = HEADING)]
    pop3_port: u16,
    /// The server has no POP3
    #[arg(long, conflicts_with = "pop3_port", help_heading = HEADING)]
    no_pop3: bool,
    /// The port of its ManageSieve server, which has the Sieve scripts
    #[arg(long, value_name = "PORT", default_value_t = ServerSettings::SIEVE_PORT, help_heading = HEADING,
        value_parser = clap::value_parser!(u16).range(1..))]
    sieve_port: u16,
    /// Copy no Sieve scripts from the server
    #[arg(long, conflicts_with = "sieve_port", help_heading = HEADING)]
    no_sieve: bool,
    /// Download at most this much of each account within 24 hours, such as 2G for Gmail
    #[arg(long, value_name = "SIZE", help_heading = HEADING)]
    bytes_per_day: Option<Size>,
    #[command(flatten)]
    pub(in crate::command) tokens: TokenOptions,
}

impl ServerOptions {
    /// Parses `imaps://[USER@]HOST[:PORT]`. Returns the server, and the user if there is one.
    pub(in crate::command) fn parse(&self, url: &str) -> anyhow::Result<(ServerSettings, Option<String>)> {
        let (user, host, imap_port) = parse_url(url)?;
        let read = |path: &PathBuf| {
            let pem = std::fs::File::open(path)
                .and_then(text::read)
                .map_err(anyhow::Error::from);
            pem.and_then(|pem| only_certificates(&pem))
                .with_context(|| format!("read {}", path.display()))
        };
        let settings = ServerSettings {
            host: host.to_owned(),
            imap_port,
            pop3_port: (!self.no_pop3).then_some(self.pop3_port),
            sieve_port: (!self.no_sieve).then_some(self.sieve_port),
            tls_name: self.tls_name.clone(),
            certificates: self.certificate.as_ref().map(read).transpose()?,
        };
        Ok((settings, user.map(|user| user.replace("%40", "@"))))
    }

    pub(in crate::command) fn bytes_per_day(&self) -> Option<u64> {
        warn_if_no_unit(self.bytes_per_day);
        self.bytes_per_day.and_then(Size::limit)
    }

    pub(in crate::command) fn read_password(&self, user: &str) -> anyhow::Result<String> {
        self.read_secret(&format!("Password of {user} on the old server: "))
    }

    pub(in crate::command) fn read_secret(&self, prompt: &str) -> anyhow::Result<String> {
        let password = if self.password_stdin {
            text::read_line(stdin().lock().take(PASSWORD_BYTES_MAX)).context("read the password from standard input")?
        } else {
            rpassword::prompt_password(prompt)
                .context("there is no terminal to ask for the password: give it as one line with --password-stdin")?
        };
        ensure!(!password.is_empty(), "the password is empty");
        Ok(password)
    }
}

/// An error never quotes the URL, which may contain a password.
pub(in crate::command) fn parse_url(url: &str) -> anyhow::Result<(Option<&str>, &str, u16)> {
    let Some((_, rest)) = url
        .split_once("://")
        .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("imaps"))
    else {
        bail!("write the old server as imaps://HOST; only IMAP with TLS from the first byte is supported");
    };
    let (user, server) = rest.trim_end_matches('/').rsplit_once('@').unzip();
    let server = server.unwrap_or(rest.trim_end_matches('/'));
    ensure!(
        !user.is_some_and(|user| user.contains(':')),
        "leave the password out of the URL, where other users can see it"
    );
    let (host, port) = match server.rsplit_once(':').filter(|_| !server.ends_with(']')) {
        Some((host, port)) => (
            host,
            port.parse().context("the port of the old server is not a number")?,
        ),
        None => (server, 993),
    };
    ensure!(
        !host.is_empty() && !host.contains('/'),
        "write the old server as imaps://HOST or imaps://HOST:PORT"
    );
    Ok((user, host.trim_matches(['[', ']']), port))
}

/// Drops everything else, because the file of an old server often has the private key too.
fn only_certificates(pem: &str) -> anyhow::Result<String> {
    const BEGIN: &str = "-----BEGIN CERTIFICATE-----";
    const END: &str = "-----END CERTIFICATE-----";
    let bodies = pem
        .split(BEGIN)
        .skip(1)
        .filter_map(|rest| Some(rest.split_once(END)?.0));
    let certificates: String = bodies.map(|body| format!("{BEGIN}{body}{END}\n")).collect();
    ensure!(!certificates.is_empty(), "it has no certificate in PEM");
    Ok(certificates)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_name_user_host_and_port() {
        assert_eq!(parse_url("imaps://old.a.org/").unwrap(), (None, "old.a.org", 993));
        assert_eq!(
            parse_url("IMAPS://ann@a.org@[::1]:1993").unwrap(),
            (Some("ann@a.org"), "::1", 1_993)
        );
        assert_eq!(parse_url("imaps://[::1]").unwrap(), (None, "::1", 993));
        for url in [
            "imap://old",
            "imaps://",
            "imaps://old/INBOX",
            "imaps://ann:secret@old",
            "imaps://old:x",
        ] {
            assert!(!format!("{:#}", parse_url(url).unwrap_err()).contains("secret"));
        }
    }

    #[test]
    fn a_private_key_never_reaches_the_cluster() {
        let block = |kind: &str| format!("-----BEGIN {kind}-----\nAAAA\n-----END {kind}-----\n");
        assert_eq!(
            only_certificates(&(block("PRIVATE KEY") + &block("CERTIFICATE"))).unwrap(),
            block("CERTIFICATE")
        );
        assert!(only_certificates(&block("PRIVATE KEY")).is_err());
    }
}
