//! `holdfast group resize`: more groups, and more or fewer replicas in each.

use std::process::ExitCode;

use admin_api::{ResizeGroups, SeatGoalRow};
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{ArgGroup, Args};

use crate::command::Global;

#[derive(Args)]
#[command(group = ArgGroup::new("goal").required(true).multiple(true))]
pub(in crate::command) struct Resize {
    /// Replicas of each mail group. The directory gets at least as many voters, unless you give --directory
    #[arg(long, value_name = "N", group = "goal", value_parser = voter_count_parser())]
    replicas: Option<usize>,
    /// Voters of the directory
    #[arg(long, value_name = "N", group = "goal", value_parser = voter_count_parser())]
    directory: Option<usize>,
    /// The total number of mail groups. New accounts go to the new groups; no group can be removed
    #[arg(long, value_name = "N", group = "goal")]
    groups: Option<usize>,
    /// Allow fewer replicas or voters, although the cluster then survives fewer failures. Also allow more groups than the nodes
    /// should run
    #[arg(long)]
    accept_risk: bool,
}

fn voter_count_parser() -> impl TypedValueParser<Value = usize> {
    PossibleValuesParser::new(["1", "3", "5"]).try_map(|number| number.parse::<usize>())
}

pub(super) fn run(global: &Global, resize: &Resize) -> anyhow::Result<ExitCode> {
    let Resize {
        replicas,
        directory,
        groups,
        accept_risk,
    } = *resize;
    let call = ResizeGroups {
        goal: SeatGoalRow {
            replicas,
            directory,
            groups,
        },
        accept_risk,
    };
    let client = global.client()?;
    let goal = global.block_on(client.call_any(&call))??;
    let targets = [
        ("mail groups", goal.groups),
        ("replicas of each mail group", goal.replicas),
        ("voters of the directory", goal.directory),
    ];
    let lines = targets
        .iter()
        .filter_map(|(what, number)| Some(format!("{what}: {}\n", (*number)?)));
    let text =
        lines.collect::<String>() + "the cluster applies the change automatically; holdfast status shows what is left";
    global.report_done(&text, &goal)?;
    Ok(ExitCode::SUCCESS)
}
