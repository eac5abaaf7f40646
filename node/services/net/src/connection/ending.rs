//! Determines whether the peer had received all data when it closed the connection.
//!
//! After the peer's FIN we send our own. TCP acknowledges in order, so the socket reaches the state CLOSED without an error only
//! if every octet before our FIN was acknowledged. A peer that closed before it had read everything sends a reset.

use std::os::fd::AsRawFd;

use bytes::BytesMut;
use nix::errno::Errno;
use nix::sys::socket::{MsgFlags, Shutdown, recv, shutdown};
use tokio::io::DuplexStream;
use tokio::net::{TcpStream, UnixStream};
use tokio::time::{sleep, timeout};
use tokio_rustls::server::TlsStream;

use super::{Connection, Duplex};
use crate::abortable::AbortableStream;
use crate::connection::limits::{
    CLIENT_CLOSE_TIMEOUT, FIN_AFTER_ALERT_TIMEOUT, FINAL_ACK_POLL_INTERVAL_MIN, FINAL_ACK_TIMEOUT,
};

/// An operating system socket.
pub enum Socket<'a> {
    /// TCP.
    Tcp(&'a TcpStream),
    /// A unix socket.
    Unix(&'a UnixStream),
}

/// A stream that exposes its underlying socket.
pub trait AsSocket {
    /// Returns the socket, or `None` for an in-memory stream.
    fn socket(&self) -> Option<Socket<'_>>;
}

impl<S: AsSocket> AsSocket for AbortableStream<S> {
    fn socket(&self) -> Option<Socket<'_>> {
        self.stream.socket()
    }
}

impl AsSocket for TcpStream {
    fn socket(&self) -> Option<Socket<'_>> {
        Some(Socket::Tcp(self))
    }
}

impl AsSocket for UnixStream {
    fn socket(&self) -> Option<Socket<'_>> {
        Some(Socket::Unix(self))
    }
}

impl AsSocket for TlsStream<Box<dyn Duplex>> {
    fn socket(&self) -> Option<Socket<'_>> {
        self.get_ref().0.socket()
    }
}

impl AsSocket for DuplexStream {
    fn socket(&self) -> Option<Socket<'_>> {
        None
    }
}

impl Connection {
    fn socket(&self) -> Option<Socket<'_>> {
        self.stream.as_ref()?.socket()
    }

    /// Whether nothing has arrived from the peer since the last read: no bytes, no EOF and no reset.
    pub fn is_peer_waiting(&self) -> bool {
        let socket = self.socket().map(|socket| match socket {
            Socket::Tcp(tcp) => tcp.as_raw_fd(),
            Socket::Unix(unix) => unix.as_raw_fd(),
        });
        let flags = MsgFlags::MSG_PEEK | MsgFlags::MSG_DONTWAIT;
        socket.is_some_and(|socket| recv(socket, &mut [0], flags) == Err(Errno::EAGAIN))
    }

    /// Whether the peer closes the connection now, having received all data that was sent. Nothing can be sent afterwards.
    pub async fn ends_cleanly(&mut self) -> bool {
        let read = timeout(CLIENT_CLOSE_TIMEOUT, self.read(&mut BytesMut::new(), 1)).await;
        if self.is_broken || !matches!(read, Ok(Ok(0) | Err(_))) {
            return false;
        }
        timeout(FINAL_ACK_TIMEOUT, self.shutdown_write()).await == Ok(true)
    }

    async fn shutdown_write(&mut self) -> bool {
        if let Some(Socket::Tcp(tcp)) = self.socket() {
            match timeout(FIN_AFTER_ALERT_TIMEOUT, tcp.peek(&mut [0])).await {
                Ok(Ok(0)) => {}
                Ok(_) => return false,
                // The peer has closed only the TLS session, and waits for our `close_notify`.
                Err(_) => self.close().await,
            }
        }
        match self.socket() {
            Some(Socket::Tcp(tcp)) => closes_without_error(tcp).await,
            // On a unix socket, the earlier read fails if the peer has left bytes unread.
            Some(Socket::Unix(_)) => true,
            None => false,
        }
    }
}

async fn closes_without_error(tcp: &TcpStream) -> bool {
    // Bypass TLS: a peer that has closed would answer an alert with a reset. This fails only if the socket is CLOSED already.
    let _ = shutdown(tcp.as_raw_fd(), Shutdown::Write);
    // A socket has a peer address until it is CLOSED. No event announces that state, so poll.
    let mut pause = FINAL_ACK_POLL_INTERVAL_MIN;
    while tcp.peer_addr().is_ok() {
        sleep(pause).await;
        pause *= 2;
    }
    matches!(tcp.take_error(), Ok(None))
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use tokio::net::TcpListener;

    use super::*;
    use crate::peer::Peer;

    async fn pair() -> (std::net::TcpStream, Connection) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let client = std::net::TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (stream, peer_address) = listener.accept().await.unwrap();
        (client, Connection::plain(stream, Peer::Ip(peer_address.ip()), None))
    }

    #[tokio::test]
    async fn close_is_clean_only_if_the_peer_read_everything() {
        for (bytes_read, expected) in [(3, true), (2, false)] {
            let (client_side, server_side) = std::os::unix::net::UnixStream::pair().unwrap();
            server_side.set_nonblocking(true).unwrap();
            let local = Connection::plain(UnixStream::from_std(server_side).unwrap(), Peer::Local, None);
            let (client, remote) = pair().await;
            let pairs: [(Box<dyn Read>, _); 2] = [(Box::new(client), remote), (Box::new(client_side), local)];
            for (mut client, mut connection) in pairs {
                assert!(connection.is_peer_waiting());
                connection.write_all(b"250").await.unwrap();
                client.read_exact(&mut vec![0; bytes_read]).unwrap();
                drop(client);
                assert_eq!(connection.read(&mut BytesMut::new(), 1).await.is_ok(), expected);
                assert_eq!(connection.ends_cleanly().await, expected);
            }
        }
    }

    #[tokio::test]
    async fn close_before_the_reply_is_not_clean() {
        let (client, mut connection) = pair().await;
        drop(client);
        assert_eq!(connection.read(&mut BytesMut::new(), 1).await.unwrap(), 0);
        assert!(!connection.is_peer_waiting());
        connection.write_all(b"250").await.unwrap();
        assert!(!connection.ends_cleanly().await);
    }

    #[tokio::test]
    async fn close_with_unacknowledged_octets_is_not_clean() {
        let (client, mut connection) = pair().await;
        connection.write_all(b"250").await.unwrap();
        let Some(Socket::Tcp(tcp)) = connection.socket() else {
            panic!("no TCP")
        };
        while tcp.try_write(&[0; 1 << 16]).is_ok() {}
        client.shutdown(std::net::Shutdown::Write).unwrap();
        assert_eq!(connection.read(&mut BytesMut::new(), 1).await.unwrap(), 0);
        tokio::time::pause();
        assert!(!connection.ends_cleanly().await);
    }
}
