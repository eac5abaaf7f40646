//! The DNS resolver of the simulated network. It resolves the recipient domains and the sender's name.

use anyhow::Context;
use hickory_proto::rr::rdata::{A, MX, PTR};
use hickory_proto::rr::{Name, RData, RecordType};
use nix::sys::socket::setsockopt;
use nix::sys::socket::sockopt::RcvBufForce;
use tokio::net::UdpSocket;

use super::world::{SENDER_ADDRESS, SENDER_NAME, World};
use crate::resolver;

/// Size of the socket's receive buffer. It is large because a dropped query would delay a server by seconds.
const RECEIVE_BUFFER_BYTES: usize = 16 << 20;

/// Starts serving on loopback port 53.
pub(super) async fn serve(world: World) -> anyhow::Result<()> {
    let socket = UdpSocket::bind("127.0.0.1:53").await.context("bind port 53")?;
    setsockopt(&socket, RcvBufForce, &RECEIVE_BUFFER_BYTES)?;
    tokio::spawn(resolver::serve(socket, move |name, kind| {
        lookup_record(world, name, kind)
    }));
    Ok(())
}

fn lookup_record(world: World, name: &str, kind: RecordType) -> Option<RData> {
    let domain = |prefix| name.strip_prefix(prefix)?.strip_suffix(".test.")?.parse::<u16>().ok();
    Some(match kind {
        RecordType::PTR => RData::PTR(PTR(Name::from_ascii(format!("{SENDER_NAME}.")).ok()?)),
        RecordType::A if name.strip_suffix('.') == Some(SENDER_NAME) => RData::A(A(SENDER_ADDRESS)),
        RecordType::A => RData::A(A(world.address(domain("mx.d")?))),
        RecordType::MX => RData::MX(MX::new(
            10,
            Name::from_ascii(format!("mx.d{}.test.", domain("d")?)).ok()?,
        )),
        _ => return None,
    })
}
