//! The listeners that a node can have, and their standard ports.

use std::net::IpAddr;

use mail_model::Domain;

/// One kind of listener.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Listener {
    /// Mail from other servers.
    Smtp,
    /// Mail from trusted programs, answered per recipient (RFC 2033).
    Lmtp,
    /// Mail from users, STARTTLS (RFC 6409).
    Submission,
    /// Mail from users, TLS from the first byte (RFC 8314).
    Submissions,
    /// IMAP with STARTTLS.
    Imap,
    /// IMAP, TLS from the first byte.
    Imaps,
    /// POP3 with STLS.
    Pop3,
    /// POP3, TLS from the first byte.
    Pop3s,
    /// ManageSieve with STARTTLS (RFC 5804).
    ManageSieve,
    /// LDAP with StartTLS (RFC 4511).
    Ldap,
    /// LDAP, TLS from the first byte.
    Ldaps,
    /// Plain HTTP, which redirects to HTTPS.
    Http,
    /// The service page, and autoconfiguration for mail clients.
    Https,
    /// The name server of the zone, over TCP and UDP.
    Dns,
    /// Other nodes.
    Quic,
    /// Administrators, under mutual TLS.
    Admin,
    /// Plain HTTP for `/metrics`, `/healthz` and `/readyz`.
    Metrics,
}

/// The transport protocol. A UDP port and a TCP port with the same number do not conflict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Transport {
    /// TCP.
    Tcp,
    /// UDP.
    Udp,
}

/// The addresses and port of an enabled listener.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListenerBinding {
    /// Local addresses, at least one.
    pub bind: Vec<IpAddr>,
    /// The port on each of these addresses.
    pub port: u16,
}

impl Listener {
    /// All listeners, in the order in which they are shown.
    pub const ALL: [Self; 17] = [
        Self::Smtp,
        Self::Lmtp,
        Self::Submission,
        Self::Submissions,
        Self::Imap,
        Self::Imaps,
        Self::Pop3,
        Self::Pop3s,
        Self::ManageSieve,
        Self::Ldap,
        Self::Ldaps,
        Self::Http,
        Self::Https,
        Self::Dns,
        Self::Quic,
        Self::Admin,
        Self::Metrics,
    ];

    /// The listener's key in the cluster file.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Smtp => "smtp",
            Self::Lmtp => "lmtp",
            Self::Submission => "submission",
            Self::Submissions => "submissions",
            Self::Imap => "imap",
            Self::Imaps => "imaps",
            Self::Pop3 => "pop3",
            Self::Pop3s => "pop3s",
            Self::ManageSieve => "managesieve",
            Self::Ldap => "ldap",
            Self::Ldaps => "ldaps",
            Self::Http => "http",
            Self::Https => "https",
            Self::Dns => "dns",
            Self::Quic => "quic",
            Self::Admin => "admin",
            Self::Metrics => "metrics",
        }
    }

    /// The listener's port on a node whose `base_port` is 0.
    #[must_use]
    pub fn standard_port(self) -> u16 {
        match self {
            Self::Smtp => 25,
            Self::Lmtp => 24,
            Self::Submission => 587,
            Self::Submissions => 465,
            Self::Imap => 143,
            Self::Imaps => 993,
            Self::Pop3 => 110,
            Self::Pop3s => 995,
            Self::ManageSieve => 4190,
            Self::Ldap => 389,
            Self::Ldaps => 636,
            Self::Http => 80,
            Self::Https => 443,
            Self::Dns => 53,
            Self::Quic => 900,
            Self::Admin => 90,
            Self::Metrics => 91,
        }
    }

    /// What is added to a node's `base_port` for the listener's default port. With a base, all ports lie within a thousand.
    #[must_use]
    pub fn port_offset(self, base_port: u16) -> u16 {
        match base_port {
            0 => self.standard_port(),
            _ => self.standard_port() % 1_000,
        }
    }

    /// Whether the listener binds a port of that transport.
    #[must_use]
    pub fn uses(self, transport: Transport) -> bool {
        match self {
            Self::Dns => true,
            Self::Quic => transport == Transport::Udp,
            _ => transport == Transport::Tcp,
        }
    }

    /// Whether the listener belongs to the HTTP server, which is off unless the cluster file enables it.
    #[must_use]
    pub fn is_web(self) -> bool {
        matches!(self, Self::Http | Self::Https)
    }

    /// Whether the listener belongs to the LDAP server, which is off unless the cluster file has the table `[ldap]`.
    #[must_use]
    pub fn is_ldap(self) -> bool {
        matches!(self, Self::Ldap | Self::Ldaps)
    }

    /// Whether the listener binds to loopback by default, because it does not authenticate clients. The listener's own `bind`
    /// overrides this.
    #[must_use]
    pub fn is_local(self) -> bool {
        matches!(self, Self::Lmtp | Self::Metrics)
    }
}

/// The origin for links to the HTTPS server on `port`.
#[must_use]
pub fn https_origin(name: &Domain, port: u16) -> String {
    if port == Listener::Https.standard_port() {
        format!("https://{name}")
    } else {
        format!("https://{name}:{port}")
    }
}
