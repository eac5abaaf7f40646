//! The resolver of the world. It knows the domains, and the sender's name.

use anyhow::Context;
use hickory_proto::op::Message;
use hickory_proto::rr::rdata::{A, MX, PTR};
use hickory_proto::rr::{Name, RData, Record, RecordType};
use nix::sys::socket::setsockopt;
use nix::sys::socket::sockopt::RcvBufForce;
use tokio::net::UdpSocket;

use super::world::{SENDER_ADDRESS, SENDER_NAME, World};

const TTL_S: u32 = 3_600;
/// A lost query would cost a server seconds.
const QUEUE_BYTES: usize = 16 << 20;

/// Answers at port 53 of loopback from now on.
pub(super) async fn serve(world: World) -> anyhow::Result<()> {
    let socket = UdpSocket::bind("127.0.0.1:53").await.context("take port 53")?;
    setsockopt(&socket, RcvBufForce, &QUEUE_BYTES)?;
    tokio::spawn(async move {
        let mut query = [0; 1_500];
        while let Ok((length, from)) = socket.recv_from(&mut query).await {
            if let Some(answer) = answer(world, &query[..length]) {
                // Whoever has asked may be gone.
                let _ = socket.send_to(&answer, from).await;
            }
        }
    });
    Ok(())
}

fn answer(world: World, query: &[u8]) -> Option<Vec<u8>> {
    let query = Message::from_vec(query).ok()?;
    let question = query.queries.first()?;
    let mut answer = Message::response(query.metadata.id, query.metadata.op_code);
    (answer.metadata.recursion_desired, answer.metadata.recursion_available) = (true, true);
    let data = data(world, &question.name().to_lowercase().to_ascii(), question.query_type());
    answer.add_answers(data.map(|data| Record::from_rdata(question.name().clone(), TTL_S, data)));
    answer.add_query(question.clone());
    answer.to_vec().ok()
}

fn data(world: World, name: &str, kind: RecordType) -> Option<RData> {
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
