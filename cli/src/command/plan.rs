//! `holdfast plan`: shows the moves of replicas, and pauses, resumes or stops a rebalance.

use std::collections::BTreeSet;

use admin_api::{ControlRebalance, GetPlan, MoveRow, PlanReport, ProposalRow, ShareRow, StuckRow};
use clap::Subcommand;
use placement::{Pace, RebalanceState};

use super::config::counted;
use super::{Global, note};
use crate::limits::{EVEN_FILL_REPLICAS_PER_SHELF_MIN, PLANNED_MOVE_ROWS_MAX};
use crate::output::{self, Cell, Rows};
use crate::shell;

/// Show which replicas move, and pause, resume or stop a rebalance
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast plan show\n  holdfast plan pause")]
pub(super) enum Plan {
    /// Show each shelf's share, the next moves, the progress and the time left
    #[command(after_help = "Example:\n  holdfast plan show")]
    Show,
    /// Start no more balancing moves until you resume, not even automatic ones
    ///
    /// Moves in progress are completed. Repairs and drains continue.
    #[command(after_help = "Example:\n  holdfast plan pause")]
    Pause,
    /// End a pause
    #[command(after_help = "Example:\n  holdfast plan resume")]
    Resume,
    /// End the rebalance, or a pause
    ///
    /// Moves in progress are completed, and none is undone. After replace_after_s (15 minutes) the cluster resumes automatic
    /// balancing, at slow pace. To prevent that, pause instead.
    #[command(after_help = "Example:\n  holdfast plan stop")]
    Stop,
}

pub(super) fn run(global: &Global, plan: &Plan) -> anyhow::Result<()> {
    match plan {
        Plan::Show => show(global, false),
        Plan::Pause => control_rebalance(global, ControlRebalance::Pause),
        Plan::Resume => control_rebalance(global, ControlRebalance::Resume),
        Plan::Stop => control_rebalance(global, ControlRebalance::Stop),
    }
}

pub(super) fn control_rebalance(global: &Global, call: ControlRebalance) -> anyhow::Result<()> {
    let client = global.client()?;
    let report = global.block_on(client.call_any(&call))??;
    note_unmeasured(&report);
    let mut lines = summary(&report);
    if report.state == RebalanceState::Running && !report.moves.is_empty() {
        lines.push("To follow it: holdfast plan show".to_owned());
    }
    global.report_done(&lines.join("\n"), &report)
}

fn note_unmeasured(report: &PlanReport) {
    if !report.unmeasured.is_empty() {
        let names = output::escaped(&report.unmeasured.join(", "));
        note(&format!(
            "the plan has older sizes, or none, for what did not answer: {names}"
        ));
    }
}

/// Prints the plan. On a terminal, only a dry run shows all moves that have not started.
pub(super) fn show(global: &Global, is_dry_run: bool) -> anyhow::Result<()> {
    let client = global.client()?;
    let report = global.block_on(client.call_any(&GetPlan { is_dry_run }))??;
    note_unmeasured(&report);
    if global.json {
        return output::json(&report);
    }
    let rows_max = if output::is_terminal() && !is_dry_run {
        PLANNED_MOVE_ROWS_MAX.saturating_add(moves_in_progress(&report))
    } else {
        usize::MAX
    };
    let header = ["SHELF", "WEIGHT", "REPLICAS", "PLANNED", "NOTE"];
    print_table("shelf", &header, report.shelves.iter().map(share_row))?;
    let header = ["SHELF", "CLASS", "SIZE", "MAIL NOW", "AFTER MOVES", "AFTER PROPOSALS"];
    let columns = header.len() - usize::from(report.account_moves.is_empty());
    let fills = report.shelves.iter().filter_map(fill_row);
    print_table("fill", &header[..columns], fills.map(|row| row[..columns].to_vec()))?;
    let header = ["GROUP", "FROM", "TO", "STATE", "REASON", "MAIL"];
    print_table("move", &header, report.moves.iter().take(rows_max).map(move_row))?;
    print_table("stuck", &["GROUP", "STUCK ON"], report.stuck.iter().map(stuck_row))?;
    let header = ["MAIL", "FROM GROUP", "PROPOSAL"];
    print_table("proposal", &header, report.account_moves.iter().map(proposal_row))?;
    if !output::is_terminal() {
        return Ok(print_table("plan", &[], [progress_row(&report)].into_iter())?);
    }
    let mut lines = summary(&report);
    if report.moves.len() > rows_max {
        lines.push("To list all moves: holdfast rebalance --dry-run".to_owned());
    }
    Ok(output::line(&lines.join("\n"))?)
}

pub(super) fn print_table(kind: &str, header: &[&str], rows: impl Iterator<Item = Vec<Cell>>) -> std::io::Result<()> {
    let rows: Vec<_> = rows.collect();
    if rows.is_empty() {
        return Ok(());
    }
    output::rows(&Rows {
        kind: Some(kind),
        header,
        rows: &rows,
        empty_text: "",
    })?;
    output::gap()
}

fn cell(value: Option<impl ToString>) -> Cell {
    value.map(|value| value.to_string()).unwrap_or_default().into()
}

fn share_row(row: &ShareRow) -> Vec<Cell> {
    vec![
        row.shelf.as_str().into(),
        row.weight.to_string().into(),
        row.replicas.to_string().into(),
        row.planned.to_string().into(),
        cell(row.closed.as_ref()),
    ]
}

/// The mail on a measured shelf before and after.
fn fill_row(row: &ShareRow) -> Option<Vec<Cell>> {
    let size_bytes = row.size_bytes?;
    let fill = |bytes: u64| {
        let percent = 100.0 * bytes as f64 / size_bytes.max(1) as f64;
        format!("{} ({percent:.1}%)", output::bytes(bytes)).into()
    };
    let shelf = [
        row.shelf.as_str().into(),
        cell(row.class.as_ref()),
        output::bytes(size_bytes).into(),
    ];
    Some([shelf, [row.bytes, row.planned_bytes, row.proposed_bytes].map(fill)].concat())
}

fn proposal_row(row: &ProposalRow) -> Vec<Cell> {
    let (address, group) = (shell::quote(&row.address), row.to_group);
    let command = if row.address.starts_with('-') {
        format!("holdfast account move --to-group {group} -- {address}")
    } else {
        format!("holdfast account move {address} --to-group {group}")
    };
    vec![
        output::bytes(row.bytes).into(),
        row.from_group.to_string().into(),
        command.into(),
    ]
}

fn move_row(row: &MoveRow) -> Vec<Cell> {
    vec![
        row.group.to_string().into(),
        cell(row.from.as_ref()),
        row.to.as_str().into(),
        if row.under_way { "moving" } else { "planned" }.into(),
        cell(row.reason.as_ref()),
        cell(row.bytes.map(output::bytes)),
    ]
}

fn stuck_row(row: &StuckRow) -> Vec<Cell> {
    vec![row.group.to_string().into(), row.shelf.as_str().into()]
}

fn progress_row(report: &PlanReport) -> Vec<Cell> {
    let state = match report.state {
        RebalanceState::Idle => "idle",
        RebalanceState::Running => "running",
        RebalanceState::Paused => "paused",
        RebalanceState::Stopped => "stopped",
    };
    vec![
        state.into(),
        cell(report.pace.map(pace_name)),
        report.moved.to_string().into(),
        report.moves.len().to_string().into(),
        cell(report.moves_per_hour.map(|rate| format!("{rate:.1}"))),
        cell(report.left_s),
        cell(report.waits.as_ref()),
    ]
}

fn pace_name(pace: Pace) -> &'static str {
    match pace {
        Pace::Slow => "slow",
        Pace::Normal => "normal",
        Pace::Fast => "fast",
    }
}

fn moves_in_progress(report: &PlanReport) -> usize {
    report.moves.iter().filter(|row| row.under_way).count()
}

/// Describes the state of the rebalance in sentences, with the command that changes that state.
fn summary(report: &PlanReport) -> Vec<String> {
    let (moved, remaining, moving) = (report.moved, report.moves.len(), moves_in_progress(report));
    let total = counted(moved as usize + remaining, "move", "moves");
    let progress = format!("{moved} of {total} done, {moving} under way");
    let remaining_text = format!("{} left, {moving} under way", counted(remaining, "move", "moves"));
    let mut lines = vec![match (report.state, report.pace) {
        (RebalanceState::Paused, _) if remaining == 0 => "Balancing is paused. No move is left.".to_owned(),
        (RebalanceState::Paused, _) => format!("Balancing is paused: {progress}."),
        _ if remaining == 0 && (report.waits.is_some() || !report.stuck.is_empty()) => {
            "Nothing can move now.".to_owned()
        }
        _ if remaining == 0 && !report.account_moves.is_empty() => "No replica has to move.".to_owned(),
        _ if remaining == 0 => "Nothing to move: the shelves are as even as safety and free space allow.".to_owned(),
        (RebalanceState::Running, Some(pace)) => format!("Rebalancing at {} pace: {progress}.", pace_name(pace)),
        (RebalanceState::Running, None) => format!("The cluster balances by itself: {progress}."),
        (RebalanceState::Stopped, _) => format!("The last rebalance was stopped: {remaining_text}."),
        (RebalanceState::Idle, _) => format!("No rebalance runs: {remaining_text}."),
    }];
    if let (Some(rate), Some(left_s @ 1..)) = (report.moves_per_hour, report.left_s) {
        lines.push(format!(
            "{rate:.1} moves an hour, about {} left.",
            output::duration(left_s)
        ));
    }
    lines.extend(
        report
            .waits
            .iter()
            .map(|reason| format!("Moves for balance wait: {}.", output::escaped(reason))),
    );
    if !report.stuck.is_empty() {
        let stuck = counted(
            report.stuck.len(),
            "lost or drained replica",
            "lost or drained replicas",
        );
        lines.push(format!("No shelf can take {stuck}: add a shelf, or free some space."));
        let sites = BTreeSet::from_iter(report.stuck.iter().filter_map(|row| row.site.as_deref()));
        lines.extend(sites.into_iter().map(|site| {
            let site = output::escaped(site);
            format!("Those at the site {site} wait for a shelf there, so that the loss of any site remains safe.")
        }));
    }
    let is_manual = report.state == RebalanceState::Running && report.pace.is_some();
    if report.state == RebalanceState::Paused {
        lines.push("Repairs and drains go on. To end the pause: holdfast plan resume".to_owned());
    } else if !is_manual && report.moves.iter().any(|row| row.reason.as_deref() == Some("balance")) {
        let condition = if report.counts_bytes {
            " and is clearly uneven"
        } else {
            ""
        };
        lines.push(format!(
            "The cluster automatically moves one replica at a time, once it has been healthy for a while{condition}."
        ));
        lines.push("To balance now: holdfast rebalance. To hold it back: holdfast plan pause".to_owned());
    }
    if !report.counts_bytes && report.shelves.iter().any(|row| row.size_bytes.is_some()) {
        lines.push(
            "The cluster counts replicas, not bytes, until you run holdfast rebalance without --pace.".to_owned(),
        );
    }
    if !report.account_moves.is_empty() {
        lines.push("No account moves by itself. Run the proposed commands once the replicas have moved.".to_owned());
        let replicas: usize = report.shelves.iter().map(|row| row.planned).sum();
        let shelves = report.shelves.iter().filter(|row| row.closed.is_none()).count();
        if replicas < EVEN_FILL_REPLICAS_PER_SHELF_MIN * shelves {
            lines.push(format!(
                "{replicas} replicas may be too few to fill {shelves} shelves evenly. To add some: holdfast group resize --groups N"
            ));
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_proposal_is_a_command_that_a_shell_accepts() {
        let command = |address: &str| {
            let row = ProposalRow {
                address: address.to_owned(),
                to_group: 7,
                ..ProposalRow::default()
            };
            proposal_row(&row).remove(2).text
        };
        assert_eq!(command("a$b@a.org"), "holdfast account move 'a$b@a.org' --to-group 7");
        assert!(command("-a@a.org").starts_with("holdfast account move --to-group 7 -- "));
    }

    #[test]
    fn summary_suggests_more_groups_if_shelves_have_few_replicas() {
        for (planned, suggests) in [(2, true), (3, false)] {
            let shelf = ShareRow {
                planned,
                ..ShareRow::default()
            };
            let report = PlanReport {
                shelves: vec![shelf; 6],
                account_moves: vec![ProposalRow::default()],
                ..PlanReport::default()
            };
            assert_eq!(summary(&report).concat().contains("group resize"), suggests);
        }
    }

    #[test]
    fn rebalance_summary_shows_progress_rate_and_time_left() {
        let row = |under_way| MoveRow {
            under_way,
            ..MoveRow::default()
        };
        let report = PlanReport {
            state: RebalanceState::Running,
            pace: Some(Pace::Fast),
            moved: 5,
            moves_per_hour: Some(12.0),
            left_s: Some(900),
            moves: [true, false, false].map(row).to_vec(),
            ..PlanReport::default()
        };
        let expected = [
            "Rebalancing at fast pace: 5 of 8 moves done, 1 under way.",
            "12.0 moves an hour, about 15 min left.",
        ];
        assert_eq!(summary(&report), expected);
    }
}
