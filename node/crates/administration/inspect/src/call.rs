//! Makes one admin API call, over a connection that the caller has opened and verified.

use anyhow::Context;
use bytes::Bytes;
use cluster_config::admin::Failure;
use cluster_config::limits::REPLY_BYTES_MAX;
use http_body_util::{BodyExt, Full, Limited};
use hyper::client::conn::http1;
use hyper::{Request, StatusCode, header};
use hyper_util::rt::TokioIo;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::net::TcpStream;
use tokio_rustls::client::TlsStream;

/// A node has no route for the path of a call.
#[derive(Debug, thiserror::Error)]
#[error("runs an older program that lacks this command: holdfast upgrade status shows what each node runs")]
pub struct UnknownCall;

/// Returns the node's reply or its error. The caller must apply a timeout.
///
/// # Errors
/// [`UnknownCall`], a broken connection, or an answer that cannot be parsed.
pub async fn post<R: DeserializeOwned>(
    host: &str,
    stream: TlsStream<TcpStream>,
    path: &'static str,
    call: &impl Serialize,
) -> anyhow::Result<Result<R, Failure>> {
    let request = RawCall {
        path,
        content_type: "application/json",
        body: serde_json::to_vec(call)?.into(),
        reply_bytes_max: REPLY_BYTES_MAX,
    };
    Ok(match post_raw(host, stream, request).await? {
        Ok(body) => Ok(serde_json::from_slice(&body).context("failed to parse the response")?),
        Err(failure) => Err(failure),
    })
}

/// An encoded call.
#[derive(Clone)]
pub struct RawCall {
    /// The URL path.
    pub path: &'static str,
    /// The media type of the body.
    pub content_type: &'static str,
    /// The body.
    pub body: Bytes,
    /// The largest reply that is read.
    pub reply_bytes_max: usize,
}

/// Like [`post`], but neither encodes the call nor decodes the reply.
///
/// # Errors
/// As for [`post`].
pub async fn post_raw(
    host: &str,
    stream: TlsStream<TcpStream>,
    call: RawCall,
) -> anyhow::Result<Result<Bytes, Failure>> {
    let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
    // The request reports connection errors as well.
    tokio::spawn(async move { drop(connection.await) });
    let request = Request::post(call.path)
        .header(header::HOST, host)
        .header(header::CONTENT_TYPE, call.content_type)
        .body(Full::new(call.body))?;
    let response = sender.send_request(request).await?;
    let status = response.status();
    if status == StatusCode::NOT_FOUND {
        return Err(UnknownCall.into());
    }
    let body = Limited::new(response.into_body(), call.reply_bytes_max).collect().await;
    let body = body.map_err(|error| anyhow::anyhow!(error))?.to_bytes();
    if status == StatusCode::OK {
        return Ok(Ok(body));
    }
    let failure = serde_json::from_slice(&body);
    failure
        .map(Err)
        .with_context(|| format!("the answer has status {status}"))
}
