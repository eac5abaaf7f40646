//! A connection to a filter host, for one request.

use std::io;

use anyhow::{Context, anyhow, ensure};
use bytes::Bytes;
use cluster_config::FilterHost;
use futures::{Stream, StreamExt, stream};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UnixStream};
use tokio_util::either::Either;

use crate::limits::{FILTER_QUOTE_CHARS_MAX, FILTER_RESPONSE_BYTES_MAX};

pub(super) async fn connect(host: &FilterHost) -> anyhow::Result<Either<TcpStream, UnixStream>> {
    Ok(match host {
        FilterHost::Tcp(address) => {
            let stream = TcpStream::connect(address).await.context("connect")?;
            stream.set_nodelay(true)?;
            Either::Left(stream)
        }
        FilterHost::Unix(path) => Either::Right(UnixStream::connect(path).await.context("connect")?),
    })
}

/// Returns a stream that yields `bytes` as one chunk of a request.
pub(super) fn single_chunk(bytes: impl Into<Bytes>) -> impl Stream<Item = io::Result<Bytes>> + Unpin {
    stream::iter([Ok(bytes.into())])
}

/// Sends a request, and returns everything that the host sends before it closes the connection.
pub(super) async fn exchange(
    host: &FilterHost,
    mut request: impl Stream<Item = io::Result<Bytes>> + Unpin,
) -> anyhow::Result<String> {
    let mut connection = connect(host).await?;
    while let Some(bytes) = request.next().await {
        // A host that rejects the request sends the reason and closes the connection early.
        if connection.write_all(&bytes.context("read the message")?).await.is_err() {
            break;
        }
    }
    let mut answer = Vec::new();
    let read = connection
        .take(FILTER_RESPONSE_BYTES_MAX as u64)
        .read_to_end(&mut answer)
        .await;
    if answer.is_empty() {
        read.context("read its answer")?;
    }
    ensure!(!answer.is_empty(), "it closes the connection without an answer");
    Ok(String::from_utf8_lossy(&answer).into_owned())
}

/// Builds the error for a response that violates the protocol.
pub(super) fn protocol_error(answer: &str) -> anyhow::Error {
    let excerpt: String = answer.trim().chars().take(FILTER_QUOTE_CHARS_MAX).collect();
    anyhow!("it answers {excerpt:?}")
}
