//! `holdfast migrate start`, `switch`, `finish` and `stop`: one step for many accounts.
//!
//! A node carries out a switch, so it goes on if this command is interrupted. The accounts that it has not reached stay as they are.

use std::collections::{HashMap, HashSet};
use std::process::ExitCode;
use std::sync::atomic::AtomicU64;

use admin_api::{
    AddAccount, ChangeMigration, FailureCode, FindAccount, GetMigration, MigrationRow, MigrationStep, Password,
};
use anyhow::{anyhow, bail, ensure};
use futures::{StreamExt, stream};
use mail_transfer::{ACTIVE_SCRIPT, DAILY_LIMIT, MISSING_RIGHTS};
use serde::Serialize;

use super::status::fetch_migrations;
use crate::admin_client::{AdminClient, CallError};
use crate::command::transfer::accounts::{self, Person, ensure_distinct};
use crate::command::transfer::quota::QuotaCheck;
use crate::command::{Global, block_on, note, transfer};
use crate::exit::{NEEDS_ATTENTION, NOT_DONE};
use crate::limits::{MIGRATION_POLL_INTERVAL, MIGRATION_STEP_CONCURRENCY};
use crate::output;

/// The result for one account.
#[derive(Serialize)]
struct Outcome {
    address: String,
    /// What was done; absent after an error.
    done: Option<String>,
    error: Option<String>,
    /// The account's migration afterwards.
    migration: Option<MigrationRow>,
    /// What a finished migration has left on the old server, or what only the quota there counts at a switch.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    missing: Vec<String>,
}

/// How a node begins the error of a finish that mail, filters or rights keep from ending the migration.
const INCOMPLETE_ERRORS: [&str; 3] = ["mail may be missing", "filters may be missing", "rights may be missing"];

impl Outcome {
    /// Whether the step has left mail, rights or an active script behind, or has stopped for that reason.
    fn is_incomplete(&self) -> bool {
        let is_switched_without = |row: &MigrationRow| row.stage == "switched" && has_left_behind(row);
        let is_stopped =
            |error: &String| error.contains(DAILY_LIMIT) || INCOMPLETE_ERRORS.iter().any(|text| error.contains(text));
        !self.missing.is_empty() || self.migration.iter().any(is_switched_without) || self.error.iter().any(is_stopped)
    }
}

fn has_left_behind(row: &MigrationRow) -> bool {
    row.missing > 0 || row.notes.iter().any(|note| note.starts_with(MISSING_RIGHTS))
}

pub(super) fn start(
    global: &Global,
    client: &AdminClient,
    arguments: &[String],
    login: &str,
    creates: bool,
) -> anyhow::Result<ExitCode> {
    let people = transfer::select_accounts(global, client, arguments)?;
    ensure_distinct(&people, |person| person.login(login))?;
    let mut rows = fetch_migrations(global, client)?;
    rows.retain(|row| row.stage != "importing");
    let started = HashSet::<_>::from_iter(rows.iter().map(|row| &row.address));
    let owners = HashMap::<_, _>::from_iter(rows.iter().map(|row| (row.login.to_lowercase(), &row.address)));
    run(global, client, &people, QuotaCheck::default(), creates, |person| {
        let (address, login) = (person.address.to_string(), person.login(login)?);
        // The node refuses another login for an account that has started.
        if let Some(other) = owners.get(&login.to_lowercase())
            && !started.contains(&address)
        {
            bail!(
                "{other} already migrates as the user {login:?}, so {address} would get that person's mail: check --login"
            );
        }
        Ok(MigrationStep::Start { login })
    })
}

/// Takes any step but the first. A pattern matches only the accounts that migrate.
pub(super) fn advance(
    global: &Global,
    client: &AdminClient,
    arguments: &[String],
    step: &MigrationStep,
    quota: QuotaCheck,
) -> anyhow::Result<ExitCode> {
    let people = accounts::select(arguments, |_| {
        let rows = fetch_migrations(global, client)?.into_iter();
        let fitting = rows.filter(|row| *step == MigrationStep::Stop || row.stage != "importing");
        Ok(fitting.map(|row| row.address).collect())
    })?;
    let status = run(global, client, &people, quota, false, |_| Ok(step.clone()))?;
    if *step == MigrationStep::Finish && status == ExitCode::SUCCESS && !global.quiet {
        note("before you erase the old server, run holdfast migrate verify, which also says what it cannot check");
    }
    Ok(status)
}

fn run(
    global: &Global,
    client: &AdminClient,
    people: &[Person],
    quota: QuotaCheck,
    creates: bool,
    step_of: impl Fn(&Person) -> anyhow::Result<MigrationStep>,
) -> anyhow::Result<ExitCode> {
    let (progress, mut outcomes) = (global.progress(), Vec::new());
    let steps = stream::iter(people).map(async |person| {
        let address = person.address.to_string();
        let result = async {
            let step = step_of(person)?;
            if let (true, MigrationStep::Start { login }) = (creates, &step) {
                create_account(client, &address, login).await?;
            }
            take_step(client, &address, step, quota).await
        };
        result.await.unwrap_or_else(|error| Outcome {
            address,
            done: None,
            error: Some(format!("{error:#}")),
            migration: None,
            missing: Vec::new(),
        })
    });
    block_on(&progress, async {
        let mut steps = std::pin::pin!(steps.buffer_unordered(MIGRATION_STEP_CONCURRENCY));
        while let Some(outcome) = steps.next().await {
            if !global.json {
                progress.suspend(|| show(global, &outcome, outcomes.last()))?;
            }
            outcomes.push(outcome);
            progress.set_count("accounts", outcomes.len(), people.len());
        }
        std::io::Result::Ok(())
    })??;
    drop(progress);
    if global.json {
        output::json(&outcomes)?;
    }
    let failed = outcomes.iter().filter(|outcome| outcome.error.is_some()).count();
    Ok(match failed {
        _ if outcomes.iter().any(Outcome::is_incomplete) => NEEDS_ATTENTION.into(),
        0 => ExitCode::SUCCESS,
        _ if failed == outcomes.len() => NOT_DONE.into(),
        _ => NEEDS_ATTENTION.into(),
    })
}

/// Leaves an existing account as it is.
async fn create_account(client: &AdminClient, address: &str, login: &str) -> Result<(), CallError> {
    let call = AddAccount {
        address: address.to_owned(),
        password: Password(String::new()),
        quota_bytes: None,
        old_login: Some(login.to_owned()),
    };
    match client.call_any(&call).await {
        Err(CallError::Failed { failure }) if failure.code == FailureCode::Exists => Ok(()),
        outcome => outcome.map(drop),
    }
}

fn show(global: &Global, outcome: &Outcome, previous: Option<&Outcome>) -> std::io::Result<()> {
    let address = &outcome.address;
    match (&outcome.done, &outcome.error) {
        (Some(_), _) if global.quiet => {}
        (Some(done), _) => output::line(&output::escaped(&format!("{address} {done}")))?,
        (_, error) if previous.is_some_and(|previous| previous.error == *error) => {
            note(&format!("{address}: the same error"))
        }
        (_, error) => note(&output::escaped(&format!(
            "{address}: {}",
            error.as_deref().unwrap_or_default()
        ))),
    }
    for text in outcome
        .migration
        .iter()
        .filter(|row| row.stage == "switched")
        .flat_map(|row| &row.notes)
    {
        note(&output::escaped(&format!("{address}: {text}")));
    }
    transfer::show_findings(address, &[], (&outcome.missing, outcome.missing.len() as u64));
    Ok(())
}

async fn take_step(
    client: &AdminClient,
    address: &str,
    step: MigrationStep,
    quota: QuotaCheck,
) -> anyhow::Result<Outcome> {
    let get = GetMigration {
        address: address.to_owned(),
    };
    let before = client.call_with_retries(&get).await?;
    let lacks_password = before.as_ref().is_some_and(|row| !row.has_password);
    let change = ChangeMigration {
        address: address.to_owned(),
        step,
    };
    client.call_with_retries(&change).await?;
    let mut after = loop {
        match client.call_with_retries(&get).await? {
            Some(row) if row.is_pending && !matches!(change.step, MigrationStep::Start { .. }) => {
                tokio::time::sleep(MIGRATION_POLL_INTERVAL).await;
            }
            after => break after,
        }
    };
    let error = after.as_ref().and_then(|row| row.error.clone()).unwrap_or_default();
    let mut done = match (&change.step, &after) {
        (MigrationStep::Start { .. }, Some(row)) if row.stage == "switched" => "is switched already".to_owned(),
        (MigrationStep::Start { .. }, _) if is_shared(client, address).await => {
            "is being copied; it is a shared account, which nobody can open here until you switch it".to_owned()
        }
        (MigrationStep::Start { .. }, _) => "is passed to the old server, and is being copied".to_owned(),
        (MigrationStep::Switch { .. }, _) => describe_switch(after.as_ref(), &error)?,
        (_, Some(_)) if INCOMPLETE_ERRORS.iter().any(|text| error.starts_with(text)) => {
            bail!(
                "still migrates: {error}; holdfast migrate verify says more, and migrate stop ends the migration as it is"
            )
        }
        (_, Some(_)) => bail!("still migrates: {error}"),
        (MigrationStep::Finish, _) if before.is_none() => {
            "is not migrating, so nothing was compared; holdfast migrate verify compares it with the old server"
                .to_owned()
        }
        _ if before.is_none() => "is not migrating".to_owned(),
        _ if lacks_password && !is_shared(client, address).await => {
            "no longer migrates; it has no password here, and holdfast account passwd sets one".to_owned()
        }
        _ => "no longer migrates".to_owned(),
    };
    if change.step == MigrationStep::Stop && before.is_some() {
        done += ". Its mail was not compared and may be incomplete, so keep the source";
    }
    let missing = match (&change.step, before, &mut after) {
        (MigrationStep::Switch { .. }, _, Some(row)) => Vec::from_iter(quota.take_excess(&mut row.notes)),
        (MigrationStep::Finish, Some(row), _) => still_missing(client, address, row, quota).await,
        _ => Vec::new(),
    };
    Ok(Outcome {
        address: address.to_owned(),
        done: Some(done),
        error: None,
        migration: after,
        missing,
    })
}

/// Compares a finished account again. The finish takes an absent message for deleted by its owner if the numbers allow that, and
/// so overlooks one that the old server had hidden. The record of what the switch has left behind ends with the migration too.
async fn still_missing(client: &AdminClient, address: &str, row: MigrationRow, quota: QuotaCheck) -> Vec<String> {
    let was_complete = quota.take_excess(&mut row.notes.clone()).is_none() && !has_left_behind(&row);
    let quota = if was_complete { QuotaCheck::IGNORED } else { quota };
    let client = &super::verify::client_for_comparisons(client).await;
    match super::verify::compare(client, address, row.login, quota, &AtomicU64::new(0)).await {
        Ok(mut verification) => {
            // The owner may have turned the script off since the switch.
            let is_missing = |line: &String| !(was_complete && line.starts_with(ACTIVE_SCRIPT));
            verification.missing.retain(is_missing);
            verification.missing
        }
        Err(error) => {
            let failure =
                format!("unknown, because the last comparison failed ({error:#}); run holdfast migrate verify");
            let left_behind = row.notes.into_iter().filter(|_| !was_complete);
            [failure].into_iter().chain(left_behind).collect()
        }
    }
}

/// Only chooses the words for a step that is done, so a failed call is no error.
async fn is_shared(client: &AdminClient, address: &str) -> bool {
    let find = FindAccount {
        address: address.to_owned(),
    };
    client.call_any(&find).await.is_ok_and(|row| row.details.is_shared)
}

fn describe_switch(row: Option<&MigrationRow>, error: &str) -> anyhow::Result<String> {
    let row = row.ok_or_else(|| anyhow!("the migration was stopped meanwhile"))?;
    let advice = if error.starts_with("mail would be missing") {
        "; --accept-missing switches anyway"
    } else if error.starts_with(DAILY_LIMIT) {
        "; repeat the command later to continue"
    } else {
        ""
    };
    ensure!(row.stage == "switched", "stays on the old server: {error}{advice}");
    let seconds = row.paused_ms.unwrap_or_default() as f64 / 1_000.0;
    Ok(format!(
        "is switched, with {} messages; logins waited {seconds:.1} s",
        row.messages
    ))
}
