//! Makes one admin API call, over a connection that the caller has opened and verified.

use anyhow::Context;
use bytes::Bytes;
use cluster_config::admin::{Call, Failure};
use cluster_config::limits::REPLY_BYTES_MAX;
use http_body_util::{BodyExt, Full, Limited};
use hyper::client::conn::http1;
use hyper::{Request, StatusCode, header};
use hyper_util::rt::TokioIo;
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
pub async fn post<C: Call>(
    host: &str,
    stream: TlsStream<TcpStream>,
    call: &C,
) -> anyhow::Result<Result<C::Reply, Failure>> {
    let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await?;
    // The request reports connection errors as well.
    tokio::spawn(async move { drop(connection.await) });
    let request = Request::post(C::PATH)
        .header(header::HOST, host)
        .header(header::CONTENT_TYPE, "application/json")
        .body(Full::new(Bytes::from(serde_json::to_vec(call)?)))?;
    let response = sender.send_request(request).await?;
    let status = response.status();
    if status == StatusCode::NOT_FOUND {
        return Err(UnknownCall.into());
    }
    let body = Limited::new(response.into_body(), REPLY_BYTES_MAX).collect().await;
    let body = body.map_err(|error| anyhow::anyhow!(error))?.to_bytes();
    if status == StatusCode::OK {
        return Ok(Ok(
            serde_json::from_slice(&body).context("failed to parse the response")?
        ));
    }
    let failure = serde_json::from_slice(&body);
    failure
        .map(Err)
        .with_context(|| format!("the answer has status {status}"))
}
