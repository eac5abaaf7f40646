//! The mail ports: admission, the PROXY protocol, implicit TLS, and one task per session.
//!
//! Invariants
//! - A panic ends only its own session, and its ticket is released as usual.
//! - Behind a load balancer, all limits and checks see the client address from the PROXY header, never the balancer's.

use std::sync::Arc;

use mail_session::SessionContext;
use net::accept::{Acceptor, Stream};
use net::admission::{Admission, Ticket};
use net::connection::Connection;
use net::limits::HANDSHAKE_TIMEOUT;
use net::peer::Peer;
use net::proxy::{self, ProxyError};
use net::refusals::RefusalKind;
use tokio::time::timeout;
use tokio_util::task::TaskTracker;

use super::service::MailService;
use super::{MailServers, MailTls};

const NETWORK_NOT_ALLOWED_REPLY: &[u8] = b"421 4.7.0 this service is not for your network\r\n";

/// The state that all mail ports share.
pub struct MailPorts {
    pub context: Arc<SessionContext>,
    pub servers: Arc<MailServers>,
    pub tls: MailTls,
    pub admission: Admission,
    pub sessions: TaskTracker,
}

/// One mail port.
#[derive(Clone, Copy)]
struct Port {
    /// The name of the port in logs and metrics.
    name: &'static str,
    service: MailService,
}

impl Port {
    /// Rejects a connection. Sends `reply` as the reason, unless the port uses implicit TLS.
    fn reject_with(self, stream: Stream, reply: &[u8]) {
        stream.reject_with(if self.service.is_implicit_tls { &[] } else { reply });
    }
}

impl MailPorts {
    /// Accepts connections until the node stops.
    pub async fn run(self: Arc<Self>, service: MailService, mut acceptor: Acceptor) {
        let name = acceptor.name();
        let port = Port { name, service };
        for counter_name in [
            "holdfast_connections_refused_total",
            "holdfast_proxy_headers_refused_total",
        ] {
            metrics::counter!(counter_name, "listener" => name).increment(0);
        }
        while let Some((stream, peer)) = acceptor.next().await {
            if self.is_balancer(peer) {
                match self.admission.admit_unassigned() {
                    Some(ticket) => drop(
                        self.sessions
                            .spawn(self.clone().serve_proxied(port, stream, peer, ticket)),
                    ),
                    None => self.refuse_at_limit(port, stream, peer),
                }
            } else if !self.is_allowed(service, peer) {
                stream.reject_with(NETWORK_NOT_ALLOWED_REPLY);
            } else {
                match self.admission.admit(peer) {
                    Some(ticket) => drop(
                        self.sessions
                            .spawn(self.clone().serve_session(port, stream, peer, ticket)),
                    ),
                    None => self.refuse_at_limit(port, stream, peer),
                }
            }
        }
    }

    fn refuse_at_limit(&self, port: Port, stream: Stream, peer: Peer) {
        metrics::counter!("holdfast_connections_refused_total", "listener" => port.name).increment(1);
        if let Some(untold) = self.context.refusals.count(RefusalKind::Connection, peer.ip()) {
            tracing::warn!(client = %peer.ip(), listener = port.name, untold, "no room for a connection");
        }
        port.reject_with(stream, port.service.busy_reply());
    }

    fn is_balancer(&self, peer: Peer) -> bool {
        matches!(peer, Peer::Ip(ip) if self.context.settings.proxy_from.contains(ip))
    }

    fn is_allowed(&self, service: MailService, peer: Peer) -> bool {
        match peer {
            Peer::Ip(ip) if service.is_network_restricted() => self.context.settings.lmtp_from.contains(ip),
            Peer::Ip(_) | Peer::Local => true,
        }
    }

    /// Handles a connection from a load balancer. After the PROXY header, the connection is counted for the client that the
    /// header names.
    async fn serve_proxied(self: Arc<Self>, port: Port, mut stream: Stream, balancer: Peer, ticket: Ticket) {
        let client_address = match &mut stream {
            Stream::Tcp(stream) => proxy::read_client_address(stream, balancer.ip()).await,
            Stream::Unix(_) => Ok(balancer.ip()),
        };
        let client = match client_address {
            Ok(client) => Peer::Ip(client),
            Err(ProxyError::ClosedWithoutHeader) => return,
            Err(error) => {
                metrics::counter!("holdfast_proxy_headers_refused_total", "listener" => port.name).increment(1);
                tracing::warn!(listener = port.name, balancer = %balancer.ip(), %error, "rejected a connection: invalid PROXY header");
                return port.reject_with(stream, port.service.missing_header_reply());
            }
        };
        if !self.is_allowed(port.service, client) {
            return stream.reject_with(NETWORK_NOT_ALLOWED_REPLY);
        }
        if !ticket.try_assign_client(client) {
            return self.refuse_at_limit(port, stream, client);
        }
        Box::pin(self.serve_session(port, stream, client, ticket)).await;
    }

    async fn serve_session(self: Arc<Self>, port: Port, stream: Stream, peer: Peer, ticket: Ticket) {
        let Port {
            name: listener,
            service,
        } = port;
        metrics::counter!("holdfast_connections_total", "listener" => listener).increment(1);
        let open_connections = metrics::gauge!("holdfast_connections", "listener" => listener);
        open_connections.increment(1.0);
        let _gauge_guard = OnDrop(move || open_connections.decrement(1.0));
        if service.is_network_restricted() {
            ticket.mark_authenticated();
        }
        let connection = match stream {
            Stream::Unix(stream) => Connection::plain(stream, peer, None),
            Stream::Tcp(stream) if !service.is_implicit_tls => {
                Connection::plain(ticket.guard(stream), peer, Some(self.tls.0.clone()))
            }
            Stream::Tcp(stream) => {
                // Handshakes need no permit. The CPU-intensive part runs in one step on the thread that reads the ClientHello.
                // The remainder of a handshake is waiting for the client, which must not block other clients.
                let stream = ticket.guard(stream);
                let handshake = timeout(HANDSHAKE_TIMEOUT, Connection::secure(stream, peer, self.tls.0.clone()));
                match handshake.await {
                    Ok(Ok(connection)) => connection,
                    Ok(Err(error)) => return tracing::debug!(listener, %error, "TLS handshake failed"),
                    Err(_) => return tracing::debug!(listener, "TLS handshake timed out"),
                }
            }
        };
        let servers = self.servers.clone();
        drop(self);
        service.serve(connection.with_ticket(ticket), &servers).await;
    }
}

/// Runs a closure on drop, including during a panic.
struct OnDrop<F: FnMut()>(F);

impl<F: FnMut()> Drop for OnDrop<F> {
    fn drop(&mut self) {
        (self.0)();
    }
}
