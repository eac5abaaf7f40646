//! Timeouts, shutdown and flow control of the `Pump`, with the machines of SMTP and POP3.

use std::net::Ipv4Addr;
use std::time::Duration;

use mail_session::channel::{Disconnected, now};
use mail_session::limits::{CONNECTION_LIFETIME_MAX, WRITE_TIMEOUT};
use mail_session::pump::Pump;
use net::peer::Peer;
use node_testing::transcript::{Client, pair};
use pop3_wire::Maildrop;
use smtp_wire::{AuthPolicy, Profile};
use tokio::sync::watch;

const PEER: Peer = Peer::Ip(std::net::IpAddr::V4(Ipv4Addr::LOCALHOST));

fn smtp() -> (Client, Pump<smtp_wire::Server>, watch::Sender<bool>) {
    let config = smtp_wire::Config {
        profile: Profile::Smtp,
        host: "mail.demo.test".to_owned(),
        message_bytes_max: 1 << 20,
        tls: smtp_wire::Tls::Absent,
        auth: AuthPolicy::Hidden,
    };
    let (client, connection) = pair(PEER, None);
    let (stop, stopping) = watch::channel(false);
    let machine = smtp_wire::Server::new(config, now());
    (client, Pump::new(connection, machine, stopping), stop)
}

fn pop3() -> (Client, Pump<pop3_wire::Server>, watch::Sender<bool>) {
    let config = pop3_wire::Config {
        host: "mail.demo.test".to_owned(),
        tls: pop3_wire::Tls::Absent,
        passwords: AuthPolicy::Offered,
    };
    let (client, connection) = pair(PEER, None);
    let (stop, stopping) = watch::channel(false);
    let machine = pop3_wire::Server::new(config, now());
    (client, Pump::new(connection, machine, stopping), stop)
}

#[tokio::test(start_paused = true)]
async fn silent_client_gets_a_timeout_reply() {
    let (mut client, mut pump, _stop) = smtp();
    let start = now();
    let event = pump.next().await;
    assert_eq!(event, Ok(smtp_wire::Event::Closed(smtp_wire::CloseReason::TimedOut)));
    assert_eq!(now() - start, smtp_wire::limits::COMMAND_TIMEOUT);
    tokio::spawn(pump.close());
    client
        .run("S: 220 …\nS: 421 4.4.2 the client was silent or too slow\nS!")
        .await;
}

#[tokio::test(start_paused = true)]
async fn client_that_reads_no_replies_is_disconnected() {
    let (mut client, mut pump, _stop) = smtp();
    let sending = tokio::spawn(async move { while client.try_send(b"HELP\r\n").await.is_ok() {} });
    let start = now();
    assert_eq!(pump.next().await, Err(Disconnected));
    assert_eq!(now() - start, WRITE_TIMEOUT);
    drop(pump);
    sending.await.expect("the client sees the end");
}

#[tokio::test(start_paused = true)]
async fn connection_lifetime_is_limited() {
    let (mut client, mut pump, _stop) = pop3();
    let start = now();
    client.send(b"USER a\r\nPASS b\r\n").await;
    let Ok(pop3_wire::Event::Auth(_)) = pump.next().await else {
        panic!("no log-in");
    };
    pump.machine.log_in(Maildrop::new()).expect("was asked");
    tokio::spawn(async move {
        client.run("S: +OK …\nS: +OK …\nS: +OK 0 messages (0 octets)").await;
        loop {
            tokio::time::sleep(Duration::from_mins(5)).await;
            client.run("C: NOOP\nS: +OK").await;
        }
    });
    let event = pump.next().await;
    assert_eq!(event, Ok(pop3_wire::Event::Closed(pop3_wire::CloseReason::TimedOut)));
    assert_eq!(now() - start, CONNECTION_LIFETIME_MAX);
}

#[tokio::test(start_paused = true)]
async fn pending_input_does_not_extend_the_message_deadline() {
    let (mut client, mut pump, _stop) = smtp();
    client.send(b"HELO a\r\n").await;
    pump.deadline = Some(now());
    let event = pump.next().await;
    assert_eq!(event, Ok(smtp_wire::Event::Closed(smtp_wire::CloseReason::TimedOut)));
}

#[tokio::test(start_paused = true)]
async fn shutdown_reaches_the_session_immediately() {
    let (_client, mut pump, stop) = smtp();
    let start = now();
    stop.send_replace(true);
    let event = pump.next().await;
    assert_eq!(
        event,
        Ok(smtp_wire::Event::Closed(smtp_wire::CloseReason::ShuttingDown))
    );
    assert_eq!(now(), start);
}

#[tokio::test(start_paused = true)]
async fn long_listing_is_sent_completely_without_further_input() {
    const MESSAGES: u32 = 20_000;
    let (mut client, mut pump, _stop) = pop3();
    let start = now();
    client.send(b"USER a\r\nPASS b\r\nUIDL\r\n").await;
    let Ok(pop3_wire::Event::Auth(_)) = pump.next().await else {
        panic!("no log-in");
    };
    let mut maildrop = Maildrop::new();
    (0..MESSAGES).for_each(|number| maildrop.push(1, &number.to_string()).expect("a legal id"));
    pump.machine.log_in(maildrop).expect("was asked");
    let sender_task = tokio::spawn(async move { pump.next().await });
    client.run("S: +OK …\nS: +OK …\nS: +OK …\nS: +OK …").await;
    client.run(&format!("S# {MESSAGES}\nS: .")).await;
    assert_eq!(now(), start);
    drop(client);
    assert_eq!(sender_task.await.expect("it ends"), Err(Disconnected));
}

#[tokio::test]
async fn closed_connection_ends_the_session() {
    let (client, mut pump, _stop) = smtp();
    drop(client);
    assert_eq!(pump.next().await, Err(Disconnected));
}
