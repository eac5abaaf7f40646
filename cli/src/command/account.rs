//! `holdfast account`: accounts and their passwords.

mod address;
mod app_password;
mod bulk;
mod columns;
mod export;
mod group_move;
mod identity;
pub(super) mod import;
mod items;
mod leave;
mod openid;
mod outbound;
mod pages;
mod passkey;
mod passwd;
pub(super) mod password;
mod referral;
pub(super) mod removed;
mod rename;
mod report;
mod second_factor;
mod secure;
mod send_as;
mod settings;
mod ssh_key;
mod steps;
mod trust;
mod usage;
mod vacation;

use std::collections::BTreeSet;
use std::process::ExitCode;

use admin_api::{
    AccountCreated, AccountRow, AddAccount, Call, FindAccount, ListAccounts, ListWithoutScram, SetAccountEnabled,
    SetQuota,
};
use anyhow::Context;
use clap::Subcommand;
use serde::Serialize;

use self::bulk::{Selection, Wording};
use self::password::PasswordSource;
use self::settings::SettingsArgs;
use super::size::{self, QuotaSize, Size};
use super::{Changed, Global, domain, note, note_warnings};
use crate::admin_client::AdminClient;
use crate::output::{self, Cell, Rows, Tone};

const LIST_ADVICE: &str = "holdfast account list shows all accounts";
const NO_ACCOUNTS: &str = "there is no account yet: holdfast account add ADDRESS creates one";

/// Add, import, list, lock, move and remove accounts; set names, addresses, passwords, quotas and forwarding
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast account add ann@example.org\n  holdfast account list\n  \
    printf '%s\\n' \"$PASSWORD\" | holdfast account passwd ann@example.org --password-stdin"
)]
pub(super) enum Account {
    /// Create an account, with INBOX, Drafts, Sent, Junk, Trash and Archive
    #[command(after_help = "Example:\n  holdfast account add ann@example.org --quota 5G")]
    Add {
        /// The address of the account
        address: String,
        /// The account's quota, such as 500M or 5G; none for no limit [default: see holdfast policy show]
        #[arg(long, value_name = "SIZE")]
        quota: Option<Size>,
        #[command(flatten)]
        password: PasswordSource,
        #[command(flatten)]
        settings: SettingsArgs,
    },
    Import(import::Import),
    Export(export::Export),
    /// List all accounts
    #[command(
        after_help = "Examples:\n  holdfast account list --json\n  holdfast account list --by-size | head\n  \
        holdfast account list --removed"
    )]
    List {
        /// List the removed accounts that still have mail instead, with their numbers
        #[arg(long)]
        removed: bool,
        /// Show the size of each account, largest first; exits with status 3 if some groups do not answer
        #[arg(long, conflicts_with = "removed")]
        by_size: bool,
        /// List only accounts without SCRAM keys. SCRAM is not offered while any such account is active; each account gets keys
        /// at its next password login
        #[arg(long, conflicts_with_all = ["removed", "by_size"])]
        without_scram: bool,
        /// Show the last login, end date and name of each account, the longest unused first
        #[arg(long, conflicts_with_all = ["removed", "by_size", "without_scram"])]
        by_last_login: bool,
    },
    /// Show the owner, quota, size and last login of an account, and everything that belongs to it
    #[command(after_help = "Example:\n  holdfast account show ann@example.org\n\n\
        The items are its addresses, aliases, teams, roles in mailing lists, rights to send, forwardings, scripts, vacation \
        reply, identities, waiting mail, credentials and sessions.\n\
        Sizes are what the quota counts: each message in full, even if others share its bytes on the disk.\n\
        It exits with status 3 if a group does not answer, and names what is missing. See also mailbox list and session list.")]
    Show {
        /// An address of the account
        address: String,
    },
    /// Set the owner's name, the uid, the POSIX attributes or the end date of an account, or demand a new password
    #[command(
        after_help = "Example:\n  holdfast account set ann@example.org --name 'Ann Smith' --end-date 2027-03-31",
        mut_group("settings", |group| group.required(true))
    )]
    Set {
        #[command(flatten)]
        selection: Selection,
        #[command(flatten)]
        settings: SettingsArgs,
    },
    Rename(rename::Rename),
    Secure(secure::Secure),
    Leave(leave::Leave),
    Report(report::Report),
    /// Block logins and end the sessions of an account; mail still arrives, and is still forwarded
    #[command(
        after_help = "Examples:\n  holdfast account lock ann@example.org\n  holdfast account lock @graduates.txt"
    )]
    Lock(Selection),
    /// Allow logins for a locked account again
    #[command(after_help = "Example:\n  holdfast account unlock ann@example.org")]
    Unlock(Selection),
    /// Block logins and delivery for an account; its mail is kept
    #[command(after_help = "Example:\n  holdfast account disable ann@example.org")]
    Disable {
        /// An address of the account
        address: String,
    },
    /// Allow logins and delivery for a disabled account again
    #[command(after_help = "Example:\n  holdfast account enable ann@example.org")]
    Enable {
        /// An address of the account
        address: String,
    },
    /// Remove an account; restore can bring it back while its mail is retained
    #[command(after_help = "Examples:\n  holdfast account remove ann@example.org --dry-run\n  \
        holdfast account remove ann@example.org\n\n\
        Its addresses are free at once, and its roles and rights end. Its mail is kept for removed_mail_days of the cluster file.\n\
        While aliases, forwardings or a catch-all lead to the account, the command is refused and names them all.\n\
        Exits with status 3 if it is removed, but some further steps have failed.")]
    Remove {
        /// An address of the account
        address: String,
        /// Show the steps, and change nothing; exits with status 1 if the removal would be refused
        #[arg(long)]
        dry_run: bool,
    },
    /// Restore a removed account with its mail, and set a new password; a mailing list needs none
    #[command(after_help = "Example:\n  holdfast account restore ann@example.org")]
    Restore {
        /// A former address of the account, or its number from account list --removed
        account: String,
        #[command(flatten)]
        password: PasswordSource,
    },
    /// Permanently erase the mail of a removed account now
    #[command(after_help = "Example:\n  holdfast account erase ann@example.org\n\n\
        An account that is in use has to be removed first. Deleted mail retained for undelete is erased, too. \
        Afterwards, holdfast shelf purge removes the account's bytes from the disks.\n\
        Exits with status 3 if some steps have failed; the cluster then retries them.")]
    Erase {
        /// A former address of the account, or its number from account list --removed
        account: String,
        /// Do not ask for confirmation; implied without a terminal
        #[arg(long)]
        yes: bool,
    },
    #[command(subcommand)]
    Address(address::Address),
    #[command(subcommand)]
    SendAs(send_as::SendAs),
    #[command(subcommand)]
    AppPassword(app_password::AppPassword),
    #[command(subcommand)]
    SshKey(ssh_key::SshKey),
    #[command(subcommand)]
    SecondFactor(second_factor::SecondFactor),
    #[command(subcommand)]
    Passkey(passkey::Passkey),
    #[command(subcommand)]
    Openid(openid::Openid),
    #[command(subcommand)]
    Identity(identity::Identity),
    Forward(outbound::Forward),
    Vacation(vacation::Vacation),
    Move(group_move::Move),
    #[command(alias = "moved")]
    Referral(referral::Referral),
    Allowance(outbound::AllowanceArgs),
    Trust(trust::Trust),
    /// Set the password of an account, end its sessions and revoke its app passwords
    #[command(after_help = "Example:\n  holdfast account passwd ann@example.org\n\n\
        It lists what stays, such as a second factor, forwarding, scripts and identities. If the password is set but that list is \
        incomplete, it exits with status 3. For a stolen password, use holdfast account secure instead.")]
    Passwd {
        /// An address of the account
        address: String,
        #[command(flatten)]
        password: PasswordSource,
        /// The password works only for choosing a new one on the account page
        #[arg(long)]
        must_change_password: bool,
    },
    /// Set the quota of an account
    #[command(
        after_help = "Examples:\n  holdfast account quota ann@example.org 5G\n  holdfast account quota '*@example.org' default"
    )]
    Quota {
        /// An address, a pattern such as '*@example.org', or @FILE for a list of addresses. Exits with status 3 if some of them fail
        accounts: String,
        /// Such as 500M or 5G; none for no limit, default for the value in holdfast policy show
        size: QuotaSize,
        /// Do not ask for confirmation of a pattern; implied without a terminal
        #[arg(long)]
        yes: bool,
    },
}

pub(super) fn run(global: &Global, account: &Account) -> anyhow::Result<ExitCode> {
    let client = global.strict_client()?;
    let result = match account {
        Account::Add {
            address,
            quota,
            password,
            settings,
        } => return add(global, &client, address, *quota, password, settings),
        Account::Import(command) => return import::run(global, &client, command),
        Account::Export(command) => return export::run(global, &client, command),
        Account::Set { selection, settings } => return settings::set(global, &client, selection, settings),
        Account::Lock(selection) => return settings::set_locked(global, &client, selection, true),
        Account::Unlock(selection) => return settings::set_locked(global, &client, selection, false),
        Account::Secure(command) => return secure::run(global, &client, command),
        Account::Leave(command) => return leave::run(global, &client, command),
        Account::Report(command) => return report::run(global, &client, command),
        Account::Move(command) => return group_move::run(global, &client, command),
        Account::Referral(command) => referral::run(global, &client, command),
        Account::List {
            by_last_login: true, ..
        } => settings::list_by_last_login(global, &client),
        Account::Show { address } => return usage::show(global, &client, address),
        Account::List { by_size: true, .. } => return usage::list(global, &client),
        Account::List {
            without_scram: true, ..
        } => list_without_scram(global, &client),
        Account::List { removed: false, .. } => list(global, &client),
        Account::List { removed: true, .. } => removed::list(global, &client),
        Account::Disable { address } => set_enabled(global, &client, address, false),
        Account::Enable { address } => set_enabled(global, &client, address, true),
        Account::Rename(command) => return rename::run(global, &client, command),
        Account::Remove { address, dry_run } => return removed::remove(global, &client, address, *dry_run),
        Account::Restore { account, password } => removed::restore(global, &client, account, password),
        Account::Erase { account, yes } => return removed::erase(global, &client, account, *yes),
        Account::Address(change) => address::run(global, &client, change),
        Account::SendAs(command) => send_as::run(global, &client, command),
        Account::AppPassword(command) => app_password::run(global, &client, command),
        Account::SshKey(command) => ssh_key::run(global, &client, command),
        Account::SecondFactor(command) => second_factor::run(global, &client, command),
        Account::Passkey(command) => passkey::run(global, &client, command),
        Account::Openid(command) => return openid::run(global, &client, command),
        Account::Identity(command) => identity::run(global, &client, command),
        Account::Forward(command) => return outbound::forward(global, &client, command),
        Account::Vacation(command) => vacation::run(global, &client, command),
        Account::Allowance(command) => outbound::set_allowance(global, &client, command),
        Account::Trust(command) => trust::run(global, &client, command),
        Account::Passwd {
            address,
            password,
            must_change_password,
        } => return passwd::run(global, &client, address, password, *must_change_password),
        Account::Quota { accounts, size, yes } => return set_quota(global, &client, accounts, *size, *yes),
    };
    result.map(|()| ExitCode::SUCCESS)
}

/// Looks up the account that has this address.
pub(super) fn find(global: &Global, client: &AdminClient, address: &str) -> anyhow::Result<AccountRow> {
    let address = address.to_owned();
    call_for_account(global, client, &FindAccount { address })
}

/// Makes a call about an account that is expected to exist.
pub(super) fn call_for_account<C: Call>(global: &Global, client: &AdminClient, call: &C) -> anyhow::Result<C::Reply> {
    let answer = global.block_on(client.call_any(call))?;
    answer.map_err(|error| {
        if error.to_string().contains("no account ") {
            error.with_advice(LIST_ADVICE).into()
        } else {
            error.into()
        }
    })
}

fn report_change(global: &Global, address: &str, done: &str, text: &str) -> anyhow::Result<()> {
    global.report_done(&format!("{address} {text}"), &Changed { what: address, done })
}

#[derive(Serialize)]
struct CreatedAccount<'a> {
    #[serde(flatten)]
    changed: Changed<'a>,
    #[serde(flatten)]
    made: AccountCreated,
}

fn add(
    global: &Global,
    client: &AdminClient,
    address: &str,
    quota: Option<Size>,
    password: &PasswordSource,
    settings: &SettingsArgs,
) -> anyhow::Result<ExitCode> {
    // Check the domain before prompting for the password.
    global.block_on(domain::check_new_address(client, address))??;
    size::warn_if_no_unit(quota);
    let call = AddAccount {
        address: address.to_owned(),
        password: password.read(client.config(), address)?,
        quota_bytes: quota.map(Size::bytes),
        old_login: None,
    };
    let created = global.block_on(client.call_any(&call))??;
    settings::change(global, client, address, settings.to_settings())
        .with_context(|| format!("{address} was added, but its other options need holdfast account set"))?;
    note_warnings(&created.warnings);
    let text = format!("{address} is account {} in group {}", created.account, created.group);
    let (what, done) = (address, "added");
    let changed = Changed { what, done };
    global.report_done(&text, &CreatedAccount { changed, made: created })?;
    Ok(match settings.to_settings().posix.uid_number {
        Some(_) => ExitCode::SUCCESS,
        None => super::posix::status_after_adding(global, client),
    })
}

fn set_quota(
    global: &Global,
    client: &AdminClient,
    accounts: &str,
    quota: QuotaSize,
    yes: bool,
) -> anyhow::Result<ExitCode> {
    size::warn_if_no_unit(quota.0);
    let quota_bytes = quota.0.map(Size::bytes);
    let text = format!("has quota {}", format_quota(quota_bytes));
    let wording = Wording {
        done: "quota set",
        text: &text,
        advice: Some(LIST_ADVICE),
    };
    let accounts = vec![accounts.to_owned()];
    let selection = Selection { accounts, yes };
    selection.change(global, client, &wording, |address| SetQuota { address, quota_bytes })
}

fn set_enabled(global: &Global, client: &AdminClient, address: &str, enabled: bool) -> anyhow::Result<()> {
    let call = SetAccountEnabled {
        address: address.to_owned(),
        enabled,
    };
    note_warnings(&call_for_account(global, client, &call)?.warnings);
    let state = if enabled { "enabled" } else { "disabled" };
    report_change(global, address, state, &format!("is {state}"))
}

/// Fetches the accounts of people, sorted by domain and address.
pub(crate) async fn fetch_people(client: &AdminClient) -> anyhow::Result<Vec<AccountRow>> {
    let mut accounts = fetch_accounts(client).await?;
    accounts.retain(|account| !account.details.is_list && !account.details.is_shared);
    Ok(accounts)
}

/// Fetches the accounts of people that have these numbers. It reads only the pages that have one of them.
pub(crate) async fn fetch_numbered(client: &AdminClient, numbers: &BTreeSet<u64>) -> anyhow::Result<Vec<AccountRow>> {
    let (mut accounts, mut next) = (Vec::new(), numbers.first().copied());
    while let Some(number) = next {
        let after = number.checked_sub(1);
        let page = client.call_any(&ListAccounts { after }).await?;
        let last = page.rows.last().filter(|_| page.more).map(|row| row.account);
        next = last.and_then(|last| numbers.range(last + 1..).next().copied());
        let is_wanted =
            |row: &AccountRow| numbers.contains(&row.account) && !row.details.is_list && !row.details.is_shared;
        accounts.extend(page.rows.into_iter().filter(is_wanted));
    }
    Ok(accounts)
}

/// Like [`fetch_people`], with shared accounts and the accounts that are mailing lists.
pub(crate) async fn fetch_accounts(client: &AdminClient) -> anyhow::Result<Vec<AccountRow>> {
    let fetch = |after: Option<u64>| async move { client.call_any(&ListAccounts { after }).await };
    let mut accounts = pages::fetch_in_parallel(fetch, |row: &AccountRow| row.account).await?;
    // Rows are large, and this moves each only once. NUL sorts before every character of a domain.
    accounts.sort_by_cached_key(|row: &AccountRow| sort_key(row).map(|(domain, local)| format!("{domain}\0{local}")));
    Ok(accounts)
}

/// Returns the domain and local part of the account's first address.
fn sort_key(account: &AccountRow) -> Option<(&str, &str)> {
    address_order(account.addresses.first()?)
}

/// Returns the domain and local part, by which addresses are sorted.
pub(super) fn address_order(address: &str) -> Option<(&str, &str)> {
    let (local, domain) = address.rsplit_once('@')?;
    Some((domain, local))
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let mut all = global.block_on(fetch_accounts(client))??;
    all.retain(|account| !account.details.is_list);
    print_accounts(global, &all, NO_ACCOUNTS)
}

fn list_without_scram(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let (mut accounts, mut after) = (Vec::new(), None);
    loop {
        let page = global.block_on(client.call_any(&ListWithoutScram { after }))??;
        accounts.extend(page.rows);
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    accounts.sort_by(|one, other| sort_key(one).cmp(&sort_key(other)));
    print_accounts(global, &accounts, "every account has keys for SCRAM")
}

fn print_accounts(global: &Global, accounts: &[AccountRow], empty_message: &str) -> anyhow::Result<()> {
    if global.json {
        return output::json(&accounts);
    }
    for address in accounts.iter().flat_map(|account| &account.addresses) {
        // Earlier releases accepted non-ASCII addresses. Some of those addresses look like ASCII in the table.
        if !address.is_ascii() {
            let escaped = address.as_bytes().escape_ascii();
            note(&format!(
                "only senders with SMTPUTF8 can write to $'{escaped}', as bash spells it: holdfast account address replaces it"
            ));
        }
    }
    output::rows(&Rows {
        kind: None,
        header: &["ADDRESS", "STATE", "QUOTA", "ACCOUNT", "GROUP", "MORE ADDRESSES"],
        rows: &accounts.iter().map(row).collect::<Vec<_>>(),
        empty_text: empty_message,
    })?;
    Ok(())
}

fn row(account: &AccountRow) -> Vec<Cell> {
    let mut addresses = account.addresses.iter();
    vec![
        addresses.next().cloned().unwrap_or_default().into(),
        state_cell(account),
        format_quota(account.quota_bytes).into(),
        account.account.to_string().into(),
        account.group.to_string().into(),
        addresses.cloned().collect::<Vec<_>>().join(" ").into(),
    ]
}

fn state_cell(account: &AccountRow) -> Cell {
    match account.state.as_str() {
        "active" if account.details.is_list => Tone::Good.cell("list"),
        "active" if account.details.is_shared => Tone::Good.cell("shared"),
        "active" if account.details.is_locked => Tone::Warning.cell("locked"),
        "active" if account.details.is_expired => Tone::Warning.cell("expired"),
        "active" if account.details.source_status.as_deref() == Some("blocked") => Tone::Warning.cell("blocked"),
        "active" if account.details.source_status.as_deref() == Some("suspended") => Tone::Warning.cell("suspended"),
        state @ "active" => Tone::Good.cell(state),
        state => Tone::Warning.cell(state),
    }
}

fn format_quota(quota: Option<u64>) -> String {
    match quota {
        None => "default".to_owned(),
        Some(0) => "none".to_owned(),
        Some(bytes) => output::bytes(bytes),
    }
}
