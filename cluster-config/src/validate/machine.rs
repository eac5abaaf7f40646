//! Checks nodes against each other: names and ids, and on one host also ports and paths.

use std::collections::{BTreeSet, HashMap};
use std::net::IpAddr;
use std::ops::Range;
use std::path::{Path, PathBuf};

use super::Report;
use super::node::includes;
use crate::config::NodeConfig;
use crate::file::NodeTable;
use crate::listener::{Listener, ListenerBinding, Transport};

/// `nodes` are the entries of `tables` that are individually valid. Both are in file order.
pub(super) fn check(report: &mut Report<'_>, tables: &[NodeTable], nodes: &[NodeConfig]) {
    check_unique_names_and_ids(report, tables);
    // Of two tables with one name, the first is kept.
    let tables_by_name: HashMap<&str, &NodeTable> = tables
        .iter()
        .rev()
        .map(|table| (table.name.get_ref().as_str(), table))
        .collect();
    let located: Vec<LocatedNode<'_>> = nodes
        .iter()
        .filter_map(|node| {
            let table = *tables_by_name.get(node.name.as_str())?;
            Some(LocatedNode { node, table })
        })
        .collect();
    let mut hosts: HashMap<&str, HostUsage> = HashMap::new();
    for (index, node) in located.iter().enumerate() {
        let candidates = hosts.entry(node.node.host.as_str()).or_default().add(index, node);
        let mut same_host: Vec<&LocatedNode<'_>> = candidates.into_iter().map(|other| &located[other]).collect();
        if let Some(what) = same_host.iter().find_map(|other| describe_duplicate_node(node, other)) {
            let advice = "correct the host, or give each node of one machine its own base_port and directories";
            report.add(Some(node.table.host.span()), &node.key("host"), what, advice);
            same_host.clear();
        }
        check_ports(report, node, &same_host);
        check_paths(report, node, &same_host);
        if located.len() > 1 && !node.node.listeners.contains_key(&Listener::Quic) {
            let what = "a node without its QUIC listener cannot be part of a cluster of several";
            report.add(Some(node.span()), &node.key("listeners: quic"), what, "switch it on");
        }
    }
}

/// Which nodes of one host use each port and path, by their index. With it, a node is compared only to those that it may conflict
/// with.
#[derive(Default)]
struct HostUsage {
    ports: HashMap<u16, Vec<usize>>,
    paths: HashMap<PathBuf, Vec<usize>>,
    /// The nodes that use this path or one inside it.
    trees: HashMap<PathBuf, Vec<usize>>,
}

impl HostUsage {
    /// Adds a node. Returns the earlier nodes that have one of its ports, or a path that equals, contains or is inside one of its own.
    fn add(&mut self, index: usize, node: &LocatedNode<'_>) -> BTreeSet<usize> {
        let mut candidates = BTreeSet::<usize>::new();
        for binding in node.node.listeners.values() {
            let users = self.ports.entry(binding.port).or_default();
            candidates.extend(users.iter().copied());
            users.push(index);
        }
        for used in used_paths(node) {
            candidates.extend(self.trees.get(&used.path).into_iter().flatten().copied());
            for ancestor in used.path.ancestors() {
                candidates.extend(self.paths.get(ancestor).into_iter().flatten().copied());
                self.trees.entry(ancestor.to_owned()).or_default().push(index);
            }
            self.paths.entry(used.path).or_default().push(index);
        }
        candidates.remove(&index);
        candidates
    }
}

/// A node with its table, which has the source position of each value.
struct LocatedNode<'a> {
    node: &'a NodeConfig,
    table: &'a NodeTable,
}

impl LocatedNode<'_> {
    fn span(&self) -> Range<usize> {
        self.table.name.span()
    }

    fn key(&self, suffix: &str) -> String {
        format!("node {}: {suffix}", self.node.name)
    }
}

fn check_unique_names_and_ids(report: &mut Report<'_>, tables: &[NodeTable]) {
    let (mut names, mut ids) = (BTreeSet::new(), HashMap::new());
    for (index, table) in tables.iter().enumerate() {
        let name = table.name.get_ref();
        if !names.insert(name) {
            let what = format!("two nodes are called {name}");
            report.add(
                Some(table.name.span()),
                &format!("node {name}: name"),
                what,
                "give each node its own name",
            );
        }
        let Some(id) = &table.id else { continue };
        let first: usize = *ids.entry(id.get_ref().to_ascii_lowercase()).or_insert(index);
        if first != index {
            let what = format!("node {} has the same id", tables[first].name.get_ref());
            let advice = "leave ids out, and holdfast init generates them";
            report.add(Some(id.span()), &format!("node {name}: id"), what, advice);
        }
    }
}

/// If two nodes of one host share several ports, describes all their conflicts in one line, since these have a single cause.
fn describe_duplicate_node(node: &LocatedNode<'_>, other: &LocatedNode<'_>) -> Option<String> {
    let (ours, theirs) = (&node.node.listeners, &other.node.listeners);
    let shared = ours.iter().filter(|(listener, binding)| {
        theirs
            .get(listener)
            .is_some_and(|other_use| bindings_overlap(binding, other_use))
    });
    let ports = Some(shared.count()).filter(|ports| *ports > 1)?;
    let (name, host) = (&other.node.name, &node.node.host);
    let mut what = format!("node {name} is on {host} too, and uses the same {ports} ports");
    let other_use = used_paths(other);
    for node_path in used_paths(node) {
        if other_use.iter().any(|other_use| other_use.path == node_path.path) {
            what += &format!(", {}", node_path.path.display());
        }
    }
    Some(what)
}

fn check_ports(report: &mut Report<'_>, node: &LocatedNode<'_>, same_host: &[&LocatedNode<'_>]) {
    for (listener, binding) in &node.node.listeners {
        for other in same_host.iter().copied().chain([node]) {
            let is_same_node = std::ptr::eq(other.node, node.node);
            let clash = other.node.listeners.iter().find(|(candidate, other_binding)| {
                // If two listeners of one node conflict, the later one is reported.
                let is_earlier = !is_same_node || *candidate < listener;
                let is_shared = |transport| candidate.uses(transport) && listener.uses(transport);
                is_earlier
                    && (is_shared(Transport::Tcp) || is_shared(Transport::Udp))
                    && bindings_overlap(binding, other_binding)
            });
            if let Some((other_listener, _)) = clash {
                let what = format!(
                    "port {} is also used by {} on node {}",
                    binding.port,
                    other_listener.name(),
                    other.node.name
                );
                let span = node
                    .table
                    .listeners
                    .get(listener.name())
                    .map_or_else(|| node.span(), toml::Spanned::span);
                let advice = "choose another port, base_port or bind address";
                report.add(
                    Some(span),
                    &node.key(&format!("listeners: {}", listener.name())),
                    what,
                    advice,
                );
            }
        }
    }
}

fn bindings_overlap(binding: &ListenerBinding, other: &ListenerBinding) -> bool {
    let overlap = |a: &IpAddr, b: &IpAddr| includes(*a, *b) || includes(*b, *a);
    binding.port == other.port && binding.bind.iter().any(|a| other.bind.iter().any(|b| overlap(a, b)))
}

/// The purpose of a path. A shelf may be inside its node's state directory, and nothing may be inside a shelf.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PathPurpose {
    State,
    Shelf,
    Socket,
}

struct UsedPath {
    path: PathBuf,
    purpose: PathPurpose,
    key: String,
    span: Range<usize>,
}

fn used_paths(node: &LocatedNode<'_>) -> Vec<UsedPath> {
    let mut used = vec![UsedPath {
        path: node.node.state_dir.clone(),
        purpose: PathPurpose::State,
        key: node.key("state_dir"),
        span: node.table.state_dir.span(),
    }];
    for shelf in &node.node.shelves {
        let table = node
            .table
            .shelves
            .iter()
            .find(|table| table.name.get_ref() == shelf.name.as_str());
        used.push(UsedPath {
            path: shelf.path.clone(),
            purpose: PathPurpose::Shelf,
            key: node.key(&format!("shelf {}: path", shelf.name)),
            span: table.map_or_else(|| node.span(), |table| table.path.span()),
        });
        if let (Some(path), Some(written)) = (shelf.fast_dir(), table.and_then(|table| table.fast_disk.as_ref())) {
            used.push(UsedPath {
                path,
                purpose: PathPurpose::Shelf,
                key: node.key(&format!("shelf {}: fast_disk", shelf.name)),
                span: written.span(),
            });
        }
    }
    if let (Some(socket), Some(table)) = (&node.node.lmtp_socket, &node.table.lmtp_socket) {
        used.push(UsedPath {
            path: socket.path.clone(),
            purpose: PathPurpose::Socket,
            key: node.key("lmtp_socket"),
            span: table.span(),
        });
    }
    used
}

fn check_paths(report: &mut Report<'_>, node: &LocatedNode<'_>, same_host: &[&LocatedNode<'_>]) {
    let mut earlier_paths: Vec<UsedPath> = same_host.iter().flat_map(|other| used_paths(other)).collect();
    for path in used_paths(node) {
        if path.purpose != PathPurpose::Socket && path.path.parent().is_none() {
            let advice = "choose a directory of its own";
            report.add(
                Some(path.span.clone()),
                &path.key,
                "it is the root of the file system",
                advice,
            );
        }
        for other in &earlier_paths {
            if let Some((what, advice)) = conflict(&path, other) {
                report.add(Some(path.span.clone()), &path.key, what, advice);
            }
        }
        earlier_paths.push(path);
    }
}

fn conflict(path: &UsedPath, other: &UsedPath) -> Option<(String, &'static str)> {
    if path.path == other.path {
        let what = format!("{} is also used by {}", path.path.display(), other.key);
        return Some((what, "give each its own"));
    }
    let is_inside_shelf =
        |inner: &Path, outer: &UsedPath| outer.purpose == PathPurpose::Shelf && inner.starts_with(&outer.path);
    if is_inside_shelf(&path.path, other) {
        let what = format!("{} lies inside {}", path.path.display(), other.key);
        return Some((what, "choose directories beside each other"));
    }
    if is_inside_shelf(&other.path, path) {
        let what = format!("{} contains {}", path.path.display(), other.key);
        return Some((what, "choose directories beside each other"));
    }
    None
}
