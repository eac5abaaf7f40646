//! The resolver of `holdfast demo --screen`. It answers on loopback from a fixed table, and forwards no queries.

use std::net::{Ipv4Addr, SocketAddr};

use anyhow::Context;
use cluster_config::ClusterConfig;
use cluster_config::limits::DEMO_PORT_STEP;
use hickory_resolver::proto::op::{Message, MessageType, ResponseCode};
use hickory_resolver::proto::rr::{RData, Record};
use tokio::net::UdpSocket;

/// The resolver's offset among the ports of the first node. No service uses this port, and the ports below that node's range may
/// belong to another demo.
const PORT_OFFSET: u16 = 54;

pub(super) fn address(base_port: u16) -> SocketAddr {
    let port = base_port.saturating_add(DEMO_PORT_STEP + PORT_OFFSET);
    (Ipv4Addr::LOCALHOST, port).into()
}

/// Serves `records`, whose names end with a dot, at the resolver address of the cluster file. Stops with the runtime.
pub(crate) async fn start(config: &ClusterConfig, records: Vec<(String, RData)>) -> anyhow::Result<()> {
    let address = config.inbound.as_ref().and_then(|inbound| inbound.resolvers.first());
    let address = address.context("the cluster file names no resolver")?;
    let socket = UdpSocket::bind(address).await;
    let socket = socket.with_context(|| format!("open UDP port {} for the resolver of the demo", address.port()))?;
    tokio::spawn(async move {
        let mut packet = vec![0; u16::MAX.into()];
        while let Ok((length, client)) = socket.recv_from(&mut packet).await {
            if let Some(response) = response(&records, &packet[..length]) {
                // A node that gets no response retries.
                let _ = socket.send_to(&response, client).await;
            }
        }
    });
    Ok(())
}

fn response(records: &[(String, RData)], request: &[u8]) -> Option<Vec<u8>> {
    let request = Message::from_vec(request).ok();
    let mut message = request
        .filter(|parsed| parsed.message_type == MessageType::Query)?
        .into_response();
    let query = message.queries.first()?.clone();
    let name = query.name().to_lowercase().to_ascii();
    let name_records = Vec::from_iter(records.iter().filter(|(owner, _)| *owner == name).map(|(_, data)| data));
    message.metadata.recursion_available = true;
    if name_records.is_empty() {
        message.metadata.response_code = ResponseCode::NXDomain;
    }
    let matching = name_records
        .into_iter()
        .filter(|data| data.record_type() == query.query_type());
    message.add_answers(matching.map(|data| Record::from_rdata(query.name().clone(), 0, data.clone())));
    message.to_vec().ok()
}
