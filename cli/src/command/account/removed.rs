//! Removed accounts that still have mail: `holdfast account list --removed`, `restore` and `erase`.

use admin_api::{AccountCreated, EraseAccount, ListRemoved, Password, RemovedRow, RestoreAccount};
use anyhow::{bail, ensure};

use super::{CreatedAccount, PasswordSource};
use crate::admin_client::AdminClient;
use crate::command::{Changed, Global, backup};
use crate::output::{self, Cell, Rows, Tone};
use crate::prompt;

/// The hint for an account that is unknown or ambiguous.
const LIST_REMOVED_HINT: &str = "holdfast account list --removed lists them";

pub(in crate::command) async fn fetch_all(client: &AdminClient) -> anyhow::Result<Vec<RemovedRow>> {
    let page = |last: Option<&RemovedRow>| ListRemoved {
        after: last.map(|row| row.account),
    };
    Ok(client.call_pages(page).await?)
}

pub(super) fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let all = global.block_on(fetch_all(client))??;
    if global.json {
        return output::json(&all);
    }
    output::rows(&Rows {
        kind: None,
        header: &[
            "ADDRESS",
            "REMOVED (UTC)",
            "KEPT UNTIL (UTC)",
            "ACCOUNT",
            "MORE ADDRESSES",
        ],
        rows: &all.iter().map(row).collect::<Vec<_>>(),
        empty_text: "no removed account has mail that is still kept",
    })?;
    Ok(())
}

fn row(removed: &RemovedRow) -> Vec<Cell> {
    let mut addresses = removed.addresses.iter();
    let kept_until = removed.kept_until_ms.map(output::time);
    vec![
        addresses.next().cloned().unwrap_or_default().into(),
        output::time(removed.removed_ms).into(),
        kept_until.map_or_else(|| Tone::Warning.cell("being erased"), Cell::from),
        removed.account.to_string().into(),
        addresses.cloned().collect::<Vec<_>>().join(" ").into(),
    ]
}

pub(super) fn restore(
    global: &Global,
    client: &AdminClient,
    account: &str,
    password: &PasswordSource,
) -> anyhow::Result<()> {
    // Look up the account before prompting for the password.
    let removed = find_removed(global.block_on(fetch_all(client))??, account)?;
    let call = RestoreAccount {
        account: removed.account,
        password: match removed.is_list {
            true => Password(String::new()),
            false => password.read(client.config(), account)?,
        },
    };
    let made: AccountCreated = global.block_on(client.call_any(&call))??;
    let what = display_name(&removed);
    let text = match removed.is_list {
        true => format!("the mailing list {what} is restored, with its members and its archive"),
        false => format!("{what} is restored, with its mail and the new password"),
    };
    let changed = Changed { what, done: "restored" };
    global.report_done(&text, &CreatedAccount { changed, made })
}

pub(super) fn erase(global: &Global, client: &AdminClient, account: &str, is_confirmed: bool) -> anyhow::Result<()> {
    let removed = find_removed(global.block_on(fetch_all(client))??, account)?;
    if !is_confirmed {
        let (name, time) = (display_name(&removed), output::time(removed.removed_ms));
        let question = format!("Erase all mail of {name}, removed {time} UTC? This cannot be undone.");
        ensure!(prompt::is_confirmed(&question)?, "nothing was erased");
    }
    let call = EraseAccount {
        account: removed.account,
    };
    global.block_on(client.call_any(&call))??;
    backup::warn_backup_retains_mail(global, client);
    let what = display_name(&removed);
    let text = format!(
        "the mail of {what} is being erased, with the deleted mail that was kept for undelete; \
        holdfast account list --removed shows it until that is finished\n\
        its bytes stay in the files of the shelves for a month or more; to remove them now: holdfast shelf purge"
    );
    global.report_done(&text, &Changed { what, done: "erased" })
}

fn display_name(removed: &RemovedRow) -> &str {
    removed.addresses.first().map_or("the account", String::as_str)
}

/// The removed account that has this number, or had this address.
fn find_removed(removed_accounts: Vec<RemovedRow>, account: &str) -> anyhow::Result<RemovedRow> {
    let is_match = |removed: &RemovedRow| {
        let mut addresses = removed.addresses.iter();
        removed.account.to_string() == account || addresses.any(|address| address.eq_ignore_ascii_case(account))
    };
    let retained = removed_accounts
        .into_iter()
        .filter(|removed| removed.kept_until_ms.is_some());
    let mut matches: Vec<RemovedRow> = retained.filter(is_match).collect();
    match (matches.pop(), matches.len()) {
        (Some(only_match), 0) => Ok(only_match),
        (Some(_), other_count) => bail!(
            "{} removed accounts had the address {account}; name one by its number: {LIST_REMOVED_HINT}",
            other_count + 1
        ),
        (None, _) => bail!("there is no removed account {account} whose mail is kept; {LIST_REMOVED_HINT}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ambiguous_removed_address_requires_the_account_number() {
        let removed = |account, address: &str, kept_until_ms| RemovedRow {
            account,
            addresses: vec![address.to_owned()],
            removed_ms: 1,
            kept_until_ms,
            is_list: false,
        };
        let all = || {
            vec![
                removed(7, "ann@a.org", Some(2)),
                removed(8, "bob@a.org", None),
                removed(9, "ann@a.org", Some(3)),
                removed(10, "bob@a.org", Some(3)),
            ]
        };
        let found = |account: &str| find_removed(all(), account).map(|removed| removed.account);
        assert_eq!(found("7").unwrap(), 7);
        assert_eq!(found("Bob@a.org").unwrap(), 10, "the other one cannot be had any more");
        assert!(
            found("ann@a.org")
                .unwrap_err()
                .to_string()
                .starts_with("2 removed accounts")
        );
        assert!(found("8").is_err() && found("eve@a.org").is_err());
    }
}
