//! A relay on loopback that counts the octets between a client and a server.

use std::cell::Cell;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};

use anyhow::Context;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use crate::limits::CLIENT_READ_BYTES;

/// Runs `client` with the relay's address. Returns its result and the total octets relayed in both directions.
pub(super) async fn metered<T>(
    server: SocketAddr,
    client: impl AsyncFnOnce(SocketAddr) -> anyhow::Result<T>,
) -> anyhow::Result<(T, usize)> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await;
    let listener = listener.context("find a free port")?;
    let octets = Cell::new(0);
    let mut client = std::pin::pin!(client(listener.local_addr()?));
    let mut relays = FuturesUnordered::new();
    loop {
        tokio::select! {
            done = &mut client => return Ok((done?, octets.get())),
            accepted = listener.accept() => relays.push(relay(accepted?.0, server, &octets)),
            // The client itself reports failed connections.
            Some(_) = relays.next() => {}
        }
    }
}

async fn relay(mut client_stream: TcpStream, server: SocketAddr, octets: &Cell<usize>) -> io::Result<()> {
    let mut server_stream = TcpStream::connect(server).await?;
    client_stream.set_nodelay(true)?;
    server_stream.set_nodelay(true)?;
    let ((from_client, to_client), (from_server, to_server)) = (client_stream.split(), server_stream.split());
    tokio::try_join!(
        forward(from_client, to_server, octets),
        forward(from_server, to_client, octets)
    )
    .map(drop)
}

async fn forward(
    mut from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    octets: &Cell<usize>,
) -> io::Result<()> {
    let mut buffer = vec![0; CLIENT_READ_BYTES];
    loop {
        let read = from.read(&mut buffer).await?;
        if read == 0 {
            return to.shutdown().await;
        }
        octets.set(octets.get() + read);
        to.write_all(&buffer[..read]).await?;
    }
}
