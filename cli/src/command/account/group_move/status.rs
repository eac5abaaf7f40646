//! `holdfast account move --status`, and the state of a move in words.

use std::process::ExitCode;

use admin_api::{AccountMoveRow, AccountMoveState as State, ListAccountMoves};

use crate::admin_client::AdminClient;
use crate::command::Global;
use crate::exit::NEEDS_ATTENTION;
use crate::output::{self, Cell, Rows, Tone};

pub(super) fn run(global: &Global, client: &AdminClient) -> anyhow::Result<ExitCode> {
    let mut moves = global.block_on(client.fetch_all(ListAccountMoves { after: None }))??;
    moves.sort_by(|one, other| one.address.cmp(&other.address));
    if global.json {
        output::json(&moves)?;
    } else {
        output::rows(&Rows {
            kind: None,
            header: &["ADDRESS", "FROM GROUP", "TO GROUP", "STATE"],
            rows: &Vec::from_iter(moves.iter().map(cells)),
            empty_text: "no account is moving",
        })?;
    }
    Ok(if moves.iter().any(needs_attention) {
        NEEDS_ATTENTION.into()
    } else {
        ExitCode::SUCCESS
    })
}

fn needs_attention(row: &AccountMoveRow) -> bool {
    row.error.is_some() || row.unanswered_group.is_some()
}

fn cells(row: &AccountMoveRow) -> Vec<Cell> {
    let name = row
        .address
        .clone()
        .unwrap_or_else(|| format!("removed account {}", row.account));
    let tone = if needs_attention(row) { Tone::Bad } else { Tone::Plain };
    vec![
        name.into(),
        row.from_group.to_string().into(),
        row.to_group.to_string().into(),
        tone.cell(describe(row)),
    ]
}

/// The state of a move, with its figures or its error.
pub(super) fn describe(row: &AccountMoveRow) -> String {
    let state = match row.state {
        State::Settled => "not moving",
        State::Unavailable => "not served by its group",
        State::Waiting => "waiting for its turn",
        State::Copying => "copying",
        State::Switching => "switching",
        State::WaitingForBackup => "moved; the old copy stays until the backup and any standby site have the new one",
        State::DeletingOldCopy => {
            "moved; the old copy is deleted as soon as the new group has enough complete replicas"
        }
        State::Stopping => "stopping",
        State::Stopped => "stopped; the partial copy is being deleted",
        State::Failed => "failed",
    };
    let text = match (&row.error, row.progress) {
        (Some(error), _) => format!("{state}: {error}"),
        (None, Some(copy)) => format!(
            "{state}: {} of about {}, {} of about {} messages",
            output::bytes(copy.copied_bytes),
            output::bytes(copy.bytes),
            copy.copied_messages,
            copy.messages
        ),
        (None, None) => state.to_owned(),
    };
    match row.unanswered_group {
        Some(group) => format!("{text} (group {group} does not answer)"),
        None => text,
    }
}
