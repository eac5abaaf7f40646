//! Tests the inter-node transport on loopback with real certificates: authentication, limits, and the errors that a caller gets
//! when its peer goes away.

use std::collections::HashSet;
use std::net::UdpSocket;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::task::{Context, Poll, Waker};
use std::time::{Duration, Instant};

use super::quic_nodes::{
    Authority, KillableNode, LONG_TIMEOUT, LONG_TIMEOUTS, Node, SHORT_DIAL, eventually, node_id, raw_client,
    raw_server, relay_first_handshake, stall_handshakes,
};
use bytes::Bytes;
use replication::quic::Refusal;
use replication::quic::limits::{BACKOFF_MIN, BULK, CALLS_WAITING_MAX, CONNECTIONS_PER_PEER_AND_CLASS, LOG, VOTE};
use replication::quic::{QuicTimeouts, QuicTransport};
use replication::{Class, Transport, TransportError};

const CLASSES: [Class; 3] = [Class::Vote, Class::Log, Class::Bulk];

/// A request that tells the handler what to do, padded to `len` bytes.
fn request(action: u8, len: usize) -> Bytes {
    let mut bytes = vec![b'.'; len];
    bytes[0] = action;
    bytes.into()
}

fn unreachable(node: u8) -> Result<Bytes, TransportError> {
    Err(TransportError::Unreachable(node_id(node)))
}

fn reason(reply: Result<Bytes, TransportError>) -> String {
    match reply {
        Err(TransportError::NoReply(_, reason)) => reason,
        other => panic!("expected no reply, got {other:?}"),
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn call_returns_a_reply_and_identifies_the_caller() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    b.add_peer(&a);
    for class in CLASSES {
        assert_eq!(
            a.call(2, class, request(b'w', 1)).await.as_deref(),
            Ok(&node_id(1).0[..])
        );
        assert_eq!(
            b.call(1, class, request(b'w', 1)).await.as_deref(),
            Ok(&node_id(2).0[..])
        );
    }
    assert_eq!(a.transport.refused_handshakes() + b.transport.refused_handshakes(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn empty_and_maximum_size_frames_are_delivered() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    for (class, limits) in [(Class::Vote, VOTE), (Class::Log, LOG), (Class::Bulk, BULK)] {
        let largest = request(b'e', limits.request_bytes_max);
        assert_eq!(a.call(2, class, largest.clone()).await, Ok(largest));
        assert_eq!(a.call(2, class, Bytes::new()).await, Ok(Bytes::new()));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn parts_arrive_as_one_request_and_count_together_against_the_limit() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    let call = |parts| a.transport.call_parts(node_id(2), Class::Bulk, parts, LONG_TIMEOUT);
    let mut parts = vec![request(b'e', 7), Bytes::new()];
    parts.extend((0..40).map(|number| Bytes::from(vec![number; 70_000])));
    let whole = Bytes::from(parts.concat());
    assert!(call(parts.clone()).await == Ok(whole.clone()));
    parts.push(whole);
    assert_eq!(call(parts).await, unreachable(2));
    assert_eq!(b.request_count(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_over_the_limit_is_not_sent() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    for (class, limits) in [(Class::Vote, VOTE), (Class::Log, LOG), (Class::Bulk, BULK)] {
        let reply = a.call(2, class, request(b'e', limits.request_bytes_max + 1)).await;
        assert_eq!(reply, unreachable(2));
    }
    assert_eq!(b.request_count(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn oversized_or_wrong_version_frame_never_reaches_the_handler() {
    let ca = Authority::new();
    let b = Node::start(&ca, 2);
    let (_client, connection) = raw_client(&ca, 1, b"holdfast-vote/2", &b).await;
    let len = u32::try_from(VOTE.request_bytes_max + 1).expect("small").to_be_bytes();
    let too_large = [&[1, 0, 0, 1, 0][..], &len].concat();
    let other_version = [2, 0, 0, 1, 0, 0, 0, 0, 1, b'e'].to_vec();
    for (frame, code) in [(too_large, 2_u32), (other_version, 3)] {
        let (mut send, mut recv) = connection.open_bi().await.expect("a stream");
        send.write_all(&frame).await.expect("room in the window");
        let refused = recv.read_to_end(1).await.expect_err("a refusal");
        assert!(refused.to_string().contains(&format!("error {code}")), "{refused}");
    }
    assert_eq!(b.request_count(), 0);
}

/// On one thread, the end of a stream always shares a packet with its data.
#[tokio::test]
async fn complete_frame_causes_no_stop_sending() {
    let ca = Authority::new();
    let b = Node::start(&ca, 2);
    let (_client, connection) = raw_client(&ca, 1, b"holdfast-vote/2", &b).await;
    for _ in 0..5 {
        let (mut send, mut recv) = connection.open_bi().await.expect("a stream");
        send.write_all(&[1, 0, 1, 0, 0, 0, 0, 0, 1, b'e']).await.expect("room");
        send.finish().expect("open");
        assert_eq!(recv.read_to_end(16).await.expect("a reply"), [1, 0, 0, 0, 1, b'e']);
    }
    assert_eq!(connection.stats().frame_rx.stop_sending, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn truncated_request_is_never_handled() {
    let ca = Authority::new();
    let b = Node::start(&ca, 2);
    let (_client, connection) = raw_client(&ca, 1, b"holdfast-log/2", &b).await;
    let (mut send, mut recv) = connection.open_bi().await.expect("a stream");
    send.write_all(&[1, 0, 0, 1, 0, 0, 0, 0, 2, b'e']).await.expect("room");
    send.finish().expect("open");
    let refused = recv.read_to_end(1).await.expect_err("a refusal");
    assert!(refused.to_string().contains("error 4"), "{refused}");
    assert_eq!(b.request_count(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn oversized_reply_is_refused_by_server_and_client() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    let sent = a.call(2, Class::Vote, request(b'L', 1)).await;
    assert!(reason(sent).contains("error 17"));

    let len = u32::try_from(VOTE.reply_bytes_max + 1).expect("small").to_be_bytes();
    let (_server, address) = raw_server(&ca, 3, b"holdfast-vote/2", [&[1][..], &len].concat());
    a.peers.set(node_id(3), vec![address]);
    let received = a.call(3, Class::Vote, request(b'e', 1)).await;
    assert!(reason(received).contains("over the limit"));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn node_of_another_cluster_is_refused_in_both_directions() {
    let (our_ca, foreign_ca) = (Authority::new(), Authority::new());
    let (a, b) = (Node::start(&our_ca, 1), Node::start(&foreign_ca, 2));
    a.add_peer(&b);
    b.add_peer(&a);
    assert_eq!(a.call(2, Class::Log, request(b'e', 9)).await, unreachable(2));
    assert_eq!(b.call(1, Class::Log, request(b'e', 9)).await, unreachable(1));
    assert_eq!((a.request_count(), b.request_count()), (0, 0));
    eventually("both have counted", || {
        a.transport.refused_handshakes() > 0 && b.transport.refused_handshakes() > 0
    })
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn foreign_caller_that_trusts_our_ca_is_refused_and_counted() {
    let (our_ca, foreign_ca) = (Authority::new(), Authority::new());
    let a = Node::start(&our_ca, 1);
    let b = Node::with_credentials(2, foreign_ca.credentials(&[2]), &our_ca, &foreign_ca);
    b.add_peer(&a);
    assert_eq!(b.call(1, Class::Vote, request(b'e', 9)).await, unreachable(1));
    assert_eq!(a.request_count(), 0);
    eventually("the refusal is counted", || a.transport.refused_handshakes() > 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_answers_at_the_address_of_another_is_refused() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.peers.set(node_id(3), vec![b.transport.local_addr()]);
    assert_eq!(a.call(3, Class::Vote, request(b'e', 9)).await, unreachable(3));
    assert_eq!(b.request_count(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failed_dial_and_missing_address_request_a_lookup() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.peers.set(node_id(3), vec![b.transport.local_addr()]);
    for node in [3, 4] {
        assert_eq!(a.call(node, Class::Vote, request(b'e', 9)).await, unreachable(node));
        let lookup = tokio::time::timeout(LONG_TIMEOUT, a.peers.wait_for_lookup_request(node_id(node)));
        lookup.await.expect("a request");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn expired_certificate_is_refused_for_client_and_server() {
    let ca = Authority::new();
    let a = Node::start(&ca, 1);
    let b = Node::with_credentials(2, ca.expired(2), &ca, &ca);
    a.add_peer(&b);
    b.add_peer(&a);
    assert_eq!(a.call(2, Class::Vote, request(b'e', 9)).await, unreachable(2));
    assert_eq!(b.call(1, Class::Vote, request(b'e', 9)).await, unreachable(1));
    assert_eq!((a.request_count(), b.request_count()), (0, 0));
    eventually("the refusal is counted", || a.transport.refused_handshakes() > 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn certificate_naming_zero_or_two_nodes_is_refused() {
    let ca = Authority::new();
    let a = Node::start(&ca, 1);
    for names in [&[][..], &[2, 3]] {
        let b = Node::with_credentials(2, ca.credentials(names), &ca, &ca);
        b.add_peer(&a);
        assert_eq!(b.call(1, Class::Vote, request(b'e', 9)).await, unreachable(1));
    }
    assert_eq!(a.request_count(), 0);
    eventually("the refusals are counted", || a.transport.refused_handshakes() >= 2).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn votes_pass_while_bulk_fills_every_slot_and_window() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    // Use up all bulk slots and bytes, and queue as many calls again.
    let size = BULK.bytes_max / BULK.calls_max;
    let bulk: Vec<_> = (0..2 * BULK.calls_max)
        .map(|_| a.spawn(2, Class::Bulk, request(b's', size)))
        .collect();
    b.wait_for_requests(BULK.calls_max).await;
    for _ in 0..50 {
        let vote = request(b'e', 300);
        assert_eq!(a.call(2, Class::Vote, vote.clone()).await, Ok(vote));
    }
    assert_eq!(b.request_count(), BULK.calls_max + 50);
    b.release(2 * BULK.calls_max);
    for call in bulk {
        assert_eq!(call.await.expect("no panic").map(|reply| reply.len()), Ok(size));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn votes_pass_while_bulk_streams_without_pause() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    let (stop, stopped) = tokio::sync::watch::channel(false);
    let streams: Vec<_> = (0..8)
        .map(|_| {
            let (a, stopped) = (a.transport.clone(), stopped.clone());
            tokio::spawn(async move {
                let mut replies = 0;
                while !*stopped.borrow() {
                    let reply = a
                        .call(node_id(2), Class::Bulk, request(b'e', 2 << 20), LONG_TIMEOUT)
                        .await;
                    assert_eq!(reply.map(|reply| reply.len()), Ok(2 << 20));
                    replies += 1;
                }
                replies
            })
        })
        .collect();
    b.wait_for_requests(streams.len()).await;
    for _ in 0..50 {
        let vote = request(b'e', 300);
        assert_eq!(a.call(2, Class::Vote, vote.clone()).await, Ok(vote));
    }
    stop.send_replace(true);
    for stream in streams {
        assert!(stream.await.expect("every reply was whole") > 0);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_connection_carries_all_calls_of_its_class_at_once() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    let calls = Vec::from_iter((0..VOTE.calls_max).map(|_| a.spawn(2, Class::Vote, request(b's', 1))));
    b.wait_for_requests(VOTE.calls_max).await;
    b.release(VOTE.calls_max);
    for call in calls {
        assert!(call.await.expect("no panic").is_ok());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn calls_in_flight_and_calls_that_wait_are_bounded() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    let in_flight: Vec<_> = (0..BULK.calls_max)
        .map(|_| a.spawn(2, Class::Bulk, request(b's', 1)))
        .collect();
    b.wait_for_requests(BULK.calls_max).await;

    let mut context = Context::from_waker(Waker::noop());
    let call = || {
        a.transport
            .call(node_id(2), Class::Bulk, request(b's', 1), LONG_TIMEOUT)
    };
    let mut waiting: Vec<_> = (0..CALLS_WAITING_MAX).map(|_| call()).collect();
    for call in &mut waiting {
        assert!(call.as_mut().poll(&mut context).is_pending());
    }
    assert_eq!(call().as_mut().poll(&mut context), Poll::Ready(unreachable(2)));
    // A caller that gives up frees its queue slot.
    waiting.pop();
    assert!(call().as_mut().poll(&mut context).is_pending());

    drop(waiting);
    assert_eq!(b.request_count(), BULK.calls_max);
    b.release(BULK.calls_max);
    for call in in_flight {
        assert!(call.await.expect("no panic").is_ok());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deadline_ends_both_the_call_and_its_hung_handler() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    assert!(a.call(2, Class::Log, request(b'e', 1)).await.is_ok());
    let call_timeout = Duration::from_millis(400);
    let start = Instant::now();
    let reply = a
        .transport
        .call(node_id(2), Class::Log, request(b'h', 1), call_timeout)
        .await;
    assert!(start.elapsed() >= call_timeout - Duration::from_millis(50));
    let reason = reason(reply);
    assert!(reason.contains("deadline") || reason.contains("error 16"), "{reason}");
    b.wait_for_requests(2).await;
    eventually("the handler was dropped", || b.running_count() == 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_handler_that_panics_ends_its_own_call_only() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    assert!(reason(a.call(2, Class::Log, request(b'p', 1)).await).contains("error 18"));
    assert_eq!(a.call(2, Class::Log, request(b'e', 1)).await, Ok(request(b'e', 1)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn absent_or_unknown_peer_is_unreachable() {
    let ca = Authority::new();
    let a = Node::with_timeouts(&ca, 1, SHORT_DIAL);
    let silent_socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
    a.peers
        .set(node_id(2), vec![silent_socket.local_addr().expect("bound")]);
    assert_eq!(a.call(2, Class::Vote, request(b'e', 1)).await, unreachable(2));
    assert_eq!(a.call(3, Class::Vote, request(b'e', 1)).await, unreachable(3));
    a.peers.set(node_id(3), Vec::new());
    assert_eq!(a.call(3, Class::Vote, request(b'e', 1)).await, unreachable(3));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_call_does_not_wait_for_a_dial_past_its_deadline() {
    let ca = Authority::new();
    let a = Node::start(&ca, 1);
    let silent_socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
    let address = silent_socket.local_addr().expect("bound");
    a.peers.set(node_id(2), vec![address; 4]);
    let start = Instant::now();
    let call_timeout = Duration::from_millis(100);
    let reply = a
        .transport
        .call(node_id(2), Class::Vote, request(b'e', 1), call_timeout)
        .await;
    assert_eq!(reply, unreachable(2));
    assert!(start.elapsed() < LONG_TIMEOUTS.dial);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn call_to_a_killed_peer_fails_with_no_reply_before_the_deadline() {
    let ca = Authority::new();
    let idle = QuicTimeouts::default().idle;
    let a = Node::with_timeouts(&ca, 1, QuicTimeouts { idle, ..LONG_TIMEOUTS });
    let b = KillableNode::start(&ca, 2, "127.0.0.1:0".parse().expect("an address"));
    a.add_peer(&b.node);
    let call = a.spawn(2, Class::Bulk, request(b'h', 1));
    b.node.wait_for_requests(1).await;
    b.kill().await;
    let start = Instant::now();
    assert!(reason(call.await.expect("no panic")).contains("timed out"));
    assert!(start.elapsed() < LONG_TIMEOUT / 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn transport_reconnects_to_a_peer_restarted_on_the_same_port() {
    let ca = Authority::new();
    let a = Node::start(&ca, 1);
    let b = KillableNode::start(&ca, 2, "127.0.0.2:0".parse().expect("an address"));
    let address = b.node.transport.local_addr();
    a.add_peer(&b.node);
    let mut current = b;
    for _ in 0..3 {
        for class in CLASSES {
            assert!(a.call(2, class, request(b'e', 64)).await.is_ok());
        }
        current.kill().await;
        current = KillableNode::start(&ca, 2, address);
        for class in CLASSES {
            // The stale connection is reset and does not wait for its timeout.
            while let Err(error) = a.call(2, class, request(b'e', 64)).await {
                assert!(error.to_string().contains("reset"), "{error}");
            }
        }
        current.node.add_peer(&a);
        assert!(current.node.call(1, Class::Vote, request(b'e', 64)).await.is_ok());
    }
    current.kill().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn long_poll_ends_when_a_vote_call_finds_the_peer_restarted() {
    let ca = Authority::new();
    let a = Node::start(&ca, 1);
    let b = KillableNode::start(&ca, 2, "127.0.0.4:0".parse().expect("an address"));
    let address = b.node.transport.local_addr();
    a.add_peer(&b.node);
    let poll = a.spawn(2, Class::Log, request(b'h', 1));
    b.node.wait_for_requests(1).await;
    assert!(a.call(2, Class::Vote, request(b'e', 1)).await.is_ok());
    // The request is acknowledged meanwhile, so QUIC has nothing to repeat.
    tokio::time::sleep(Duration::from_millis(100)).await;
    b.kill().await;
    let b = KillableNode::start(&ca, 2, address);
    let _ = a.call(2, Class::Vote, request(b'e', 64)).await;
    // The next keep-alive is due later than this.
    let ended = tokio::time::timeout(Duration::from_secs(3), poll).await;
    assert!(reason(ended.expect("the poll ends").expect("no panic")).contains("reset"));
    b.kill().await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn request_reported_as_unreachable_is_never_handled() {
    let ca = Authority::new();
    // Peers die without notice while they are being dialed.
    let a = Node::with_timeouts(&ca, 1, QuicTimeouts::default());
    let mut b = KillableNode::start(&ca, 2, "127.0.0.3:0".parse().expect("an address"));
    let address = b.node.transport.local_addr();
    a.add_peer(&b.node);
    let next = Arc::new(AtomicU32::new(0));
    let (stop, stopped) = tokio::sync::watch::channel(false);
    let callers: Vec<_> = (0..16)
        .map(|caller| {
            tokio::spawn(call_until(
                stopped.clone(),
                a.transport.clone(),
                next.clone(),
                CLASSES[caller % 3],
            ))
        })
        .collect();

    let mut handled_numbers = HashSet::new();
    for round in 1..=8 {
        b.node.wait_for_requests(50).await;
        let round_numbers = b.node.handled_numbers();
        if round % 2 == 0 {
            b.node.transport.close(Duration::from_millis(20)).await;
        }
        b.kill().await;
        handled_numbers.extend(round_numbers.lock().drain());
        b = KillableNode::start(&ca, 2, address);
    }
    b.node.wait_for_requests(50).await;
    stop.send_replace(true);
    let mut refused = 0;
    let mut answered = 0;
    let mut outcomes = Vec::new();
    for caller in callers {
        outcomes.extend(caller.await.expect("no panic"));
    }
    handled_numbers.extend(b.node.handled_numbers().lock().drain());
    for (number, outcome) in outcomes {
        match outcome {
            Ok(_) => {
                answered += 1;
                assert!(
                    handled_numbers.contains(&number),
                    "request {number} was answered by nobody"
                );
            }
            Err(TransportError::Unreachable(_)) => {
                refused += 1;
                assert!(!handled_numbers.contains(&number), "request {number} was handled");
            }
            Err(TransportError::NoReply(..)) => {}
        }
    }
    assert!(refused > 0 && answered > 0, "{refused} refused, {answered} answered");
    b.kill().await;
}

/// Calls node 2 with consecutive numbers, and returns each result.
async fn call_until(
    stopped: tokio::sync::watch::Receiver<bool>,
    transport: Arc<QuicTransport>,
    next: Arc<AtomicU32>,
    class: Class,
) -> Vec<(u32, Result<Bytes, TransportError>)> {
    let mut outcomes = Vec::new();
    while !*stopped.borrow() {
        let number = next.fetch_add(1, Ordering::Relaxed);
        let mut request = vec![b'n'];
        request.extend(number.to_be_bytes());
        // Larger than a datagram, so that some requests are also interrupted partway.
        request.resize(20_000, 0);
        // Use a short timeout now and then, so that deadlines expire at every stage of a call.
        let call_timeout = Duration::from_millis(if number.is_multiple_of(4) { 1 } else { 5_000 });
        let outcome = transport.call(node_id(2), class, request.into(), call_timeout).await;
        if outcome.is_err() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
        outcomes.push((number, outcome));
    }
    outcomes
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_that_closed_is_unreachable_and_is_reached_at_its_new_address() {
    let ca = Authority::new();
    let (a, b) = (Node::with_timeouts(&ca, 1, SHORT_DIAL), Node::start(&ca, 2));
    a.add_peer(&b);
    assert!(a.call(2, Class::Log, request(b'e', 1)).await.is_ok());
    b.transport.close(LONG_TIMEOUT).await;
    assert!(a.call(2, Class::Log, request(b'e', 1)).await.is_err());
    assert_eq!(b.call(1, Class::Log, request(b'e', 1)).await, unreachable(1));

    let moved = Node::start(&ca, 2);
    a.add_peer(&moved);
    wait_until_reached(&a, 2).await;
    assert!(moved.request_count() > 0);
}

#[tokio::test]
async fn handshake_that_is_answered_after_its_dial_has_failed_is_used() {
    let ca = Authority::new();
    let dial = Duration::from_millis(200);
    for is_dialing_again in [false, true] {
        let a = Node::with_timeouts(&ca, 1, QuicTimeouts { dial, ..LONG_TIMEOUTS });
        let b = Node::start(&ca, 2);
        let relay = tokio::net::UdpSocket::bind("127.0.0.1:0").await.expect("a port");
        a.peers.set(node_id(2), vec![relay.local_addr().expect("bound")]);
        assert_eq!(a.call(2, Class::Log, request(b'e', 1)).await, unreachable(2));
        if is_dialing_again {
            tokio::time::sleep(BACKOFF_MIN).await;
            let mut call = a.transport.call(node_id(2), Class::Log, Bytes::new(), LONG_TIMEOUT);
            assert!(call.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
        }
        tokio::spawn(relay_first_handshake(relay, b.transport.local_addr()));
        eventually("the handshake is complete", || {
            !b.peers.addresses(node_id(1)).is_empty()
        })
        .await;
        wait_until_reached(&a, 2).await;
        assert_eq!(b.transport.refused_handshakes(), 0);
    }
}

/// Retries a call until the dial backoff is over.
async fn wait_until_reached(from: &Node, to: u8) {
    let start = Instant::now();
    while from.call(to, Class::Log, request(b'e', 1)).await.is_err() {
        assert!(start.elapsed() < LONG_TIMEOUT, "node {to} stays unreachable");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn delisted_address_gets_no_more_calls() {
    let ca = Authority::new();
    let (a, old, new) = (Node::start(&ca, 1), Node::start(&ca, 2), Node::start(&ca, 2));
    a.add_peer(&old);
    assert!(a.call(2, Class::Log, request(b'e', 1)).await.is_ok());
    a.add_peer(&new);
    assert!(a.call(2, Class::Log, request(b'e', 1)).await.is_ok());
    assert_eq!((old.request_count(), new.request_count()), (1, 1));
    a.peers.remove(node_id(2));
    assert_eq!(a.call(2, Class::Log, request(b'e', 1)).await, unreachable(2));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_second_address_is_tried_when_the_first_is_silent_or_another_node() {
    let ca = Authority::new();
    let (a, b, c) = (
        Node::with_timeouts(&ca, 1, SHORT_DIAL),
        Node::start(&ca, 2),
        Node::start(&ca, 3),
    );
    let silent = UdpSocket::bind("127.0.0.1:0").expect("a port");
    let correct_address = b.transport.local_addr();
    for wrong_address in [silent.local_addr().expect("bound"), c.transport.local_addr()] {
        a.peers.set(node_id(2), vec![wrong_address, correct_address]);
        assert_eq!(a.call(2, Class::Log, request(b'e', 1)).await, Ok(request(b'e', 1)));
        a.peers.remove(node_id(2));
        assert_eq!(a.call(2, Class::Log, request(b'e', 1)).await, unreachable(2));
    }
    assert_eq!(c.request_count(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn closing_node_finishes_running_requests_and_accepts_no_new_ones() {
    let ca = Authority::new();
    let (a, b) = (Node::with_timeouts(&ca, 1, SHORT_DIAL), Node::start(&ca, 2));
    a.add_peer(&b);
    let running_call = a.spawn(2, Class::Log, request(b's', 7));
    b.wait_for_requests(1).await;
    let closing = tokio::spawn({
        let b = b.transport.clone();
        async move { b.close(LONG_TIMEOUT).await }
    });
    eventually("the node closes", || {
        // The closing node's outgoing calls are refused immediately.
        let mut call = b.transport.call(node_id(9), Class::Vote, Bytes::new(), LONG_TIMEOUT);
        call.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_ready()
    })
    .await;
    b.release(1);
    assert_eq!(running_call.await.expect("no panic"), Ok(request(b's', 7)));
    closing.await.expect("no panic");
    assert!(a.call(2, Class::Log, request(b'e', 1)).await.is_err());
    assert_eq!(b.request_count(), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn garbage_datagrams_are_ignored() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
    let blocked_call = a.spawn(2, Class::Log, request(b's', 1));
    b.wait_for_requests(1).await;
    let mut noise = 0x9E37_79B9_u32;
    for len in (1..1_400).step_by(7) {
        let datagram: Vec<u8> = (0..len)
            .map(|_| {
                noise = noise.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
                noise.to_be_bytes()[0]
            })
            .collect();
        for to in [&a, &b] {
            socket.send_to(&datagram, to.transport.local_addr()).expect("loopback");
        }
    }
    assert!(a.call(2, Class::Vote, request(b'e', 1)).await.is_ok());
    b.release(1);
    assert_eq!(blocked_call.await.expect("no panic"), Ok(request(b's', 1)));
    assert_eq!(b.request_count(), 2);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn oldest_connection_is_closed_at_the_per_peer_limit() {
    let ca = Authority::new();
    let b = Node::start(&ca, 2);
    let mut connections = Vec::new();
    for _ in 0..=CONNECTIONS_PER_PEER_AND_CLASS {
        connections.push(raw_client(&ca, 1, b"holdfast-vote/2", &b).await);
    }
    // The limit applies separately to each class and each peer.
    let other_class = raw_client(&ca, 1, b"holdfast-bulk/2", &b).await;
    let other_peer = raw_client(&ca, 3, b"holdfast-vote/2", &b).await;
    let closed = connections[0].1.closed().await;
    assert!(closed.to_string().contains("newer connections"), "{closed}");
    for (_, connection) in connections[1..].iter().chain([&other_class, &other_peer]) {
        assert_eq!(connection.close_reason(), None);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_connection_of_another_protocol_is_refused() {
    let ca = Authority::new();
    let b = Node::start(&ca, 2);
    let refused = super::quic_nodes::try_raw_client(&ca, 1, b"h3", &b).await;
    assert!(refused.is_err());
    eventually("the refusal is counted", || b.transport.refused_handshakes() > 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn peer_connects_while_unauthenticated_handshakes_are_exhausted() {
    let ca = Authority::new();
    let [a, b, c] = [1, 2, 3].map(|number| Node::start(&ca, number));
    b.add_peer(&a);
    c.add_peer(&a);
    stall_handshakes(&ca, &a).await;
    assert_eq!(c.call(1, Class::Vote, request(b'e', 9)).await, unreachable(1));
    a.add_peer(&b);
    assert_eq!(b.call(1, Class::Vote, request(b'e', 9)).await, Ok(request(b'e', 9)));
    // The source address of the peer's earlier call is enough to recognize the peer.
    a.peers.remove(node_id(2));
    assert_eq!(b.call(1, Class::Log, request(b'e', 9)).await, Ok(request(b'e', 9)));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn barred_node_is_disconnected_refused_and_notified() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    b.add_peer(&a);
    let inbound_call = b.spawn(1, Class::Log, request(b's', 7));
    a.wait_for_requests(1).await;
    // The peer's address is known only from the peer's inbound call.
    let outbound_call = a.spawn(2, Class::Log, request(b's', 7));
    b.wait_for_requests(1).await;

    a.peers.bar(node_id(2));
    for call in [inbound_call, outbound_call] {
        let error = call.await.expect("it ends").expect_err("it is cut").to_string();
        assert!(error.contains("closed"), "{error}");
    }
    a.add_peer(&b);
    assert_eq!(a.call(2, Class::Vote, request(b'e', 1)).await, unreachable(2));
    assert_eq!(b.call(1, Class::Vote, request(b'e', 1)).await, unreachable(1));
    assert_eq!(
        tokio::time::timeout(LONG_TIMEOUT, b.peers.wait_for_refusal()).await,
        Ok((node_id(1), Refusal::Removed))
    );
    assert_eq!((a.request_count(), b.request_count()), (1, 1));
}

#[tokio::test]
async fn rejected_key_is_refused_both_ways_and_its_node_is_notified() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    b.add_peer(&a);
    a.peers.check_keys(|_| false);
    assert_eq!(a.call(2, Class::Vote, request(b'e', 1)).await, unreachable(2));
    assert_eq!(b.call(1, Class::Vote, request(b'e', 1)).await, unreachable(1));
    let refusal = tokio::time::timeout(LONG_TIMEOUT, b.peers.wait_for_refusal()).await;
    assert_eq!(refusal, Ok((node_id(1), Refusal::FormerKey)));
    assert_eq!((a.request_count(), b.request_count()), (0, 0));
}

#[tokio::test]
async fn revoked_key_loses_its_connections_in_both_directions() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    b.add_peer(&a);
    a.call(2, Class::Log, request(b'e', 1)).await.expect("it counts");
    let inbound_call = b.spawn(1, Class::Log, request(b's', 7));
    a.wait_for_requests(1).await;

    a.peers.check_keys(|_| false);
    let error = inbound_call.await.expect("it ends").expect_err("it is cut").to_string();
    assert!(error.contains("no longer counts"), "{error}");
    assert_eq!(a.call(2, Class::Log, request(b'e', 1)).await, unreachable(2));
}

#[tokio::test]
async fn key_revoked_during_the_dial_gets_no_call() {
    let ca = Authority::new();
    let (a, b) = (Node::start(&ca, 1), Node::start(&ca, 2));
    a.add_peer(&b);
    // The key is accepted only during the handshake. The key change happened before the connection was established, and so did
    // not close it.
    let is_accepted = AtomicBool::new(true);
    a.peers.check_keys(move |_| is_accepted.swap(false, Ordering::Relaxed));
    assert_eq!(a.call(2, Class::Log, request(b'e', 1)).await, unreachable(2));
    assert_eq!(b.request_count(), 0);
}
