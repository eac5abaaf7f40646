//! `holdfast migrate status`: the accounts that are being imported or migrated.

use std::collections::BTreeMap;
use std::process::ExitCode;

use admin_api::{ListMigrations, MigrationRow};

use crate::admin_client::AdminClient;
use crate::command::{Global, note};
use crate::exit::NEEDS_ATTENTION;
use crate::output::{self, Cell, Rows, Tone};

pub(super) fn fetch_migrations(global: &Global, client: &AdminClient) -> anyhow::Result<Vec<MigrationRow>> {
    let mut all = global.block_on(client.fetch_all(ListMigrations { after: None }))??;
    all.sort_by(|one, other| one.address.cmp(&other.address));
    Ok(all)
}

pub(super) fn show(global: &Global, client: &AdminClient) -> anyhow::Result<ExitCode> {
    let all = fetch_migrations(global, client)?;
    if global.json {
        output::json(&all)?;
    } else {
        output::rows(&Rows {
            kind: None,
            header: &["ACCOUNT", "STAGE", "MESSAGES", "COPIED (UTC)", "PASSWORD", "NOTE"],
            rows: &Vec::from_iter(all.iter().map(cells)),
            empty_text: "no account is being imported or migrated",
        })?;
        let mut stages = BTreeMap::<&str, usize>::new();
        all.iter().for_each(|row| *stages.entry(&row.stage).or_default() += 1);
        if !all.is_empty() && !global.quiet {
            note(&Vec::from_iter(stages.iter().map(|(stage, count)| format!("{stage}: {count}"))).join(", "));
        }
    }
    Ok(if all.iter().any(|row| row.error.is_some() || row.missing > 0) {
        NEEDS_ATTENTION.into()
    } else {
        ExitCode::SUCCESS
    })
}

fn cells(row: &MigrationRow) -> Vec<Cell> {
    let remark = match &row.error {
        Some(error) => Tone::Bad.cell(error),
        None if row.missing > 0 => Tone::Warning.cell(format!("missing: {}; {}", row.missing, row.notes.join("; "))),
        None => row.notes.join("; ").into(),
    };
    vec![
        row.address.as_str().into(),
        row.stage.as_str().into(),
        row.messages.to_string().into(),
        row.copied_ms.map_or_else(|| "not yet".to_owned(), output::time).into(),
        if row.has_password { "known" } else { "unknown" }.into(),
        remark,
    ]
}
