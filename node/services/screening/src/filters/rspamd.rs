//! The protocol of rspamd, over HTTP: `/checkv2` and `/ping` of a scanner, `/learnspam`, `/learnham` and `/stat` of a
//! controller.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use anyhow::{Context, anyhow};
use bytes::Bytes;
use cluster_config::{FilterHost, text};
use futures::TryStreamExt;
use http_body_util::{BodyExt, Limited, StreamBody};
use hyper::body::Frame;
use hyper::client::conn::http1;
use hyper::header::{CONTENT_LENGTH, HOST, HeaderValue};
use hyper::http::request::Builder;
use hyper::{Request, StatusCode};
use hyper_util::rt::TokioIo;
use mail_model::{Address, ReversePath};
use serde::Deserialize;
use tokio::task::spawn_blocking;

use super::link::{connect, protocol_error};
use super::{FilterResponse, FilterVerdict};
use crate::limits::{FILTER_RECIPIENTS_MAX, FILTER_RESPONSE_BYTES_MAX};
use crate::{Action, Content, Envelope, Ground};

#[derive(Deserialize)]
struct Report {
    action: String,
    score: f64,
    #[serde(default)]
    symbols: BTreeMap<String, Symbol>,
}

#[derive(Deserialize)]
struct Symbol {
    #[serde(default)]
    score: f64,
}

#[derive(Deserialize)]
struct Statistics {
    statfiles: Vec<Statfile>,
}

#[derive(Deserialize)]
struct Statfile {
    #[serde(default)]
    symbol: String,
    /// The number of learned messages.
    #[serde(default)]
    revision: u64,
}

/// The numbers of messages that a Bayes classifier has learned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Learned {
    pub(super) spam: u64,
    pub(super) good: u64,
}

pub(super) async fn scan(host: &FilterHost, envelope: &Envelope, content: &Content) -> anyhow::Result<FilterResponse> {
    let sender = match &envelope.sender {
        ReversePath::Null => "<>".to_owned(),
        ReversePath::Mailbox(mailbox) => format!("<{mailbox}>"),
    };
    let mut fields = vec![("Queue-Id", envelope.id.clone()), ("From", sender)];
    // For an authenticated user, rspamd skips the checks of the sending host.
    fields.extend(envelope.user.as_ref().map(|user| ("User", user.to_string())));
    // Without these fields, rspamd takes the client from the first Received field, which the upstream relay has written.
    if envelope.is_direct {
        fields.extend(envelope.client.map(|client| ("IP", client.to_string())));
        fields.extend(envelope.client_name.as_ref().map(|name| ("Hostname", name.to_string())));
        fields.extend(envelope.hello.clone().map(|hello| ("Helo", hello)));
    }
    let recipients = BTreeSet::from_iter(envelope.recipients.iter().map(|recipient| &recipient.address));
    let listed_recipients = recipients.iter().take(FILTER_RECIPIENTS_MAX);
    fields.extend(listed_recipients.map(|address| ("Rcpt", format!("<{address}>"))));
    let sole_recipient = recipients.first().filter(|_| recipients.len() == 1);
    fields.extend(sole_recipient.map(|address| ("Deliver-To", address.to_string())));
    // Omit a field that contains a control character. Treating it as an error would let the message bypass the filter.
    // Values are passed as bytes, because `http` refuses a string that is not ASCII.
    let values = fields
        .into_iter()
        .filter_map(|(name, value)| Some((name, HeaderValue::try_from(value.into_bytes()).ok()?)));
    let request = values.fold(Request::post("/checkv2"), |request, (name, value)| {
        request.header(name, value)
    });
    let (status, answer) = send(host, request, content).await?;
    let response = parse_response(&answer).filter(|_| status == StatusCode::OK);
    response.ok_or_else(|| protocol_error(&format!("{} {answer}", status.as_u16())))
}

pub(super) async fn learn(
    host: &FilterHost,
    password_file: Option<PathBuf>,
    content: &Content,
    is_spam: bool,
    address: &Address,
) -> anyhow::Result<()> {
    let request = Request::post(if is_spam { "/learnspam" } else { "/learnham" });
    let request = with_password(request, password_file).await?;
    let (status, answer) = send(
        host,
        request.header("Deliver-To", address.to_string().into_bytes()),
        content,
    )
    .await?;
    // Status 204 means that the message is too short to learn from. 208 (404 in some versions) means that it was already learned.
    let is_done = status.is_success() || answer.contains("has been already learned");
    is_done
        .then_some(())
        .ok_or_else(|| protocol_error(&format!("{} {answer}", status.as_u16())))
}

/// Asks a controller how many messages its Bayes classifier has learned.
pub(super) async fn learned(host: &FilterHost, password_file: Option<PathBuf>) -> anyhow::Result<Learned> {
    let request = with_password(Request::get("/stat"), password_file).await?;
    let (_, answer) = send(host, request, &Content::from_bytes(Bytes::new())).await?;
    parse_statistics(&answer).ok_or_else(|| protocol_error(&answer))
}

/// A classifier that has learned nothing may be missing from the list.
pub(super) fn parse_statistics(answer: &str) -> Option<Learned> {
    let statistics: Statistics = serde_json::from_str(answer).ok()?;
    let count = |symbol: &str| {
        let files = statistics.statfiles.iter().filter(|file| file.symbol == symbol);
        files.map(|file| file.revision).max().unwrap_or(0)
    };
    Some(Learned {
        spam: count("BAYES_SPAM"),
        good: count("BAYES_HAM"),
    })
}

async fn with_password(request: Builder, password_file: Option<PathBuf>) -> anyhow::Result<Builder> {
    let Some(file) = password_file else {
        return Ok(request);
    };
    let password = spawn_blocking(move || text::read_password(&file)).await??;
    Ok(request.header("Password", password.expose().as_bytes()))
}

pub(super) async fn ping(host: &FilterHost) -> anyhow::Result<()> {
    let (_, answer) = send(host, Request::get("/ping"), &Content::from_bytes(Bytes::new())).await?;
    (answer.trim() == "pong")
        .then_some(())
        .ok_or_else(|| protocol_error(&answer))
}

async fn send(host: &FilterHost, request: Builder, content: &Content) -> anyhow::Result<(StatusCode, String)> {
    let request = request.header(HOST, "rspamd").header(CONTENT_LENGTH, content.size());
    let request = request.body(StreamBody::new(content.chunks(0).map_ok(Frame::data)).boxed_unsync())?;
    let (mut sender, connection) = http1::handshake(TokioIo::new(connect(host).await?)).await?;
    // The connection ends when this future drops `sender`.
    let answer = async move {
        let (head, body) = sender.send_request(request).await.context("ask it")?.into_parts();
        let body = Limited::new(body, FILTER_RESPONSE_BYTES_MAX).collect().await;
        let body = body.map_err(|error| anyhow!("read its answer: {error}"))?.to_bytes();
        Ok((head.status, String::from_utf8_lossy(&body).into_owned()))
    };
    tokio::join!(answer, connection).0
}

pub(super) fn parse_response(answer: &str) -> Option<FilterResponse> {
    let report: Report = serde_json::from_str(answer).ok()?;
    let mut details = format!("score {:.1}", report.score);
    let action = match report.action.as_str() {
        // "greylist" is advice. Rspamd's own greylisting says "soft reject".
        "no action" | "greylist" => Action::Pass,
        "soft reject" => Action::Defer,
        "reject" => Action::Refuse,
        // Holdfast never drops or rewrites a message, so these actions mean Junk.
        "add header" | "rewrite subject" | "quarantine" | "discard" => Action::Junk,
        "" => return None,
        // A custom action that the site has defined in `actions.conf`.
        custom_action => {
            details = format!("action {custom_action}, {details}");
            Action::Junk
        }
    };
    let is_virus = action != Action::Pass && report.symbols.keys().any(|name| name.ends_with("_VIRUS"));
    let blocked_lists = Vec::from_iter(report.symbols.keys().filter(|name| is_blocked_symbol(name)).cloned());
    let mut symbols = Vec::from_iter(report.symbols);
    symbols.sort_by(|(_, one), (_, other)| other.score.abs().total_cmp(&one.score.abs()));
    let symbols = symbols
        .iter()
        .map(|(name, symbol)| format!(" {name}({:.1})", symbol.score));
    Some(FilterResponse::Verdict(FilterVerdict {
        action,
        ground: if is_virus { Ground::Virus } else { Ground::Spam },
        details: details + &String::from_iter(symbols),
        blocked_lists,
    }))
}

/// As `URIBL_BLOCKED` and `RBL_SPAMHAUS_BLOCKED_OPENRESOLVER`.
fn is_blocked_symbol(name: &str) -> bool {
    name.ends_with("_BLOCKED") || name.ends_with("_BLOCKED_OPENRESOLVER")
}
