//! The state of a machine before the setup, as `scripts/facts.sh` reports it.

use std::collections::{BTreeMap, BTreeSet};
use std::net::Ipv4Addr;
use std::ops::RangeInclusive;

use anyhow::ensure;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use cluster_config::Transport;
use jiff::Timestamp;

use super::Quickstart;
use crate::machine::Machine;

#[derive(Debug, Default)]
pub(super) struct Facts {
    /// A lower bound of its clock offset from the first machine.
    pub(super) clock_offset_s: u64,
    /// systemd says that nothing synchronizes the clock.
    pub(super) is_clock_unsynchronized: bool,
    pub(super) architecture: String,
    pub(super) hostname: String,
    /// Those of the required programs that it has.
    pub(super) programs: BTreeSet<String>,
    /// The addresses of its interfaces, without loopback.
    pub(super) addresses: Vec<Ipv4Addr>,
    /// What its resolver returns for each host.
    pub(super) resolved: BTreeMap<String, Vec<Ipv4Addr>>,
    pub(super) listeners: Vec<OpenPort>,
    /// The disks of `--format`, by device.
    pub(super) disks: BTreeMap<String, Disk>,
    /// The size and model of those disks.
    pub(super) disk_models: BTreeMap<String, String>,
    /// The source in `/etc/fstab` of each shelf directory that is listed there.
    pub(super) fstab_sources: BTreeMap<String, String>,
    /// An enabled service that manages firewall rules, other than nftables.
    pub(super) other_firewall: Option<String>,
    /// The directories `/srv/holdfast/shelf*`, by name.
    pub(super) shelves: BTreeMap<String, ShelfDirectory>,
    pub(super) cluster_file: Option<String>,
    /// The CA certificate of its node. `None` until the machine has all keys of a node.
    pub(super) authority: Option<String>,
}

#[derive(Debug)]
pub(super) struct OpenPort {
    pub(super) transport: Transport,
    pub(super) port: u16,
    pub(super) is_loopback: bool,
    pub(super) program: String,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum Disk {
    Missing,
    Blank,
    /// It has a file system, a partition table or another signature.
    Used {
        kind: String,
        label: String,
    },
}

#[derive(Debug)]
pub(super) struct ShelfDirectory {
    pub(super) mount: Mount,
    pub(super) has_data: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mount {
    Mounted,
    /// It is in `/etc/fstab`, but not mounted.
    Unmounted,
    /// It is an ordinary directory.
    None,
}

impl Facts {
    pub(super) fn gather(machine: &Machine, options: &Quickstart) -> anyhow::Result<Self> {
        let hosts = options.hosts.iter().map(|host| host.name.as_str());
        let arguments = Vec::from_iter(hosts.chain(options.devices.iter().map(String::as_str)));
        let start_s = Timestamp::now().as_second();
        let report = machine.run(include_str!("scripts/facts.sh"), &arguments)?;
        let facts = Self::parse(&report, &(start_s..=Timestamp::now().as_second()));
        ensure!(
            !facts.architecture.is_empty(),
            "root's login shell did not run the script"
        );
        Ok(facts)
    }

    /// Parses a report that was made during `period_s`. Skips other lines, such as the output of a login script.
    pub(super) fn parse(report: &str, period_s: &RangeInclusive<i64>) -> Self {
        let mut facts = Self::default();
        for line in report.lines() {
            facts.add(&Vec::from_iter(line.split_whitespace()), period_s);
        }
        facts
    }

    fn add(&mut self, words: &[&str], period_s: &RangeInclusive<i64>) -> Option<()> {
        match *words {
            ["time", time_s] => {
                let time_s: i64 = time_s.parse().ok()?;
                self.clock_offset_s = time_s.abs_diff(time_s.max(*period_s.start()).min(*period_s.end()));
            }
            ["clock-synchronized", "no"] => self.is_clock_unsynchronized = true,
            ["architecture", name] => self.architecture = name.to_owned(),
            ["hostname", name] => self.hostname = name.to_owned(),
            ["program", name] => drop(self.programs.insert(name.to_owned())),
            ["address", address] => self.addresses.push(address.parse().ok()?),
            ["resolves", host, address] => {
                let address = address.parse().ok()?;
                self.resolved.entry(host.to_owned()).or_default().push(address);
            }
            ["firewall", name] => self.other_firewall = Some(name.to_owned()),
            ["fstab", shelf, source] => drop(self.fstab_sources.insert(shelf.to_owned(), source.to_owned())),
            ["disk-model", device, ref model @ ..] if !model.is_empty() => {
                self.disk_models.insert(device.to_owned(), model.join(" "));
            }
            ["listener", transport, port, scope, ref program @ ..] => self.listeners.push(OpenPort {
                transport: if transport == "udp" {
                    Transport::Udp
                } else {
                    Transport::Tcp
                },
                port: port.parse().ok()?,
                is_loopback: scope == "loopback",
                program: program.join(" "),
            }),
            ["disk", device, kind, ref label @ ..] => {
                let disk = match kind {
                    "missing" => Disk::Missing,
                    "blank" => Disk::Blank,
                    _ => Disk::Used {
                        kind: kind.to_owned(),
                        label: label.join(" "),
                    },
                };
                self.disks.insert(device.to_owned(), disk);
            }
            ["shelf", name, mount, ref rest @ ..] => {
                let mount = match mount {
                    "mounted" => Mount::Mounted,
                    "unmounted" => Mount::Unmounted,
                    _ => Mount::None,
                };
                let has_data = rest == ["used"];
                self.shelves.insert(name.to_owned(), ShelfDirectory { mount, has_data });
            }
            ["cluster-file", ref encoded @ ..] => self.cluster_file = Some(decode(&encoded.concat())),
            ["authority", ref encoded @ ..] => self.authority = Some(decode(&encoded.concat())),
            _ => {}
        }
        Some(())
    }

    /// Whether the machine has the keys of a node.
    pub(super) fn has_node(&self) -> bool {
        self.authority.is_some()
    }

    /// The address that its resolver returns for a host. Debian maps a machine's own name to 127.0.1.1, which does not count.
    pub(super) fn address_of(&self, host: &str) -> Option<Ipv4Addr> {
        let addresses = self.resolved.get(host)?.iter().copied();
        addresses.filter(|address| !address.is_loopback()).min()
    }

    /// Whether this shelf directory has a file system of its own.
    pub(super) fn is_mounted(&self, shelf: &str) -> bool {
        self.shelves.get(shelf).is_some_and(|dir| dir.mount == Mount::Mounted)
    }
}

fn decode(base64: &str) -> String {
    String::from_utf8_lossy(&BASE64_STANDARD.decode(base64).unwrap_or_default()).into_owned()
}
