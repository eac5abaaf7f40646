//! Copies mail between an account and mailbox files, an IMAP server or another account (DESIGN D32).
//! `docs/developer/migration.md` has the rules.
//!
//! | module | job |
//! |---|---|
//! | [`source`] | where mail comes from |
//! | [`protocol`], `account` | the account that it goes to: in this process for a node, over the admin API for the tool |
//! | `copy` | import and merge: adds what the account lacks |
//! | `stored_copies` | takes a message from the account if the source shows it in several folders |
//! | `mirror` | migration: makes folders equal to those of the old server |
//! | `verify` | compares source and account afterwards |
//! | `export` | writes an account to files |
//! | `rights` | turns the source's access control lists into grants |
//! | `scripts`, `notice` | copies Sieve scripts; tells an owner that theirs is not active here |
//! | `digest`, `inventory`, `names` | which messages are the same, and what a folder is called here; no I/O |
//!
//! Invariants
//! - Each run compares source and account from the start, so any run can be stopped and repeated. The only state between runs is
//!   `source::download_log`, which says nothing about the account and only saves downloads.
//! - Every message of the source is counted in the [`Report`], or named there as missing.
//!
//! Must not know: groups, the directory, how results are displayed.

mod account;
mod copy;
pub mod digest;
mod error;
mod export;
pub mod inventory;
pub mod limits;
mod mirror;
mod names;
mod notice;
mod progress;
pub mod protocol;
mod report;
pub mod rights;
mod scripts;
mod server;
pub mod source;
mod stored_copies;
mod verify;
mod writer;

pub use account::Endpoint;
pub use copy::{BackupFolder, CopyOptions, OVER_QUOTA, ViewEnds, copy, read_view_ends};
pub use digest::{Sameness, StoredDigest};
pub use error::{DAILY_LIMIT, Error};
pub use export::export;
pub use mail_client::Login;
pub use mail_files::{ExportFormat, GlobalAcl, ReadOptions, write_maildir_acl};
pub use mirror::{Mirror, MirrorOutcome, PassKind, is_sudden_loss};
pub use names::{FolderMap, NamedFolder, name_folders};
pub use notice::{InactiveReason, InactiveScript};
pub use progress::Progress;
pub use report::{FolderReport, Report};
pub use rights::{Findings, MISSING_RIGHTS, read_rights, rights_outcome};
pub use scripts::{ACTIVE_SCRIPT, FetchedScripts, ImportedScripts, ScriptNames, ScriptStore, Scripts, import_scripts};
pub use server::{Credentials, Server, ServerSettings, TlsStream};
pub use verify::{AbsentMessage, Comparison, QUOTA_EXCESS, Verifier};
