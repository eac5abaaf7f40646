//! `holdfast account`: accounts and their passwords.

mod address;
mod app_password;
mod outward;
mod password;
pub(super) mod removed;
mod send_as;
mod usage;

use std::process::ExitCode;

use clap::Subcommand;
use cluster_config::admin::{
    AccountMade, AccountRow, AddAccount, Call, FindAccount, ListAccounts, ListWithoutScram, RemoveAccount,
    SetAccountEnabled, SetPassword, SetQuota,
};
use serde::Serialize;

use self::password::PasswordFrom;
use super::size::{self, QuotaSize, Size};
use super::{Changed, Global, domain, note};
use crate::admin_client::AdminClient;
use crate::output::{self, Cell, Rows, Tone};

/// Add, list, show, disable, enable and remove accounts; set addresses, passwords, quotas and forwarding
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast account add ann@example.org\n  holdfast account list\n  \
    printf '%s\\n' \"$PASSWORD\" | holdfast account passwd ann@example.org --password-stdin"
)]
pub(super) enum Account {
    /// Make an account, with INBOX, Drafts, Sent, Junk, Trash and Archive
    #[command(after_help = "Example:\n  holdfast account add ann@example.org --quota 5G")]
    Add {
        /// Its address
        address: String,
        /// How much it may hold, as in 500M or 5G; none for no limit [default: what holdfast policy show says]
        #[arg(long, value_name = "SIZE")]
        quota: Option<Size>,
        #[command(flatten)]
        password: PasswordFrom,
    },
    /// List all accounts
    #[command(
        after_help = "Examples:\n  holdfast account list --json\n  holdfast account list --by-size | head\n  \
        holdfast account list --removed"
    )]
    List {
        /// List removed accounts instead, with their numbers, as long as they have mail
        #[arg(long)]
        removed: bool,
        /// Show how much each account holds, the largest first; ends with status 3 if some groups do not answer
        #[arg(long, conflicts_with = "removed")]
        by_size: bool,
        /// List only accounts without keys for SCRAM, which is not offered while one of them is active; each gets keys at its
        /// next log-in with its password
        #[arg(long, conflicts_with_all = ["removed", "by_size"])]
        without_scram: bool,
    },
    /// Show one account: its addresses, its quota, and how much it holds
    #[command(after_help = "Example:\n  holdfast account show ann@example.org\n\n\
        Sizes are what the quota counts: each message in full, even if others share its bytes on the disk.\n\
        It ends with status 3 if the account's group does not answer. See also mailbox list and session list.")]
    Show {
        /// An address of it
        address: String,
    },
    /// Keep an account from logging in and getting mail; what it has stays
    #[command(after_help = "Example:\n  holdfast account disable ann@example.org")]
    Disable {
        /// An address of it
        address: String,
    },
    /// Let a disabled account log in and get mail again
    #[command(after_help = "Example:\n  holdfast account enable ann@example.org")]
    Enable {
        /// An address of it
        address: String,
    },
    /// Remove an account; restore brings it back with its mail, as long as that is kept
    #[command(after_help = "Example:\n  holdfast account remove ann@example.org\n\n\
        Its addresses are free at once. Its mail is kept for removed_mail_days of the cluster file.")]
    Remove {
        /// An address of it
        address: String,
    },
    /// Bring back a removed account with its mail, and give it a new password
    #[command(after_help = "Example:\n  holdfast account restore ann@example.org")]
    Restore {
        /// An address that it had, or its number, which account list --removed shows
        account: String,
        #[command(flatten)]
        password: PasswordFrom,
    },
    /// Erase the mail of a removed account at once; nothing brings it back
    #[command(after_help = "Example:\n  holdfast account erase ann@example.org\n\n\
        An account that is in use has to be removed first. The deleted mail that was kept for undelete goes, too.")]
    Erase {
        /// An address that it had, or its number, which account list --removed shows
        account: String,
        /// Do not ask; without a terminal nothing is asked anyway
        #[arg(long)]
        yes: bool,
    },
    #[command(subcommand)]
    Address(address::Address),
    #[command(subcommand)]
    SendAs(send_as::SendAs),
    #[command(subcommand)]
    AppPassword(app_password::AppPassword),
    Forward(outward::Forward),
    Allowance(outward::Allow),
    /// Set the password of an account; that ends its sessions and revokes its app passwords
    #[command(after_help = "Example:\n  holdfast account passwd ann@example.org")]
    Passwd {
        /// An address of it
        address: String,
        #[command(flatten)]
        password: PasswordFrom,
    },
    /// Set how much an account may hold
    #[command(after_help = "Example:\n  holdfast account quota ann@example.org 5G")]
    Quota {
        /// An address of it
        address: String,
        /// As in 500M or 5G; none for no limit, default for what holdfast policy show says
        size: QuotaSize,
    },
}

pub(super) fn run(global: &Global, account: &Account) -> anyhow::Result<ExitCode> {
    let config = global.cluster()?;
    let removed_mail_days = config.limits.removed_mail_days;
    let client = AdminClient::new(config)?;
    let done = match account {
        Account::Add {
            address,
            quota,
            password,
        } => add(global, &client, address, *quota, password),
        Account::Show { address } => return usage::show(global, &client, address),
        Account::List { by_size: true, .. } => return usage::list(global, &client),
        Account::List {
            without_scram: true, ..
        } => list_without_scram(global, &client),
        Account::List { removed: false, .. } => list(global, &client),
        Account::List { removed: true, .. } => removed::list(global, &client),
        Account::Disable { address } => set_enabled(global, &client, address, false),
        Account::Enable { address } => set_enabled(global, &client, address, true),
        Account::Remove { address } => {
            let call = RemoveAccount {
                address: address.clone(),
            };
            ask(global, &client, &call)?;
            let text = format!("is removed; holdfast account restore brings it back for {removed_mail_days} days");
            changed(global, address, "removed", &text)
        }
        Account::Restore { account, password } => removed::restore(global, &client, account, password),
        Account::Erase { account, yes } => removed::erase(global, &client, account, *yes),
        Account::Address(change) => address::run(global, &client, change),
        Account::SendAs(command) => send_as::run(global, &client, command),
        Account::AppPassword(command) => app_password::run(global, &client, command),
        Account::Forward(command) => outward::forward(global, &client, command),
        Account::Allowance(command) => outward::allow(global, &client, command),
        Account::Passwd { address, password } => {
            let call = SetPassword {
                address: address.clone(),
                password: password.read(client.config(), address)?,
            };
            ask(global, &client, &call)?;
            changed(global, address, "password set", "has a new password")
        }
        Account::Quota { address, size } => {
            size::explain(size.0);
            let call = SetQuota {
                address: address.clone(),
                quota_bytes: size.0.map(Size::bytes),
            };
            ask(global, &client, &call)?;
            changed(
                global,
                address,
                "quota set",
                &format!("has quota {}", shown_quota(call.quota_bytes)),
            )
        }
    };
    done.map(|()| ExitCode::SUCCESS)
}

/// The account that has an address.
pub(super) fn find(global: &Global, client: &AdminClient, address: &str) -> anyhow::Result<AccountRow> {
    let address = address.to_owned();
    ask(global, client, &FindAccount { address })
}

/// Asks about an account that should be there.
pub(super) fn ask<C: Call>(global: &Global, client: &AdminClient, call: &C) -> anyhow::Result<C::Reply> {
    let answer = global.block_on(client.anywhere(call))?;
    answer.map_err(|error| error.advised("holdfast account list shows all accounts").into())
}

fn changed(global: &Global, address: &str, done: &str, text: &str) -> anyhow::Result<()> {
    global.done(&format!("{address} {text}"), &Changed { what: address, done })
}

#[derive(Serialize)]
struct Made<'a> {
    #[serde(flatten)]
    changed: Changed<'a>,
    #[serde(flatten)]
    made: AccountMade,
}

fn add(
    global: &Global,
    client: &AdminClient,
    address: &str,
    quota: Option<Size>,
    password: &PasswordFrom,
) -> anyhow::Result<()> {
    // Before anybody types a password twice for an address that cannot be.
    global.block_on(domain::expect(client, address))??;
    size::explain(quota);
    let call = AddAccount {
        address: address.to_owned(),
        password: password.read(client.config(), address)?,
        quota_bytes: quota.map(Size::bytes),
    };
    let made = global.block_on(client.anywhere(&call))??;
    let text = format!("{address} is account {} in group {}", made.account, made.group);
    let (what, done) = (address, "added");
    let changed = Changed { what, done };
    global.done(&text, &Made { changed, made })
}

fn set_enabled(global: &Global, client: &AdminClient, address: &str, enabled: bool) -> anyhow::Result<()> {
    let call = SetAccountEnabled {
        address: address.to_owned(),
        enabled,
    };
    ask(global, client, &call)?;
    let state = if enabled { "enabled" } else { "disabled" };
    changed(global, address, state, &format!("is {state}"))
}

/// All accounts, however many, by domain and address.
pub(crate) async fn all(client: &AdminClient) -> anyhow::Result<Vec<AccountRow>> {
    let mut all = Vec::new();
    let mut after = None;
    loop {
        let page = client.anywhere(&ListAccounts { after }).await?;
        all.extend(page.rows);
        match all.last() {
            Some(last) if page.more => after = Some(last.account),
            _ => break,
        }
    }
    all.sort_by(|one, other| name_of(one).cmp(&name_of(other)));
    Ok(all)
}

/// Domain and local part of its first address.
fn name_of(account: &AccountRow) -> Option<(&str, &str)> {
    let (local, domain) = account.addresses.first()?.rsplit_once('@')?;
    Some((domain, local))
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let all = global.block_on(all(client))??;
    show(
        global,
        &all,
        "there is no account yet: holdfast account add ADDRESS makes one",
    )
}

fn list_without_scram(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let (mut all, mut after) = (Vec::new(), None);
    loop {
        let page = global.block_on(client.anywhere(&ListWithoutScram { after }))??;
        all.extend(page.rows);
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    all.sort_by(|one, other| name_of(one).cmp(&name_of(other)));
    show(global, &all, "every account has keys for SCRAM")
}

fn show(global: &Global, all: &[AccountRow], none: &str) -> anyhow::Result<()> {
    if global.json {
        return output::json(&all);
    }
    for address in all.iter().flat_map(|account| &account.addresses) {
        // Earlier releases took such addresses. In the table some of them look right.
        if !address.is_ascii() {
            let typed = address.as_bytes().escape_ascii();
            note(&format!(
                "only senders with SMTPUTF8 can write to $'{typed}', as bash spells it: holdfast account address replaces it"
            ));
        }
    }
    output::rows(&Rows {
        kind: None,
        header: &["ADDRESS", "STATE", "QUOTA", "ACCOUNT", "GROUP", "MORE ADDRESSES"],
        rows: &all.iter().map(row).collect::<Vec<_>>(),
        none,
    })?;
    Ok(())
}

fn row(account: &AccountRow) -> Vec<Cell> {
    let mut addresses = account.addresses.iter();
    let tone = match account.state.as_str() {
        "active" => Tone::Good,
        _ => Tone::Warning,
    };
    vec![
        addresses.next().cloned().unwrap_or_default().into(),
        tone.cell(&account.state),
        shown_quota(account.quota_bytes).into(),
        account.account.to_string().into(),
        account.group.to_string().into(),
        addresses.cloned().collect::<Vec<_>>().join(" ").into(),
    ]
}

fn shown_quota(quota: Option<u64>) -> String {
    match quota {
        None => "default".to_owned(),
        Some(0) => "none".to_owned(),
        Some(bytes) => output::bytes(bytes),
    }
}
