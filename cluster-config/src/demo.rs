//! Generates the demo's cluster file: all nodes on loopback, with predictable ports.
//!
//! Invariants: the text is a valid cluster file; ports of node *n* are base + 1000·n + the standard port (190 for 4190); node *n* stores
//! everything under `n<n>` next to the file.

use std::fmt::Write;
use std::net::SocketAddr;
use std::str::FromStr;

use mail_model::Domain;
use placement::replication_default;

use crate::limits::{DEMO_NODES_MAX, DEMO_PORT_STEP, DEMO_SHELVES_MAX, GROUPS_MAX};

const ZONE_LINE: &str = "zone = \"mail.demo.test\"\n";
/// The zone line for a demo with a relay. This zone contains the DKIM records of the demo's domain.
const RELAY_ZONE_LINE: &str = "zone = \"demo.test\" # for --relay\n";
/// Older releases have written no such line, and would reject the key that it stands for.
const HOLD_LINE: &str = "# With --relay, mail of suspected accounts is held. Remove this line to end that.\n";
/// Stands for `console_names`, `console_from` and `console_second_factor`. Older tools would reject these keys, and can still read
/// the file of a demo that has this comment.
pub const CONSOLE_LINE: &str = "# The console is at console.localhost, for this machine and without a second factor. Remove this line to end that.\n";
/// The name that [`CONSOLE_LINE`] gives the console. Browsers resolve all names below `localhost` by themselves.
pub(crate) const CONSOLE_NAME: &str = "console.localhost";
/// Stands for `shared_namespace`, for the same reason as [`CONSOLE_LINE`].
pub const SHARED_NAMESPACE_LINE: &str =
    "# IMAP shows the mail of other people below Shared. Remove this line to get #shared.\n";
/// The name that [`SHARED_NAMESPACE_LINE`] stands for.
pub(crate) const SHARED_NAMESPACE: &str = "Shared";
/// Stands for `calendars = true`, for the same reason as [`CONSOLE_LINE`].
pub const CALENDARS_LINE: &str = "# Users have calendars. Remove this line to end that.\n";
/// Stands for `address` of `[reports]` while senders are checked, for the same reason as [`CONSOLE_LINE`].
pub const REPORTS_LINE: &str =
    "# With --screen, mail-reports@demo.test receives DMARC and TLS reports. Remove this line to end that.\n";
/// The address that [`REPORTS_LINE`] stands for.
pub(crate) const REPORTS_ADDRESS: &str = "mail-reports@demo.test";
const EDIT_HEADER_TABLE: &str = "[sieve]\neditheader = true\n";
/// Markers around the tables of a relay.
const RELAY_MARKERS: [&str; 2] = [
    "\n# From here: holdfast demo --relay\n",
    "# Up to here: holdfast demo --relay\n",
];

/// Markers around the tables that check senders.
const SCREENING_MARKERS: [&str; 2] = [
    "\n# From here: holdfast demo --screen\n",
    "# Up to here: holdfast demo --screen\n",
];
/// Markers around the table for alert mail.
const ALERTS_MARKERS: [&str; 2] = [
    "\n# From here: holdfast demo --alerts\n",
    "# Up to here: holdfast demo --alerts\n",
];
/// Markers around the table for push subscriptions.
const PUSH_MARKERS: [&str; 2] = [
    "\n# From here: holdfast demo --push\n",
    "# Up to here: holdfast demo --push\n",
];
/// The file in a demo's directory with the CA of a push service on the same machine.
pub const LOCAL_PUSH_CA_FILE: &str = "push-ca.pem";
/// The zone of the block list that a demo queries when it checks senders.
pub const BLOCK_LIST_ZONE: &str = "blocklist.test";
/// The second site of a demo, which becomes the standby if there is no third.
pub const STANDBY_SITE: &str = "b";

/// The size and ports of a demo.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DemoShape {
    /// Nodes, 1 to [`DEMO_NODES_MAX`].
    pub nodes: u16,
    /// Shelves of each node, 1 to [`DEMO_SHELVES_MAX`].
    pub shelves: u16,
    /// Mail groups, 1 to [`GROUPS_MAX`].
    pub groups: u32,
    /// The base port.
    pub base_port: u16,
}

/// An invalid [`DemoShape`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DemoError {
    /// Too many nodes, or none.
    #[error("a demo must have 1 to {DEMO_NODES_MAX} nodes")]
    Nodes,
    /// Too many shelves, or none.
    #[error("a demo node must have 1 to {DEMO_SHELVES_MAX} shelves")]
    Shelves,
    /// Too many groups, or none.
    #[error("a demo must have 1 to {GROUPS_MAX} mail groups")]
    Groups,
    /// The ports of the last node would not fit.
    #[error("with this base port the last node would need ports above 65535")]
    Ports,
    /// The number of sites fits neither layout.
    #[error("a demo can have 3 sites, which all serve, or 2, of which one is the standby")]
    Sites,
    /// A site would have no node.
    #[error("a demo with {0} sites needs at least {0} nodes")]
    NodesForSites(u16),
    /// The primary site could not hold all voters of a group.
    #[error("the primary site of this demo would have fewer than 3 shelves: give it more nodes or shelves")]
    PrimaryShelves,
}

/// The text of the demo's cluster file.
///
/// # Errors
/// When a number is out of bounds.
pub fn cluster_file(shape: &DemoShape) -> Result<String, DemoError> {
    if !(1..=DEMO_NODES_MAX).contains(&shape.nodes) {
        return Err(DemoError::Nodes);
    }
    if !(1..=DEMO_SHELVES_MAX).contains(&shape.shelves) {
        return Err(DemoError::Shelves);
    }
    if !(1..=GROUPS_MAX).contains(&shape.groups) {
        return Err(DemoError::Groups);
    }
    let mut text = format!(
        "# A demo cluster: every node on this machine, nothing reachable from outside.\n{HOLD_LINE}\
         [cluster]\nname = \"demo\"\ngroups = {}\n\n[service]\nnames = [\"localhost\", \"mail.demo.test\"]\n\
         {ZONE_LINE}web = true\nmanagesieve = true\njmap = true\ncarddav = true\npeople_book = \"Staff\"\n\
         webmail_names = [\"webmail.localhost\"]\ndnsbl_from = [\"127.0.0.0/8\", \"::1\"]\n\n\
         [mta_sts]\ndomains = [\"demo.test\"]\nmode = \"enforce\"\n# The MX host without and with --relay.\n\
         mx = [\"mx.mail.demo.test\", \"mx.demo.test\"]\n\n\
         {EDIT_HEADER_TABLE}\n\
         [ldap]\nbase = \"dc=demo,dc=test\"\nanonymous_from = [\"127.0.0.0/8\", \"::1\"]\n\n\
         [limits]\n# It shares its disk with all that is on this machine.\nshelf_full_percent = 99\n\n{CONSOLE_LINE}\
         {SHARED_NAMESPACE_LINE}{CALENDARS_LINE}{REPORTS_LINE}",
        shape.groups
    );
    for node in 1..=shape.nodes {
        let base = base_port(shape.base_port, node).ok_or(DemoError::Ports)?;
        let table = format!(
            "\n[[node]]\nname = \"n{node}\"\nhost = \"127.0.0.1\"\nbind = [\"127.0.0.1\"]\nbase_port = {base}\n\
             state_dir = \"n{node}\"\n"
        );
        text.push_str(&table);
        for shelf in 1..=shape.shelves {
            // Writing to a string cannot fail.
            let _ = write!(
                text,
                "\n[[node.shelf]]\nname = \"shelf{shelf}\"\npath = \"n{node}/shelf{shelf}\"\n"
            );
        }
    }
    Ok(text)
}

/// Spreads the nodes over `sites` sites, in the text that [`cluster_file`] has returned for `shape`.
///
/// Of three sites, the last is a single node that only stores, unless the nodes can be divided evenly. Of two sites, the first gets
/// half of the nodes, and three if that leaves one for [`STANDBY_SITE`].
///
/// # Errors
/// When the numbers allow no such layout.
pub fn with_sites(text: &str, shape: &DemoShape, sites: u16) -> Result<String, DemoError> {
    let nodes = shape.nodes;
    // The numbers of the last nodes of the first two sites.
    let (first_end, second_end) = match sites {
        2 | 3 if nodes < sites => return Err(DemoError::NodesForSites(sites)),
        2 => (nodes.div_ceil(2).max(3).min(nodes - 1), nodes),
        3 if nodes.is_multiple_of(3) => (nodes / 3, nodes / 3 * 2),
        3 => (nodes / 2, nodes - 1),
        _ => return Err(DemoError::Sites),
    };
    let shelves = |nodes: u16| usize::from(nodes) * usize::from(shape.shelves);
    if sites == 2 && shelves(first_end) < replication_default(shelves(nodes)) {
        return Err(DemoError::PrimaryShelves);
    }
    let mut text = text.to_owned();
    for node in 1..=nodes {
        let (site, more_keys) = match node {
            _ if node <= first_end => ("a", ""),
            _ if node <= second_end => (STANDBY_SITE, ""),
            _ if nodes.is_multiple_of(3) => ("c", ""),
            _ => ("c", "storage_only = true\n"),
        };
        let line = format!("state_dir = \"n{node}\"\n");
        text = text.replace(&line, &format!("{line}site = \"{site}\"\n{more_keys}"));
    }
    Ok(text)
}

/// The server that relays a demo's outbound mail, written `HOST:PORT`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Relay {
    host: String,
    port: u16,
}

impl FromStr for Relay {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parse_host_name = || {
            let (host, port) = text.split_once(':')?;
            Some((Domain::new(host).ok()?.to_string(), port.parse().ok()?))
        };
        let address = text.parse::<SocketAddr>().ok();
        match address
            .map(|socket_address| (socket_address.ip().to_string(), socket_address.port()))
            .or_else(parse_host_name)
        {
            Some((host, port @ 1..)) => Ok(Self { host, port }),
            _ => Err("expected a host and a port, such as localhost:2525, 192.0.2.7:25 or [::1]:2525"),
        }
    }
}

/// Sets or removes the relay in the text of a demo's cluster file. Leaves everything else unchanged.
#[must_use]
pub fn with_relay(text: &str, relay: Option<&Relay>) -> String {
    let [start_marker, end_marker] = RELAY_MARKERS;
    let without_relay = strip_marked_section(text, RELAY_MARKERS).replace(RELAY_ZONE_LINE, ZONE_LINE);
    let hold = if text.contains(HOLD_LINE) {
        "[outbound.suspected]\nhold = true\n"
    } else {
        ""
    };
    match relay {
        None => without_relay,
        Some(Relay { host, port }) => format!(
            "{}{start_marker}{hold}[[outbound.smarthost]]\nhost = \"{host}\"\nport = {port}\ntls = \"optional\"\n{end_marker}",
            without_relay.replace(ZONE_LINE, RELAY_ZONE_LINE)
        ),
    }
}

/// Adds sender checks that use this resolver to the text of a demo's cluster file, or removes them.
#[must_use]
pub fn with_screening(text: &str, resolver: Option<SocketAddr>) -> String {
    let ([start_marker, end_marker], without_screening) =
        (SCREENING_MARKERS, strip_marked_section(text, SCREENING_MARKERS));
    match resolver {
        None => without_screening,
        Some(resolver) => format!(
            "{without_screening}{start_marker}[inbound]\nresolvers = [\"{resolver}\"]\n\
             block_list = [{{ name = \"demo\", zone = \"{BLOCK_LIST_ZONE}\", action = \"refuse\" }}]\n{end_marker}"
        ),
    }
}

/// Switches `editheader` on in the text of a cluster file that has no table `[sieve]`.
#[must_use]
pub fn with_edit_header(text: &str) -> String {
    format!("{text}\n{EDIT_HEADER_TABLE}")
}

/// Adds alert mail to the first account to the text of a demo's cluster file, or removes it.
#[must_use]
pub fn with_alerts(text: &str, is_enabled: bool) -> String {
    let ([start_marker, end_marker], without_alerts) = (ALERTS_MARKERS, strip_marked_section(text, ALERTS_MARKERS));
    if is_enabled {
        format!("{without_alerts}{start_marker}[alerts]\nto = [\"user1@demo.test\"]\ndelay_s = 5\n{end_marker}")
    } else {
        without_alerts
    }
}

/// The push services that a demo calls.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PushServices {
    /// Those with public addresses.
    Public,
    /// Also those on the same machine, with a certificate from [`LOCAL_PUSH_CA_FILE`].
    PublicAndLocal,
}

/// Switches push subscriptions on or off in the text of a demo's cluster file.
#[must_use]
pub fn with_push(text: &str, services: Option<PushServices>) -> String {
    let ([start_marker, end_marker], without_push) = (PUSH_MARKERS, strip_marked_section(text, PUSH_MARKERS));
    let local = match services {
        None => return without_push,
        Some(PushServices::Public) => String::new(),
        Some(PushServices::PublicAndLocal) => {
            format!("allowed_networks = [\"127.0.0.1\"]\nextra_root = \"{LOCAL_PUSH_CA_FILE}\"\n")
        }
    };
    format!("{without_push}{start_marker}[push]\ncontact = \"mailto:postmaster@demo.test\"\n{local}{end_marker}")
}

/// Returns `text` without the two markers and the text between them.
fn strip_marked_section(text: &str, [start_marker, end_marker]: [&str; 2]) -> String {
    let parts = text
        .split_once(start_marker)
        .and_then(|(prefix, rest)| Some([prefix, rest.split_once(end_marker)?.1]));
    parts.map_or_else(|| text.to_owned(), |parts| parts.concat())
}

/// The port offset of node `node`; `None` if one of its ports would overflow.
fn base_port(base: u16, node: u16) -> Option<u16> {
    let base = DEMO_PORT_STEP.checked_mul(node)?.checked_add(base)?;
    let highest = crate::Listener::ALL
        .map(|listener| listener.port_offset(base))
        .into_iter()
        .max()?;
    base.checked_add(highest).map(|_| base)
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;
    use crate::{ClusterConfig, Listener};

    fn demo(nodes: u16, base_port: u16) -> Result<ClusterConfig, DemoError> {
        let shape = DemoShape {
            nodes,
            shelves: 2,
            groups: 16,
            base_port,
        };
        let text = cluster_file(&shape)?;
        Ok(ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, crate::SyntaxChecks::NONE).unwrap())
    }

    #[test]
    fn reports_are_received_only_if_senders_are_checked() {
        let shape = DemoShape {
            nodes: 1,
            shelves: 1,
            groups: 1,
            base_port: 20_000,
        };
        let address = |text: &str| {
            let config = ClusterConfig::parse(Path::new("/d/cluster.toml"), text, crate::SyntaxChecks::NONE);
            config
                .ok()
                .map(|config| config.reports.address.map(|address| address.to_string()))
        };
        let plain = cluster_file(&shape).unwrap();
        let screened = with_screening(&plain, Some(([127, 0, 0, 1], 54).into()));
        let table = "\n[reports]\naddress = 'r@a.org'\n";
        assert_eq!(address(&plain), Some(None));
        assert_eq!(address(&screened), Some(Some(REPORTS_ADDRESS.to_owned())));
        assert_eq!(address(&screened.replace(REPORTS_LINE, "")), Some(None));
        assert_eq!(address(&format!("{screened}{table}")), Some(Some("r@a.org".to_owned())));
        assert_eq!(address(&format!("{plain}{table}")), None);
    }

    #[test]
    fn demo_file_is_valid_and_has_predictable_ports() {
        let config = demo(3, 20_000).unwrap();
        let node = config.node("n2").unwrap();
        assert_eq!(node.listeners[&Listener::Imap].port, 22_143);
        assert_eq!(node.listeners[&Listener::Quic].port, 22_900);
        assert_eq!(node.state_dir, Path::new("/d/n2"));
        assert_eq!(node.shelves[1].path, Path::new("/d/n2/shelf2"));
        assert_eq!((config.groups, config.replication), (16, 3));
        assert_eq!(config.service.shared_namespace.as_deref(), Some("Shared"));
        let addresses = config
            .nodes
            .iter()
            .flat_map(|node| node.listeners.values())
            .flat_map(|at| &at.bind);
        assert!(
            addresses.clone().count() == 3 * Listener::ALL.len()
                && addresses.clone().all(|address| address.is_loopback())
        );
        assert!(demo(DEMO_NODES_MAX, 34_000).is_ok());
    }

    #[test]
    fn only_a_new_demo_holds_suspected_mail_and_its_owner_can_still_add_outbound_keys() {
        let shape = DemoShape {
            nodes: 1,
            shelves: 1,
            groups: 1,
            base_port: 1,
        };
        let holds = |text: &str| {
            let text = with_relay(text, "relay:25".parse().ok().as_ref()) + "[outbound]\nrecipients_per_hour = 9\n";
            let config = ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, crate::SyntaxChecks::NONE);
            config.unwrap().outbound.unwrap().hold_suspected
        };
        let new = cluster_file(&shape).unwrap();
        assert!(holds(&new) && !holds(&new.replace(HOLD_LINE, "")));
    }

    #[test]
    fn adding_changing_and_removing_a_relay_restores_the_file() {
        let shape = DemoShape {
            nodes: 1,
            shelves: 1,
            groups: 1,
            base_port: 1,
        };
        let plain = cluster_file(&shape).unwrap();
        let mut text = plain.clone();
        for (relay_text, host, port) in [("Relay.example.:25", "relay.example", 25), ("[::1]:2525", "::1", 2_525)] {
            text = with_relay(&text, Some(&relay_text.parse().unwrap()));
            let config = ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, crate::SyntaxChecks::NONE).unwrap();
            let relays = config.outbound.unwrap().smarthosts;
            assert!(matches!(&relays[..], [relay] if relay.name() == host && relay.port == port));
            assert_eq!(config.service.zone.unwrap().as_str(), "demo.test");
        }
        assert_eq!(with_relay(&format!("{text}# mine\n"), None), format!("{plain}# mine\n"));
        for invalid in ["relay", "relay:0", "relay:smtp", "::1:25", "a\"b:25", ":25"] {
            assert!(invalid.parse::<Relay>().is_err(), "{invalid}");
        }
    }

    #[test]
    fn screening_is_toggled_independently_of_the_relay() {
        let shape = DemoShape {
            nodes: 1,
            shelves: 1,
            groups: 1,
            base_port: 1,
        };
        let (plain, resolver) = (cluster_file(&shape).unwrap(), "127.0.0.1:54".parse().ok());
        let with_both_options =
            |text: &str| with_screening(&with_relay(text, "relay:25".parse().ok().as_ref()), resolver);
        let text = with_both_options(&plain);
        let config = ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, crate::SyntaxChecks::NONE).unwrap();
        assert_eq!(config.inbound.unwrap().resolvers, Vec::from_iter(resolver));
        assert_eq!(config.service.verified_mx_host().unwrap().as_str(), "mx.demo.test");
        assert_eq!(with_both_options(&text), text);
        assert_eq!(with_screening(&with_relay(&text, None), None), plain);
    }

    #[test]
    fn out_of_range_demo_sizes_are_rejected() {
        assert_eq!(demo(0, 20_000).err(), Some(DemoError::Nodes));
        assert_eq!(demo(DEMO_NODES_MAX + 1, 20_000).err(), Some(DemoError::Nodes));
        assert_eq!(demo(3, 61_600).err(), Some(DemoError::Ports));
        let shape = DemoShape {
            nodes: 1,
            shelves: 0,
            groups: 1,
            base_port: 1,
        };
        assert_eq!(cluster_file(&shape), Err(DemoError::Shelves));
        assert_eq!(
            cluster_file(&DemoShape {
                shelves: 1,
                groups: 0,
                ..shape
            }),
            Err(DemoError::Groups)
        );
    }
}
