//! Runs the futures of commands on the calling thread, and shows progress while they take long.
//!
//! Each future is boxed before tokio sees it. Otherwise tokio's scheduler would be compiled again for each of hundreds of callers.

use futures::future::LocalBoxFuture;

use crate::limits::PROGRESS_DELAY;
use crate::progress::Progress;

/// Runs a future that continues until it is interrupted, without a progress indicator.
pub(crate) fn run_until_interrupted<F: Future>(future: F) -> anyhow::Result<F::Output> {
    Ok(Runtime::new()?.block_on(None, future))
}

/// Runs a future that calls nodes, blocks until the future completes, and shows progress if it takes long.
pub(crate) fn block_on<F: Future>(progress: &Progress, future: F) -> anyhow::Result<F::Output> {
    Ok(Runtime::new()?.block_on(Some(progress), future))
}

/// A runtime that does not wait for its threads on drop: a thread may hang on a mount, or on a read of standard input.
pub(crate) struct Runtime(Option<tokio::runtime::Runtime>);

impl Runtime {
    pub(crate) fn new() -> std::io::Result<Self> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        Ok(Self(Some(runtime)))
    }

    /// Blocks until `future` completes, and reveals `progress` if that takes long.
    pub(crate) fn block_on<F: Future>(&self, progress: Option<&Progress>, future: F) -> F::Output {
        let mut output = None;
        self.block_on_boxed(progress, Box::pin(async { output = Some(future.await) }));
        output.expect("the future has completed")
    }

    fn block_on_boxed(&self, progress: Option<&Progress>, future: LocalBoxFuture<'_, ()>) {
        let runtime = self.0.as_ref().expect("the runtime is only taken on drop");
        match progress {
            Some(progress) => runtime.block_on(show_progress(progress, future)),
            None => runtime.block_on(future),
        }
    }
}

impl Drop for Runtime {
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

async fn show_progress(progress: &Progress, mut future: LocalBoxFuture<'_, ()>) {
    if tokio::time::timeout(PROGRESS_DELAY, &mut future).await.is_err() {
        progress.reveal();
        future.await;
    }
}
