//! Compares imported rows with the cluster. It reads the directory and the mail groups again, and does not rely on the replies of
//! the import.

use std::collections::BTreeSet;

use admin_api::{CheckImport, ImportRow, ListDomains};
use mail_model::Address;

use super::batches::{self, RowResult};
use super::table::Entry;
use super::{LineError, counted_note};
use crate::admin_client::AdminClient;
use crate::command::note;
use crate::progress::Progress;

/// Returns an error for each row that another import would change, or whose mailboxes are missing. Prints what it cannot compare.
pub(super) async fn differences(
    client: &AdminClient,
    progress: &Progress,
    entries: &[&Entry],
) -> anyhow::Result<Vec<LineError>> {
    let rows: Vec<&ImportRow> = entries.iter().map(|entry| &entry.row).collect();
    let results = batches::send(client, (progress, "comparing"), &rows, |rows| CheckImport { rows }).await?;
    let mut domain_aliases = BTreeSet::<String>::new();
    if rows.iter().any(|row| row.forwarding.is_some()) {
        let domains = client.fetch_all(ListDomains { after: None }).await?.into_iter();
        domain_aliases.extend(domains.filter(|row| row.alias_of.is_some()).map(|row| row.domain));
    }
    let (mut errors, mut mailbox_lines, mut forwarding_lines) = (Vec::new(), Vec::new(), Vec::new());
    for (entry, mut result) in entries.iter().zip(results) {
        let line = entry.line;
        // A node that tells of the mailboxes also compares every forwarding correctly.
        if let Ok(plan) = &mut result
            && !plan.is_new
            && plan.has_mailboxes.is_none()
        {
            mailbox_lines.push(line);
            if let Some(forwarding) = &entry.row.forwarding
                && is_stored_differently(&forwarding.targets, &domain_aliases)
            {
                plan.changes.retain(|name| name != "forwarding");
                forwarding_lines.push(line);
            }
        }
        errors.extend(difference(result).map(|error| LineError { line, error }));
    }
    let uncompared = [
        ("accounts whose mailboxes were not compared", mailbox_lines),
        ("forwardings that were not compared", forwarding_lines),
    ];
    for text in uncompared.iter().filter_map(counted_note) {
        let text = format!("{text}; a node runs an older release, or a mail group does not answer");
        progress.suspend(|| note(&text));
    }
    Ok(errors)
}

/// Whether a target is in a domain alias, or repeated. Nodes before 0.28.0 report such a forwarding as different even after its import.
fn is_stored_differently(targets: &[String], domain_aliases: &BTreeSet<String>) -> bool {
    let mut seen = BTreeSet::<String>::new();
    let mut addresses = targets.iter().filter_map(|text| Address::new(text).ok());
    addresses.any(|address| domain_aliases.contains(address.domain().as_str()) || !seen.insert(address.to_string()))
}

fn difference(result: RowResult) -> Option<String> {
    match result {
        Err(failure) => Some(format!(
            "the account cannot be compared after the import: {}",
            failure.error
        )),
        Ok(plan) if plan.is_new => Some("the account is missing after the import".to_owned()),
        Ok(plan) if plan.has_mailboxes == Some(false) => {
            Some("the account's mailboxes are missing after the import".to_owned())
        }
        Ok(plan) if plan.changes.is_empty() => None,
        Ok(plan) => Some(format!(
            "the account differs after the import: {}",
            plan.changes.join(", ")
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_domain_aliases_and_repeated_targets_are_stored_differently() {
        let domain_aliases = BTreeSet::from(["b.org".to_owned()]);
        for (targets, expected) in [
            (["Ann@a.org", "bob@a.org"], false),
            (["ann@a.org", "bob@B.org"], true),
            (["Ann@c.org", "ann@c.org"], true),
        ] {
            let targets = targets.map(str::to_owned);
            assert_eq!(is_stored_differently(&targets, &domain_aliases), expected);
        }
    }
}
