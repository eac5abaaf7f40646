//! Sends garbage to every port.

use std::io::{BufReader, Write};
use std::net::{Ipv4Addr, UdpSocket};

use chaos_tests::process::Cluster;
use rand::{Rng, RngExt, SeedableRng, rngs::StdRng};

use super::support::{BackgroundClient, MAIL_PORTS, Memory, RawImap, SINGLE_NODE, connect_from, line, read_to_close};

/// Maximum node memory growth in bytes, for the logins and write buffers of the well-behaved client.
const OVERHEAD_BYTES_MAX: u64 = 192 << 20;
/// Length of an overlong command line.
const LONG_LINE_BYTES: usize = 10 << 20;
/// Overlong lines in flight to one port. Buffering them would exceed the node's memory limit.
const LONG_LINE_CONCURRENCY: usize = 32;

const _: () = assert!((LONG_LINE_CONCURRENCY * LONG_LINE_BYTES) as u64 > OVERHEAD_BYTES_MAX);

#[test]
fn garbage_on_any_port_at_worst_closes_the_connection() {
    // QUIC is only for traffic between nodes, so a single node has no port for it.
    let cluster = Cluster::start(chaos_tests::process::Shape {
        nodes: 3,
        ..SINGLE_NODE
    });
    let background = BackgroundClient::start(&cluster, 1);
    let memory = Memory::of(&cluster, 1);
    let mut random = StdRng::seed_from_u64(1);
    let source_address = Ipv4Addr::new(127, 0, 0, 2);
    let tcp = MAIL_PORTS.into_iter().map(|(port, _)| port).chain([90, 91]);
    for port in tcp.map(|port| cluster.port(1, port)) {
        for kind in 0..20 {
            let mut octets = vec![0; random.random_range(1..64 << 10)];
            random.fill_bytes(&mut octets);
            // Prefixes that look like TLS and like HTTP.
            let start: &[u8] = match kind % 4 {
                0 => b"\x16\x03\x01\x20\x00\x01\x00\x1f\xfc\x03\x03",
                1 => b"GET / HTTP/1.1\r\nHost: x\r\n\r\n",
                _ => b"",
            };
            octets.splice(..0, start.iter().copied());
            let mut stream = connect_from(source_address, port).expect("the node listens");
            // The server may close the connection early.
            let _ = stream.write_all(&octets);
            drop(stream);
        }
    }
    udp(cluster.port(1, 900), &mut random);
    // The first node can still reach the others, since each of its deliveries needs a majority.
    background.stop_and_assert_served();
    cluster.wait_until_fully_replicated();
    memory.assert_grew_less_than(OVERHEAD_BYTES_MAX);
}

fn udp(port: u16, random: &mut StdRng) {
    let socket = UdpSocket::bind(("127.0.0.2", 0)).expect("an address of this machine");
    for number in 0..20_000 {
        let mut octets = vec![0; random.random_range(1..1_400)];
        random.fill_bytes(&mut octets);
        // Long headers of QUIC version 1: an Initial packet of the required size, with random connection ids.
        if number % 2 == 0 {
            octets.resize(1_200, 0);
            octets[0] = 0xc0 | (octets[0] & 0x0f);
            octets[1..5].copy_from_slice(&[0, 0, 0, 1]);
            octets[5] = 8;
            octets[14] = 8;
        }
        // The kernel's buffer may be full.
        let _ = socket.send_to(&octets, ("127.0.0.1", port));
    }
}

#[test]
fn ten_megabyte_command_line_is_rejected_without_buffering() {
    let cluster = Cluster::start(SINGLE_NODE);
    let background = BackgroundClient::start(&cluster, 1);
    let memory = Memory::of(&cluster, 1);
    for (port, _) in MAIL_PORTS.into_iter().filter(|(_, is_secure)| !is_secure) {
        let connect = |_| connect_from(Ipv4Addr::new(127, 0, 0, 2), cluster.port(1, port)).expect("the node listens");
        let mut streams: Vec<_> = (0..LONG_LINE_CONCURRENCY).map(connect).collect();
        let piece = [b'x'; 64 << 10];
        for _ in 0..LONG_LINE_BYTES / piece.len() {
            for stream in &mut streams {
                // The server may close the connection early.
                let _ = stream.write_all(&piece);
            }
        }
        for mut stream in streams {
            let _ = stream.write_all(b"\r\nQUIT\r\n");
            let replies = String::from_utf8_lossy(&read_to_close(&mut stream)).into_owned();
            let refused = ["\n500 ", "\n-ERR", "\n* BYE"]
                .iter()
                .any(|refusal| replies.contains(refusal));
            // If the server closed with unread input, the kernel may discard its reply.
            assert!(refused || port == 143, "port {port} says {replies:?}");
        }
    }
    background.stop_and_assert_served();
    memory.assert_grew_less_than(OVERHEAD_BYTES_MAX);
}

#[test]
fn announced_but_unsent_literals_use_little_memory() {
    let cluster = Cluster::start(SINGLE_NODE);
    let background = BackgroundClient::start(&cluster, 1);
    let memory = Memory::of(&cluster, 1);
    let mut waiting = Vec::new();
    for number in 0..200 {
        let stream = connect_from(Ipv4Addr::new(127, 0, 0, 2), cluster.port(1, 143)).expect("the node listens");
        let mut stream = BufReader::new(stream);
        let greeting = line(&mut stream).expect("the node sends a greeting");
        assert!(greeting.starts_with("* OK"), "number {number} is told {greeting:?}");
        stream.get_mut().write_all(b"a LOGIN {2048}\r\n").expect("it is taken");
        let answer = line(&mut stream).expect("the node replies");
        assert!(answer.starts_with('+'), "{answer:?}");
        stream
            .get_mut()
            .write_all(b"a LOGIN {2000000000+}\r\n")
            .expect("it is taken");
        waiting.push(stream);
    }
    let mut appending: Vec<_> = (0..100)
        .map(|_| RawImap::log_in(&cluster, 1, "user1@demo.test"))
        .collect();
    for session in &mut appending {
        session.send(b"t APPEND INBOX {50000000}\r\n").expect("it is taken");
        let answer = session.line();
        assert!(answer.starts_with('+'), "{answer:?}");
        session.send(b"Subject: never whole\r\n").expect("it is taken");
    }
    background.stop_and_assert_served();
    memory.assert_grew_less_than(OVERHEAD_BYTES_MAX);
    drop(appending);
    let mut reader = RawImap::log_in(&cluster, 1, "user1@demo.test");
    assert!(reader.command("SELECT INBOX").starts_with("OK"));
    reader.send(b"t STATUS INBOX (MESSAGES)\r\n").expect("it is taken");
    assert_eq!(reader.line(), "* STATUS INBOX (MESSAGES 0)");
}
