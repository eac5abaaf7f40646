//! Lists this machine's TCP connections to the floating addresses, from the kernel's tables.

use std::net::{IpAddr, SocketAddr};
use std::{fs, io};

use cluster_config::admin::FloatingConnection;

const ESTABLISHED: &str = "01";

/// The open connections to `addresses`. Blocks.
///
/// # Errors
/// When `/proc/net` cannot be read.
pub fn connections(addresses: &[IpAddr]) -> io::Result<Vec<FloatingConnection>> {
    let mut found = Vec::new();
    for (table, is_v4) in [("/proc/net/tcp", true), ("/proc/net/tcp6", false)] {
        if addresses.iter().any(|address| address.is_ipv4() == is_v4) {
            found.extend(fs::read_to_string(table)?.lines().filter_map(parse_established));
        }
    }
    found.retain(|connection| addresses.contains(&connection.server.ip()));
    Ok(found)
}

/// Parses a line of an established connection. A line has a number, the local endpoint, the remote endpoint, the state, and
/// further fields.
pub(super) fn parse_established(line: &str) -> Option<FloatingConnection> {
    let mut fields = line.split_ascii_whitespace().skip(1);
    let (server, client) = (parse_endpoint(fields.next()?)?, parse_endpoint(fields.next()?)?);
    (fields.next()? == ESTABLISHED).then_some(FloatingConnection { server, client })
}

/// The kernel prints an address as hexadecimal words of 32 bits, each in the byte order of the machine.
fn parse_endpoint(text: &str) -> Option<SocketAddr> {
    let (words, port) = text.split_once(':')?;
    let mut bytes = Vec::with_capacity(16);
    for word in words.as_bytes().chunks(8) {
        bytes.extend(u32::from_str_radix(str::from_utf8(word).ok()?, 16).ok()?.to_ne_bytes());
    }
    let v4 = <[u8; 4]>::try_from(&*bytes).map(IpAddr::from);
    let address = v4.or_else(|_| <[u8; 16]>::try_from(&*bytes).map(IpAddr::from));
    Some(SocketAddr::new(address.ok()?, u16::from_str_radix(port, 16).ok()?))
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn connections_lists_both_endpoints_for_the_given_address() {
        let floating = IpAddr::from([127, 24, 0, 1]);
        let listeners = [floating, [127, 24, 0, 2].into()].map(|address| TcpListener::bind((address, 0)).unwrap());
        let streams = listeners
            .each_ref()
            .map(|at| TcpStream::connect(at.local_addr().unwrap()).unwrap());
        let (_open, client) = listeners[0].accept().unwrap();
        let server = streams[0].peer_addr().unwrap();
        assert_eq!(
            connections(&[floating]).unwrap(),
            [FloatingConnection { server, client }]
        );
    }
}
