//! Many clients, slow clients, and password guessers. Well-behaved clients must still be served.

use std::io::{BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpStream};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use chaos_tests::process::Cluster;
use chaos_tests::process::limits::WAIT_TIMEOUT;
use nix::sys::resource::{Resource, getrlimit, setrlimit};

use super::support::{
    BackgroundClient, MAIL_PORTS, Memory, OBSERVATION_PERIOD, RawImap, SINGLE_NODE, connect_from, line,
};

/// Idle connections.
const IDLE_CONNECTIONS: usize = 10_000;
/// Idle connections from one address: below the per-client limit.
const IDLE_PER_ADDRESS: usize = 200;
/// Maximum node memory per idle connection, in bytes.
const IDLE_BYTES_MAX: u64 = 32 << 10;
/// Maximum node memory growth for everything else, in bytes: logins, write buffers.
const OVERHEAD_BYTES_MAX: u64 = 192 << 20;
/// One address connects as fast as it can until this many connections were rejected.
const FLOOD_REJECTIONS: usize = 6_000;
/// The limits for one address: the defaults of `connections_per_client_max` and `connections_per_client_per_second`.
const CONNECTIONS_PER_CLIENT_MAX: f64 = 256.0;
const CONNECTIONS_PER_CLIENT_PER_SECOND: f64 = 50.0;

/// Addresses that guess passwords, and the concurrent connections of each.
const GUESSING_ADDRESSES: u8 = 2;
/// See [`GUESSING_ADDRESSES`].
const GUESSERS_PER_ADDRESS: u8 = 100;
/// How long the guessers try passwords.
const GUESSING_DURATION: Duration = Duration::from_secs(20);

/// Raises the descriptor limit, so that this process can have a connection for each simulated client.
fn raise_descriptors() {
    let wanted = u64::try_from(IDLE_CONNECTIONS + 1_000).expect("a small number");
    let (soft, hard) = getrlimit(Resource::RLIMIT_NOFILE).expect("the descriptor limit can be read");
    assert!(
        hard >= wanted,
        "this test needs {wanted} open files, {hard} are allowed: ulimit -n"
    );
    setrlimit(Resource::RLIMIT_NOFILE, soft.max(wanted), hard).expect("it is allowed");
}

/// Connects, and returns the greeting and the connection.
fn connect_and_read_greeting(address: Ipv4Addr, port: u16) -> (String, TcpStream) {
    let stream = connect_from(address, port).expect("the node listens");
    let mut reader = BufReader::with_capacity(512, &stream);
    let line = line(&mut reader).expect("the node sends a greeting");
    (line, stream)
}

#[test]
fn connections_beyond_the_per_client_limit_are_rejected_with_a_reply() {
    raise_descriptors();
    let cluster = Cluster::start(SINGLE_NODE);
    let mut background = BackgroundClient::start(&cluster, 1);
    let memory = Memory::of(&cluster, 1);
    idle(&cluster, &mut background);
    flood(&cluster);
    background.stop_and_assert_served();
    memory.assert_grew_less_than(IDLE_CONNECTIONS as u64 * IDLE_BYTES_MAX + OVERHEAD_BYTES_MAX);
}

fn idle(cluster: &Cluster, background: &mut BackgroundClient) {
    let ports = [25, 587, 110].map(|port| cluster.port(1, port));
    let address = |number: usize| {
        let of_address = u8::try_from(number / IDLE_PER_ADDRESS).expect("few addresses");
        Ipv4Addr::new(127, 0, 1, of_address)
    };
    let mut open = Vec::with_capacity(IDLE_CONNECTIONS);
    for number in 0..IDLE_CONNECTIONS {
        let (line, stream) = connect_and_read_greeting(address(number), ports[number % ports.len()]);
        assert!(
            line.starts_with("220 ") || line.starts_with("+OK"),
            "number {number} is told {line:?}"
        );
        open.push(stream);
    }
    background.wait_for_rounds(3);
    // Exceed the limit of one address. Use the last one, since on a slow machine the first connections have timed out by now.
    let saturated_address = address(IDLE_CONNECTIONS - 1);
    let more: Vec<_> = (0..100)
        .map(|_| connect_and_read_greeting(saturated_address, ports[0]))
        .collect();
    let refused = more.iter().filter(|(line, _)| line.starts_with("421 ")).count();
    assert!(refused >= 40, "{refused} of 100 more were refused");
}

fn flood(cluster: &Cluster) {
    let (flooding_address, normal_address) = (Ipv4Addr::new(127, 0, 2, 1), Ipv4Addr::new(127, 0, 2, 2));
    let port = cluster.port(1, 143);
    let started = Instant::now();
    let flooding: Vec<_> = (0..4)
        .map(|_| {
            thread::spawn(move || {
                let (mut admitted, mut refused) = (0_usize, 0);
                while refused < FLOOD_REJECTIONS / 4 {
                    match connect_and_read_greeting(flooding_address, port).0 {
                        line if line.starts_with("* OK") => admitted += 1,
                        line if line.starts_with("* BYE") => refused += 1,
                        line => panic!("it is turned away with {line:?}"),
                    }
                    assert!(
                        started.elapsed() < WAIT_TIMEOUT,
                        "it is let in all the time: {admitted} times, not {refused}"
                    );
                }
                admitted
            })
        })
        .collect();
    let mut served = 0;
    while flooding.iter().any(|thread| !thread.is_finished()) {
        // Stay within this address's own limit.
        if served < 200 {
            let (line, _) = connect_and_read_greeting(normal_address, port);
            assert!(line.starts_with("* OK"), "another address is told {line:?}");
            served += 1;
        } else {
            thread::sleep(Duration::from_millis(50));
        }
    }
    let admitted: usize = flooding
        .into_iter()
        .map(|thread| thread.join().expect("it does not panic"))
        .sum();
    let took = started.elapsed();
    println!(
        "{} connections of one address within {took:?}, {admitted} let in",
        FLOOD_REJECTIONS + admitted
    );
    let allowed = CONNECTIONS_PER_CLIENT_MAX + CONNECTIONS_PER_CLIENT_PER_SECOND * took.as_secs_f64() + 1.0;
    assert!(served > 0);
    #[expect(clippy::cast_precision_loss, reason = "thousands")]
    let admitted = admitted as f64;
    assert!(admitted <= allowed, "{admitted} were admitted, {allowed} are allowed");
}

/// A POP3 session that was just sent the only message of an account, and has not read it.
fn start_retrieval(cluster: &Cluster, user: &str) -> TcpStream {
    let (greeting, mut stream) = connect_and_read_greeting(Ipv4Addr::LOCALHOST, cluster.port(1, 110));
    assert!(greeting.starts_with("+OK"), "{greeting:?}");
    for command in [format!("USER {user}"), "PASS demo".to_owned(), "RETR 1".to_owned()] {
        write!(stream, "{command}\r\n").expect("it is taken");
        let mut reply = Vec::new();
        while !reply.ends_with(b"\r\n") {
            let mut octet = [0];
            stream.read_exact(&mut octet).expect("it answers");
            reply.extend(octet);
        }
        assert!(
            reply.starts_with(b"+OK"),
            "{command}: {:?}",
            String::from_utf8_lossy(&reply)
        );
    }
    stream
}

/// A TLS session through a helper program that receives no more than the test reads from it.
struct TlsSession {
    program: Child,
    said: BufReader<ChildStdout>,
}

impl TlsSession {
    fn connect(cluster: &Cluster, port: u16) -> Self {
        let address = format!("127.0.0.1:{}", cluster.port(1, port));
        let mut program = Command::new("openssl");
        program.args(["s_client", "-quiet", "-connect", &address]);
        program
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null());
        let mut program = program.spawn().expect("openssl runs");
        let output = BufReader::with_capacity(512, program.stdout.take().expect("a pipe"));
        Self { program, said: output }
    }

    fn send(&mut self, octets: &[u8]) {
        let mut stdin = self.program.stdin.as_ref().expect("a pipe");
        stdin.write_all(octets).expect("it is taken");
    }

    /// Reads up to a line that begins with `start`.
    fn read_up_to(&mut self, start: &str) {
        loop {
            let line = line(&mut self.said).expect("openssl relays the server's output");
            if line.starts_with(start) {
                return;
            }
            assert!(line.starts_with("* "), "{line:?}");
        }
    }

    fn read_one(&mut self) {
        self.said.read_exact(&mut [0]).expect("there is more");
    }
}

impl Drop for TlsSession {
    fn drop(&mut self) {
        let _ = self.program.kill();
        let _ = self.program.wait();
    }
}

#[test]
fn slow_clients_on_every_port_do_not_block_others() {
    let cluster = Cluster::start(SINGLE_NODE);
    let mut slow = Vec::new();
    for (port, _) in MAIL_PORTS.into_iter().chain([(90, true), (91, false)]) {
        for _ in 0..10 {
            slow.push(connect_from(Ipv4Addr::new(127, 0, 0, 2), cluster.port(1, port)).expect("it listens"));
        }
    }
    // Readers of a message that is much larger than the socket buffers.
    let mut writer = RawImap::log_in(&cluster, 1, "user1@demo.test");
    let message = [b"Subject: long\r\n\r\n".to_vec(), vec![b'x'; 20 << 20]].concat();
    writer
        .send(format!("t APPEND INBOX {{{}+}}\r\n", message.len()).as_bytes())
        .expect("it is taken");
    writer.send(&message).expect("it is taken");
    writer.send(b"\r\n").expect("it is taken");
    assert!(writer.tagged_reply().starts_with("OK"));
    let memory = Memory::of(&cluster, 1);
    let mut readers: Vec<_> = (0..10)
        .map(|_| RawImap::log_in(&cluster, 1, "user1@demo.test"))
        .collect();
    for reader in &mut readers {
        assert!(reader.command("SELECT INBOX").starts_with("OK"));
        reader.send(b"t FETCH 1 BODY.PEEK[]\r\n").expect("it is taken");
    }
    let mut pop3_reader = start_retrieval(&cluster, "user1@demo.test");
    let (mut over_tls, mut slow_writer) = (TlsSession::connect(&cluster, 993), TlsSession::connect(&cluster, 993));
    over_tls.read_up_to("* OK");
    for command in ["LOGIN user1@demo.test demo", "SELECT INBOX"] {
        over_tls.send(format!("t {command}\r\n").as_bytes());
        over_tls.read_up_to("t OK");
    }
    over_tls.send(b"t FETCH 1 BODY.PEEK[]\r\n");
    let mut background = BackgroundClient::start(&cluster, 1);
    let started = Instant::now();
    while started.elapsed() < OBSERVATION_PERIOD {
        for stream in &mut slow {
            // The server may close the connection.
            let _ = stream.write(b"a");
        }
        readers.iter_mut().for_each(RawImap::read_one);
        pop3_reader.read_exact(&mut [0]).expect("there is more");
        over_tls.read_one();
        slow_writer.send(b"a");
        background.wait_for_rounds(1);
        thread::sleep(Duration::from_secs(1));
    }
    background.stop_and_assert_served();
    memory.assert_grew_less_than(OVERHEAD_BYTES_MAX);
}

/// Tries a wrong password over POP3, and returns the reply.
fn guess(port: u16, from: Ipv4Addr, user: &str) -> String {
    let (line, mut stream) = connect_and_read_greeting(from, port);
    assert!(line.starts_with("+OK"), "{line:?}");
    // A repeated password would not count as another failure.
    let password = stream.local_addr().expect("the stream is connected");
    write!(stream, "USER {user}\r\nPASS {password}\r\n").expect("it is taken");
    let mut reply = String::new();
    while reply.matches('\n').count() < 2 {
        let mut octets = [0; 256];
        let len = stream.read(&mut octets).expect("the node replies");
        assert!(len > 0, "it ends after {reply:?}");
        reply += &String::from_utf8_lossy(&octets[..len]);
    }
    assert!(reply.contains("-ERR"), "{reply:?}");
    reply
}

#[test]
fn password_guessing_is_throttled_without_locking_out_the_owner() {
    let cluster = Cluster::start(SINGLE_NODE);
    let port = cluster.port(1, 110);
    let background = BackgroundClient::start(&cluster, 1);
    let started = Instant::now();
    // Guess one account from five networks, and unknown names from a sixth.
    let mut guessing: Vec<_> = (1..=5)
        .map(|number| {
            let from = Ipv4Addr::new(127, 0, 3, number);
            thread::spawn(move || (0..5).for_each(|_| drop(guess(port, from, "user1@demo.test"))))
        })
        .collect();
    guessing.push(thread::spawn(move || {
        let from = Ipv4Addr::new(127, 0, 3, 9);
        (0..26).for_each(|number| drop(guess(port, from, &format!("nobody{number}@demo.test"))));
    }));
    // The account's owner can log in throughout.
    let mut log_ins = 0;
    while guessing.iter().any(|thread| !thread.is_finished()) {
        drop(RawImap::log_in(&cluster, 1, "user1@demo.test"));
        log_ins += 1;
    }
    let networks = guessing.pop().expect("it was pushed");
    for thread in guessing {
        thread.join().expect("its guesses are answered");
    }
    networks.join().expect("its guesses are answered");
    // Of 26 failures of a network, those past the twentieth wait for 0.25, 0.5, 1, 2 and 4 seconds.
    let took = started.elapsed();
    assert!(took >= Duration::from_secs(7), "26 guesses took {took:?}");
    assert!(log_ins > 0);
    background.stop_and_assert_served();
}

#[test]
fn parallel_password_guessing_is_throttled_and_the_owner_can_log_in() {
    let cluster = Cluster::start(SINGLE_NODE);
    let (port, user) = (cluster.port(1, 110), "user1@demo.test");
    drop(RawImap::log_in(&cluster, 1, user));
    let started = Instant::now();
    let from = |number: u8| Ipv4Addr::new(127, 0, 4, number);
    let guessing: Vec<_> = (0..GUESSERS_PER_ADDRESS * GUESSING_ADDRESSES)
        .map(|number| {
            let from = from(number % GUESSING_ADDRESSES);
            thread::spawn(move || {
                let mut checked_guesses = 0;
                while started.elapsed() < GUESSING_DURATION {
                    checked_guesses += u32::from(guess(port, from, user).contains("[AUTH]"));
                }
                checked_guesses
            })
        })
        .collect();
    while started.elapsed() < GUESSING_DURATION {
        drop(RawImap::log_in(&cluster, 1, user));
    }
    let checked_guesses = guessing
        .into_iter()
        .map(|thread| thread.join().expect("its guesses are answered"));
    let checked_guesses: u32 = checked_guesses.sum();
    // A network's first twenty failures are free. After that, eight guesses at a time eventually wait for eight seconds.
    let seconds = u32::try_from(started.elapsed().as_secs()).expect("seconds");
    let allowed = u32::from(GUESSING_ADDRESSES) * (20 + 3 * 8 + seconds);
    assert!(
        checked_guesses <= allowed,
        "{checked_guesses} guesses in {seconds} s, where {allowed} are allowed"
    );
}
