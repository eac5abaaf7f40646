//! Long-running fault tests: many simulated runs, or many rounds of faults on real clusters. Reports which seed failed and how to
//! rerun it. Also tests upgrades from the binaries of other commits.

use std::fmt::Display;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use chaos_tests::campaign::{self, FaultKind, FilledClusters};
use chaos_tests::command_counts::CommandCounts;
use chaos_tests::imap_model::{self, Groups, Protocols, Simulator};
use chaos_tests::machines;
use chaos_tests::openings::{self, Sample};
use chaos_tests::outage;
use chaos_tests::process::PrivateNetwork;
use chaos_tests::sending;
use chaos_tests::sim::sites::Guard;
use chaos_tests::sim::{self, Shape};
use chaos_tests::upgrade;
use clap::{Parser, Subcommand, ValueEnum};
use cluster_config::limits::DEMO_NODES_MAX;

/// Injects faults into clusters and checks that nothing acknowledged is lost, duplicated or changed.
#[derive(Parser)]
struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    /// Simulate clusters under faults, one for each seed
    #[command(after_help = "Example: chaos simulate --seed 1 --runs 100")]
    Simulate {
        /// First seed
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// Number of consecutive seeds
        #[arg(long, default_value_t = 20)]
        runs: u64,
        /// Instead, move accounts between groups, with a crash in every state of a move
        #[arg(long)]
        moves: bool,
        /// Instead, run clusters at several sites, and lose, switch and promote sites
        #[arg(long, value_enum, value_name = "MODE", conflicts_with_all = ["moves", "scale"])]
        sites: Option<sim::sites::Mode>,
        /// Instead, let a careless administrator give up copies during faults, at one site, at three, and with a standby
        #[arg(long, conflicts_with_all = ["moves", "scale", "sites"])]
        careless: bool,
        /// Take the guard of copies out, to show that these runs then find a loss
        #[arg(long, requires = "careless")]
        without_guard: bool,
        /// Instead, count the messages of clusters with these numbers of nodes, such as 3,30,300, and time a failover
        #[arg(long, value_name = "NODES", value_delimiter = ',', conflicts_with = "moves",
              value_parser = clap::value_parser!(u16).range(3..=i64::from(sim::scale::NODES_MAX)))]
        scale: Vec<u16>,
    },
    /// Inject faults into real clusters on this machine, round by round, under delivery load
    #[command(after_help = "Example: chaos campaign --seed 1 --runs 3 --rounds 20 --harm power-cut")]
    Campaign {
        /// Seed for the fault schedule and the messages; each further run uses the next seed
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// Number of clusters, run one after the other
        #[arg(long, default_value_t = 1)]
        runs: u64,
        /// Number of rounds for each cluster
        #[arg(long, default_value_t = 20)]
        rounds: u32,
        /// Fault to inject; may be repeated [default: everything]
        #[arg(long = "harm", value_enum)]
        harms: Vec<FaultKind>,
        /// Nodes of each cluster
        #[arg(long, default_value_t = campaign::NODES,
              value_parser = clap::value_parser!(u16).range(i64::from(campaign::NODES)..=i64::from(DEMO_NODES_MAX)))]
        nodes: u16,
        /// Size of each shelf. Old mail fills four fifths of it, and is partly erased and purged. With 0, the shelves begin empty
        #[arg(long, default_value_t = campaign::SHELF_MEGABYTES)]
        shelf_megabytes: u64,
        /// Instead, let a careless administrator give commands during one or two faults, at one site, at three, and with a standby
        #[arg(long, conflicts_with = "harms")]
        careless: bool,
    },
    /// Serve all protocols for hours on full shelves, with faults, backups and a careless administrator, and watch for leaks
    #[command(after_help = "Example: chaos soak --minutes 120")]
    Soak {
        /// Seed for the fault schedule and the messages
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// Begin new faults for this long. The use of resources is checked from 60 minutes on
        #[arg(long, default_value_t = campaign::SOAK_MINUTES, value_parser = clap::value_parser!(u64).range(1..=100_000))]
        minutes: u64,
    },
    /// Check every IMAP response against a model, with concurrent clients at different nodes and injected faults
    #[command(after_help = "Example: chaos imap-model --runs 10000")]
    ImapModel {
        /// First seed
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// How many seeds
        #[arg(long, default_value_t = 1000)]
        runs: u64,
        /// Let some of the clients speak JMAP, and follow its changes
        #[arg(long)]
        jmap: bool,
        /// Run real processes and kill them, instead of the simulator
        #[arg(long)]
        real: bool,
        /// In the simulator, seeds that are multiples of N use real replication; the others use replicas that only lag
        #[arg(long, value_name = "N", default_value_t = RAFT_SEED_INTERVAL, conflicts_with = "real")]
        raft_every: u64,
    },
    /// Open a shelf under one fault at a time: each read and listing wrong once, each header bit, each file damaged
    #[command(after_help = "Example: chaos openings --per-kind 50")]
    Openings {
        /// Seed for the order of the cases
        #[arg(long, default_value_t = 1)]
        seed: u64,
        /// How many cases of each kind [default: all]
        #[arg(long, value_name = "N")]
        per_kind: Option<usize>,
    },
    /// The child process that `openings` starts to use the shelf
    #[command(hide = true)]
    UseShelf {
        task: openings::user::Task,
        root: PathBuf,
        #[arg(long)]
        fast_disk: bool,
    },
    /// Send mail by every route to Postfix, with DNSSEC, DANE and MTA-STS, on hosts in namespaces; then cut a sender off
    Routes,
    /// Send ordinary and awkward messages through every way in and out of a node and of Postfix, and compare what arrives
    BesidePostfix,
    /// Measure how long groups accept no writes after their leader's shelf or node fails
    #[command(after_help = "Example: chaos outages --harm link-cut --times 20")]
    Outages {
        /// Fault to inject
        #[arg(long, value_enum, default_value_t = outage::FaultKind::LinkCut)]
        harm: outage::FaultKind,
        /// Number of repetitions
        #[arg(long, default_value_t = 20)]
        times: usize,
    },
    /// Inject a fault into the node that sends mail to another site, while the remote server delays its 250
    #[command(after_help = "Example: chaos sending --times 3 --harm freeze")]
    Sending {
        /// Fault to inject; may be repeated [default: everything]
        #[arg(long = "harm", value_enum)]
        harms: Vec<sending::SenderFault>,
        /// Number of repetitions of each fault
        #[arg(long, default_value_t = 1)]
        times: usize,
    },
    /// Rebalance five real nodes with shelves of three sizes and very unequal accounts, and check that they fill evenly
    Balance,
    /// Kill, hang and replace real rspamd, spamd and clamd in the path of mail. Needs root and `.ci/packages filters`
    Filters,
    /// Break each DNS record for sending in turn, against a receiver with the requirements of large providers
    StrictReceiver,
    /// Run holdfast quickstart with the Debian package, sshd and Rspamd. Needs root and `.ci/packages filters`
    Quickstart,
    /// Cause accidents on three machines, and check that status, the Nagios plugin and the administration page name each. Needs root
    Accidents {
        /// Scenarios of chaos-tests/machines/accidents.sh
        #[arg(default_values = ["machines_fail", "disks_fail", "settings_are_wrong", "mail_cannot_leave"])]
        scenarios: Vec<String>,
        /// Instead, upgrade from the release in this directory while the cluster has problems
        #[arg(long, value_name = "DIR", value_parser = parse_release_dir)]
        older: Option<PathBuf>,
    },
    /// Upgrade a real cluster from an older release to the binaries next to this executable, roll back, and upgrade again, under
    /// delivery load
    #[command(after_help = "Example: chaos upgrade --older \"$(.ci/older HEAD~10)\"")]
    Upgrade {
        /// Directory with holdfast and holdfast-node of the older release [default: the binaries next to this executable, acting
        /// as if they supported one level less]
        #[arg(long, value_name = "DIR", value_parser = parse_release_dir)]
        older: Option<PathBuf>,
    },
}

/// Validates that a directory has both binaries of a release.
fn parse_release_dir(dir: &str) -> Result<PathBuf, String> {
    let dir = PathBuf::from(dir);
    let programs = ["holdfast", "holdfast-node"].map(|name| dir.join(name));
    match programs.iter().find(|program| !program.is_file()) {
        None => Ok(dir),
        Some(program) => Err(format!("there is no {}", program.display())),
    }
}

/// One seed in this many also runs three extra scenarios: wrong clocks only, resized groups, and machines that join and leave.
const EXTRA_SCENARIO_SEED_INTERVAL: u64 = 5;
/// Real replication makes an IMAP model run several times as expensive, so only one seed in this many uses it. The number is odd,
/// so that half of the other seeds still have faults.
const RAFT_SEED_INTERVAL: u64 = 11;

fn main() -> ExitCode {
    match Args::parse().command {
        Command::Routes => routes(),
        Command::BesidePostfix => beside_postfix(),
        Command::Openings { seed, per_kind } => openings(seed, per_kind.unwrap_or(usize::MAX)),
        Command::UseShelf { task, root, fast_disk } => {
            openings::user::run(task, &root, fast_disk);
            ExitCode::SUCCESS
        }
        Command::Simulate { seed, scale, .. } if !scale.is_empty() => simulate_scale(seed, &scale),
        Command::Simulate {
            seed,
            runs,
            sites: Some(mode),
            ..
        } => {
            let options = format!("--sites {mode:?}").to_lowercase();
            simulate_sites(seed, runs, &options, |seed| sim::sites::run(mode, seed))
        }
        Command::Simulate {
            seed,
            runs,
            careless: true,
            without_guard,
            ..
        } => {
            let (guard, options) = if without_guard {
                (Guard::Off, "--careless --without-guard")
            } else {
                (Guard::On, "--careless")
            };
            simulate_sites(seed, runs, options, |seed| sim::sites::run_careless(seed, guard))
        }
        Command::Simulate { seed, runs, moves, .. } => {
            if moves {
                simulate_moves(seed, runs)
            } else {
                simulate(seed, runs)
            }
        }
        Command::Campaign {
            seed,
            runs,
            rounds,
            nodes,
            shelf_megabytes,
            careless: true,
            ..
        } => careless_campaign(nodes, shelf_megabytes, seed, runs, rounds),
        Command::Campaign {
            seed,
            runs,
            rounds,
            harms,
            nodes,
            shelf_megabytes,
            careless: false,
        } => campaign(nodes, shelf_megabytes, seed, runs, rounds, &harms),
        Command::ImapModel {
            seed,
            runs,
            jmap,
            real,
            raft_every,
        } => imap_model(seed, runs, jmap, real, raft_every),
        Command::Soak { seed, minutes } => {
            let filled = FilledClusters::new(campaign::SHELF_MEGABYTES).expect("the shelves have a size");
            let duration = Duration::from_secs(60 * minutes);
            report_outcome(campaign::soak::run(&PrivateNetwork::enter(), filled, seed, duration))
        }
        Command::Outages { harm, times } => outages(harm, times),
        Command::Sending { harms, times } => sending(&harms, times),
        Command::Balance => {
            chaos_tests::balance::run();
            ExitCode::SUCCESS
        }
        Command::Filters => {
            chaos_tests::filters::run();
            ExitCode::SUCCESS
        }
        Command::StrictReceiver => {
            print!(
                "{}",
                machines::run_steps("signatures.sh", &machines::THREE_MACHINES, "strict_receiver")
            );
            ExitCode::SUCCESS
        }
        Command::Quickstart => on_machines_with_disks(
            "quickstart.sh",
            &["three_machines_are_set_up_with_the_real_package_sshd_and_rspamd".to_owned()],
        ),
        Command::Accidents { scenarios, older } => {
            let upgrade = older.map(|dir| vec![format!("upgrade_with_problems '{}'", dir.display())]);
            on_machines_with_disks("accidents.sh", &upgrade.unwrap_or(scenarios))
        }
        Command::Upgrade { older } => upgrade(older),
    }
}

/// Runs each scenario of a script on three new machines.
fn on_machines_with_disks(script: &str, scenarios: &[String]) -> ExitCode {
    let specs = machines::THREE_MACHINES.map(|machine| machines::MachineSpec { disks: 2, ..machine });
    for scenario in scenarios {
        print!("{}", machines::run_steps(script, &specs, scenario));
    }
    ExitCode::SUCCESS
}

fn openings(seed: u64, per_kind: usize) -> ExitCode {
    let program = std::env::current_exe().expect("this program has a path");
    let report = openings::run(&program, Sample { seed, per_kind });
    println!("{report}");
    ExitCode::from(u8::from(!report.failures.is_empty()))
}

fn upgrade(older: Option<PathBuf>) -> ExitCode {
    let outcome = match older {
        Some(dir) => upgrade::run(&dir),
        None => upgrade::run(upgrade::simulate_older().path()),
    };
    report_outcome(outcome)
}

fn report_outcome(outcome: Result<impl Display, impl Display>) -> ExitCode {
    match outcome {
        Ok(report) => {
            println!("all holds: {report}");
            ExitCode::SUCCESS
        }
        Err(violation) => {
            println!("{violation}");
            ExitCode::FAILURE
        }
    }
}

fn sending(faults: &[sending::SenderFault], times: usize) -> ExitCode {
    let faults = if faults.is_empty() {
        sending::SenderFault::value_variants()
    } else {
        faults
    };
    report_outcome(sending::run(&faults.repeat(times)))
}

fn routes() -> ExitCode {
    let remote_host = machines::MachineSpec {
        name: "far",
        address: "192.0.2.21",
        disks: 0,
    };
    let machine_specs = [&machines::THREE_MACHINES[..], &[remote_host]].concat();
    print!("{}", machines::run_steps("routes.sh", &machine_specs, "every_route"));
    print!(
        "{}",
        machines::run_steps("takeover.sh", &machine_specs, "every_takeover")
    );
    ExitCode::SUCCESS
}

fn beside_postfix() -> ExitCode {
    let machine_specs = [("n1", "192.0.2.11"), ("peer", "192.0.2.12"), ("far", "192.0.2.21")];
    let machine_specs = machine_specs.map(|(name, address)| machines::MachineSpec {
        name,
        address,
        disks: 0,
    });
    print!(
        "{}",
        machines::run_steps("beside_postfix.sh", &machine_specs, "compare")
    );
    ExitCode::SUCCESS
}

fn outages(fault: outage::FaultKind, times: usize) -> ExitCode {
    match outage::run(fault, times) {
        Ok(report) => {
            println!("{report}");
            ExitCode::SUCCESS
        }
        Err(violation) => {
            println!("{violation}");
            ExitCode::FAILURE
        }
    }
}

fn campaign(
    nodes: u16,
    shelf_megabytes: u64,
    first_seed: u64,
    runs: u64,
    rounds: u32,
    faults: &[FaultKind],
) -> ExitCode {
    let selected_faults = if faults.is_empty() { FaultKind::ALL } else { faults };
    let filled = FilledClusters::new(shelf_megabytes);
    let (mut total, mut failed) = (campaign::Report::default(), 0);
    for seed in first_seed..first_seed.saturating_add(runs) {
        let run = campaign::Campaign {
            nodes,
            filled: filled.as_ref(),
            seed,
            rounds,
            faults: selected_faults,
        };
        match run.run() {
            Ok(report) => {
                println!("seed {seed}: all holds: {report}");
                total += report;
            }
            Err(violation) => {
                failed += 1;
                println!("{violation}");
                let faults: Vec<String> = faults.iter().map(FaultKind::to_string).collect();
                println!(
                    "run it again: make chaos SEED={seed} ROUNDS={rounds} NODES={nodes} HARM=\"{}\" \
                     ARGS=--shelf-megabytes={shelf_megabytes}",
                    faults.join(" ")
                );
            }
        }
    }
    println!("{runs} runs, {failed} failed: {total}");
    if failed == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

fn careless_campaign(nodes: u16, shelf_megabytes: u64, first_seed: u64, runs: u64, rounds: u32) -> ExitCode {
    let (network, filled) = (PrivateNetwork::enter(), FilledClusters::new(shelf_megabytes));
    let (mut total, mut total_commands, mut failed) = (campaign::Counts::default(), CommandCounts::default(), 0);
    for seed in first_seed..first_seed.saturating_add(runs) {
        let scenario = campaign::careless::Scenario::of_seed(seed, nodes);
        println!("seed {seed}: {scenario:?}");
        match campaign::careless::run(&network, scenario, seed, rounds, filled.as_ref()) {
            Ok((counts, commands)) => {
                println!("seed {seed}: all holds: {counts}");
                total += counts;
                total_commands += commands;
            }
            Err(violation) => {
                failed += 1;
                println!("{violation}");
                println!(
                    "run it again: make chaos SEED={seed} ROUNDS={rounds} NODES={nodes} \
                     ARGS=\"--careless --shelf-megabytes={shelf_megabytes}\""
                );
            }
        }
    }
    println!("{runs} runs, {failed} failed: {total}\n{total_commands}");
    ExitCode::from(u8::from(failed > 0))
}

fn imap_model(first_seed: u64, runs: u64, has_jmap: bool, is_real: bool, raft_every: u64) -> ExitCode {
    let (protocols, target) = if has_jmap {
        (Protocols::ImapAndJmap, "jmap-model")
    } else {
        (Protocols::Imap, "imap-model")
    };
    let seeds = first_seed..first_seed.saturating_add(runs);
    let (mut total, mut failed) = (imap_model::Report::default(), 0);
    let mut record_outcome = |seed, outcome: Result<imap_model::Report, imap_model::Violation>| match outcome {
        Ok(report) => total += report,
        Err(violation) => {
            failed += 1;
            let rerun_args = if is_real {
                "--real".to_owned()
            } else {
                format!("--raft-every {raft_every}")
            };
            println!("seed {seed}:\n{violation}");
            println!("run it again: make {target} SEED={seed} RUNS=1 ARGS=\"{rerun_args}\"");
        }
    };
    if is_real {
        imap_model::real::run(seeds, protocols, record_outcome);
    } else {
        let simulator = Simulator::new(protocols);
        for seed in seeds {
            let groups = if seed.is_multiple_of(raft_every) {
                Groups::Replicated
            } else {
                Groups::Lagging
            };
            record_outcome(seed, simulator.run(seed, groups, None));
        }
    }
    println!("{runs} runs, {failed} failed: {total}");
    if failed == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

fn simulate_scale(seed: u64, sizes: &[u16]) -> ExitCode {
    let mut exit_code = ExitCode::SUCCESS;
    for nodes in sizes {
        match sim::scale::run(seed, *nodes) {
            Ok(figures) => println!("{nodes} nodes\n{figures}"),
            Err(violation) => {
                println!("{nodes} nodes: {violation}");
                exit_code = ExitCode::FAILURE;
            }
        }
    }
    exit_code
}

fn simulate_moves(first_seed: u64, runs: u64) -> ExitCode {
    let (mut total, mut failed) = (sim::account_moves::Report::default(), 0);
    for seed in first_seed..first_seed.saturating_add(runs) {
        match sim::account_moves::run(seed) {
            Ok(report) => total += report,
            Err(violation) => {
                failed += 1;
                println!("seed {seed}: {violation}");
                println!("run it again: make simulate SEED={seed} RUNS=1 ARGS=--moves");
            }
        }
    }
    println!("{runs} runs, {failed} failed");
    println!(
        "messages: {}; reads: {}; further faults: {:?}",
        total.messages, total.reads, total.faults
    );
    for ([stage, source, target], count) in total.crashes {
        println!("{count} crashes with directory {stage}, source {source}, target {target}");
    }
    ExitCode::from(u8::from(failed > 0))
}

fn simulate_sites(
    first_seed: u64,
    runs: u64,
    options: &str,
    run: impl Fn(u64) -> Result<sim::sites::Report, String>,
) -> ExitCode {
    let (mut total, mut failed) = (sim::sites::Report::default(), 0);
    for seed in first_seed..first_seed.saturating_add(runs) {
        match run(seed) {
            Ok(report) => total += report,
            Err(violation) => {
                failed += 1;
                println!("seed {seed}: {violation}");
                println!("run it again: make simulate SEED={seed} RUNS=1 ARGS=\"{options}\"");
            }
        }
    }
    println!("{runs} runs, {failed} failed");
    println!(
        "messages: {} acknowledged, {} lost after a recovery point; events: {:?}",
        total.acknowledged, total.lost, total.events
    );
    if total.commands.refused() > 0 {
        println!("{}", total.commands);
    }
    ExitCode::from(u8::from(failed > 0))
}

fn simulate(first_seed: u64, runs: u64) -> ExitCode {
    let mut total = sim::Report::default();
    let mut failed = 0;
    for seed in first_seed..first_seed.saturating_add(runs) {
        let shape = [Shape::THREE_NODES, Shape::ONE_NODE, Shape::FIVE_NODES][usize::try_from(seed % 3).unwrap_or(0)];
        let mut outcomes = vec![sim::run(seed, shape)];
        if seed % EXTRA_SCENARIO_SEED_INTERVAL == 0 {
            outcomes.push(sim::run_clocks(seed));
            outcomes.push(sim::seats::run(seed));
            outcomes.push(sim::growth::run(seed));
        }
        for outcome in outcomes {
            match outcome {
                Ok(report) => {
                    total.acknowledged += report.acknowledged;
                    total.not_done += report.not_done;
                    total.unknown += report.unknown;
                    total.reads += report.reads;
                    for (kind, count) in report.faults {
                        *total.faults.entry(kind).or_default() += count;
                    }
                }
                Err(violation) => {
                    failed += 1;
                    println!("seed {seed}: {violation}");
                    println!("run it again: make simulate SEED={seed} RUNS=1");
                }
            }
        }
    }
    println!("{runs} runs, {failed} failed");
    println!(
        "appends: {} acknowledged, {} not done, {} unknown; reads: {}; faults: {:?}",
        total.acknowledged, total.not_done, total.unknown, total.reads, total.faults
    );
    if failed == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}
