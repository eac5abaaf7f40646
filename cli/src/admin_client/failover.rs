//! Sends one call to several nodes, until one of them handles it.

use std::time::{Duration, Instant};

use futures::StreamExt;
use futures::stream::FuturesUnordered;

use super::CallError;
use crate::limits::QUERY_FAILOVER_CONCURRENCY;

/// Runs `calls` in order, and returns the first reply, or the first error that forbids another attempt. If calls still fail after
/// `sequential_time`, the remaining ones run concurrently. A change must not have that time.
pub(super) async fn first_reply<T, F: Future<Output = Result<T, CallError>>>(
    calls: Vec<F>,
    sequential_time: Option<Duration>,
) -> Result<T, CallError> {
    let (mut waiting, mut running) = (calls.into_iter(), FuturesUnordered::<F>::new());
    let (mut errors, mut concurrency, started) = (Vec::new(), 1_usize, Instant::now());
    loop {
        let free = concurrency - running.len();
        running.extend(waiting.by_ref().take(free));
        match running.next().await {
            Some(Ok(reply)) => return Ok(reply),
            Some(Err(error)) if error.had_no_effect() => errors.push(error),
            Some(Err(error)) => return Err(error),
            None => return Err(CallError::AllNodesFailed(errors)),
        }
        if sequential_time.is_some_and(|time| started.elapsed() >= time) {
            concurrency = QUERY_FAILOVER_CONCURRENCY;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use futures::FutureExt;

    use super::*;

    #[derive(Clone, Copy)]
    enum Node {
        Fails,
        Hangs,
        Replies,
    }

    async fn call(node: Node) -> Result<(), CallError> {
        match node {
            Node::Fails => Err(CallError::NoAnswer {
                node: String::new(),
                is_change: false,
                detail: String::new(),
            }),
            Node::Hangs => pending().await,
            Node::Replies => Ok(()),
        }
    }

    /// `None` if it still waits.
    fn outcome(nodes: &[Node], sequential_time: Option<Duration>) -> Option<Result<(), CallError>> {
        let calls = Vec::from_iter(nodes.iter().copied().map(call));
        first_reply(calls, sequential_time).now_or_never()
    }

    #[test]
    fn only_a_slow_failure_makes_the_other_calls_concurrent() {
        let nodes = [Node::Fails, Node::Hangs, Node::Replies];
        assert!(matches!(outcome(&nodes, Some(Duration::ZERO)), Some(Ok(()))));
        assert!(outcome(&nodes, Some(Duration::MAX)).is_none());
        assert!(outcome(&nodes, None).is_none());
        assert!(outcome(&nodes[1..], Some(Duration::ZERO)).is_none());
    }

    #[test]
    fn every_node_is_tried_before_a_call_fails() {
        let nodes = [Node::Fails; 2 * QUERY_FAILOVER_CONCURRENCY];
        let Some(Err(CallError::AllNodesFailed(errors))) = outcome(&nodes, Some(Duration::ZERO)) else {
            panic!("the call has not failed at all nodes");
        };
        assert_eq!(errors.len(), nodes.len());
    }
}
