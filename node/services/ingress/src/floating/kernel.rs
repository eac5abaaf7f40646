//! Kernel operations for floating addresses: finds their interface, adds and removes them over netlink, and sends packets.
//!
//! Invariant: an address is added without a subnet and as deprecated, so no route changes and outgoing connections never use it
//! as their source.

use std::collections::BTreeSet;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::os::fd::{AsRawFd, OwnedFd};

use anyhow::{Context, ensure};
use cluster_config::admin::FloatingConnection;
use nix::errno::Errno;
use nix::ifaddrs::{InterfaceAddress, getifaddrs};
use nix::net::if_::InterfaceFlags;
use nix::sys::socket::{
    AddressFamily, LinkAddr, MsgFlags, SockFlag, SockProtocol, SockType, SockaddrStorage, bind, sendto, socket,
};
use rtnetlink::packet_route::address::AddressFlags;
use rtnetlink::{AddressMessageBuilder, Handle};
use tokio::time::Instant;

use super::frames::{ProbeFlags, announcement, segment};

/// The netlink and packet sockets for floating addresses.
pub struct Kernel {
    netlink: Handle,
    /// The packet socket, which is used only for sending.
    packet_socket: OwnedFd,
}

/// An address with its interface.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct InterfaceBinding {
    address: IpAddr,
    link: LinkAddr,
}

impl Kernel {
    /// `None` if there are no addresses. Fails if the process may not add them, or may not send frames.
    pub async fn for_addresses(addresses: &[IpAddr]) -> anyhow::Result<Option<Self>> {
        let Some(sample) = addresses.first() else {
            return Ok(None);
        };
        let open = async {
            let flags = SockFlag::SOCK_NONBLOCK | SockFlag::SOCK_CLOEXEC;
            let frames = socket(AddressFamily::Packet, SockType::Raw, flags, None)?;
            let (connection, netlink, _) = rtnetlink::new_connection()?;
            tokio::spawn(connection);
            let kernel = Self {
                netlink,
                packet_socket: frames,
            };
            // No interface has the index 0, and the kernel checks the capability first.
            kernel.delete(*sample, 0).await.map(|()| Some(kernel))
        };
        open.await.with_context(|| {
            let page = cluster_config::page("docs/admin/names.md");
            format!("floating_addresses need CAP_NET_ADMIN, CAP_NET_RAW and packet sockets, as {page} says")
        })
    }

    /// The interface for each address: the one that has another address of the same network.
    pub(super) fn find_interfaces(addresses: &[IpAddr]) -> anyhow::Result<Vec<InterfaceBinding>> {
        let interfaces: Vec<InterfaceAddress> = getifaddrs().context("list the interfaces")?.collect();
        let find_binding = |address: &IpAddr| {
            let neighbour = interfaces.iter().find(|interface| is_in_network(*address, interface));
            let interface = neighbour.with_context(|| format!("no interface is in the network of {address}"))?;
            // An IPv4 address may have a label, as in eth0:1.
            let name = interface.interface_name.split(':').next().unwrap_or_default();
            let is_permanent_address = interface.address.and_then(ip) == Some(*address);
            ensure!(
                !is_permanent_address,
                "{name} has {address} as a permanent address; remove it from the machine's configuration"
            );
            ensure!(
                interface.flags.contains(InterfaceFlags::IFF_RUNNING),
                "{name} has no link"
            );
            let mut entries = interfaces.iter().filter(|entry| entry.interface_name == name);
            let link = entries.find_map(|entry| entry.address?.as_link_addr().copied());
            let link = link.filter(|link| link.hatype() == nix::libc::ARPHRD_ETHER);
            let link = link.with_context(|| format!("{name} is not an Ethernet interface"))?;
            Ok(InterfaceBinding {
                address: *address,
                link,
            })
        };
        addresses.iter().map(find_binding).collect()
    }

    /// Adds or renews an address. The kernel drops the address at `expires_at`.
    pub(super) async fn add(&self, binding: &InterfaceBinding, expires_at: Instant) -> anyhow::Result<()> {
        let lifetime_s = expires_at.saturating_duration_since(Instant::now()).as_secs();
        ensure!(lifetime_s > 0, "the lease expired before the directory answered");
        // Only the current holder adds the address, so there is no duplicate, and duplicate address detection would take a
        // second.
        let message = address_message(binding.address, binding.link.ifindex().try_into()?)
            .lifetimes(0, lifetime_s.try_into()?)
            .flags(AddressFlags::NoDad | AddressFlags::NoPrefixRoute)
            .build();
        let added = self
            .netlink
            .address()
            .replace(message)
            .execute()
            .await
            .map_err(io_error);
        added.with_context(|| format!("add {}", binding.address))
    }

    /// Removes an address, if it is still there.
    pub(super) async fn remove(&self, binding: &InterfaceBinding) -> anyhow::Result<()> {
        let removed = self.delete(binding.address, binding.link.ifindex().try_into()?).await;
        removed.with_context(|| format!("remove {}", binding.address))
    }

    /// Announces an address to the neighbours.
    pub(super) fn announce(&self, InterfaceBinding { address, link }: &InterfaceBinding) -> anyhow::Result<()> {
        let frame = announcement(*address, link.addr().context("the interface has no address")?);
        match sendto(self.packet_socket.as_raw_fd(), &frame, link, MsgFlags::empty()) {
            // A full queue loses this frame, and more will follow.
            Ok(_) | Err(Errno::EAGAIN | Errno::ENOBUFS) => Ok(()),
            Err(error) => Err(error).with_context(|| format!("announce {address}")),
        }
    }

    async fn delete(&self, address: IpAddr, interface: u32) -> io::Result<()> {
        let message = address_message(address, interface).build();
        let deleted = self.netlink.address().del(message).execute().await.map_err(io_error);
        deleted.or_else(|error| match error.raw_os_error().map(Errno::from_raw) {
            Some(Errno::EADDRNOTAVAIL | Errno::ENODEV | Errno::ENXIO) => Ok(()),
            _ => Err(error),
        })
    }
}

/// Sends one segment on each connection. This machine must hold their floating addresses. Blocks.
pub(super) fn send_probes(connections: &[FloatingConnection], flags: ProbeFlags) -> io::Result<()> {
    let without_port = |end: SocketAddr| SockaddrStorage::from(SocketAddr::new(end.ip(), 0));
    let servers = BTreeSet::from_iter(connections.iter().map(|connection| connection.server));
    for server in servers {
        let family = match server {
            SocketAddr::V4(_) => AddressFamily::Inet,
            SocketAddr::V6(_) => AddressFamily::Inet6,
        };
        let raw = socket(family, SockType::Raw, SockFlag::SOCK_CLOEXEC, SockProtocol::Tcp)?;
        bind(raw.as_raw_fd(), &without_port(server))?;
        for connection in connections.iter().filter(|connection| connection.server == server) {
            let (segment, client) = (segment(*connection, flags), without_port(connection.client));
            // A client without a route must not keep the others waiting. A full queue loses this segment, and more will follow.
            let _ = sendto(raw.as_raw_fd(), &segment, &client, MsgFlags::empty());
        }
    }
    Ok(())
}

fn address_message(address: IpAddr, interface: u32) -> AddressMessageBuilder<IpAddr> {
    let bits = if address.is_ipv4() { 32 } else { 128 };
    AddressMessageBuilder::<IpAddr>::new()
        .ifindex(interface)
        .address(address, bits)
}

fn io_error(error: rtnetlink::Error) -> io::Error {
    match error {
        rtnetlink::Error::NetlinkError(message) => message.to_io(),
        other => io::Error::other(other),
    }
}

fn ip(address: SockaddrStorage) -> Option<IpAddr> {
    let v4 = address.as_sockaddr_in().map(|v4| v4.ip().into());
    v4.or_else(|| address.as_sockaddr_in6().map(|v6| v6.ip().into()))
}

/// Whether `address` is in the network of `interface`. An interface address without a subnet, such as a floating address, has no
/// neighbours.
fn is_in_network(address: IpAddr, interface: &InterfaceAddress) -> bool {
    match (address, interface.address.and_then(ip), interface.netmask.and_then(ip)) {
        (IpAddr::V4(address), Some(IpAddr::V4(interface)), Some(IpAddr::V4(mask))) => {
            mask.to_bits() != u32::MAX && address & mask == interface & mask
        }
        (IpAddr::V6(address), Some(IpAddr::V6(interface)), Some(IpAddr::V6(mask))) => {
            mask.to_bits() != u128::MAX && address & mask == interface & mask
        }
        _ => false,
    }
}
