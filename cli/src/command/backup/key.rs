//! `holdfast backup key`: derives the backup key of an archive from its label and the recovery key.

use std::path::PathBuf;

use anyhow::Context;
use backup_archive::destination::Address;
use clap::Args;
use serde_json::json;

use super::access::{ArchiveKey, LocationOptions, default_key_file, save_key};
use crate::command::{Global, block_on};

/// Write the backup key of an archive into a file; the recovery key is read from standard input
#[derive(Args)]
#[command(after_help = "\
The backup key decrypts all mail in the archive. Unlike the recovery key, it cannot issue certificates. No node is needed.

Examples:
  holdfast backup key /mnt/backup
  holdfast backup key backup@vault.example.org:mail --out backup.key < recovery-key")]
pub(in crate::command) struct Key {
    /// The location of the archive
    place: Address,
    /// Write to this file, without overwriting [default: backup.key beside the administrator's certificate]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    options: LocationOptions,
}

pub(super) fn run(global: &Global, key: &Key) -> anyhow::Result<()> {
    let file = match &key.out {
        Some(file) => file.clone(),
        None => default_key_file(&global.cluster().context("name a file for the key with --out")?),
    };
    let progress = global.progress();
    progress.set_message("reading the archive");
    let archive = block_on(&progress, key.options.open(&key.place))??;
    drop(progress);
    save_key(&file, &ArchiveKey::prompt()?.open(archive.label())?)?;
    let (file, id) = (file.display().to_string(), archive.label().key.to_string());
    global.report_done(
        &format!("{file} has the backup key {id}"),
        &json!({"file": file, "key": id}),
    )
}
