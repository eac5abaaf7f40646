//! DNS over UDP, where source addresses can be spoofed.
//!
//! Invariants
//! - A network over its rate limit gets no reply larger than its query.
//! - A reply is sent from the address that received the query, even on a multihomed machine.

use std::io::{self, IoSlice, IoSliceMut};
use std::net::{IpAddr, SocketAddr};
use std::os::fd::AsRawFd;
use std::sync::Arc;
use std::time::Duration;

use cluster_config::Networks;
use hickory_proto::op::Message;
use net::budget::{Client, RateLimiter};
use net::limits::ACCEPT_RETRY_DELAY;
use nix::libc::{in_pktinfo, in6_pktinfo};
use nix::sys::socket::{
    AddressFamily, ControlMessage, ControlMessageOwned, MsgFlags, SockFlag, SockType, SockaddrStorage, bind, recvmsg,
    sendmsg, setsockopt, socket, sockopt,
};
use parking_lot::Mutex;
use tokio::io::Interest;
use tokio::net::UdpSocket;
use tokio::time::sleep;

use super::limits::{DNS_BYTES_PER_SECOND, DNS_QUERY_BYTES_MAX};
use super::{NameServer, answer};

/// A UDP port.
pub struct DnsUdpSocket(UdpSocket);

/// A received query.
struct ReceivedQuery {
    len: usize,
    from: Option<SockaddrStorage>,
    /// The local address that received the query.
    to: Option<ControlMessageOwned>,
}

impl DnsUdpSocket {
    /// Binds the socket.
    pub fn bind(address: SocketAddr) -> io::Result<Self> {
        let family = if address.is_ipv4() {
            AddressFamily::Inet
        } else {
            AddressFamily::Inet6
        };
        let socket = socket(
            family,
            SockType::Datagram,
            SockFlag::SOCK_NONBLOCK | SockFlag::SOCK_CLOEXEC,
            None,
        )?;
        if address.is_ipv4() {
            setsockopt(&socket, sockopt::Ipv4PacketInfo, &true)?;
        } else {
            setsockopt(&socket, sockopt::Ipv6V6Only, &true)?;
            setsockopt(&socket, sockopt::Ipv6RecvPacketInfo, &true)?;
        }
        bind(socket.as_raw_fd(), &SockaddrStorage::from(address))?;
        UdpSocket::from_std(socket.into()).map(Self)
    }

    /// Cancel safe.
    async fn receive(&self, buffer: &mut [u8]) -> io::Result<ReceivedQuery> {
        let receive = || {
            let (mut parts, mut control) = ([IoSliceMut::new(buffer)], nix::cmsg_space!(in6_pktinfo));
            let message = recvmsg(self.0.as_raw_fd(), &mut parts, Some(&mut control), MsgFlags::empty())?;
            Ok(ReceivedQuery {
                len: message.bytes,
                from: message.address,
                to: message.cmsgs()?.next(),
            })
        };
        self.0.async_io(Interest::READABLE, receive).await
    }

    /// Never blocks. If the send buffer is full, the reply is dropped, as any datagram may be.
    fn send(&self, reply: &[u8], query: &ReceivedQuery) {
        let send = |source: &[ControlMessage<'_>]| {
            let parts = [IoSlice::new(reply)];
            sendmsg(
                self.0.as_raw_fd(),
                &parts,
                source,
                MsgFlags::empty(),
                query.from.as_ref(),
            )
        };
        // With interface index 0, the routing table chooses the return path.
        let sent = match query.to {
            Some(ControlMessageOwned::Ipv4PacketInfo(info)) => {
                send(&[ControlMessage::Ipv4PacketInfo(&in_pktinfo { ipi_ifindex: 0, ..info })])
            }
            Some(ControlMessageOwned::Ipv6PacketInfo(info)) => send(&[ControlMessage::Ipv6PacketInfo(&in6_pktinfo {
                ipi6_ifindex: 0,
                ..info
            })]),
            _ => send(&[]),
        };
        if let Err(error) = sent {
            tracing::debug!(%error, "failed to send a DNS reply");
        }
    }
}

impl ReceivedQuery {
    fn sender(&self) -> Option<IpAddr> {
        let from = self.from.as_ref()?;
        let v4 = from.as_sockaddr_in().map(|v4| v4.ip().into());
        v4.or_else(|| from.as_sockaddr_in6().map(|v6| v6.ip().into()))
    }
}

/// The per-network rate limit for reply bytes. Clones share it.
#[derive(Clone)]
pub(super) struct ReplyRateLimit(Arc<Mutex<RateLimiter>>);

impl Default for ReplyRateLimit {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(RateLimiter::new(
            DNS_BYTES_PER_SECOND,
            Duration::from_secs(1),
        ))))
    }
}

impl ReplyRateLimit {
    /// Encodes a reply, truncated if the client is over its rate limit. A real resolver then retries over TCP.
    pub(super) fn datagram(
        &self,
        to: IpAddr,
        query_bytes: usize,
        reply: &Message,
        bytes_max: usize,
    ) -> Option<Vec<u8>> {
        // Ignore `trusted_from`: those addresses are as easy to spoof as any other.
        let client = Client::from_address(to, &Networks::default());
        let mut limiter = self.0.lock();
        if !limiter.wait_time(client).is_zero() {
            metrics::counter!("holdfast_dns_limited_total").increment(1);
            return answer::encode(reply, query_bytes);
        }
        let datagram = answer::encode(reply, bytes_max)?;
        limiter.charge(client, datagram.len() as u64);
        Some(datagram)
    }
}

impl NameServer {
    /// Serves one UDP port until the node stops.
    pub async fn run_udp(self, port: DnsUdpSocket) {
        let (mut stopping, mut buffer) = (self.local.stopping.clone(), vec![0; DNS_QUERY_BYTES_MAX]);
        loop {
            let received = tokio::select! {
                biased;
                _ = stopping.wait_for(|stopping| *stopping) => return,
                received = port.receive(&mut buffer) => received,
            };
            match received {
                Ok(query) => {
                    if let Some(to) = query.sender()
                        && let Some((reply, bytes_max)) = self.reply(to, &buffer[..query.len])
                        && let Some(datagram) = self.rate_limit.datagram(to, query.len, &reply, bytes_max)
                    {
                        port.send(&datagram, &query);
                    }
                }
                Err(error) => {
                    tracing::warn!(%error, "failed to receive a DNS query");
                    sleep(ACCEPT_RETRY_DELAY).await;
                }
            }
            // Yield, so that a flood cannot starve other tasks.
            tokio::task::consume_budget().await;
        }
    }
}
