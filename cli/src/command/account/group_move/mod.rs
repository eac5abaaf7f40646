//! `holdfast account move`: moves accounts to another mail group, stops such moves, and lists them.
//!
//! The cluster carries a move out. This command only requests it and watches it.

mod job;
mod session;
mod status;
mod superseded;

use std::collections::BTreeSet;
use std::process::ExitCode;

use admin_api::{AccountMoveRow, GetAccountMoves, MoveTarget};
use anyhow::{anyhow, ensure};
use clap::ArgGroup;
use cluster_config::limits::ACCOUNT_MOVES_PER_CALL;
use mail_model::Domain;

use self::job::Job;
use self::session::{Action, Session};
use crate::admin_client::AdminClient;
use crate::command::{Global, block_on, note, transfer};
use crate::exit::{NEEDS_ATTENTION, NOT_DONE, UNCERTAIN};
use crate::output;

/// Move accounts or mailing lists to another group, while they are in use
///
/// Mail clients notice nothing but a short pause. The cluster copies a few accounts at a time. The command waits until all have
/// moved, and interrupting it does not stop the moves.
#[derive(clap::Args)]
#[command(group(ArgGroup::new("action").required(true)), after_help = "\
Examples:
  holdfast account move ann@example.org --to-group 7
  holdfast account move @tonight.txt --to-class bulk --no-wait
  holdfast account move --domain example.org --to-class fast
  holdfast account move --stop ann@example.org
  holdfast account move --status

Exit status: 0 all is done; 1 nothing has changed; 3 it is done in part or was interrupted, a move has failed, or it was too late \
to stop one; 5 the request may have taken effect or not, and can be repeated.")]
pub(in crate::command) struct Move {
    /// Addresses, patterns such as '*@example.org', or @FILE for a list of addresses
    #[arg(required_unless_present_any = ["domain", "status", "superseded"])]
    accounts: Vec<String>,
    /// All accounts and mailing lists whose first address is in this domain
    #[arg(long)]
    domain: Option<String>,
    /// Move them to this mail group
    #[arg(long, value_name = "N", group = "action")]
    to_group: Option<u32>,
    /// Spread them over the groups of this class; accounts that are in such a group stay
    #[arg(long, value_name = "CLASS", group = "action")]
    to_class: Option<String>,
    /// Stop their moves, which is possible until the switch, and dismiss those that have failed
    #[arg(long, group = "action")]
    stop: bool,
    /// List all moves that have not ended, or have failed
    #[arg(long, group = "action", conflicts_with_all = ["accounts", "domain"])]
    status: bool,
    /// List the copies that groups keep since a restore or recovery, with changes that the account lacks
    #[arg(long, group = "action", conflicts_with_all = ["accounts", "domain"])]
    superseded: bool,
    /// Return as soon as the moves are requested
    #[arg(long, conflicts_with_all = ["stop", "status", "superseded"])]
    no_wait: bool,
    /// Move even if that deletes such a copy in the target group
    #[arg(long, conflicts_with_all = ["stop", "status", "superseded"])]
    accept_risk: bool,
}

impl Move {
    /// `None` for `--status` and `--superseded`.
    fn action(&self) -> Option<Action> {
        let group = self.to_group.map(MoveTarget::Group);
        let target = group.or_else(|| self.to_class.clone().map(MoveTarget::Class));
        target.map(Action::Start).or(self.stop.then_some(Action::Stop))
    }

    /// The arguments that select the accounts, with `--domain` as a pattern.
    fn selection(&self) -> anyhow::Result<Vec<String>> {
        let mut arguments = self.accounts.clone();
        if let Some(text) = &self.domain {
            let domain = Domain::new(text).map_err(|error| anyhow!("{text:?} is not a domain: {error}"))?;
            arguments.push(format!("*@{domain}"));
        }
        Ok(arguments)
    }
}

pub(super) fn run(global: &Global, client: &AdminClient, command: &Move) -> anyhow::Result<ExitCode> {
    if command.superseded {
        return superseded::run(global, client);
    }
    let Some(action) = command.action() else {
        return status::run(global, client);
    };
    let people = transfer::select_accounts_and_lists(global, client, &command.selection()?)?;
    let addresses = Vec::from_iter(people.iter().map(|person| person.address.to_string()));
    let accounts = global.block_on(look_up(client, &addresses))??;
    let jobs = accounts.into_iter().map(|(address, row)| match action {
        Action::Start(_) => Job::for_start(address, &row),
        Action::Stop => Job::for_stop(address, &row),
    });
    let (mut jobs, progress) = (Vec::from_iter(jobs), global.progress());
    let session = Session {
        client,
        progress: &progress,
        action: &action,
        waits: !command.no_wait,
        accepts_risk: command.accept_risk,
        is_quiet: global.quiet,
    };
    let result = block_on(&progress, async {
        tokio::select! {
            result = Box::pin(session.run(&mut jobs)) => Some(result),
            _ = tokio::signal::ctrl_c() => None,
        }
    })?;
    drop(progress);
    let status = match result {
        Some(Ok(())) => exit_status(&jobs),
        Some(Err(failure)) if failure.error.is_refusal() && !jobs.iter().any(Job::has_move) => {
            return Err(failure.error.into());
        }
        Some(Err(failure)) => {
            abandon(&mut jobs, &failure.error.to_string());
            if failure.is_uncertain {
                UNCERTAIN
            } else {
                NEEDS_ATTENTION
            }
        }
        None => {
            abandon(&mut jobs, "interrupted");
            NEEDS_ATTENTION
        }
    };
    report(global, &jobs)?;
    Ok(status.into())
}

/// Returns each account once, with the first of `addresses` that belongs to it. Fails if any address has no account.
async fn look_up(client: &AdminClient, addresses: &[String]) -> anyhow::Result<Vec<(String, AccountMoveRow)>> {
    let (mut accounts, mut seen, mut unknown) = (Vec::new(), BTreeSet::new(), Vec::new());
    for chunk in addresses.chunks(ACCOUNT_MOVES_PER_CALL) {
        let addresses = chunk.to_vec();
        let mut rows = client
            .call_with_retries(&GetAccountMoves { addresses })
            .await?
            .into_iter();
        for address in chunk {
            match rows.next().flatten() {
                Some(row) => accounts.extend(seen.insert(row.account).then(|| (address.clone(), row))),
                None => unknown.push(output::escaped(address)),
            }
        }
    }
    ensure!(
        unknown.is_empty(),
        "nothing was changed, because no account has the address {}",
        unknown.join(" or ")
    );
    Ok(accounts)
}

fn exit_status(jobs: &[Job]) -> u8 {
    if !jobs.iter().any(Job::has_failed) {
        0
    } else if jobs.iter().any(Job::has_move) {
        NEEDS_ATTENTION
    } else {
        NOT_DONE
    }
}

/// Ends the jobs that the command no longer watches.
fn abandon(jobs: &mut [Job], reason: &str) {
    note(&output::escaped(reason));
    let unrequested = jobs.iter().filter(|job| job.lacks_request()).count();
    note("what the cluster has accepted continues without this command: holdfast account move --status shows it");
    if unrequested > 0 {
        note(&format!(
            "accounts that may not have been reached: {unrequested}; repeat the command for them"
        ));
    }
    for job in jobs.iter_mut().filter(|job| !job.has_ended()) {
        job.fail(format!("the outcome is unknown: {reason}"));
    }
}

/// Errors have already been shown, when they occurred.
fn report(global: &Global, jobs: &[Job]) -> anyhow::Result<()> {
    if global.json {
        return output::json(jobs);
    }
    if !global.quiet {
        for text in jobs.iter().filter_map(Job::result_text) {
            output::line(&output::escaped(&text))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        command: Move,
    }

    fn parse(line: &str) -> Result<Move, clap::Error> {
        Line::try_parse_from(["move"].into_iter().chain(line.split(' '))).map(|line| line.command)
    }

    #[test]
    fn each_form_has_its_action() {
        let action = |line: &str| parse(line).unwrap().action();
        let fast = MoveTarget::Class("fast".to_owned());
        assert_eq!(
            action("a@a.org --to-group 7"),
            Some(Action::Start(MoveTarget::Group(7)))
        );
        assert_eq!(action("--domain a.org --to-class fast"), Some(Action::Start(fast)));
        assert_eq!(action("--stop a@a.org b@a.org"), Some(Action::Stop));
        assert_eq!(action("--status"), None);
    }

    #[test]
    fn incomplete_and_contradictory_lines_are_rejected() {
        for line in [
            "a@a.org",
            "a@a.org --no-wait",
            "--to-group 7",
            "--stop",
            "a@a.org --to-group seven",
            "a@a.org --to-group 7 --to-class fast",
            "a@a.org --to-group 7 --stop",
            "a@a.org --stop --no-wait",
            "a@a.org --status",
            "a@a.org --superseded",
            "a@a.org --stop --accept-risk",
        ] {
            assert!(parse(line).is_err(), "{line}");
        }
    }

    #[test]
    fn a_domain_selects_only_its_own_accounts() {
        let selection = |line: &str| parse(line).unwrap().selection();
        assert_eq!(
            selection("b@b.org --domain A.org --stop").unwrap(),
            ["b@b.org", "*@a.org"]
        );
        assert!(selection("--domain * --stop").is_err());
    }
}
