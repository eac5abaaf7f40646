//! Tests of the client against servers on loopback.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use dns_client::{Client, Config, Failure, Transport, limits};
use futures::FutureExt;
use hickory_resolver::proto::op::{Message, Query, ResponseCode};
use hickory_resolver::proto::rr::rdata::{CNAME, NS, SOA};
use hickory_resolver::proto::rr::{Name, RData, Record, RecordType};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, UdpSocket};
use tokio::sync::mpsc;

fn name() -> Name {
    Name::from_ascii("far.test.").unwrap()
}

/// A response to `request` with the flags, the code and the records that `spec` lists.
fn response(request: &[u8], spec: &str) -> Vec<u8> {
    let mut message = Message::from_vec(request).unwrap().into_response();
    let record = |data| Record::from_rdata(name(), 60, data);
    for word in spec.split_whitespace() {
        match word {
            "RA" => message.metadata.recursion_available = true,
            "AA" => message.metadata.authoritative = true,
            "TC" => message.metadata.truncation = true,
            "REFUSED" => message.metadata.response_code = ResponseCode::Refused,
            "SERVFAIL" => message.metadata.response_code = ResponseCode::ServFail,
            "NOTIMP" => message.metadata.response_code = ResponseCode::NotImp,
            "NXDOMAIN" => message.metadata.response_code = ResponseCode::NXDomain,
            "A" => message.answers.push(record(IpAddr::from([192, 0, 2, 1]).into())),
            "CNAME" => message.answers.push(record(RData::CNAME(CNAME(Name::root())))),
            "NS" => message.authorities.push(record(RData::NS(NS(name())))),
            "SOA" => {
                let soa = SOA::new(name(), name(), 1, 1, 1, 1, 1);
                message.authorities.push(record(RData::SOA(soa)));
            }
            _ => panic!("no such word: {word}"),
        }
    }
    message.to_vec().unwrap()
}

/// A server that answers according to `spec` over UDP, and with an address over TCP. With `None` the server never responds.
async fn server(spec: Option<&'static str>) -> SocketAddr {
    let (socket, listener) = loop {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        if let Ok(listener) = TcpListener::bind(socket.local_addr().unwrap()).await {
            break (socket, listener);
        }
    };
    let address = socket.local_addr().unwrap();
    tokio::spawn(async move {
        let mut packet = vec![0; 512];
        while let (Ok((bytes, client)), Some(spec)) = (socket.recv_from(&mut packet).await, spec) {
            socket.send_to(&response(&packet[..bytes], spec), client).await.unwrap();
        }
        std::future::pending::<()>().await;
    });
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let mut request = vec![0; stream.read_u16().await.unwrap().into()];
            stream.read_exact(&mut request).await.unwrap();
            let response = response(&request, "RA A");
            stream.write_u16(response.len().try_into().unwrap()).await.unwrap();
            stream.write_all(&response).await.unwrap();
        }
    });
    address
}

fn client(servers: &[SocketAddr]) -> Client {
    Client::new(config(servers))
}

fn config(servers: &[SocketAddr]) -> Config {
    Config {
        servers: servers.to_vec(),
        transport: Transport::Any,
        is_recursive: true,
        wants_authentic_data: false,
        timeout: Duration::from_secs(100),
    }
}

/// Queries the client, and returns the number of records in the answer.
async fn answer_count(client: &Client) -> Result<usize, Failure> {
    let response = client.query(&Query::query(name(), RecordType::A), false).await?;
    Ok(response.answers.len())
}

#[tokio::test]
async fn empty_response_needs_a_recursive_or_authoritative_server() {
    for (spec, expected) in [
        ("RA", Ok(0)),
        ("RA SOA NS", Ok(0)),
        ("AA", Ok(0)),
        ("A", Ok(1)),
        ("RA CNAME", Ok(1)),
        ("AA CNAME SOA", Ok(1)),
        ("", Err(Failure::Lame)),
        ("SOA", Err(Failure::Lame)),
        ("NXDOMAIN", Err(Failure::Lame)),
        ("AA CNAME", Err(Failure::Lame)),
        ("RA NS", Err(Failure::Referral)),
        ("RA REFUSED", Err(Failure::Code(ResponseCode::Refused))),
    ] {
        assert_eq!(
            answer_count(&client(&[server(Some(spec)).await])).await,
            expected,
            "{spec:?}"
        );
    }
}

#[tokio::test]
async fn nxdomain_with_ns_records_and_no_soa_is_an_answer() {
    assert_eq!(
        answer_count(&client(&[server(Some("RA NXDOMAIN NS")).await])).await,
        Ok(0)
    );
}

/// The good server needs a second exchange over TCP, so the bad server's response arrives first. When the good server is third in
/// the list, it is not even queried until then.
#[tokio::test]
async fn bad_servers_are_ignored_if_one_server_answers() {
    let good = server(Some("RA TC")).await;
    let failures = ["REFUSED", "SERVFAIL", "NOTIMP", "", "NXDOMAIN", "NS"].map(Some);
    for spec in failures.into_iter().chain([None]) {
        let bad = server(spec).await;
        for servers in [&[good, bad][..], &[bad, good], &[bad, bad, good]] {
            assert_eq!(answer_count(&client(servers)).await, Ok(1), "{spec:?}");
        }
    }
}

#[tokio::test]
async fn servfail_is_reported_before_other_failures() {
    let (failing, refusing) = (server(Some("SERVFAIL")).await, server(Some("REFUSED")).await);
    for servers in [[failing, refusing, refusing], [refusing, refusing, failing]] {
        assert_eq!(
            answer_count(&client(&servers)).await,
            Err(Failure::Code(ResponseCode::ServFail))
        );
    }
}

#[tokio::test]
async fn a_silent_server_ends_in_a_timeout() {
    let client = Client::new(Config {
        timeout: Duration::from_millis(10),
        ..config(&[server(None).await])
    });
    assert_eq!(answer_count(&client).await, Err(Failure::Timeout));
}

#[tokio::test]
async fn a_server_that_misses_the_first_datagrams_is_asked_again() {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let client = client(&[socket.local_addr().unwrap()]);
    tokio::spawn(async move {
        let mut packet = vec![0; 512];
        for _ in 0..limits::DNS_INITIAL_DATAGRAMS {
            socket.recv_from(&mut packet).await.unwrap();
        }
        while let Ok((bytes, client)) = socket.recv_from(&mut packet).await {
            let response = response(&packet[..bytes], "RA A");
            socket.send_to(&response, client).await.unwrap();
        }
    });
    assert_eq!(answer_count(&client).await, Ok(1));
}

#[tokio::test]
async fn concurrent_queries_share_an_exchange_and_are_not_cached() {
    let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
    let (client, (ids, mut received_ids)) = (client(&[socket.local_addr().unwrap()]), mpsc::unbounded_channel());
    tokio::spawn(async move {
        let mut packet = vec![0; 512];
        while let Ok((bytes, client)) = socket.recv_from(&mut packet).await {
            ids.send([packet[0], packet[1]]).unwrap();
            socket
                .send_to(&response(&packet[..bytes], "RA A"), client)
                .await
                .unwrap();
        }
    });
    assert_eq!(
        tokio::join!(answer_count(&client), answer_count(&client)),
        (Ok(1), Ok(1))
    );
    // A retransmission has the same id.
    let first = received_ids.recv().await.unwrap();
    assert!(std::iter::from_fn(|| received_ids.try_recv().ok()).all(|id| id == first));
    assert_eq!(client.queries_in_flight(), 0);
    // A caller that cancels its query.
    answer_count(&client).now_or_never();
    assert_eq!(client.queries_in_flight(), 0);
}
