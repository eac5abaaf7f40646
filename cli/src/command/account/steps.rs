//! Prints what an event, such as a rename, has done to an account or would do.

use std::process::ExitCode;

use admin_api::{EventReport, StepEffect, StepRow};
use serde::Serialize;

use super::items::{kind_cell, report_missing};
use crate::command::{Changed, Global, note};
use crate::exit::{NEEDS_ATTENTION, NOT_DONE};
use crate::output::{self, Cell, Rows, Tone};

#[derive(Serialize)]
struct EventOutput<'a> {
    #[serde(flatten)]
    changed: Changed<'a>,
    dry_run: bool,
    #[serde(flatten)]
    report: &'a EventReport,
}

/// Prints the reply to a preview. The exit status is 1 if the change would be refused, and 3 if some kinds could not be read.
pub(super) fn print_preview(global: &Global, address: &str, report: &EventReport) -> anyhow::Result<ExitCode> {
    let is_blocked = report.steps.iter().any(|step| step.effect == StepEffect::Blocker);
    if global.json {
        output::json(&EventOutput {
            changed: Changed {
                what: address,
                done: "nothing",
            },
            dry_run: true,
            report,
        })?;
    } else {
        print_steps(&report.steps, "planned")?;
    }
    let status = report_missing(&report.missing_kinds);
    if is_blocked {
        note("dry run: the command would be refused until the blockers are removed");
        return Ok(NOT_DONE.into());
    }
    if !global.json && !global.quiet {
        note("dry run: nothing was changed");
    }
    Ok(status)
}

/// Prints the reply to a change, and then `text` if all is done. Otherwise it names what is left, and the exit status is 3.
pub(super) fn print_result(
    global: &Global,
    changed: Changed<'_>,
    text: &str,
    report: &EventReport,
) -> anyhow::Result<ExitCode> {
    if print_report(global, changed, report.is_complete().then_some(text), report)? {
        return Ok(ExitCode::SUCCESS);
    }
    note("done in part: repeat the command to do the rest; holdfast status shows what is down");
    Ok(NEEDS_ATTENTION.into())
}

/// Prints the steps and `text`, and names each failure on standard error. Returns whether there was none.
pub(super) fn print_report(
    global: &Global,
    changed: Changed<'_>,
    text: Option<&str>,
    report: &EventReport,
) -> anyhow::Result<bool> {
    if global.json {
        output::json(&EventOutput {
            changed,
            dry_run: false,
            report,
        })?;
    } else if global.quiet {
        let warnings = report.steps.iter().filter(|step| step.effect == StepEffect::Warning);
        warnings.for_each(|step| note(&format!("warning: {}", output::escaped(&step.text))));
    } else {
        if !report.steps.is_empty() {
            print_steps(&report.steps, "done")?;
        }
        text.map(output::line).transpose()?;
    }
    for step in &report.steps {
        if let Some(error) = &step.error {
            note(&output::escaped(&format!("failed to {}: {error}", step.text)));
        }
    }
    let _ = report_missing(&report.missing_kinds);
    Ok(report.is_complete())
}

/// `change_label` is the status of a change that has not failed.
fn print_steps(steps: &[StepRow], change_label: &str) -> anyhow::Result<()> {
    let row = |step: &StepRow| -> Vec<Cell> {
        let status = match step.effect {
            StepEffect::Change if step.error.is_some() => Tone::Bad.cell("failed"),
            StepEffect::Change => Tone::Good.cell(change_label),
            StepEffect::Review => Tone::Warning.cell("review"),
            StepEffect::Warning => Tone::Warning.cell("warning"),
            StepEffect::Blocker => Tone::Bad.cell("blocker"),
        };
        vec![status, kind_cell(&step.kind), step.text.as_str().into()]
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &["STATUS", "KIND", "STEP"],
        rows: &steps.iter().map(row).collect::<Vec<_>>(),
        empty_text: "there is nothing to change",
    })?)
}
