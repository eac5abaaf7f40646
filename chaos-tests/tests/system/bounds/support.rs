//! Helpers for these tests: sockets from chosen addresses, a well-behaved client, and memory measurement.

use std::fs;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, SocketAddrV4, TcpStream};
use std::os::fd::AsRawFd;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use chaos_tests::process::client::{ClientError, Imap, Smtp, SmtpProtocol, retry_while_temporary};
use chaos_tests::process::limits::{POLL_INTERVAL, REPLY_TIMEOUT, WAIT_TIMEOUT};
use chaos_tests::process::{Cluster, Shape};
use nix::sys::socket::{AddressFamily, SockFlag, SockType, SockaddrIn, bind, connect, socket};
use nix::unistd::Pid;

/// One node with one shelf and one group: the target of most of these tests.
pub(crate) const SINGLE_NODE: Shape = Shape {
    nodes: 1,
    shelves: 1,
    groups: 1,
    accounts: 3,
};

/// The standard numbers of the mail ports, and whether each uses implicit TLS.
pub(crate) const MAIL_PORTS: [(u16, bool); 8] = [
    (25, false),
    (24, false),
    (587, false),
    (143, false),
    (110, false),
    (465, true),
    (993, true),
    (995, true),
];

/// A connection from an address of this machine.
pub(crate) fn connect_from(address: Ipv4Addr, port: u16) -> io::Result<TcpStream> {
    let socket = socket(AddressFamily::Inet, SockType::Stream, SockFlag::SOCK_CLOEXEC, None)?;
    bind(socket.as_raw_fd(), &SockaddrIn::from(SocketAddrV4::new(address, 0)))?;
    connect(
        socket.as_raw_fd(),
        &SockaddrIn::from(SocketAddrV4::new(Ipv4Addr::LOCALHOST, port)),
    )?;
    let stream = TcpStream::from(socket);
    stream.set_read_timeout(Some(REPLY_TIMEOUT))?;
    stream.set_write_timeout(Some(REPLY_TIMEOUT))?;
    Ok(stream)
}

/// Reads the next line without its line ending. Empty at the end of the connection.
pub(crate) fn line(stream: &mut impl BufRead) -> io::Result<String> {
    let mut line = Vec::new();
    stream.take(1 << 20).read_until(b'\n', &mut line)?;
    Ok(String::from_utf8_lossy(&line).trim_end().to_owned())
}

/// An IMAP session in which the test writes every octet itself.
pub(crate) struct RawImap {
    stream: BufReader<TcpStream>,
}

impl RawImap {
    pub(crate) fn log_in(cluster: &Cluster, node: u16, user: &str) -> Self {
        let stream = connect_from(Ipv4Addr::LOCALHOST, cluster.port(node, 143)).expect("the node listens");
        let stream = BufReader::new(stream);
        let mut session = Self { stream };
        let greeting = session.line();
        assert!(greeting.starts_with("* OK"), "{greeting}");
        let log_in = || match session.command(&format!("LOGIN {user} demo")) {
            end if end.starts_with("OK") => Ok(()),
            end => Err(ClientError::Refused(end)),
        };
        retry_while_temporary(ClientError::is_temporary, log_in).expect("login succeeds");
        session
    }

    pub(crate) fn send(&mut self, octets: &[u8]) -> io::Result<()> {
        self.stream.get_mut().write_all(octets)
    }

    /// Reads one octet, if available.
    pub(crate) fn read_one(&mut self) {
        let mut octet = [0];
        // Bypass the buffer, whose contents were read from the socket long ago.
        let _ = self.stream.get_mut().read(&mut octet);
    }

    pub(crate) fn line(&mut self) -> String {
        line(&mut self.stream).expect("the node answers")
    }

    /// The tagged reply to a command, without its tag.
    pub(crate) fn command(&mut self, command: &str) -> String {
        self.send(format!("t {command}\r\n").as_bytes())
            .expect("the command can be sent");
        self.tagged_reply()
    }

    /// The next tagged reply, without its tag.
    pub(crate) fn tagged_reply(&mut self) -> String {
        loop {
            let line = self.line();
            match line.strip_prefix("t ") {
                Some(end) => return end.to_owned(),
                None => assert!(line.starts_with("* "), "{line:?}"),
            }
        }
    }
}

/// A well-behaved client that repeatedly delivers a message and checks its mailbox. Every request must succeed, at worst on a
/// retry.
pub(crate) struct BackgroundClient {
    stop: Arc<AtomicBool>,
    rounds: Arc<AtomicUsize>,
    thread: Option<JoinHandle<Result<(), ClientError>>>,
}

impl BackgroundClient {
    /// Starts at `node` as `user3`, and returns after the first round.
    pub(crate) fn start(cluster: &Cluster, node: u16) -> Self {
        let ports = (cluster.port(node, 24), cluster.port(node, 143));
        let (stop, rounds) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicUsize::new(0)));
        let thread_handles = (stop.clone(), rounds.clone());
        let thread = thread::spawn(move || {
            while !thread_handles.0.load(Ordering::SeqCst) {
                round(ports)?;
                thread_handles.1.fetch_add(1, Ordering::SeqCst);
            }
            Ok(())
        });
        let mut client = Self {
            stop,
            rounds,
            thread: Some(thread),
        };
        client.wait_for_rounds(1);
        client
    }

    /// Waits for `rounds` more rounds.
    pub(crate) fn wait_for_rounds(&mut self, rounds: usize) {
        let (deadline, target_rounds) = (
            Instant::now() + WAIT_TIMEOUT,
            self.rounds.load(Ordering::SeqCst) + rounds,
        );
        while self.rounds.load(Ordering::SeqCst) < target_rounds {
            if self.thread.as_ref().is_none_or(JoinHandle::is_finished) {
                return self.join();
            }
            assert!(Instant::now() < deadline, "a well-behaved client is held up");
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Stops the client, and asserts that all its requests succeeded.
    pub(crate) fn stop_and_assert_served(mut self) {
        self.wait_for_rounds(2);
        self.stop.store(true, Ordering::SeqCst);
        self.join();
    }

    fn join(&mut self) {
        if let Some(thread) = self.thread.take() {
            let outcome = thread.join().expect("the client thread does not panic");
            outcome.unwrap_or_else(|trouble| panic!("a well-behaved client was not served: {trouble}"));
        }
    }
}

impl Drop for BackgroundClient {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::SeqCst);
    }
}

fn round((lmtp, imap): (u16, u16)) -> Result<(), ClientError> {
    let to = ["user3@demo.test".to_owned()];
    retry_while_temporary(ClientError::is_temporary, || {
        let mut sender = Smtp::connect(lmtp, SmtpProtocol::Lmtp)?;
        let outcomes = sender.deliver("somebody@client.example", &to, b"Subject: beside\r\n\r\nx\r\n");
        outcomes.into_iter().try_for_each(|outcome| outcome.map(drop))?;
        sender.quit()
    })?;
    let mut reader = Imap::log_in(imap, &to[0], "demo")?;
    let selected = retry_while_temporary(ClientError::is_temporary, || reader.select("INBOX"))?;
    assert!(selected.exists > 0);
    reader.log_out()
}

/// The current and peak memory of a process, in bytes.
pub(crate) struct Memory {
    pid: Pid,
    before: u64,
}

impl Memory {
    pub(crate) fn of(cluster: &Cluster, node: u16) -> Self {
        let pid = cluster.pid(node);
        let before = status_field_bytes(pid, "VmHWM:");
        Self { pid, before }
    }

    /// Asserts that the peak memory grew by less than `bytes` since this value was created.
    pub(crate) fn assert_grew_less_than(&self, bytes: u64) {
        let grown = status_field_bytes(self.pid, "VmHWM:").saturating_sub(self.before);
        assert!(grown < bytes, "memory has grown by {} MiB", grown >> 20);
    }
}

fn status_field_bytes(pid: Pid, name: &str) -> u64 {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).expect("the node runs");
    let line = status.lines().find_map(|line| line.strip_prefix(name));
    let kib = line.and_then(|line| line.split_whitespace().next()?.parse::<u64>().ok());
    kib.expect("a number of kB") << 10
}

/// Waits for the peer to close, and returns what it sent before that or before the client's timeout.
pub(crate) fn read_to_close(stream: &mut impl Read) -> Vec<u8> {
    let mut received = Vec::new();
    let mut piece = [0; 4096];
    loop {
        match stream.read(&mut piece) {
            Ok(0) => return received,
            Ok(len) => received.extend_from_slice(&piece[..len]),
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => panic!("it is kept open: {received:?}"),
            // The kernel reports an error if the peer closed with unread input.
            Err(_) => return received,
        }
    }
}

/// How long to watch for something that must never happen. A longer time would show nothing more.
pub(crate) const OBSERVATION_PERIOD: Duration = Duration::from_secs(5);
