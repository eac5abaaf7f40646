//! The part of `--restore-from`: reads the backup before the first change, and waits for the restored cluster.
//!
//! Invariant: what the backup lacked is stored with the cluster's keys, so a repeated command reports it too.

use admin_api::{GetDkim, ListAccounts};
use anyhow::{Context, ensure};
use mail_model::Address;
use serde::{Deserialize, Serialize};

use super::keys::{self, NewCluster};
use super::{Site, first_account};
use crate::admin_client::AdminClient;
use crate::command::backup::rebuild::RestoreSource;
use crate::command::{Global, note};

/// The file with the [`Record`], in the administrator's directory.
const RECORD_FILE: &str = "restored.json";

/// What the run that read the backup has found.
#[derive(Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) mail_groups: usize,
    /// What the backup lacks, one sentence each.
    pub(super) losses: Vec<String>,
}

/// The record of an earlier run, which has created the cluster.
pub(super) fn earlier_record() -> anyhow::Result<Record> {
    let text = keys::read_admin_file(RECORD_FILE)?.context(
        "these machines have a cluster that was not restored, and nothing was changed: to add the mail of a backup to it, use \
         holdfast backup restore --all-accounts",
    )?;
    serde_json::from_str(&text).with_context(|| format!("read {RECORD_FILE} in the administrator's directory"))
}

/// Reads the backup, gives `site` its number of groups, and prints what will be restored.
pub(super) fn prepare(
    global: &Global,
    source: &RestoreSource<'_>,
    site: &mut Site<'_>,
) -> anyhow::Result<(NewCluster, Record)> {
    let prepared = keys::plan_bundles(&site.config, |config, locations| {
        source.prepare(global, config, locations)
    })?;
    let record = Record {
        mail_groups: prepared.summary.mail_groups(),
        losses: prepared.summary.losses().collect(),
    };
    site.set_mail_groups(record.mail_groups)?;
    prepared.summary.show(global, &site.config, prepared.is_key_new)?;
    let cluster = NewCluster {
        planned: prepared.founding,
        is_key_new: prepared.is_key_new,
        admin_file: Some((RECORD_FILE, serde_json::to_string_pretty(&record)?)),
    };
    Ok((cluster, record))
}

/// Waits until the cluster is ready, and warns if it lacks the address that gets the alerts.
pub(super) async fn wait_for_cluster(client: &AdminClient, address: &Address) -> anyhow::Result<()> {
    let has_address = first_account::when_healthy(client, async || {
        // The DNS records, which come next, include the keys. They are new unless the recovery key was given.
        let dkim = client.call_any(&GetDkim {}).await?;
        ensure!(
            !dkim.keys.is_empty() || client.call_any(&ListAccounts { after: None }).await?.rows.is_empty(),
            "the cluster has not generated its DKIM keys: see holdfast dkim show"
        );
        first_account::has_address(client, &address.to_string()).await
    });
    if !has_address.await? {
        note(&format!(
            "warning: the backup has no address {address}, which gets the alerts: create it, or change [alerts] in the cluster file"
        ));
    }
    Ok(())
}
