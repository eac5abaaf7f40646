//! Builds the packets that a new holder sends. Ethernet frames announce the address to neighbours: gratuitous ARP (RFC 5227
//! section 3) and the unsolicited neighbour advertisement (RFC 4861 section 7.2.6). TCP segments prompt the clients of the
//! previous holder. Pure.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use cluster_config::admin::FloatingConnection;

/// An Ethernet address.
pub(super) type Mac = [u8; 6];

const ALL_NODES: Ipv6Addr = Ipv6Addr::new(0xff02, 0, 0, 0, 0, 0, 0, 1);
const ICMP_V6: u8 = 58;
const TCP: u8 = 6;

/// The flags of a segment that makes a client reveal its sequence numbers.
#[derive(Clone, Copy)]
pub(super) enum ProbeFlags {
    /// Every TCP stack answers this, but a NAT drops it because of its wrong sequence numbers.
    Ack = 0x10,
    /// Linux NAT forwards this. The client answers as RFC 5961 section 4 specifies.
    SynAck = 0x12,
}

/// Builds the frame that announces that `address` is at `mac`.
pub(super) fn announcement(address: IpAddr, mac: Mac) -> Vec<u8> {
    match address {
        IpAddr::V4(address) => arp(address, mac),
        IpAddr::V6(address) => advertisement(address, mac),
    }
}

fn arp(address: Ipv4Addr, mac: Mac) -> Vec<u8> {
    let (broadcast, kind, address) = ([0xff; 6], [0x08, 0x06], address.octets());
    // Ethernet, IPv4, the lengths of their addresses, a request.
    let head = [0, 1, 0x08, 0, 6, 4, 0, 1];
    [&broadcast[..], &mac, &kind, &head, &mac, &address, &[0; 6], &address].concat()
}

fn advertisement(address: Ipv6Addr, mac: Mac) -> Vec<u8> {
    let (source, destination) = (address.octets(), ALL_NODES.octets());
    // Type 136, room for the checksum, the flag Override; then the target, and its link-layer address as option 2.
    let mut message = [&[136, 0, 0, 0, 0x20, 0, 0, 0][..], &source, &[2, 1], &mac].concat();
    let length = 32;
    let sum = checksum(&[&source[..], &destination, &[0, length, 0, ICMP_V6], &message].concat());
    message[2..4].copy_from_slice(&sum.to_be_bytes());
    // Neighbours accept the advertisement only with a hop limit of 255.
    let head = [0x60, 0, 0, 0, 0, length, ICMP_V6, 255];
    let (multicast, kind) = ([0x33, 0x33, 0, 0, 0, 1], [0x86, 0xdd]);
    [&multicast[..], &mac, &kind, &head, &source, &destination, &message].concat()
}

/// A segment from the server side of a connection, with sequence and acknowledgment number 0.
pub(super) fn segment(FloatingConnection { server, client }: FloatingConnection, flags: ProbeFlags) -> Vec<u8> {
    let (from, to) = (server.port().to_be_bytes(), client.port().to_be_bytes());
    // Five words of header, the flags, a window of 1,024 bytes, room for the checksum, no urgent data.
    let mut segment = [&from[..], &to, &[0; 8], &[5 << 4, flags as u8, 4, 0, 0, 0, 0, 0]].concat();
    let sum = checksum(
        &[
            &octets(server.ip())[..],
            &octets(client.ip()),
            &[0, TCP, 0, 20],
            &segment,
        ]
        .concat(),
    );
    segment[16..18].copy_from_slice(&sum.to_be_bytes());
    segment
}

fn octets(address: IpAddr) -> Vec<u8> {
    match address {
        IpAddr::V4(address) => address.octets().into(),
        IpAddr::V6(address) => address.octets().into(),
    }
}

/// The checksum of RFC 1071, over an even number of bytes.
fn checksum(bytes: &[u8]) -> u16 {
    let words = bytes.as_chunks().0.iter().map(|word| u16::from_be_bytes(*word));
    !words.fold(0_u16, |sum, word| {
        let (sum, carry) = sum.overflowing_add(word);
        sum + u16::from(carry)
    })
}
