//! `holdfast contacts`: imports, exports and lists address books, and restores deleted cards.

mod calls;
mod csv;
mod deleted;
mod export;
pub(super) mod files;
mod import;
mod list;
mod read;
mod sources;
mod undo;

use std::process::ExitCode;

use super::Global;

/// Import, merge and export people's address books, and restore deleted cards
#[derive(clap::Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast contacts import ann@example.org ann.abook outlook.csv --dry-run\n  \
    holdfast contacts list ann@example.org\n  holdfast contacts export ann@example.org ann.vcf"
)]
pub(super) enum Contacts {
    Import(import::Import),
    Undo(undo::Undo),
    Export(export::Export),
    List(list::List),
    Deleted(deleted::Deleted),
    Undelete(deleted::Undelete),
    Forget(deleted::Forget),
}

pub(super) fn run(global: &Global, command: &Contacts) -> anyhow::Result<ExitCode> {
    let client = &global.strict_client()?;
    match command {
        Contacts::Import(import) => import::run(global, client, import),
        Contacts::Undo(undo) => undo::run(global, client, undo),
        Contacts::Export(export) => export::run(global, client, export),
        Contacts::List(list) => list::run(global, client, list),
        Contacts::Deleted(deleted) => deleted::list(global, client, deleted).map(|()| ExitCode::SUCCESS),
        Contacts::Undelete(undelete) => deleted::undelete(global, client, undelete),
        Contacts::Forget(forget) => deleted::forget(global, client, forget),
    }
}
