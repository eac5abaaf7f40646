//! The ports that the self-test probes, and what the cluster file says to expect there. No I/O.

use std::net::IpAddr;

use cluster_config::{ClusterConfig, Listener, ListenerBinding, MailRole, NodeConfig};
use mail_model::Domain;
use serde::Serialize;

use crate::limits::PROBE_POLICIES_MAX;

/// A user-facing service: a row of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Service {
    /// IMAP.
    Imap,
    /// POP3.
    Pop3,
    /// SMTP from users.
    Submission,
    /// SMTP from other servers.
    Smtp,
    /// JMAP.
    Jmap,
    /// JMAP push subscriptions.
    Push,
    /// Webmail.
    Webmail,
    /// CardDAV.
    CardDav,
    /// CalDAV.
    CalDav,
    /// Shared mailboxes, folders and address books, in all protocols.
    Sharing,
    /// ManageSieve.
    ManageSieve,
    /// LDAP.
    Ldap,
    /// The console.
    Console,
    /// The HTTP API.
    Api,
    /// The web sign-in by a passkey.
    Passkeys,
    /// The service page.
    Web,
    /// The MTA-STS policy, and the certificate of the MX host that it names.
    #[serde(rename = "mta-sts")]
    MtaSts,
    /// The copy of all mail at a standby site.
    Standby,
}

impl Service {
    /// All, in the order of the table.
    pub const ALL: [Self; 18] = [
        Self::Imap,
        Self::Pop3,
        Self::Submission,
        Self::Smtp,
        Self::Jmap,
        Self::Push,
        Self::Webmail,
        Self::CardDav,
        Self::CalDav,
        Self::Sharing,
        Self::ManageSieve,
        Self::Ldap,
        Self::Console,
        Self::Api,
        Self::Passkeys,
        Self::Web,
        Self::MtaSts,
        Self::Standby,
    ];

    /// The display name.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Self::Imap => "Reading (IMAP)",
            Self::Pop3 => "Fetching (POP3)",
            Self::Submission => "Sending (SMTP)",
            Self::Smtp => "Mail from other sites",
            Self::Jmap => "Mail apps (JMAP)",
            Self::Push => "Notifications (JMAP push)",
            Self::Webmail => "Webmail",
            Self::CardDav => "Contacts (CardDAV)",
            Self::CalDav => "Calendars (CalDAV)",
            Self::Sharing => "Shared mailboxes",
            Self::ManageSieve => "Filters (ManageSieve)",
            Self::Ldap => "Address book (LDAP)",
            Self::Console => "Console",
            Self::Api => "API",
            Self::Passkeys => "Passkeys",
            Self::Web => "Service page",
            Self::MtaSts => "TLS policy (MTA-STS)",
            Self::Standby => "Standby site",
        }
    }

    /// Its plaintext listener, and its implicit TLS listener.
    #[must_use]
    pub fn listeners(self) -> (Listener, Option<Listener>) {
        match self {
            Self::Imap => (Listener::Imap, Some(Listener::Imaps)),
            Self::Pop3 => (Listener::Pop3, Some(Listener::Pop3s)),
            Self::Submission => (Listener::Submission, Some(Listener::Submissions)),
            Self::Smtp => (Listener::Smtp, None),
            Self::ManageSieve => (Listener::ManageSieve, None),
            Self::Ldap => (Listener::Ldap, Some(Listener::Ldaps)),
            Self::Web
            | Self::Jmap
            | Self::Push
            | Self::Webmail
            | Self::Console
            | Self::Api
            | Self::Passkeys
            | Self::CardDav
            | Self::CalDav
            | Self::Standby
            | Self::Sharing => (Listener::Http, Some(Listener::Https)),
            Self::MtaSts => (Listener::Smtp, Some(Listener::Https)),
        }
    }
}

/// How a connection is encrypted: a column of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    /// Unencrypted.
    Plaintext,
    /// Upgraded by STARTTLS.
    StartTls,
    /// Implicit TLS.
    Tls,
}

impl Mode {
    /// All, in the order of the table.
    pub const ALL: [Self; 3] = [Self::Plaintext, Self::StartTls, Self::Tls];

    /// The display name.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Self::Plaintext => "Plaintext",
            Self::StartTls => "STARTTLS",
            Self::Tls => "TLS",
        }
    }
}

/// One port of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Port {
    pub(super) node: String,
    pub(super) service: Service,
    /// The modes that one connection to it tests.
    pub(super) modes: &'static [Mode],
    /// The name that the certificate has to cover.
    pub(super) name: Domain,
    pub(super) host: String,
    pub(super) number: u16,
    /// Whether it should be open.
    pub(super) is_enabled: bool,
}

impl Port {
    pub(super) fn all_for_node(config: &ClusterConfig, node: &NodeConfig) -> Vec<Self> {
        // The client ports of a storage-only node may belong to other programs.
        if node.is_storage_only() {
            return Vec::new();
        }
        let node = &with_assumed_listeners(config, node);
        let mut ports = Vec::new();
        for service in Service::ALL {
            let (plaintext_listener, secure) = service.listeners();
            let modes: &[Mode] = match service {
                Service::MtaSts => {
                    ports.extend(Self::for_mta_sts(config, node));
                    continue;
                }
                Service::Webmail => {
                    ports.extend(Self::for_names(config, node, service, &config.service.webmail_names));
                    continue;
                }
                Service::Console | Service::Api => {
                    ports.extend(Self::for_names(config, node, service, &config.service.console.names));
                    continue;
                }
                Service::Jmap if !config.service.jmap => continue,
                Service::CardDav if !config.service.carddav => continue,
                Service::CalDav if !config.service.calendars => continue,
                Service::Push if config.push.is_none() => continue,
                Service::Standby if node.site.is_none() => continue,
                Service::Jmap
                | Service::Push
                | Service::CardDav
                | Service::CalDav
                | Service::Sharing
                | Service::Passkeys
                | Service::Standby => {
                    ports.extend(Self::for_listener(config, node, service, Listener::Https, &[Mode::Tls]));
                    continue;
                }
                // Without the page, these ports may belong to a web server.
                Service::Web if !node.listeners.contains_key(&Listener::Https) => continue,
                Service::ManageSieve if !node.listeners.contains_key(&plaintext_listener) => continue,
                // Without `[ldap]`, these ports may belong to another LDAP server.
                Service::Ldap if config.ldap.is_none() => continue,
                Service::Web => &[Mode::Plaintext],
                _ => &[Mode::Plaintext, Mode::StartTls],
            };
            ports.extend(Self::for_listener(config, node, service, plaintext_listener, modes));
            ports.extend(secure.and_then(|secure| Self::for_listener(config, node, service, secure, &[Mode::Tls])));
        }
        ports
    }

    /// The HTTPS port under the first of `names`. The probe connects to the node's host, so the name need not resolve.
    fn for_names(config: &ClusterConfig, node: &NodeConfig, service: Service, names: &[Domain]) -> Option<Self> {
        let name = names.first()?.clone();
        let port = Self::for_listener(config, node, service, Listener::Https, &[Mode::Tls])?;
        Some(Self { name, ..port })
    }

    /// The ports that a sender needs to follow the policy: the MX host under its own name, and the policy host of each domain.
    fn for_mta_sts(config: &ClusterConfig, node: &NodeConfig) -> Vec<Self> {
        let port = |listener, modes, name| {
            let port =
                Self::for_listener(config, node, Service::MtaSts, listener, modes).filter(|port| port.is_enabled)?;
            Some(Self { name, ..port })
        };
        let service = &config.service;
        let exchanger = service
            .verified_mx_host()
            .and_then(|name| port(Listener::Smtp, &[Mode::StartTls], name));
        let hosts = service
            .mta_sts
            .iter()
            .flat_map(|policy| policy.hosts().take(PROBE_POLICIES_MAX));
        let policies = hosts.filter_map(|name| port(Listener::Https, &[Mode::Tls], name));
        exchanger.into_iter().chain(policies).collect()
    }

    /// Returns `None` if the listener is disabled and another service may be using its port.
    fn for_listener(
        config: &ClusterConfig,
        node: &NodeConfig,
        service: Service,
        listener: Listener,
        modes: &'static [Mode],
    ) -> Option<Self> {
        let binding = node.listeners.get(&listener);
        let number = binding.map_or(node.base_port.saturating_add(listener.standard_port()), |binding| {
            binding.port
        });
        if binding.is_none() && (listener.is_web() || node.listeners.values().any(|other| other.port == number)) {
            return None;
        }
        let host = binding.and_then(|binding| client_address(&node.host, binding));
        let name =
            MailRole::for_listener(listener).map_or(&config.service.names[0], |role| config.service.name_for(role));
        Some(Self {
            node: node.name.to_string(),
            service,
            modes,
            name: name.clone(),
            is_enabled: host.is_some(),
            host: host.unwrap_or_else(|| node.host.clone()),
            number,
        })
    }
}

/// A node that is only in the inventory has no known client listeners. Assumes that it has the same listeners as the first
/// serving node of the cluster file.
fn with_assumed_listeners(config: &ClusterConfig, node: &NodeConfig) -> NodeConfig {
    let mut node = node.clone();
    if node.state_dir.as_os_str().is_empty() {
        let serving = config.nodes.iter().find(|other| !other.is_storage_only());
        let first = serving.unwrap_or(&config.nodes[0]);
        for (listener, binding) in &first.listeners {
            let port = binding
                .port
                .saturating_sub(first.base_port)
                .saturating_add(node.base_port);
            let is_local = client_address(&first.host, binding).is_none();
            let bind = if is_local { binding.bind.clone() } else { Vec::new() };
            node.listeners.insert(*listener, ListenerBinding { bind, port });
        }
    }
    node
}

/// The address at which clients reach a listener of `host`; `None` if it serves only its own machine.
fn client_address(host: &str, binding: &ListenerBinding) -> Option<String> {
    let host_ip: Option<IpAddr> = host.parse().ok();
    if binding.bind.is_empty()
        || binding
            .bind
            .iter()
            .any(|bound| bound.is_unspecified() || Some(*bound) == host_ip)
    {
        return Some(host.to_owned());
    }
    let is_loopback_host = host == "localhost" || host_ip.is_some_and(|host_ip| host_ip.is_loopback());
    let bound = binding
        .bind
        .iter()
        .find(|bound| is_loopback_host || !bound.is_loopback());
    bound.map(IpAddr::to_string)
}

#[cfg(test)]
mod tests {
    use std::path::{Path, PathBuf};

    use super::*;

    const FILE: &str = r#"
        cluster = { name = "c" }
        service = { names = ["mail.a.org"], imap_names = ["imap.a.org"] }
        [[node]]
        name = "n1"
        host = "n1.a.org"
        state_dir = "s"
        shelf = [{ name = "a", path = "a" }]
        [node.listeners]
        imaps = { bind = ["127.0.0.1", "192.0.2.1"] }
        pop3 = { enabled = false }
        pop3s = { bind = ["127.0.0.1"] }
        smtp = { enabled = false }
        submission = { port = 25 }
    "#;

    fn probed_ports(config: &ClusterConfig, node: &NodeConfig) -> Vec<String> {
        let line = |port: Port| format!("{} at {}:{} {}", port.name, port.host, port.number, port.is_enabled);
        Port::all_for_node(config, node).into_iter().map(line).collect()
    }

    #[test]
    fn ports_are_probed_at_client_address_and_disabled_ones_expected_closed() {
        let config =
            ClusterConfig::parse(Path::new("/d/cluster.toml"), FILE, cluster_config::SyntaxChecks::NONE).unwrap();
        let expected = [
            "imap.a.org at n1.a.org:143 true",
            "imap.a.org at 192.0.2.1:993 true",
            "mail.a.org at n1.a.org:110 false",
            "mail.a.org at n1.a.org:995 false",
            "mail.a.org at n1.a.org:25 true",
            "mail.a.org at n1.a.org:465 true",
        ];
        assert_eq!(probed_ports(&config, &config.nodes[0]), expected);
        let added = NodeConfig {
            host: "n2.a.org".to_owned(),
            state_dir: PathBuf::new(),
            base_port: 1_000,
            listeners: [].into(),
            ..config.nodes[0].clone()
        };
        let expected = [
            "imap.a.org at n2.a.org:1993 true",
            "mail.a.org at n2.a.org:1110 false",
            "mail.a.org at n2.a.org:1995 false",
        ];
        assert_eq!(probed_ports(&config, &added)[1..4], expected);
    }

    #[test]
    fn carddav_and_caldav_are_probed_over_https_only_if_they_are_on() {
        for (keys, expected) in [
            ("", None),
            ("carddav = true,", Some((Service::CardDav, 443))),
            ("calendars = true,", Some((Service::CalDav, 443))),
        ] {
            let file = FILE.replace("imap_names", &format!("web = true, {keys} imap_names"));
            let config =
                ClusterConfig::parse(Path::new("/d/cluster.toml"), &file, cluster_config::SyntaxChecks::NONE).unwrap();
            let ports = Port::all_for_node(&config, &config.nodes[0]);
            let of_dav = ports
                .iter()
                .filter(|port| matches!(port.service, Service::CardDav | Service::CalDav));
            assert!(of_dav.map(|port| (port.service, port.number)).eq(expected));
        }
    }

    #[test]
    fn sharing_the_console_and_the_api_are_probed_over_https() {
        let file = FILE.replace(
            "imap_names",
            "web = true, console_names = ['console.a.org'], imap_names",
        );
        let config =
            ClusterConfig::parse(Path::new("/d/cluster.toml"), &file, cluster_config::SyntaxChecks::NONE).unwrap();
        let ports = Port::all_for_node(&config, &config.nodes[0]);
        for service in [Service::Sharing, Service::Console, Service::Api] {
            let of_service = ports.iter().filter(|port| port.service == service);
            assert!(of_service.map(|port| port.number).eq([443]), "{service:?}");
        }
    }

    #[test]
    fn webmail_is_probed_under_its_first_name_only_if_it_is_on() {
        for (names, expected) in [("", None), ("'w.a.org', 'v.a.org'", Some("w.a.org at n1.a.org:443"))] {
            let keys = format!("web = true, jmap = true, webmail_names = [{names}], imap_names");
            let config = ClusterConfig::parse(
                Path::new("/d/cluster.toml"),
                &FILE.replace("imap_names", &keys),
                cluster_config::SyntaxChecks::NONE,
            )
            .unwrap();
            let mut ports = Port::all_for_node(&config, &config.nodes[0]).into_iter();
            let webmail = ports.find(|port| port.service == Service::Webmail);
            let found = webmail.map(|port| format!("{} at {}:{}", port.name, port.host, port.number));
            assert_eq!(found.as_deref(), expected);
        }
    }

    #[test]
    fn i15_ldap_ports_need_a_certificate_for_the_ldap_name() {
        let file = FILE.replace("imap_names", "ldap_names = ['ldap.a.org'], imap_names");
        let file = format!("ldap.base = 'dc=a,dc=org'\n{file}ldap = {{ enabled = false }}");
        let config =
            ClusterConfig::parse(Path::new("/d/cluster.toml"), &file, cluster_config::SyntaxChecks::NONE).unwrap();
        let expected = ["ldap.a.org at n1.a.org:389 false", "ldap.a.org at n1.a.org:636 true"];
        assert_eq!(probed_ports(&config, &config.nodes[0])[6..], expected);
    }
}
