//! `holdfast account export`: writes all accounts as a table that `account import` reads.

use std::collections::{BTreeMap, HashMap};
use std::fs::File;
use std::io::{BufWriter, Write, stdout};
use std::path::PathBuf;
use std::process::ExitCode;

use admin_api::{AccountRow, ListOutboundSettings, ListOwnForwarding, OutboundSettingsRow};
use anyhow::Context;
use futures::{StreamExt, stream};
use user_files::sheet;

use crate::admin_client::{AdminClient, CallError};
use crate::command::{Changed, Global, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{FORWARDINGS_PER_CALL, USAGE_CALL_CONCURRENCY};
use crate::output;

const HEADINGS: [&str; 27] = [
    "address",
    "name",
    "given name",
    "surname",
    "uid",
    "uuid",
    "quota",
    "aliases",
    "forward to",
    "keep copy",
    "end date",
    "locked",
    "disabled",
    "last login (UTC)",
    "created (UTC)",
    "phone",
    "room",
    "department",
    "hidden",
    "own forward to",
    "script redirects to",
    "uid number",
    "gid number",
    "home directory",
    "login shell",
    "gecos",
    "ssh keys",
];

/// Write all accounts as a CSV or TSV file that account import reads; passwords and mail are not included
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast account export people.csv\n  holdfast account export --separator tab | cut -f1,2\n\n\
    Text that a spreadsheet program would take as a formula gets an apostrophe in front, which account import removes.\n\n\
    The column \"forward to\" is set by account forward. \"own forward to\" is set by the user on the account page, and \"script \
    redirects to\" by the Sieve scripts that run. The import ignores these two. If a group does not answer, they say \"unknown\" \
    for its accounts, and the exit status is 3."
)]
pub(in crate::command) struct Export {
    /// The file to write or replace [default: standard output]
    file: Option<PathBuf>,
    /// The separator; Excel expects semicolons where the decimal sign is a comma [default: tab for a .tsv file, else comma]
    #[arg(long, value_parser = ["comma", "semicolon", "tab"])]
    separator: Option<String>,
}

pub(super) fn run(global: &Global, client: &AdminClient, export: &Export) -> anyhow::Result<ExitCode> {
    let accounts = global.block_on(super::fetch_people(client))??;
    let outbound = global.block_on(client.call_any(&ListOutboundSettings {}))??;
    let outbound: HashMap<_, _> = outbound.iter().map(|settings| (&settings.address, settings)).collect();
    let (own_forwarding, status) = global.block_on(fetch_own_forwarding(client, &accounts))?;
    let rows = accounts.iter().map(|account| {
        let settings = account.addresses.first().and_then(|address| outbound.get(address));
        let own = own_forwarding.get(&account.account).cloned().unwrap_or_default();
        cells(account, settings.copied(), own).to_vec()
    });
    let rows = [HEADINGS.map(str::to_owned).to_vec()].into_iter().chain(rows);
    let extension = export.file.as_ref().and_then(|file| file.extension());
    let separator = match export.separator.as_deref() {
        Some("semicolon") => b';',
        Some("tab") => b'\t',
        None if extension.is_some_and(|extension| extension.eq_ignore_ascii_case("tsv")) => b'\t',
        _ => b',',
    };
    let Some(path) = export.file.as_ref().filter(|path| path.as_os_str() != "-") else {
        return sheet::write(stdout().lock(), separator, rows).map(|()| status);
    };
    let write_file = || {
        let mut file = BufWriter::new(File::create(path)?);
        // Excel reads a file as UTF-8 only if it has a byte-order mark.
        file.write_all("\u{feff}".as_bytes())?;
        sheet::write(file, separator, rows)
    };
    let what = path.display().to_string();
    write_file().with_context(|| format!("write {what}"))?;
    let text = format!("accounts written to {what}: {}", accounts.len());
    global.report_done(
        &text,
        &Changed {
            what: &what,
            done: "exported",
        },
    )?;
    Ok(status)
}

/// The two cells about the user's own forwarding, for each account that has any, and the exit status. Names the groups that do not answer.
async fn fetch_own_forwarding(client: &AdminClient, accounts: &[AccountRow]) -> (HashMap<u64, [String; 2]>, ExitCode) {
    let mut groups: BTreeMap<u32, Vec<u64>> = BTreeMap::new();
    for account in accounts {
        groups.entry(account.group).or_default().push(account.account);
    }
    let reads =
        stream::iter(&groups).map(|(group, ids)| async move { (group, ids, fetch_group(client, *group, ids).await) });
    let answers: Vec<_> = reads.buffered(USAGE_CALL_CONCURRENCY).collect().await;
    let (mut cells, mut status, mut has_older_nodes) = (HashMap::new(), ExitCode::SUCCESS, false);
    for (group, ids, answer) in answers {
        match answer {
            Ok(rows) => {
                cells.extend(rows);
                continue;
            }
            Err(error) if error.is_unknown_call() => has_older_nodes = true,
            Err(error) => {
                note(&format!(
                    "the own forwarding of the accounts in group {group} is unknown: {error}"
                ));
                status = NEEDS_ATTENTION.into();
            }
        }
        cells.extend(ids.iter().map(|id| (*id, ["unknown"; 2].map(str::to_owned))));
    }
    if has_older_nodes {
        note("the users' own forwarding is unknown, because the nodes run an older release");
    }
    (cells, status)
}

async fn fetch_group(client: &AdminClient, group: u32, ids: &[u64]) -> Result<Vec<(u64, [String; 2])>, CallError> {
    let mut cells = Vec::new();
    for accounts in ids.chunks(FORWARDINGS_PER_CALL).map(<[u64]>::to_vec) {
        for row in client.call_any(&ListOwnForwarding { group, accounts }).await? {
            cells.push((
                row.account,
                [row.forward_to.unwrap_or_default(), row.redirects.join(" ")],
            ));
        }
    }
    Ok(cells)
}

fn cells(
    account: &AccountRow,
    outbound: Option<&OutboundSettingsRow>,
    [own_forward_to, redirects]: [String; 2],
) -> [String; HEADINGS.len()] {
    let details = &account.details;
    let posix = details.posix.as_ref();
    let text = |value: &Option<String>| value.clone().unwrap_or_default();
    let flag = |is_set: bool| if is_set { "yes" } else { "no" }.to_owned();
    let forwarding = outbound.filter(|settings| !settings.forwarded_to.is_empty());
    [
        account.addresses.first().cloned().unwrap_or_default(),
        text(&details.name),
        text(&details.given_name),
        text(&details.surname),
        text(&details.uid),
        text(&details.uuid),
        exact_quota(account.quota_bytes),
        account.addresses.get(1..).unwrap_or_default().join(" "),
        forwarding
            .map(|settings| settings.forwarded_to.join(" "))
            .unwrap_or_default(),
        forwarding.map(|settings| flag(settings.keeps_copy)).unwrap_or_default(),
        text(&details.end_date),
        flag(details.is_locked),
        flag(account.state == "disabled"),
        details.last_login_ms.map(output::time).unwrap_or_default(),
        output::time(account.created_ms),
        text(&details.phone),
        text(&details.room),
        text(&details.department),
        flag(details.is_hidden),
        own_forward_to,
        redirects,
        posix.map(|posix| posix.uid_number.to_string()).unwrap_or_default(),
        posix.map(|posix| posix.gid_number.to_string()).unwrap_or_default(),
        posix.map(|posix| posix.home.clone()).unwrap_or_default(),
        posix.map(|posix| posix.shell.clone()).unwrap_or_default(),
        posix.map(|posix| posix.gecos.clone()).unwrap_or_default(),
        details.ssh_keys.join("\n"),
    ]
}

/// Uses the largest unit that loses nothing.
fn exact_quota(quota_bytes: Option<u64>) -> String {
    let Some(bytes @ 1..) = quota_bytes else {
        return super::format_quota(quota_bytes);
    };
    let power = (bytes.trailing_zeros() / 10).min(4);
    format!("{}{}", bytes >> (10 * power), ["B", "K", "M", "G", "T"][power as usize])
}

#[cfg(test)]
mod tests {
    use super::super::columns::Column;
    use super::*;

    #[test]
    fn import_knows_every_heading() {
        assert_eq!(
            HEADINGS.iter().find(|heading| Column::from_heading(heading).is_none()),
            None
        );
    }

    #[test]
    fn quotas_are_exact() {
        let quotas = [None, Some(0), Some(5 << 30), Some(3 << 29), Some(1_000)];
        assert_eq!(quotas.map(exact_quota), ["default", "none", "5G", "1536M", "1000B"]);
    }
}
