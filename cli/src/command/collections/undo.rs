//! `holdfast contacts undo` and `holdfast calendar undo`: revert an import, using the origins of the items.

use std::process::ExitCode;

use admin_api::{CardChangeOutcome, ItemChange, StoredItem};
use anyhow::{bail, ensure};
use serde::Serialize;
use serde_json::json;

use super::calls::{self, Contents};
use super::{Collection, command_of};
use crate::admin_client::AdminClient;
use crate::command::Global;
use crate::command::per_account::{self, Outcome};
use crate::command::transfer::accounts::Person;
use crate::limits::CONTACT_PLANS_MAX;
use crate::shell;

#[derive(clap::Args)]
pub(in crate::command) struct Undo {
    /// An address, a pattern such as '*@example.org', or @FILE for a list of addresses
    accounts: String,
    /// The ID that the import has printed; the list of cards or events shows it too
    id: u64,
    /// Count what it would do, and change nothing
    #[arg(long)]
    dry_run: bool,
}

#[derive(Default, Serialize)]
struct Report {
    deleted: usize,
    restored: usize,
    /// A sentence for each item that stays as it is.
    kept: Vec<String>,
    #[serde(skip)]
    has_written: bool,
}

pub(in crate::command) fn run<C: Collection>(
    global: &Global,
    client: &AdminClient,
    undo: &Undo,
) -> anyhow::Result<ExitCode> {
    let people = per_account::select(global, client, &undo.accounts)?;
    let work = async |person: &Person, report: &mut Report| undo.take_back::<C>(client, person, report).await;
    let Some(mut outcomes) = per_account::for_each(global, &people, work)? else {
        return Ok(per_account::interrupted("repeat the command to continue"));
    };
    let status = per_account::exit_status(&outcomes, |report| !report.kept.is_empty(), |report| report.has_written);
    outcomes.retain(|Outcome { error, report, .. }| {
        error.is_some() || report.deleted + report.restored + report.kept.len() > 0
    });
    let noun = C::KIND.item_noun();
    ensure!(
        !outcomes.is_empty(),
        "no {noun} is from import {}, and nothing changed: holdfast {} list {}{} shows the imports of each {noun}",
        undo.id,
        command_of(C::KIND),
        shell::quote(&undo.accounts),
        if C::KIND.is_books() { "" } else { " --events" }
    );
    per_account::show_lines(&outcomes, |outcome| &outcome.report.kept);
    let sum = |count: fn(&Report) -> usize| outcomes.iter().map(|outcome| count(&outcome.report)).sum::<usize>();
    let [deleted, restored, kept] = [sum(|it| it.deleted), sum(|it| it.restored), sum(|it| it.kept.len())];
    let text = if undo.dry_run {
        format!("dry run: {noun}s to delete: {deleted}, to restore: {restored}, to leave as they are: {kept}")
    } else {
        format!("{noun}s deleted: {deleted}, restored: {restored}, left as they are: {kept}")
    };
    global.report_done(
        &text,
        &json!({ "dry_run": undo.dry_run, "import_ms": undo.id, "accounts": outcomes }),
    )?;
    Ok(status)
}

impl Undo {
    async fn take_back<C: Collection>(
        &self,
        client: &AdminClient,
        person: &Person,
        report: &mut Report,
    ) -> anyhow::Result<()> {
        for _ in 0..CONTACT_PLANS_MAX {
            report.kept.clear();
            let items = Contents::<C>::fetch(client, person).await?.items;
            let (items, changes): (Vec<_>, Vec<_>) = items
                .iter()
                .filter_map(|item| Some((item, self.change_for::<C>(item, &mut report.kept)?)))
                .unzip();
            report.has_written |= !self.dry_run && !changes.is_empty();
            let outcomes = if self.dry_run {
                vec![CardChangeOutcome::Done; changes.len()]
            } else {
                calls::change::<C>(client, person, &changes).await?
            };
            for ((item, change), outcome) in items.iter().zip(&changes).zip(&outcomes) {
                match outcome {
                    CardChangeOutcome::Done if change.text.is_none() => report.deleted += 1,
                    CardChangeOutcome::Done => report.restored += 1,
                    CardChangeOutcome::Refused(reason) => report.kept.push(stays::<C>(item, reason)),
                    CardChangeOutcome::Conflict => {}
                }
            }
            if !outcomes.contains(&CardChangeOutcome::Conflict) {
                return Ok(());
            }
        }
        let noun = C::KIND.item_noun();
        bail!("a client keeps changing the {noun}s; repeat the command to finish")
    }

    fn change_for<C: Collection>(&self, item: &StoredItem, kept: &mut Vec<String>) -> Option<ItemChange> {
        let change = |text, origins| ItemChange {
            location: item.location.clone(),
            tag: Some(item.tag),
            text,
            origins,
        };
        match vcard::undo(&item.text, &item.origins, self.id) {
            vcard::Undo::Delete => return Some(change(None, Vec::new())),
            vcard::Undo::Restore(text, origins) => return Some(change(Some(text), origins)),
            vcard::Undo::Edited => kept.push(stays::<C>(item, "it was edited after the import")),
            vcard::Undo::ImportedAgain(id) => {
                kept.push(stays::<C>(item, &format!("import {id} has to be undone first")))
            }
            vcard::Undo::Nothing => {}
        }
        None
    }
}

fn stays<C: Collection>(item: &StoredItem, reason: &str) -> String {
    format!("{} stays: {reason}", C::describe(&item.text))
}
