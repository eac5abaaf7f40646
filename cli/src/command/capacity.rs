//! `holdfast capacity`: the use and growth of space.

use std::process::ExitCode;

use admin_api::{CapacityReport, GetCapacity, SpaceRow};
use clap::Args;
use inspect::capacity::{describe_days, describe_growth, describe_loss, large_groups_note, problem};

use super::plan::print_table;
use super::{Global, note};
use crate::exit::NEEDS_ATTENTION;
use crate::output::{self, Cell};

/// Show the use and growth of space, the largest accounts, and what the loss of a node would mean
///
/// USED is the file system's figure. MAIL is the size of messages, deleted messages, cards and events before compression. Growth is the
/// median of the last 30 days, and is known after a week.
#[derive(Args)]
#[command(after_help = "Examples:\n  holdfast capacity\n  holdfast capacity --accounts 50\n\n\
    Exit status: 0 all is well; 3 there is a warning, or a shelf or group did not answer; 1 not done; 2 wrong usage")]
pub(super) struct Capacity {
    /// How many of the largest accounts to list
    #[arg(long, value_name = "N", default_value_t = 10)]
    accounts: usize,
}

pub(super) fn run(global: &Global, capacity: &Capacity) -> anyhow::Result<ExitCode> {
    let (client, accounts) = (global.client()?, capacity.accounts);
    let report = global.block_on(client.call_any(&GetCapacity { accounts }))??;
    if global.json {
        output::json(&report)?
    } else {
        show(&report)?
    }
    if let Some(advice) = large_groups_note(&report) {
        note(&advice);
    }
    if !report.unmeasured.is_empty() {
        let names = output::escaped(&report.unmeasured.join(", "));
        note(&format!(
            "figures are older or missing for what did not answer: {names}"
        ));
    }
    Ok(if report.warnings.is_empty() && report.unmeasured.is_empty() {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    })
}

fn show(report: &CapacityReport) -> std::io::Result<()> {
    let class = |class: &Option<String>| Cell::from(class.as_deref().unwrap_or("-"));
    let header = [
        "SHELF",
        "CLASS",
        "SIZE",
        "USED",
        "FULL",
        "MAIL",
        "GROWTH A DAY",
        "FULL IN",
    ];
    let shelves =
        (report.shelves.iter()).map(|row| with_space(vec![row.shelf.as_str().into(), class(&row.class)], &row.space));
    print_table("shelf", &header, shelves)?;
    let classes = report
        .classes
        .iter()
        .map(|row| with_space(vec![class(&row.class)], &row.space));
    print_table("class", &header[1..], classes)?;
    let domains = report.domains.iter().map(|row| {
        cells([
            row.domain.clone(),
            output::bytes(row.mail_bytes),
            describe_growth(row.growth_bytes),
        ])
    });
    print_table("domain", &["DOMAIN", "MAIL", "GROWTH A DAY"], domains)?;
    let accounts = (report.accounts.iter()).map(|row| {
        cells([
            row.address.clone(),
            output::bytes(row.mail_bytes),
            row.group.to_string(),
        ])
    });
    print_table("account", &["ACCOUNT", "MAIL", "GROUP"], accounts)?;
    let nodes = report
        .nodes
        .iter()
        .map(|row| cells([row.node.as_str(), describe_loss(row.loss)]));
    print_table("node", &["NODE", "IF IT IS LOST"], nodes)?;
    let problems = report.warnings.iter().map(problem);
    let problems = problems.map(|problem| cells([problem.description, problem.advice]));
    print_table("warning", &["WARNING", "WHAT TO DO"], problems)
}

fn cells<const N: usize>(texts: [impl Into<String>; N]) -> Vec<Cell> {
    texts.into_iter().map(Cell::from).collect()
}

fn with_space(mut row: Vec<Cell>, space: &SpaceRow) -> Vec<Cell> {
    row.extend(cells([
        output::bytes(space.size_bytes),
        output::bytes(space.used_bytes),
        format!("{}%", space.used_percent()),
        output::bytes(space.mail_bytes),
        describe_growth(space.growth_bytes),
        space.days_until_full.map_or("-".to_owned(), describe_days),
    ]));
    row
}
