//! `holdfast selftest`: the table of the service page, measured from this machine.

use std::process::ExitCode;

use cluster_config::Inventory;
use inspect::selftest::{Mode, Report, Row, Selftest as Client, State, Verdict};

use super::Global;
use crate::exit::{NEEDS_ATTENTION, SERVICE_DOWN};
use crate::output::{self, Cell, Rows, Tone};

/// Connect to every node as mail clients do, and show which services work
///
/// The command tries each port in plain text, with STARTTLS and with TLS, verifies the certificates, and checks that disabled
/// ports are closed. It does not log in. It needs only the cluster file and ca.pem in the administrator's directory, so it can
/// run on a machine outside your firewall.
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  holdfast selftest\n  holdfast selftest --json\n\n\
    Exit status: 0 all is as the cluster file says; 3 something is not, but each service works at some node; 4 a service works \
    at no node; 1 the test could not be made; 2 wrong usage")]
pub(super) struct Selftest {}

pub(super) fn run(global: &Global, _: &Selftest) -> anyhow::Result<ExitCode> {
    let file_config = global.cluster()?;
    let client = Client::new(&file_config.admin_authority())?;
    let config = Inventory::load(&file_config.admin_dir)?.map(|inventory| inventory.complete_config(&file_config));
    let report = global.block_on(client.run(&config.unwrap_or(file_config)))?;
    if global.json {
        output::json(&report)?;
    } else {
        show(&report)?;
    }
    Ok(match report.verdict {
        Verdict::Ok => ExitCode::SUCCESS,
        Verdict::Impaired => NEEDS_ATTENTION.into(),
        Verdict::Down => SERVICE_DOWN.into(),
    })
}

fn show(report: &Report) -> std::io::Result<()> {
    let modes = Mode::ALL.map(|mode| mode.title().to_uppercase());
    output::rows(&Rows {
        kind: Some("service"),
        header: &["SERVICE", &modes[0], &modes[1], &modes[2]],
        rows: &Vec::from_iter(report.rows.iter().map(row)),
        empty_text: "",
    })?;
    output::gap()?;
    let findings = report.findings.iter().map(|finding| vec![Tone::Bad.cell(finding)]);
    output::rows(&Rows {
        kind: Some("finding"),
        header: &["WHAT IS WRONG"],
        rows: &Vec::from_iter(findings),
        empty_text: "all is as the cluster file says",
    })
}

fn row(row: &Row) -> Vec<Cell> {
    let cells = row.cells.iter().map(|cell| {
        let Some(cell) = cell else { return "-".into() };
        let tone = match cell.state {
            State::Ok => Tone::Good,
            state if state.is_fault() => Tone::Bad,
            _ => Tone::Plain,
        };
        tone.cell(format!("{}: {}", cell.ports, cell.words))
    });
    [row.service.title().into()].into_iter().chain(cells).collect()
}
