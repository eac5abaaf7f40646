//! Checks a single node: its names, listeners and shelves.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;

use mail_model::Domain;
use placement::Labels;
use toml::Spanned;

use super::{Report, outbound, public, sites};
use crate::config::{LmtpSocket, NodeConfig, ServiceConfig, ShelfDir};
use crate::file::{ListenerTable, NodeTable};
use crate::limits::{
    FAST_DISK_PATH_BYTES_MAX, GROUP_NAME_BYTES_MAX, SHELF_WEIGHT_DEFAULT, SHELF_WEIGHT_MAX, SHELVES_PER_NODE_MAX,
    SOCKET_PATH_BYTES_MAX,
};
use crate::listener::{Listener, ListenerBinding};
use crate::tls::RESERVED_SUFFIX;

pub(super) fn check(
    report: &mut Report<'_>,
    table: &NodeTable,
    service: &ServiceConfig,
    has_ldap: bool,
) -> Option<NodeConfig> {
    let key = format!("node {}", table.name.get_ref());
    let name = report.name(&format!("{key}: name"), &table.name);
    let id = report.id(&format!("{key}: id"), table.id.as_ref());
    let host = host(report, &key, &table.host);
    let listeners = listeners(report, &key, table, service, has_ldap);
    let public_addresses = public::addresses(
        report,
        &format!("{key}: public_addresses"),
        table.public_addresses.as_ref(),
    );
    let sender = table.sender.as_ref();
    let sender = sender.and_then(|sender| outbound::sender(report, &key, sender, service));
    let shelves = shelves(report, &key, table);
    let lmtp_socket = lmtp_socket(report, &key, table);
    let site = sites::read(report, &key, table);
    let mut node = NodeConfig {
        name: name?,
        id,
        host: host?,
        site,
        public_addresses,
        sender,
        state_dir: report.path(table.state_dir.get_ref()),
        lmtp_socket,
        base_port: base_port(table),
        listeners,
        shelves,
    };
    sites::remove_client_listeners(report, &key, table, &mut node);
    public::check(report, service, table, &mut node);
    Some(node)
}

fn lmtp_socket(report: &mut Report<'_>, key: &str, table: &NodeTable) -> Option<LmtpSocket> {
    let group = table.lmtp_socket_group.as_ref();
    if let Some(group) = group {
        let key = format!("{key}: lmtp_socket_group");
        if !is_group_name(group.get_ref()) {
            let what = format!("{:?} is not the name of a group of the system", group.get_ref());
            let advice = "write the group of the program that delivers, such as postfix";
            report.add(Some(group.span()), &key, what, advice);
        }
        if table.lmtp_socket.is_none() {
            let advice = "add lmtp_socket, or leave this out";
            report.add(Some(group.span()), &key, "there is no lmtp_socket", advice);
        }
    }
    let path = table.lmtp_socket.as_ref()?;
    let resolved = report.path(path.get_ref());
    if resolved.as_os_str().len() > SOCKET_PATH_BYTES_MAX {
        let what = format!("{} is too long for a socket", resolved.display());
        let advice = format!("choose a path of at most {SOCKET_PATH_BYTES_MAX} bytes, such as /run/holdfast/lmtp");
        report.add(Some(path.span()), &format!("{key}: lmtp_socket"), what, advice);
    }
    Some(LmtpSocket {
        path: resolved,
        group: group.map(|group| group.get_ref().clone()),
    })
}

/// Whether this is a valid Unix group name.
fn is_group_name(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.$@".contains(&byte);
    (1..=GROUP_NAME_BYTES_MAX).contains(&text.len()) && !text.starts_with('-') && text.bytes().all(is_allowed)
}

fn host(report: &mut Report<'_>, key: &str, text: &Spanned<String>) -> Option<String> {
    let key = format!("{key}: host");
    let advice = "write the name or address at which the other nodes reach this one";
    let host = text.get_ref();
    match host.parse::<IpAddr>() {
        Ok(address) if address.is_unspecified() => {
            report.add(
                Some(text.span()),
                &key,
                format!("{address} is not a reachable address"),
                advice,
            );
            None
        }
        Ok(address) => Some(address.to_string()),
        Err(_) => match Domain::new(host) {
            // Otherwise the certificates that cover the host would give it the name of another node.
            Ok(name) if name.as_str().ends_with(RESERVED_SUFFIX) => {
                let what = format!("names that end with {RESERVED_SUFFIX} are reserved for certificates");
                report.add(Some(text.span()), &key, what, advice);
                None
            }
            Ok(name) => Some(name.to_string()),
            Err(_) => {
                let what = format!("{host:?} is neither a host name nor an address");
                report.add(Some(text.span()), &key, what, advice);
                None
            }
        },
    }
}

fn listeners(
    report: &mut Report<'_>,
    key: &str,
    table: &NodeTable,
    service: &ServiceConfig,
    has_ldap: bool,
) -> BTreeMap<Listener, ListenerBinding> {
    for (name, listener_table) in &table.listeners {
        if !Listener::ALL.iter().any(|listener| listener.name() == name) {
            let valid_names = Listener::ALL.map(Listener::name).join(", ");
            let key = format!("{key}: listeners");
            report.add(
                Some(listener_table.span()),
                &key,
                format!("there is no listener {name}"),
                format!("valid listeners are {valid_names}"),
            );
        }
    }
    let default_bind = addresses(report, &format!("{key}: bind"), table.bind.as_ref());
    let default_bind = default_bind.unwrap_or_else(|| vec![IpAddr::V4(Ipv4Addr::UNSPECIFIED)]);
    let enabled_listeners = Listener::ALL.into_iter().filter_map(|listener| {
        let listener_table = table.listeners.get(listener.name());
        let is_off = listener.is_web() && !service.web || listener == Listener::ManageSieve && !service.managesieve;
        if is_off && listener_table.is_none() || listener.is_ldap() && !has_ldap {
            return None;
        }
        listener_binding(report, key, table, listener, listener_table, &default_bind).map(|binding| (listener, binding))
    });
    enabled_listeners.collect()
}

fn listener_binding(
    report: &mut Report<'_>,
    key: &str,
    table: &NodeTable,
    listener: Listener,
    listener_table: Option<&Spanned<ListenerTable>>,
    default_bind: &[IpAddr],
) -> Option<ListenerBinding> {
    let node = key;
    let key = format!("{node}: listeners: {}", listener.name());
    let span = listener_table.map_or_else(|| table.name.span(), Spanned::span);
    let listener_table = listener_table.map(Spanned::get_ref);
    if listener_table.is_some_and(|listener_table| listener_table.enabled == Some(false)) {
        return None;
    }
    let bind = addresses(
        report,
        &format!("{key}: bind"),
        listener_table.and_then(|listener_table| listener_table.bind.as_ref()),
    );
    let loopback = || vec![IpAddr::V4(Ipv4Addr::LOCALHOST)];
    let bind = bind.unwrap_or_else(|| {
        if listener.is_local() {
            loopback()
        } else {
            default_bind.to_vec()
        }
    });
    let base_port = base_port(table);
    let port = match listener_table
        .and_then(|listener_table| listener_table.port.as_ref())
        .map(|port| *port.get_ref())
    {
        Some(0) => {
            let advice = format!("choose one, the standard is {}", listener.standard_port());
            report.add(
                Some(span),
                &key,
                "port 0 is not a fixed port that clients can connect to",
                advice,
            );
            return None;
        }
        Some(port) => port,
        None => match base_port.checked_add(listener.port_offset(base_port)) {
            Some(port) => port,
            None => {
                let what = format!("base_port {base_port} leaves no port for some listeners");
                let span = table.base_port.as_ref().map(Spanned::span);
                report.add(span, node, what, "choose a base_port of at most 64000");
                return None;
            }
        },
    };
    Some(ListenerBinding { bind, port })
}

fn base_port(table: &NodeTable) -> u16 {
    table.base_port.as_ref().map_or(0, |port| *port.get_ref())
}

/// Validates a list of bind addresses, and drops those that another one includes, because a port cannot be bound twice. Returns
/// `None` if the list is absent.
fn addresses(report: &mut Report<'_>, key: &str, list: Option<&Spanned<Vec<Spanned<String>>>>) -> Option<Vec<IpAddr>> {
    let list = list?;
    let advice = "write local addresses, as [\"192.0.2.1\"], [\"0.0.0.0\", \"::\"] for all";
    if list.get_ref().is_empty() {
        report.add(Some(list.span()), key, "there is no address", advice);
    }
    let mut addresses: Vec<IpAddr> = Vec::new();
    for address in list.get_ref().iter().filter_map(|text| report.value(key, text, advice)) {
        if !addresses.iter().any(|earlier| includes(*earlier, address)) {
            addresses.retain(|earlier| !includes(address, *earlier));
            addresses.push(address);
        }
    }
    Some(addresses)
}

/// Whether a socket that is bound to `address` also gets the connections for `other`.
pub(super) fn includes(address: IpAddr, other: IpAddr) -> bool {
    address == other || address.is_unspecified() && address.is_ipv4() == other.is_ipv4()
}

/// The path is also the name of a failure domain, which the directory stores.
fn fast_disk(report: &mut Report<'_>, key: &str, written: &Spanned<PathBuf>) -> String {
    let path = report.path(written.get_ref()).to_string_lossy().into_owned();
    if written.get_ref().as_os_str().is_empty() || path.len() > FAST_DISK_PATH_BYTES_MAX {
        let what = "the path is empty or too long";
        let advice = format!("write where the disk is mounted, in at most {FAST_DISK_PATH_BYTES_MAX} bytes");
        report.add(Some(written.span()), &format!("{key}: fast_disk"), what, advice);
    }
    path
}

fn shelves(report: &mut Report<'_>, key: &str, table: &NodeTable) -> Vec<ShelfDir> {
    if table.shelves.is_empty() || table.shelves.len() > SHELVES_PER_NODE_MAX {
        let what = format!("the node has {} shelves", table.shelves.len());
        let advice = format!("write one [[node.shelf]] table for each, 1 to {SHELVES_PER_NODE_MAX} of them");
        report.add(Some(table.name.span()), key, what, advice);
    }
    let mut shelves: Vec<ShelfDir> = Vec::new();
    for shelf_table in &table.shelves {
        let key = format!("{key}: shelf {}", shelf_table.name.get_ref());
        let weight = report.number(
            &format!("{key}: weight"),
            shelf_table.weight.as_ref(),
            1..=SHELF_WEIGHT_MAX,
            SHELF_WEIGHT_DEFAULT,
        );
        let [shelf_labels, node_labels] = [&shelf_table.labels, &table.labels]
            .map(|labels| labels.clone().map(Spanned::into_inner).unwrap_or_default());
        if shelf_labels.fast_disk.or(node_labels.fast_disk).is_some() {
            let span = shelf_table.labels.as_ref().or(table.labels.as_ref()).map(Spanned::span);
            let advice = "write fast_disk beside the shelf's path";
            report.add(span, &format!("{key}: labels"), "fast_disk is not a label", advice);
        }
        let fast_disk = (shelf_table.fast_disk.as_ref()).map(|path| fast_disk(report, &key, path));
        let key = format!("{key}: name");
        let Some(name) = report.name(&key, &shelf_table.name) else {
            continue;
        };
        if shelves.iter().any(|other| other.name == name) {
            let advice = "give each shelf of a node its own name";
            report.add(
                Some(shelf_table.name.span()),
                &key,
                format!("two shelves are called {name}"),
                advice,
            );
        }
        shelves.push(ShelfDir {
            name,
            path: report.path(shelf_table.path.get_ref()),
            labels: Labels {
                rack: shelf_labels.rack.or(node_labels.rack),
                enclosure: shelf_labels.enclosure.or(node_labels.enclosure),
                link: shelf_labels.link.or(node_labels.link),
                fast_disk,
            },
            weight,
            has_weight: shelf_table.weight.is_some(),
        });
    }
    shelves
}
