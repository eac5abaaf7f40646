//! `holdfast backup schedule` and `stop`: show or change the backup schedule, or stop backups.

use admin_api::{BackupReport, GetBackup, ScheduleBackup, StopBackup};
use anyhow::Context;
use clap::Args;

use crate::command::{Changed, Global, note};
use crate::output;
use crate::prompt::confirm;

pub(super) const NO_BACKUP: &str = "the cluster writes no backup; holdfast backup run --to PLACE sets one up";

/// Show or change when the cluster writes its backup
#[derive(Args)]
#[command(after_help = "\
Frequent runs shorten a restore. The log interval limits the data lost if the whole cluster is destroyed.

Examples:
  holdfast backup schedule
  holdfast backup schedule --at 01:30 --every-days 7 --log-every 10")]
pub(in crate::command) struct Schedule {
    /// The start time of a run, in the time zone of the policy; initially 03:00
    #[arg(long, value_name = "HH:MM", value_parser = minute_of_day)]
    at: Option<u32>,
    /// Days between runs, from 1 to 365; initially 1
    #[arg(long, value_name = "N")]
    every_days: Option<u32>,
    /// The maximum delay before a change is archived, from 1 to 3600; initially 30
    #[arg(long, value_name = "SECONDS")]
    log_every: Option<u32>,
}

/// Stop writing the backup; the archive stays as it is
#[derive(Args)]
#[command(after_help = "\
The nodes forget the location and its credential. holdfast backup run --to PLACE resumes, after a gap if the groups no longer have \
their logs.

Example:
  holdfast backup stop")]
pub(in crate::command) struct Stop {
    /// Do not ask for confirmation; implied without a terminal
    #[arg(long)]
    yes: bool,
}

pub(super) fn run(global: &Global, schedule: &Schedule) -> anyhow::Result<()> {
    let client = global.client()?;
    let call = ScheduleBackup {
        at_minute: schedule.at,
        every_days: schedule.every_days,
        log_every_s: schedule.log_every,
    };
    let is_change = call != ScheduleBackup::default();
    if is_change {
        global.block_on(client.call_any(&call))??;
    }
    let report = global.block_on(client.call_any(&GetBackup {}))??;
    if report.place.is_none() && !global.quiet {
        note(NO_BACKUP);
    }
    if is_change || global.json {
        global.report_done(&describe_schedule(&report), &report.schedule)
    } else {
        Ok(output::line(&describe_schedule(&report))?)
    }
}

pub(super) fn stop(global: &Global, stop: &Stop) -> anyhow::Result<()> {
    let client = global.client()?;
    let destination = global.block_on(client.call_any(&GetBackup {}))??.place;
    let what = &destination.context("the cluster writes no backup")?;
    if !stop.yes {
        confirm(&format!("Stop the backup to {what}?"))?;
    }
    global.block_on(client.call_any(&StopBackup {}))??;
    let text = format!("the cluster writes no backup any more; the archive in {what} stays");
    global.report_done(&output::escaped(&text), &Changed { what, done: "stopped" })
}

pub(super) fn describe_schedule(report: &BackupReport) -> String {
    let schedule = &report.schedule;
    let days = match schedule.every_days {
        1 => "day".to_owned(),
        days => format!("{days} days"),
    };
    let (hour, minute) = (schedule.at_minute / 60, schedule.at_minute % 60);
    let (zone, log_every_s) = (output::escaped(&schedule.time_zone), schedule.log_every_s);
    let next_run = report
        .next_run_ms
        .map(|ms| format!("; next run {} UTC", output::time(ms)));
    let next_run = next_run.unwrap_or_default();
    format!("a run every {days} at {hour:02}:{minute:02} {zone}, the log every {log_every_s} s{next_run}")
}

fn minute_of_day(text: &str) -> Result<u32, &'static str> {
    let parts = text.trim().split_once(':').filter(|(_, minute)| minute.len() == 2);
    match parts.map(|(hour, minute)| (hour.parse::<u32>(), minute.parse::<u32>())) {
        Some((Ok(hour @ 0..24), Ok(minute @ 0..60))) => Ok(60 * hour + minute),
        _ => Err("the time of day must be between 00:00 and 23:59"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_of_day_is_parsed_as_hours_and_minutes() {
        assert_eq!(
            ["0:00", "03:05", "23:59"].map(minute_of_day),
            [Ok(0), Ok(185), Ok(1_439)]
        );
        for text in ["24:00", "3:60", "3", "3:5", "-1:00", "03:00:00", ""] {
            assert!(minute_of_day(text).is_err(), "{text}");
        }
    }
}
