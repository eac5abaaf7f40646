//! Submits a test message as a mail client would, and waits for its outcome in the delivery logs.

use std::io::{BufRead, BufReader, Write};
use std::net::{Ipv4Addr, TcpStream};

use admin_api::{Password, Trace, TraceRow};
use anyhow::{Context, ensure};
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use cluster_config::Listener;
use jiff::Timestamp;
use mail_model::Address;
use tokio::time::{Instant, sleep};

use super::Quickstart;
use crate::admin_client::AdminClient;
use crate::limits::{POLL_INTERVAL, STATUS_TIMEOUT, TEST_MESSAGE_TIMEOUT, TRACE_RECORDS_DEFAULT};

/// Logs in as the first account, and sends a message to it and to the test recipient. Returns the Message-ID.
pub(super) fn submit(options: &Quickstart, password: &Password) -> anyhow::Result<String> {
    let (sender, name) = (options.address.quoted(), options.service_name());
    let recipients = [&options.address].into_iter().chain(&options.test_recipient);
    let recipients = Vec::from_iter(recipients.map(Address::quoted));
    let message_id = format!("<quickstart.{}@{name}>", Timestamp::now().as_microsecond());
    let login = BASE64_STANDARD.encode(format!("\0{}\0{}", options.address, password.0));

    let mut smtp = Connection::open().context("connect to the submission port of this machine")?;
    smtp.command("EHLO localhost")?;
    // A node accepts a password without TLS from loopback.
    smtp.command(&format!("AUTH PLAIN {login}")).with_context(|| {
        format!("log in as {sender}; if an earlier run has created the account, give the password of that run")
    })?;
    smtp.command(&format!("MAIL FROM:<{sender}>"))?;
    for recipient in &recipients {
        smtp.command(&format!("RCPT TO:<{recipient}>"))?;
    }
    smtp.command("DATA")?;
    // The node adds the date.
    smtp.command(&format!(
        "From: {sender}\r\nTo: {}\r\nSubject: Holdfast test message\r\nMessage-ID: {message_id}\r\n\r\n\
         holdfast quickstart has set up {name}, and sent this message to test it.\r\n.",
        recipients.join(", ")
    ))?;
    smtp.command("QUIT")?;
    Ok(message_id)
}

/// Waits for the first attempt to send the message to another site. Returns whether it was sent.
pub(super) async fn wait_until_sent(client: &AdminClient, message_id: &str) -> bool {
    let call = Trace {
        text: message_id.to_owned(),
        limit: TRACE_RECORDS_DEFAULT,
        filter: Default::default(),
    };
    let deadline = Instant::now() + TEST_MESSAGE_TIMEOUT;
    while Instant::now() < deadline {
        let replies = client.call_all(&call, STATUS_TIMEOUT).await.into_iter();
        let mut records = replies
            .filter_map(|(_, reply)| reply.ok())
            .flat_map(|reply| reply.records);
        if let Some(attempt) = records.find(|record: &TraceRow| record.outcome != "accepted") {
            return attempt.outcome == "sent";
        }
        sleep(POLL_INTERVAL).await;
    }
    false
}

/// An SMTP connection to the node on this machine.
struct Connection(BufReader<TcpStream>);

impl Connection {
    fn open() -> anyhow::Result<Self> {
        let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, Listener::Submission.standard_port()))?;
        stream.set_read_timeout(Some(TEST_MESSAGE_TIMEOUT))?;
        let mut connection = Self(BufReader::new(stream));
        connection.expect_success()?;
        Ok(connection)
    }

    fn command(&mut self, line: &str) -> anyhow::Result<()> {
        self.0.get_mut().write_all(format!("{line}\r\n").as_bytes())?;
        self.expect_success()
    }

    fn expect_success(&mut self) -> anyhow::Result<()> {
        loop {
            let mut line = String::new();
            ensure!(self.0.read_line(&mut line)? > 0, "the node closed the connection");
            ensure!(line.starts_with(['2', '3']), "the node replied: {}", line.trim_end());
            let is_continued = line.as_bytes().get(3) == Some(&b'-');
            if !is_continued {
                return Ok(());
            }
        }
    }
}
