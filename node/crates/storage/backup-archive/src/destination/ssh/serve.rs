//! The server side of a backup destination over SSH. It serves the files of one directory.
//!
//! Invariants
//! - The server trusts no request. [`Dir`] rejects names outside the directory, and never replaces a file.
//! - If the server is append-only, no request removes anything.

use std::io;
use std::path::{Path, absolute};

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use tokio::io::{AsyncRead, AsyncWrite, BufReader};

use super::wire::{self, Frame, Op, Request, invalid};
use crate::destination::idle_timer::IdleTimer;
use crate::destination::{Destination, DestinationError, DestinationErrorKind, Dir};
use crate::limits::DESTINATION_CALL_CONCURRENCY;

/// Serves a directory until `reader` reaches end of file.
///
/// # Errors
/// If the connection breaks, or the client asks for another directory or violates the protocol.
pub async fn serve(
    dir: &Path,
    is_append_only: bool,
    reader: impl AsyncRead + Send + Unpin,
    mut writer: impl AsyncWrite + Unpin,
) -> io::Result<()> {
    let (root, mut reader, idle_timer) = (absolute(dir)?, BufReader::new(reader), &IdleTimer::new());
    wire::greet(&mut writer).await?;
    wire::expect_greeting(&mut reader).await?;
    let Some(first_frame) = Frame::read(&mut reader, idle_timer).await? else {
        return Ok(());
    };
    let open = first_frame.request().filter(|request| request.op == Op::Open);
    let requested_dir = open.ok_or_else(|| invalid("the client has named no directory"))?.name;
    // A forced command in `authorized_keys` overrides the client's directory. Without this check, two addresses would silently
    // share one archive.
    if absolute(requested_dir).ok().as_ref() != Some(&root) {
        return Err(invalid(format!("this key reaches only {}", root.display())));
    }
    Frame::reply(first_frame.number, Ok(Bytes::new()))
        .write(&mut writer, idle_timer)
        .await?;

    let dir = &Dir::new(root);
    let requests = stream::try_unfold(reader, |mut reader| async move {
        let frame = Frame::read(&mut reader, idle_timer).await?;
        io::Result::Ok(frame.map(|frame| (frame, reader)))
    });
    let replies = requests.map_ok(|frame| async move {
        let outcome = handle_request(dir, is_append_only, frame.request(), frame.body).await;
        io::Result::Ok(Frame::reply(frame.number, outcome))
    });
    let mut replies = replies.try_buffer_unordered(DESTINATION_CALL_CONCURRENCY).boxed();
    while let Some(reply) = replies.try_next().await? {
        reply.write(&mut writer, idle_timer).await?;
    }
    Ok(())
}

async fn handle_request(
    dir: &Dir,
    is_append_only: bool,
    request: Option<Request>,
    body: Bytes,
) -> Result<Bytes, DestinationError> {
    let unknown_request =
        || DestinationErrorKind::Other.with_cause("holdfast on this host does not know this request: upgrade it");
    let Request { op, name, range } = request.ok_or_else(unknown_request)?;
    let empty_body = |()| Bytes::new();
    match op {
        Op::Create => dir.create(&name, body).await.map(empty_body),
        Op::Read => dir.read(&name, range.map(|(start, end)| start..end)).await,
        Op::List => dir.list(&name).await.map(|listing| wire::encode_listing(&listing)),
        Op::Delete | Op::Sweep if is_append_only => Err(DestinationErrorKind::Denied
            .with_cause("this key may only add files: deleting takes a key without --append-only")),
        Op::Delete => dir.delete(&name).await.map(empty_body),
        Op::Sweep => dir.remove_partial_files(&name).await.map(empty_body),
        Op::Open => Err(unknown_request()),
    }
}
