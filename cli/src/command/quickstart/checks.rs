//! Finds what would make the setup fail or destroy data. Each problem names its machine and says what to do. No I/O.

use std::collections::BTreeSet;

use cluster_config::NodeConfig;

use super::cluster_file::{HEADER, public_address, shelf_name};
use super::facts::{Disk, Mount};
use super::{Quickstart, SHELVES_DIR, STATE_DIR, Site, Target};
use crate::command::SYSTEM_FILE;
use crate::demo::NODE_PROGRAM;
use crate::limits::CLOCK_OFFSET_MAX;

/// The checks that need no cluster file.
pub(super) fn machine_problems(options: &Quickstart, targets: &[Target]) -> Vec<String> {
    let problems_of = |target: &Target| {
        let problems = [
            system_problems(options, target, &targets[0]),
            name_problems(options, target, targets),
            disk_problems(options, target),
        ];
        prefixed(target, problems.concat())
    };
    targets.iter().flat_map(problems_of).collect()
}

/// The checks against the cluster file. `authority` is the cluster's CA certificate, if an earlier run has created it.
pub(super) fn site_problems(site: &Site<'_>, authority: Option<&str>) -> Vec<String> {
    let problems_of = |(target, node): (&Target, &NodeConfig)| {
        let mut problems = port_problems(target, node);
        problems.extend(existing_cluster_problem(site, target, authority));
        prefixed(target, problems)
    };
    site.targets
        .iter()
        .zip(&site.config.nodes)
        .flat_map(problems_of)
        .collect()
}

fn prefixed(target: &Target, problems: Vec<String>) -> Vec<String> {
    let prefix = |problem| format!("{}: {problem}", target.host.name);
    problems.into_iter().map(prefix).collect()
}

fn system_problems(options: &Quickstart, target: &Target, first: &Target) -> Vec<String> {
    let (facts, formats_disks) = (&target.facts, !options.devices.is_empty());
    let required_programs = [
        ("systemctl", true, "the nodes run under systemd"),
        ("ip", true, "install iproute2"),
        ("ss", true, "install iproute2"),
        ("tar", true, "install tar"),
        ("blkid", formats_disks, "install util-linux"),
        ("mkfs.ext4", formats_disks, "install e2fsprogs"),
        (
            "apt-get",
            options.firewall || !options.no_filter,
            "on this system, use --no-filter and leave out --firewall",
        ),
    ];
    let mut problems = Vec::new();
    for (program, is_required, advice) in required_programs {
        if is_required && !facts.programs.contains(program) {
            problems.push(format!("{program} is missing: {advice}"));
        }
    }
    if let Some(name) = facts.other_firewall.as_ref().filter(|_| options.firewall) {
        problems.push(format!(
            "{name} manages its firewall: disable it, or leave out --firewall and open the ports there"
        ));
    }
    if facts.architecture != first.facts.architecture {
        problems.push(format!(
            "its architecture is {}, so the programs for {} do not run there",
            facts.architecture, first.facts.architecture
        ));
    }
    if facts.clock_offset_s > CLOCK_OFFSET_MAX.as_secs() {
        problems.push(format!(
            "its clock differs from that of {} by {} s: install chrony on all machines",
            first.host.node, facts.clock_offset_s
        ));
    }
    problems
}

fn name_problems(options: &Quickstart, target: &Target, targets: &[Target]) -> Vec<String> {
    let (facts, mut problems) = (&target.facts, Vec::new());
    let is_first = target.host.name == targets[0].host.name;
    let address = public_address(target, targets);
    let has_address = address.is_some_and(|address| facts.addresses.contains(&address));
    let has_name = facts.hostname.split('.').next() == Some(target.host.node.as_str());
    match address {
        _ if !facts.resolved.contains_key(target.host.name.as_str()) => {}
        None => problems.push("it has no IPv4 address".to_owned()),
        Some(_) if is_first && !has_address && !has_name => problems.push(format!(
            "the first host must be this machine, which is {}: run the command there, or change the order",
            facts.hostname
        )),
        Some(address) if !has_address && options.smarthost.is_none() => problems.push(format!(
            "its address {address} is not on one of its interfaces, so it cannot send mail directly: use --smarthost"
        )),
        Some(_) => {}
    }
    for other in targets {
        let (host, is_itself) = (other.host.name.as_str(), other.host.name == target.host.name);
        if !facts.resolved.contains_key(host) || !is_itself && facts.address_of(host).is_none() {
            problems.push(format!(
                "it cannot resolve {host}: add an A record, or a line in /etc/hosts"
            ));
        } else if other.host.name < target.host.name && address.is_some() && public_address(other, targets) == address {
            problems.push(format!("it has the same address as {host}: name each machine once"));
        }
    }
    problems
}

fn disk_problems(options: &Quickstart, target: &Target) -> Vec<String> {
    let (facts, mut problems) = (&target.facts, Vec::new());
    let mut seen_devices = BTreeSet::new();
    for (index, device) in options.devices.iter().enumerate() {
        let shelf = shelf_name(index);
        let is_in_use = |shelf: &str| {
            let dir = facts.shelves.get(shelf);
            dir.is_some_and(|dir| dir.has_data || dir.mount == Mount::Mounted)
        };
        if let Some(source) = facts
            .fstab_sources
            .get(&shelf)
            .filter(|source| **source != format!("LABEL={shelf}"))
        {
            problems.push(format!(
                "/etc/fstab mounts {source} at {SHELVES_DIR}/{shelf}: remove that line, or leave out --format"
            ));
        }
        match facts.disks.get(device) {
            _ if !seen_devices.insert(device) => problems.push(format!("--format names {device} twice")),
            None | Some(Disk::Missing) => problems.push(format!("there is no readable disk {device}: lsblk lists the disks")),
            Some(Disk::Blank) if facts.has_node() => problems.push(format!(
                "{device} is blank, but the machine has a node already: use holdfast shelf add or holdfast shelf replace"
            )),
            Some(Disk::Blank) if is_in_use(&shelf) => problems.push(format!(
                "{SHELVES_DIR}/{shelf} is in use, so {device} cannot be mounted there"
            )),
            Some(Disk::Blank) => {}
            // An earlier run has formatted it.
            Some(Disk::Used { kind, label }) if kind == "ext4" && *label == shelf => {}
            Some(Disk::Used { label, .. }) if facts.is_mounted(label) => problems.push(format!(
                "{device} is {label}, not {shelf}; a reboot can rename disks: if all shelves are mounted, leave out --format"
            )),
            Some(Disk::Used { kind, .. }) => problems.push(format!(
                "{device} is not blank (it contains {kind}): check the name with lsblk --fs; wipefs clears a disk whose data is not needed"
            )),
        }
    }
    for (name, dir) in &facts.shelves {
        if dir.mount == Mount::Unmounted && !(0..options.devices.len()).any(|index| shelf_name(index) == *name) {
            problems.push(format!(
                "{SHELVES_DIR}/{name} is in /etc/fstab, but not mounted: mount it"
            ));
        }
        if dir.has_data && !facts.has_node() {
            problems.push(format!(
                "{SHELVES_DIR}/{name}/data is not empty: holdfast node restore brings back a node that lost its system disk"
            ));
        }
    }
    problems
}

fn port_problems(target: &Target, node: &NodeConfig) -> Vec<String> {
    let is_needed = |port, transport| {
        let mut listeners = node.listeners.iter();
        listeners.any(|(listener, binding)| binding.port == port && listener.uses(transport))
    };
    let conflicts = target.facts.listeners.iter().filter(|open| {
        let is_own = open.program == NODE_PROGRAM && target.facts.has_node();
        is_needed(open.port, open.transport) && !is_own
    });
    let conflicts = BTreeSet::from_iter(conflicts.map(|open| (open.port, &open.program)));
    let describe = |(port, program)| format!("port {port} is in use by {program}: stop and disable that service");
    conflicts.into_iter().map(describe).collect()
}

fn existing_cluster_problem(site: &Site<'_>, target: &Target, authority: Option<&str>) -> Option<String> {
    let facts = &target.facts;
    if facts.has_node() && facts.authority.as_deref() != authority {
        return Some(format!(
            "{STATE_DIR} has a node of a cluster that was not created on this machine"
        ));
    }
    let existing = facts.cluster_file.as_ref().filter(|text| **text != site.file_text)?;
    match (authority, existing.starts_with(HEADER)) {
        // No keys depend on the file yet, so the options may still change.
        (None, true) => None,
        (None, false) => Some(format!("{SYSTEM_FILE} was not written by quickstart: move it away")),
        (Some(_), _) => Some(format!(
            "the cluster exists, and these options would produce a different {SYSTEM_FILE} ({}): repeat the command with the original options, \
             or edit the file",
            first_difference(existing, &site.file_text)
        )),
    }
}

fn first_difference(existing: &str, generated: &str) -> String {
    let only_in = |one: &str, other: &str| {
        let mut lines = one.lines().filter(|line| !line.starts_with('#'));
        lines
            .find(|line| !other.lines().any(|other_line| other_line == *line))
            .map(str::to_owned)
    };
    match (only_in(generated, existing), only_in(existing, generated)) {
        (Some(line), _) => format!("with the line {line}"),
        (None, Some(line)) => format!("without the line {line}"),
        (None, None) => "with other comments or another order".to_owned(),
    }
}
