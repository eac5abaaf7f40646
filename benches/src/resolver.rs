//! A DNS resolver for the names of one benchmark.

use hickory_proto::op::Message;
use hickory_proto::rr::{RData, Record, RecordType};
use tokio::net::UdpSocket;

const TTL_S: u32 = 3_600;

/// Answers queries on `socket` forever. `data` receives a name in lower case with its final dot, and returns the record.
pub(crate) async fn serve(socket: UdpSocket, data: impl Fn(&str, RecordType) -> Option<RData>) {
    let mut query = [0; 1_500];
    while let Ok((length, from)) = socket.recv_from(&mut query).await {
        if let Some(answer) = answer(&query[..length], &data) {
            // The client may be gone.
            let _ = socket.send_to(&answer, from).await;
        }
    }
}

fn answer(query: &[u8], data: impl Fn(&str, RecordType) -> Option<RData>) -> Option<Vec<u8>> {
    let query = Message::from_vec(query).ok()?;
    let question = query.queries.first()?;
    let mut answer = Message::response(query.metadata.id, query.metadata.op_code);
    (answer.metadata.recursion_desired, answer.metadata.recursion_available) = (true, true);
    let data = data(&question.name().to_lowercase().to_ascii(), question.query_type());
    answer.add_answers(data.map(|data| Record::from_rdata(question.name().clone(), TTL_S, data)));
    answer.add_query(question.clone());
    answer.to_vec().ok()
}
