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
use crate::limits::{LINE_SILENT_MAX, LINE_STEP_BYTES, SSH_AGAIN_AFTER};
use crate::place::idle_timer::IdleTimer;
use crate::place::ssh::wire::{Frame, GREETING, Op, Request, expect_greeting};
use crate::place::ssh::{Link, Ssh};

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
        let (near, far) = duplex(LINE_STEP_BYTES);
        let (from, to) = split(near);
        Ok(Link {
            from: Box::new(from),
            to: Box::new(to),
            login: None,
            stderr_tail: tokio::spawn(server(far)).map(Result::unwrap).boxed(),
        })
    };
    (Ssh::with_dialer(&address, dial), count)
}

fn served(meant: &Path, dir: &Path) -> (Ssh, Arc<AtomicUsize>) {
    let dir = dir.to_owned();
    client(meant, move |far| {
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
    let (place, connections) = served(dir.path(), dir.path());
    assert_conforms(&place).await;

    let mut dropped = place.create("big", noise(1, 4 << 20));
    assert!(poll!(&mut dropped).is_pending());
    tokio::task::yield_now().await;
    drop(dropped);
    assert_eq!(place.read(LABELS[0], None).await.unwrap(), "label");
    assert_eq!(connections.load(Ordering::Relaxed), 1);
}

#[tokio::test(start_paused = true)]
async fn login_failure_reaches_all_callers_and_delays_the_retry() {
    let (place, connections) = served(Path::new("/other"), Path::new("/archive"));
    for outcome in join_all((0..40).map(|_| place.list(""))).await {
        assert_eq!(
            outcome.unwrap_err().text,
            "reach ssh://vault/other: this key reaches only /archive"
        );
    }
    assert_eq!(connections.load(Ordering::Relaxed), 1);
    sleep(SSH_AGAIN_AFTER).await;
    place.list("").await.unwrap_err();
    assert_eq!(connections.load(Ordering::Relaxed), 2);

    let (place, _) = client(Path::new("/a"), |mut far| async move {
        far.write_all(b"\x1b[1mWelcome to the vault").await.unwrap();
        "\x1b[2Jbye\n".to_owned()
    });
    let text = place.list("").await.unwrap_err().text;
    assert!(
        text.contains(r"\x1b[1mWelcome") && text.ends_with(r"at login?; \u{1b}[2Jbye"),
        "{text}"
    );
}

#[tokio::test(start_paused = true)]
async fn slow_connection_succeeds_and_idle_connection_times_out() {
    // The server reads one chunk of a request per pause, and then reports success.
    let with_pause = |pause: Duration| {
        client(Path::new("/a"), move |mut far| async move {
            let (pulse, done) = (IdleTimer::new(), |number| Frame::new(number, &[0_u8; 0], Bytes::new()));
            far.write_all(GREETING).await.unwrap();
            expect_greeting(&mut far).await.unwrap();
            Frame::read(&mut far, &pulse).await.unwrap();
            done(0).write(&mut far, &pulse).await.unwrap();
            for _ in 0..10 {
                sleep(pause).await;
                let _ = far.read_exact(&mut vec![0; LINE_STEP_BYTES]).await;
            }
            let _ = done(1).write(&mut far, &pulse).await;
            let _ = far.read_to_end(&mut Vec::new()).await;
            String::new()
        })
    };
    let (began, bytes) = (Instant::now(), noise(0, 10 * LINE_STEP_BYTES));
    with_pause(LINE_SILENT_MAX / 3)
        .0
        .create("a", bytes.clone())
        .await
        .unwrap();
    assert!(began.elapsed() > 3 * LINE_SILENT_MAX);
    let error = with_pause(2 * LINE_SILENT_MAX).0.create("a", bytes).await.unwrap_err();
    assert!(error.text.ends_with("the server has stopped answering"), "{error}");
}

#[tokio::test]
async fn requests_cannot_escape_the_directory_or_alter_append_only_files() {
    let top = TempDir::new().unwrap();
    let (root, outside) = (top.path().join("in"), top.path().join("out"));
    fs::create_dir(&root).unwrap();
    fs::write(root.join(LABELS[0]), "label").unwrap();
    fs::write(&outside, "secret").unwrap();

    let beside = top.path().join("new");
    let more = [
        "",
        LABELS[0],
        "../new",
        outside.to_str().unwrap(),
        beside.to_str().unwrap(),
    ];
    let mut requests = vec![(Op::Open, root.to_str().unwrap())];
    for name in more.into_iter().chain(INVALID_NAMES) {
        requests.extend([Op::Create, Op::Read, Op::List, Op::Delete, Op::Sweep, Op::Open].map(|op| (op, name)));
    }
    let (mut whole, pulse) = (GREETING.to_vec(), IdleTimer::new());
    for (number, (op, name)) in (0..).zip(&requests) {
        let (op, name, range) = (*op, (*name).to_owned(), Some((0, u64::MAX)));
        let frame = Frame::new(number, &Request { op, name, range }, "x".into());
        frame.write(&mut whole, &pulse).await.unwrap();
    }

    for seed in 0..100 {
        // The first round sends the requests unchanged. The others corrupt bytes and end early.
        let (mut input, mut output) = (whole.clone(), Vec::new());
        if seed > 0 {
            let dice = noise(seed, 12);
            for [high, low, byte] in dice.as_chunks().0 {
                input[usize::from(u16::from_be_bytes([*high, *low])) % whole.len()] = *byte;
            }
            input.truncate(whole.len() - usize::from(dice[0]));
        }
        let ended = serve(&root, true, &input[..], &mut output).await;
        let (mut replies, mut done) = (&output[GREETING.len()..], Vec::new());
        while let Some(reply) = Frame::read(&mut replies, &pulse).await.unwrap() {
            let number = reply.number as usize;
            done.extend(reply.outcome().ok().map(|_| number));
        }
        if seed == 0 {
            ended.unwrap();
            done.sort_unstable();
            let done: Vec<_> = done[1..].iter().map(|number| requests[*number]).collect();
            assert_eq!(done, [(Op::List, ""), (Op::Read, LABELS[0])]);
        }
        assert!(!output.windows(6).any(|part| part == b"secret"), "{seed}");
        assert_eq!(fs::read(root.join(LABELS[0])).unwrap(), b"label", "{seed}");
        assert_eq!(fs::read_dir(top.path()).unwrap().count(), 2, "{seed}");
    }
}
