//! A stream that fails once its connection is displaced. The session then cleans up as after any broken connection.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll};

use futures::task::AtomicWaker;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

/// Aborts one stream.
#[derive(Default)]
pub struct StreamAborter {
    is_aborted: AtomicBool,
    /// The waker of the single task that reads and writes the stream.
    waker: AtomicWaker,
}

impl StreamAborter {
    /// Makes the stream fail with `ConnectionAborted`, and wakes the task that waits on it.
    pub fn abort(&self) {
        self.is_aborted.store(true, Ordering::Release);
        self.waker.wake();
    }

    /// Whether [`Self::abort`] has been called.
    pub fn is_aborted(&self) -> bool {
        self.is_aborted.load(Ordering::Acquire)
    }

    fn check_not_aborted(&self, context: &Context<'_>) -> io::Result<()> {
        self.waker.register(context.waker());
        if self.is_aborted() {
            Err(io::ErrorKind::ConnectionAborted.into())
        } else {
            Ok(())
        }
    }
}

/// A stream that a [`StreamAborter`] can abort.
pub struct AbortableStream<S> {
    /// The wrapped stream. Using it directly bypasses the abort check.
    pub stream: S,
    pub(crate) abort_handle: Arc<StreamAborter>,
}

impl<S: AsyncRead + Unpin> AsyncRead for AbortableStream<S> {
    fn poll_read(mut self: Pin<&mut Self>, context: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.abort_handle.check_not_aborted(context)?;
        Pin::new(&mut self.stream).poll_read(context, buf)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for AbortableStream<S> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.abort_handle.check_not_aborted(context)?;
        Pin::new(&mut self.stream).poll_write(context, bytes)
    }

    // TLS sends several records with one call.
    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.abort_handle.check_not_aborted(context)?;
        Pin::new(&mut self.stream).poll_write_vectored(context, slices)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}
