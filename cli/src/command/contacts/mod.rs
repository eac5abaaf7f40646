//! `holdfast contacts`: imports, exports and lists address books, and restores deleted cards.

mod book;
mod csv;
mod export;
mod import;
mod list;
mod read;
mod sources;

use std::process::ExitCode;

use admin_api::AddressBook;
use mail_model::CollectionKind::Books;

use super::Global;
use super::collections::{deleted, undo};

/// Import, merge and export people's address books, and restore deleted cards
#[derive(clap::Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast contacts import ann@example.org ann.abook outlook.csv --dry-run\n  \
    holdfast contacts list ann@example.org\n  holdfast contacts export ann@example.org ann.vcf"
)]
pub(super) enum Contacts {
    Import(import::Import),
    /// Undo an import: delete the cards that it created, and restore those that it added to
    #[command(after_help = "Examples:\n  holdfast contacts undo ann@example.org 1772375400000\n  \
        holdfast contacts undo '*' 1772375400000 --dry-run\n\n\
        A card that has changed since the import stays as it is, and is named.\n\n\
        Exit status: 0 done; 1 no card is from this import; 3 some cards have changed since, or some accounts failed")]
    Undo(undo::Undo),
    Export(export::Export),
    List(list::List),
    /// Show the deleted cards that undelete would restore
    #[command(
        after_help = "Examples:\n  holdfast contacts deleted ann@example.org --since yesterday\n\n\
        holdfast policy show says for how long deleted cards are kept: as long as deleted mail."
    )]
    Deleted(deleted::Deleted),
    /// Restore deleted cards, and their address books
    #[command(
        after_help = "Examples:\n  holdfast contacts undelete ann@example.org --since 2h\n  \
        holdfast contacts undelete ann@example.org --name noether\n\n\
        A card that the account still has is skipped, so repeating the command creates no duplicates.\n\n\
        Exit status: 0 done; 1 nothing matches; 3 done in part; 5 the outcome is unknown"
    )]
    Undelete(deleted::Undelete),
    /// Permanently drop deleted cards before they expire
    ///
    /// The checksums by which an import leaves them out stay until the account is erased. No restore of an account brings those back.
    #[command(
        after_help = "Examples:\n  holdfast contacts forget ann@example.org --name noether\n  \
        holdfast contacts forget ann@example.org --all\n\n\
        Exit status: 0 done; 1 nothing matches; 3 done in part; 5 the outcome is unknown"
    )]
    Forget(deleted::Forget),
}

pub(super) fn run(global: &Global, command: &Contacts) -> anyhow::Result<ExitCode> {
    let client = &global.strict_client()?;
    match command {
        Contacts::Import(import) => import::run(global, client, import),
        Contacts::Undo(undo) => undo::run::<AddressBook>(global, client, undo),
        Contacts::Export(export) => export::run(global, client, export),
        Contacts::List(list) => list::run(global, client, list),
        Contacts::Deleted(deleted) => deleted::list(global, client, Books, deleted).map(|()| ExitCode::SUCCESS),
        Contacts::Undelete(undelete) => deleted::undelete(global, client, Books, undelete),
        Contacts::Forget(forget) => deleted::forget(global, client, Books, forget),
    }
}
