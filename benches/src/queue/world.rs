//! The simulated remote sites: their names, their addresses, and which of them are dead.
//!
//! Domain `dN.test` has one MX host, `mx.dN.test`, with its own address from the benchmarking range (RFC 2544).

use std::net::Ipv4Addr;
use std::process::Command;

use anyhow::{Context, ensure};

pub(super) const SENDER_ADDRESS: Ipv4Addr = Ipv4Addr::new(192, 0, 2, 1);
pub(super) const SENDER_NAME: &str = "out.demo.test";
/// Each of the three networks has an address for every domain.
pub(super) const DOMAINS_MAX: u64 = 32_000;

/// Set for the process that runs in the namespaces.
const IN_NAMESPACES_ENV: &str = "HOLDFAST_BENCH_IN_NAMESPACES";
const FIRST_LIVE_ADDRESS: Ipv4Addr = Ipv4Addr::new(198, 18, 0, 1);
const FIRST_REFUSING_ADDRESS: Ipv4Addr = Ipv4Addr::new(198, 19, 0, 1);
const FIRST_DROPPING_ADDRESS: Ipv4Addr = Ipv4Addr::new(198, 19, 128, 1);

/// A setup script that then runs its argument. A local route assigns the addresses to this machine without exposing them to a
/// server on any interface.
const SETUP_SCRIPT: &str = r#"
ip link set lo up
ip address add 192.0.2.1/32 dev lo
ip route add local 198.18.0.0/15 dev lo src 192.0.2.1
nft 'add table bench; add chain bench in { type filter hook input priority 0; }
     add rule bench in ip daddr 198.19.0.0/17 meta l4proto tcp reject with tcp reset
     add rule bench in ip daddr 198.19.128.0/17 drop'
file=$(mktemp) && echo 'nameserver 127.0.0.1' >"$file" && chmod 644 "$file"
mount --bind "$file" /etc/resolv.conf && rm "$file"
exec "$@"
"#;

/// The simulated remote sites, inside the namespaces.
#[derive(Clone, Copy)]
pub(super) struct World {
    is_all_alive: bool,
}

impl World {
    /// Re-executes this program in new namespaces. The inner process gets the world. The outer one gets `None` after the inner
    /// one exits.
    ///
    /// # Errors
    /// When the namespaces cannot be created, or the inner process fails.
    pub(super) fn enter(is_all_alive: bool) -> anyhow::Result<Option<Self>> {
        if std::env::var_os(IN_NAMESPACES_ENV).is_some() {
            return Ok(Some(Self { is_all_alive }));
        }
        let mut unshare = Command::new("unshare");
        unshare.args(["--net", "--mount", "--pid", "--mount-proc", "--fork", "--kill-child"]);
        unshare
            .args(["sh", "-ec", SETUP_SCRIPT, "sh"])
            .arg(std::env::current_exe()?);
        unshare.args(std::env::args_os().skip(1)).env(IN_NAMESPACES_ENV, "1");
        let status = unshare.status().context("run unshare")?;
        ensure!(status.success(), "the run in its namespaces has failed; they need root");
        Ok(None)
    }

    pub(super) fn is_alive(self, domain: u64) -> bool {
        self.is_all_alive || domain % 3 != 2
    }

    /// The address of the domain's MX host.
    pub(super) fn address(self, domain: u16) -> Ipv4Addr {
        let first = match (self.is_alive(domain.into()), domain % 2) {
            (true, _) => FIRST_LIVE_ADDRESS,
            (false, 0) => FIRST_REFUSING_ADDRESS,
            (false, _) => FIRST_DROPPING_ADDRESS,
        };
        (first.to_bits() + u32::from(domain)).into()
    }
}
