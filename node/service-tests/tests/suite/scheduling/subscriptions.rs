//! Subscriptions to the calendars of a server in memory. No test opens a socket.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use cluster_config::Networks;
use cluster_directory::LoginChange;
use cluster_directory::testing::update_account;
use futures::future::BoxFuture;
use mail_model::CollectionId;
use mailstore::Account;
use mailstore::command::{CalendarOperation, CollectionOperation, CollectionOutcome};
use mailstore::front::Freshness;
use mailstore::record::{CalendarSettings, CollectionSettings, FetchState};
use net::public_https::{Connector, PublicClient, Stream};
use node_base::lock;
use node_base::testing::spawn;
use node_base::testing::wait_until;
use node_testing::OtherNode;
use parking_lot::Mutex;
use scheduling::SubscriptionWorker;
use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};

use super::{ANN, BOB, MORNING, Running, World, event, service};

#[derive(Default)]
struct Server {
    file: Mutex<Vec<u8>>,
    /// The host of each connection.
    connections: Mutex<Vec<String>>,
}

impl Connector for Server {
    fn resolve<'a>(&'a self, host: &'a str) -> BoxFuture<'a, io::Result<Vec<IpAddr>>> {
        let first_octet: u8 = if host == "intranet.test" { 10 } else { 11 };
        Box::pin(std::future::ready(Ok(vec![IpAddr::from([first_octet, 0, 0, 1])])))
    }

    fn connect<'a>(&'a self, _: SocketAddr, host: &'a str) -> BoxFuture<'a, io::Result<Box<dyn Stream>>> {
        lock(&self.connections).push(host.to_owned());
        let ((client, mut server), file) = (duplex(1 << 16), lock(&self.file).clone());
        tokio::spawn(async move {
            server.read_u8().await?;
            let head = format!("HTTP/1.1 200 OK\r\ncontent-length: {}\r\n\r\n", file.len());
            server.write_all(&[head.into_bytes(), file].concat()).await?;
            server.read_to_end(&mut Vec::new()).await
        });
        let stream: Box<dyn Stream> = Box::new(client);
        Box::pin(std::future::ready(Ok(stream)))
    }
}

fn start(world: &World, server: &Arc<Server>) -> Running {
    Running(spawn(SubscriptionWorker {
        scheduling: world.scheduling.clone(),
        client: Arc::new(PublicClient::new(server.clone(), Networks::default())),
    }))
}

async fn subscribe(account: &Account, host: &str) -> CollectionId {
    let settings = CollectionSettings {
        calendar: Some(CalendarSettings {
            source_url: Some(format!("https://{host}/calendar.ics")),
            ..CalendarSettings::default()
        }),
        ..CollectionSettings::new(host.to_owned(), host.to_owned())
    };
    match account
        .calendars()
        .run(CollectionOperation::CreateCollection(settings))
        .await
    {
        Ok(CollectionOutcome::Collection(id)) => id,
        other => panic!("{other:?}"),
    }
}

/// Waits for the end of the fetch that is due.
async fn fetched(account: &Account, id: CollectionId) -> FetchState {
    let state = async || account.calendars().list(Freshness::Latest).await.unwrap().fetch_states[&id].clone();
    wait_until(async || state().await.due_ms > 0).await;
    state().await
}

async fn fetch_again(account: &Account, id: CollectionId, server: &Server, file: &str) -> FetchState {
    *lock(&server.file) = file.as_bytes().to_vec();
    let due = CalendarOperation::RecordFetch(id, FetchState::default());
    account.calendars().run(due.into()).await.unwrap();
    fetched(account, id).await
}

async fn uids(account: &Account) -> Vec<String> {
    let rows = account.calendars().item_rows().await.unwrap();
    let mut uids = Vec::from_iter(rows.into_iter().map(|row| row.uid));
    uids.sort();
    uids
}

#[tokio::test]
async fn subscription_follows_its_source_and_survives_its_faults() {
    let (world, server) = (World::new().await, Arc::new(Server::default()));
    let ann = world.account(ANN).await;
    let file = event("a", MORNING) + &event("b", MORNING);
    *lock(&server.file) = file.as_bytes().to_vec();
    let (_worker, id) = (start(&world, &server), subscribe(&ann, "holidays.test").await);
    assert_eq!(fetched(&ann, id).await.error, None);
    assert_eq!(uids(&ann).await, ["a", "b"]);

    let rows = ann.calendars().item_rows().await.unwrap();
    let restamped = file.replace("DTSTAMP:2026", "DTSTAMP:2027");
    assert_eq!(fetch_again(&ann, id, &server, &restamped).await.failures, 0);
    let hourly = format!("{MORNING} RRULE:FREQ=HOURLY");
    let too_dense = String::from_iter((0..20).map(|number| event(&format!("h{number}"), &hourly)));
    let (cut, empty) = (&file[..file.len() - 40], "BEGIN:VCALENDAR\r\nEND:VCALENDAR\r\n");
    let cut_after_event = &file[..file.find("END:VCALENDAR").unwrap()];
    for bad in ["<html>", cut, cut_after_event, empty, &too_dense] {
        assert_eq!(fetch_again(&ann, id, &server, bad).await.failures, 1, "{bad}");
    }
    assert_eq!(ann.calendars().item_rows().await.unwrap(), rows);

    let centuries = "DTSTART:19000101T000000Z DURATION:P70000D RRULE:FREQ=HOURLY";
    let changed = event("b", MORNING) + &event("c", MORNING) + &event("long", centuries);
    assert!(
        fetch_again(&ann, id, &server, &changed)
            .await
            .error
            .unwrap()
            .contains("left out: 1")
    );
    assert_eq!(uids(&ann).await, ["b", "c"]);
}

#[tokio::test]
async fn source_in_windows_1252_is_read() {
    let (world, server) = (World::new().await, Arc::new(Server::default()));
    let ann = world.account(ANN).await;
    let file = event("fête", MORNING);
    *lock(&server.file) = file.chars().map(|letter| u8::try_from(letter).unwrap()).collect();
    let (_worker, id) = (start(&world, &server), subscribe(&ann, "holidays.test").await);
    assert_eq!(fetched(&ann, id).await.error, None);
    assert_eq!(uids(&ann).await, ["fête"]);
}

#[tokio::test]
async fn nothing_is_fetched_from_a_private_address_or_for_a_locked_account() {
    let (world, server) = (World::new().await, Arc::new(Server::default()));
    let (ann, bob) = (world.account(ANN).await, world.account(BOB).await);
    subscribe(&bob, "locked.test").await;
    let lock_out = update_account(bob.id(), &[LoginChange::Locked(true)]);
    world.node.services.directory.change(lock_out).await.unwrap();
    let _worker = start(&world, &server);
    let id = subscribe(&ann, "intranet.test").await;
    assert_eq!(
        fetched(&ann, id).await.error.as_deref(),
        Some("the host has no public address")
    );
    fetched(&ann, subscribe(&ann, "holidays.test").await).await;
    assert_eq!(*lock(&server.connections), ["holidays.test"]);
}

#[tokio::test]
async fn source_url_is_https_and_needs_the_setting() {
    let world = World::new().await;
    let url = world.scheduling.check_source_url(" WEBCAL://holidays.test/a.ics");
    assert_eq!(url.unwrap(), "https://holidays.test/a.ics");
    assert!(world.scheduling.check_source_url("http://holidays.test/").is_err());
    let off = OtherNode::with_delivery(&world.node, |it| it.settings.has_calendar_subscriptions = false);
    assert!(
        service(&off.services)
            .check_source_url("https://holidays.test/")
            .is_err()
    );
}
