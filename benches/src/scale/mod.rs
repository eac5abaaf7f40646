//! `bench scale`: how costs grow with the number of nodes, of accounts and of groups. Each part prints a table with one column for
//! each size, and judges its goals by the last column.
//!
//! Invariants
//! - The clusters run in a network namespace of their own, so all packets on its loopback device are theirs.
//! - Only released commands and protocols are used, so `BENCH_PROGRAMS` may name an older release.
//! - A failed measurement is reported, and the others still run.
//! - Nodes that do not become quiet give no figure of CPU time, and so no verdict.

mod commands;
mod costs;
mod outages;
mod sheet;
mod site;
mod threads;

use std::path::Path;
use std::time::Duration;

use anyhow::ensure;
use chaos_tests::process::PrivateNetwork;
use clap::{ValueEnum, value_parser};
use cluster_config::limits::{DEMO_NODES_MAX, GROUPS_MAX};

use self::sheet::{Goal, Sheet};
use self::site::Site;
use crate::limits::{SCALE_ACCOUNTS_MAX, SCALE_ADDED_GROUPS, SCALE_FIRST_ACCOUNTS, SCALE_GROUPS, SECONDS_MAX};
use crate::turns;

#[derive(clap::Args)]
pub(crate) struct Options {
    /// What grows [default: all]
    #[arg(value_enum)]
    parts: Vec<Part>,
    /// The sizes of the part nodes, separated by commas
    #[arg(long, value_delimiter = ',', default_values_t = [3_u16, 10, 30],
          value_parser = value_parser!(u16).range(3..=i64::from(DEMO_NODES_MAX)))]
    nodes: Vec<u16>,
    /// The sizes of the part accounts, ascending
    #[arg(long, value_delimiter = ',', default_values_t = [10_000_u64, 100_000, 1_000_000],
          value_parser = value_parser!(u64).range(SCALE_FIRST_ACCOUNTS + 1..=SCALE_ACCOUNTS_MAX))]
    accounts: Vec<u64>,
    /// The sizes of the part groups
    #[arg(long, value_delimiter = ',', default_values_t = [16_u16, 4_000],
          value_parser = value_parser!(u16).range(1..=i64::from(GROUPS_MAX - SCALE_ADDED_GROUPS)))]
    groups: Vec<u16>,
    /// Seconds for which idle nodes are measured
    #[arg(long, default_value_t = 10, value_parser = value_parser!(u64).range(1..=SECONDS_MAX))]
    seconds: u64,
    /// Seconds that an import should take at most. If the previous one was too slow for that, the cluster gets fewer accounts
    #[arg(long, default_value_t = 900, value_parser = value_parser!(u32).range(1..))]
    import_seconds: u32,
    /// Run the clusters in /dev/shm instead, as the floor: the best result that savings in disk I/O could reach
    #[arg(long)]
    floor: bool,
}

impl Options {
    fn start(&self, dir: &Path, nodes: u16, groups: u16) -> anyhow::Result<Site> {
        let temp_dir = if self.floor {
            turns::floor_temp_dir()?
        } else {
            turns::server_temp_dir(dir)?
        };
        Site::start(temp_dir, nodes, groups)
    }
}

#[derive(Clone, Copy, ValueEnum)]
enum Part {
    /// Clusters of more and more nodes, with the same groups and accounts
    Nodes,
    /// Three nodes that import more and more accounts
    Accounts,
    /// One node with few groups, and one with many
    Groups,
}

const IMPORT_RATE: &str = "import, accounts/s";

const NODE_GOALS: &[(&str, Goal)] = &[
    (costs::DELIVERY_CPU, Goal::TimesFirst(1.3)),
    (costs::DELIVERY_CPU_BEYOND_IDLE, Goal::TimesFirst(1.3)),
    (costs::IDLE_CORES, Goal::AtMost(1.0)),
    (outages::FAILOVER, Goal::AtMost(2.0)),
    (commands::STATUS, Goal::AtMost(2_000.0)),
];
const ACCOUNT_GOALS: &[(&str, Goal)] = &[
    (costs::DELIVERY_CPU_BEYOND_IDLE, Goal::TimesPrevious(1.3)),
    (costs::LOGIN_CPU_BEYOND_IDLE, Goal::TimesPrevious(1.3)),
    (commands::ACCOUNT_SHOW, Goal::TimesPrevious(1.3)),
    (IMPORT_RATE, Goal::AtLeast(5_000.0)),
    (outages::START, Goal::AtMost(15.0)),
];
const GROUP_GOALS: &[(&str, Goal)] = &[
    (commands::QUEUE_LIST, Goal::AtMost(2_000.0)),
    (commands::ADD_GROUP, Goal::TimesFirst(1.0)),
];

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    ensure!(nix::unistd::geteuid().is_root(), "a network namespace needs root");
    ensure!(
        options.accounts.is_sorted_by(|one, next| one < next),
        "--accounts must ascend"
    );
    let _network = PrivateNetwork::enter();
    let parts = if options.parts.is_empty() {
        Part::value_variants()
    } else {
        options.parts.as_slice()
    };
    let mut failures = 0;
    for part in parts {
        let sheet = match part {
            Part::Nodes => grow_nodes(dir, options),
            Part::Accounts => grow_accounts(dir, options),
            Part::Groups => grow_groups(dir, options),
        };
        println!("{sheet}");
        failures += sheet.failure_count();
    }
    ensure!(failures == 0, "{failures} measurements failed");
    Ok(())
}

fn grow_nodes(dir: &Path, options: &Options) -> Sheet {
    let mut sheet = Sheet::new("nodes", NODE_GOALS);
    for nodes in &options.nodes {
        sheet.add_column(u64::from(*nodes));
        if let Some(mut site) = sheet.check("start the cluster", options.start(dir, *nodes, SCALE_GROUPS)) {
            measure(&mut sheet, &mut site, options, 1);
            sheet.record([commands::ADD_NODE], commands::add_node(&mut site));
        }
    }
    sheet
}

fn grow_accounts(dir: &Path, options: &Options) -> Sheet {
    let mut sheet = Sheet::new("accounts", ACCOUNT_GOALS);
    let Some(mut site) = sheet.check("start the cluster", options.start(dir, 3, SCALE_GROUPS)) else {
        return sheet;
    };
    let (budget, mut rate) = (Duration::from_secs(options.import_seconds.into()), f64::INFINITY);
    for wanted in &options.accounts {
        // The cast saturates.
        let affordable = (rate * budget.as_secs_f64()) as u64;
        let accounts = site.accounts.saturating_add(affordable.max(1)).min(*wanted);
        sheet.add_column(accounts);
        let imported = site.import(accounts, budget * 2).map(|rate| [rate]);
        // After a failure, nobody knows which accounts exist.
        let Some([import_rate]) = sheet.record([IMPORT_RATE], imported) else {
            return sheet;
        };
        rate = import_rate;
        sheet.record([costs::LDAP_DELAY], costs::wait_for_ldap(&site));
        measure(&mut sheet, &mut site, options, 1);
        if accounts < *wanted {
            eprintln!("{wanted} accounts were not reached: see --import-seconds");
            break;
        }
    }
    // Only at the last size, since the cluster then has four nodes.
    sheet.record([commands::ADD_NODE], commands::add_node(&mut site));
    sheet
}

fn grow_groups(dir: &Path, options: &Options) -> Sheet {
    let mut sheet = Sheet::new("groups", GROUP_GOALS);
    for groups in &options.groups {
        sheet.add_column(u64::from(*groups));
        if let Some(mut site) = sheet.check("start the cluster", options.start(dir, 1, *groups)) {
            measure(&mut sheet, &mut site, options, SCALE_ADDED_GROUPS);
        }
    }
    sheet
}

/// Fills the last column with the figures that all parts have.
fn measure(sheet: &mut Sheet, site: &mut Site, options: &Options, added_groups: u32) {
    let idle = sheet.record(costs::IDLE, costs::idle(site, Duration::from_secs(options.seconds)));
    let idle_cores = idle.map(|[cores, ..]| cores);
    sheet.record(costs::DELIVERY, costs::deliver(site, idle_cores));
    sheet.record(costs::LOGIN, costs::log_in(site, idle_cores));
    for (figure, command) in commands::QUERIES {
        sheet.record([figure], commands::query(site, command));
    }
    for (figure, path) in commands::PAGES {
        sheet.record([figure], commands::open_page(site, path));
    }
    sheet.record([commands::ADD_ACCOUNT], commands::add_account(site));
    sheet.record([commands::ADD_GROUP], commands::add_groups(site, added_groups));
    if site.server.imap.len() > 1 {
        sheet.record([outages::FAILOVER], outages::fail_over(site));
    }
    sheet.record(outages::RESTART, outages::restart(site));
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    #[test]
    fn parts_and_sizes_are_optional_and_checked() {
        let parses = |line: &str| crate::Arguments::try_parse_from(line.split(' ')).is_ok();
        assert!(parses("bench scale"));
        assert!(parses("bench scale nodes groups --nodes 3,30 --groups 16,1000"));
        assert!(!parses("bench scale nodes --nodes 2"));
    }
}
