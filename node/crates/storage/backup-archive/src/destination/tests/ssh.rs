//! Tests of `serve` and its client over pipes. The tool's tests use a real `sshd`.

use std::fs;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use futures::{FutureExt, poll};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt, DuplexStream, duplex, split};
use tokio::time::{Instant, sleep};

use super::*;
use crate::destination::idle_timer::IdleTimer;
use crate::destination::ssh::wire::{Frame, GREETING, Op, Request, expect_greeting};
use crate::destination::ssh::{Link, Ssh};
use crate::limits::{SSH_RETRY_DELAY, TRANSFER_IDLE_TIMEOUT, TRANSFER_STEP_BYTES};

/// Returns a client of `dir` and its connection count. `server` gets the other end of each connection, and returns its error
/// output.
fn client<F: Future<Output = String> + Send + 'static>(
    dir: &Path,
    server: impl Fn(DuplexStream) -> F + Send + Sync + 'static,
) -> (Ssh, Arc<AtomicUsize>) {
    let Ok(Address::Ssh(address)) = format!("vault:{}", dir.display()).parse() else {
        panic!("{dir:?}");
    };
    let count = Arc::new(AtomicUsize::new(0));
    let counted = count.clone();
    let dial = move || {
        counted.fetch_add(1, Ordering::Relaxed);
        let (client_end, server_end) = duplex(TRANSFER_STEP_BYTES);
        let (from, to) = split(client_end);
        Ok(Link {
            from: Box::new(from),
            to: Box::new(to),
            login: None,
            stderr_tail: tokio::spawn(server(server_end)).map(Result::unwrap).boxed(),
        })
    };
    (Ssh::with_dialer(&address, dial), count)
}

fn client_with_server(requested_dir: &Path, dir: &Path) -> (Ssh, Arc<AtomicUsize>) {
    let dir = dir.to_owned();
    client(requested_dir, move |far| {
        let (dir, (from, to)) = (dir.clone(), split(far));
        async move {
            serve(&dir, false, from, to)
                .await
                .err()
                .map(|error| error.to_string())
                .unwrap_or_default()
        }
    })
}

#[tokio::test]
async fn served_directory_conforms_and_connection_survives_a_cancelled_call() {
    let dir = TempDir::new().unwrap();
    let (destination, connections) = client_with_server(dir.path(), dir.path());
    assert_conforms(&destination).await;

    let mut dropped = destination.create("big", noise(1, 4 << 20));
    assert!(poll!(&mut dropped).is_pending());
    tokio::task::yield_now().await;
    drop(dropped);
    assert_eq!(destination.read(LABELS[0], None).await.unwrap(), "label");
    assert_eq!(connections.load(Ordering::Relaxed), 1);
}

#[tokio::test(start_paused = true)]
async fn login_failure_reaches_all_callers_and_delays_the_retry() {
    let (destination, connections) = client_with_server(Path::new("/other"), Path::new("/archive"));
    for outcome in join_all((0..40).map(|_| destination.list(""))).await {
        assert_eq!(
            outcome.unwrap_err().text,
            "reach ssh://vault/other: this key reaches only /archive"
        );
    }
    assert_eq!(connections.load(Ordering::Relaxed), 1);
    sleep(SSH_RETRY_DELAY).await;
    destination.list("").await.unwrap_err();
    assert_eq!(connections.load(Ordering::Relaxed), 2);

    let (destination, _) = client(Path::new("/a"), |mut server_end| async move {
        server_end.write_all(b"\x1b[1mWelcome to the vault").await.unwrap();
        "\x1b[2Jbye\n".to_owned()
    });
    let text = destination.list("").await.unwrap_err().text;
    assert!(
        text.contains(r"\x1b[1mWelcome") && text.ends_with(r"at login?; \u{1b}[2Jbye"),
        "{text}"
    );
}

#[tokio::test(start_paused = true)]
async fn slow_connection_succeeds_and_idle_connection_times_out() {
    // The server reads one chunk of a request per pause, and then reports success.
    let with_pause = |pause: Duration| {
        client(Path::new("/a"), move |mut server_end| async move {
            let (idle_timer, success_reply) = (IdleTimer::new(), |number| Frame::new(number, &[0_u8; 0], Bytes::new()));
            server_end.write_all(GREETING).await.unwrap();
            expect_greeting(&mut server_end).await.unwrap();
            Frame::read(&mut server_end, &idle_timer).await.unwrap();
            success_reply(0).write(&mut server_end, &idle_timer).await.unwrap();
            for _ in 0..10 {
                sleep(pause).await;
                let _ = server_end.read_exact(&mut vec![0; TRANSFER_STEP_BYTES]).await;
            }
            let _ = success_reply(1).write(&mut server_end, &idle_timer).await;
            let _ = server_end.read_to_end(&mut Vec::new()).await;
            String::new()
        })
    };
    let (start, bytes) = (Instant::now(), noise(0, 10 * TRANSFER_STEP_BYTES));
    with_pause(TRANSFER_IDLE_TIMEOUT / 3)
        .0
        .create("a", bytes.clone())
        .await
        .unwrap();
    assert!(start.elapsed() > 3 * TRANSFER_IDLE_TIMEOUT);
    let error = with_pause(2 * TRANSFER_IDLE_TIMEOUT)
        .0
        .create("a", bytes)
        .await
        .unwrap_err();
    assert!(error.text.ends_with("the server has stopped answering"), "{error}");
}

#[tokio::test]
async fn requests_cannot_escape_the_directory_or_alter_append_only_files() {
    let top = TempDir::new().unwrap();
    let (root, outside) = (top.path().join("in"), top.path().join("out"));
    fs::create_dir(&root).unwrap();
    fs::write(root.join(LABELS[0]), "label").unwrap();
    fs::write(&outside, "secret").unwrap();

    let sibling = top.path().join("new");
    let escaping_names = [
        "",
        LABELS[0],
        "../new",
        outside.to_str().unwrap(),
        sibling.to_str().unwrap(),
    ];
    let mut requests = vec![(Op::Open, root.to_str().unwrap())];
    for name in escaping_names.into_iter().chain(INVALID_NAMES) {
        requests.extend([Op::Create, Op::Read, Op::List, Op::Delete, Op::Sweep, Op::Open].map(|op| (op, name)));
    }
    let (mut encoded_requests, idle_timer) = (GREETING.to_vec(), IdleTimer::new());
    for (number, (op, name)) in (0..).zip(&requests) {
        let (op, name, range) = (*op, (*name).to_owned(), Some((0, u64::MAX)));
        let frame = Frame::new(number, &Request { op, name, range }, "x".into());
        frame.write(&mut encoded_requests, &idle_timer).await.unwrap();
    }

    for seed in 0..100 {
        // The first round sends the requests unchanged. The others corrupt bytes and end early.
        let (mut input, mut output) = (encoded_requests.clone(), Vec::new());
        if seed > 0 {
            let random_bytes = noise(seed, 12);
            for [high, low, byte] in random_bytes.as_chunks().0 {
                input[usize::from(u16::from_be_bytes([*high, *low])) % encoded_requests.len()] = *byte;
            }
            input.truncate(encoded_requests.len() - usize::from(random_bytes[0]));
        }
        let ended = serve(&root, true, &input[..], &mut output).await;
        let (mut replies, mut succeeded) = (&output[GREETING.len()..], Vec::new());
        while let Some(reply) = Frame::read(&mut replies, &idle_timer).await.unwrap() {
            let number = reply.number as usize;
            succeeded.extend(reply.outcome().ok().map(|_| number));
        }
        if seed == 0 {
            ended.unwrap();
            succeeded.sort_unstable();
            let succeeded: Vec<_> = succeeded[1..].iter().map(|number| requests[*number]).collect();
            assert_eq!(succeeded, [(Op::List, ""), (Op::Read, LABELS[0])]);
        }
        assert!(!output.windows(6).any(|part| part == b"secret"), "{seed}");
        assert_eq!(fs::read(root.join(LABELS[0])).unwrap(), b"label", "{seed}");
        assert_eq!(fs::read_dir(top.path()).unwrap().count(), 2, "{seed}");
    }
}
