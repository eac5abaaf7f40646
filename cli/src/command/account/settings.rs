//! `holdfast account set`, `lock` and `list --by-last-login`: the owner of an account, and its login restrictions.

use std::process::ExitCode;

use admin_api::{AccountRow, AccountSettings, ChangeAccount, PosixFields, PosixNumber, UnlockAccount};
use anyhow::ensure;
use mail_model::Level;
use user_files::date;

use super::bulk::{Selection, Wording};
use super::{fetch_people, state_cell};
use crate::admin_client::AdminClient;
use crate::command::{Global, level, posix};
use crate::output::{self, Cell, Rows};

/// The options of `account add` and `account set`.
#[derive(clap::Args)]
#[group(id = "settings", multiple = true)]
pub(in crate::command) struct SettingsArgs {
    /// The owner's full name; an empty text clears it
    #[arg(long)]
    name: Option<String>,
    /// The owner's given name
    #[arg(long, value_name = "NAME")]
    given_name: Option<String>,
    /// The owner's surname
    #[arg(long, value_name = "NAME")]
    surname: Option<String>,
    /// The owner's unique user name [default: the local part of the address, once the account has a name]
    #[arg(long)]
    uid: Option<String>,
    /// The owner's telephone number, for address books
    #[arg(long, value_name = "NUMBER")]
    phone: Option<String>,
    /// The owner's room
    #[arg(long)]
    room: Option<String>,
    /// The owner's department
    #[arg(long, value_name = "NAME")]
    department: Option<String>,
    /// Leave the owner out of address books; logins at websites still work
    #[arg(long, conflicts_with = "unhide")]
    hide: bool,
    /// Show the owner in address books again
    #[arg(long)]
    unhide: bool,
    /// The owner's user id on Unix machines; auto for the next one of holdfast posix set --range; none takes all POSIX
    /// attributes away
    #[arg(long, value_name = "NUMBER", value_parser = posix::parse_number)]
    uid_number: Option<PosixNumber>,
    /// Accept a --uid-number that somebody else had before. The owner then gets any files that still have it
    #[arg(long, requires = "uid_number")]
    reuse_number: bool,
    /// The id of the owner's primary group; this and the next two have the defaults of holdfast posix show
    #[arg(long, value_name = "NUMBER")]
    gid_number: Option<u32>,
    /// The owner's home directory; a new uid does not change it
    #[arg(long, value_name = "PATH")]
    home: Option<String>,
    /// The owner's login shell
    #[arg(long, value_name = "PATH")]
    shell: Option<String>,
    /// The comment in the owner's line of passwd; without one, machines show the name
    #[arg(long, value_name = "TEXT")]
    gecos: Option<String>,
    /// The last day on which the account can log in, such as 2027-03-31, or none; mail still arrives afterwards
    #[arg(long, value_name = "DATE", value_parser = parse_end_date)]
    end_date: Option<String>,
    /// The password works only for choosing a new one on the account page; with =no it works again for mail clients
    #[arg(long, value_name = "yes|no", num_args = 0..=1, require_equals = true, default_missing_value = "yes",
        hide_possible_values = true, value_parser = clap::builder::BoolishValueParser::new())]
    must_change_password: Option<bool>,
}

fn parse_end_date(text: &str) -> Result<String, String> {
    if text.eq_ignore_ascii_case("none") {
        Ok(String::new())
    } else {
        date::parse(text, None)
            .map(|date| date.to_string())
            .map_err(|cause| format!("it {cause}"))
    }
}

impl SettingsArgs {
    pub(super) fn to_settings(&self) -> AccountSettings {
        AccountSettings {
            name: self.name.clone(),
            given_name: self.given_name.clone(),
            surname: self.surname.clone(),
            uid: self.uid.clone(),
            phone: self.phone.clone(),
            room: self.room.clone(),
            department: self.department.clone(),
            is_hidden: (self.hide || self.unhide).then_some(self.hide),
            end_date: self.end_date.clone(),
            must_change: self.must_change_password,
            posix: PosixFields {
                uid_number: posix::with_reuse(self.uid_number, self.reuse_number),
                gid_number: self.gid_number,
                home: self.home.clone(),
                shell: self.shell.clone(),
                gecos: self.gecos.clone(),
                ..PosixFields::default()
            },
            ..AccountSettings::default()
        }
    }
}

/// Makes no call if `settings` is empty, so that commands without these options work at every level.
pub(super) fn change(
    global: &Global,
    client: &AdminClient,
    address: &str,
    settings: AccountSettings,
) -> anyhow::Result<()> {
    ensure_level(global, client, &settings)?;
    if settings != AccountSettings::default() {
        let address = address.to_owned();
        global.block_on(client.call_any(&ChangeAccount { address, settings }))??;
    }
    Ok(())
}

fn ensure_level(global: &Global, client: &AdminClient, settings: &AccountSettings) -> anyhow::Result<()> {
    if !settings.posix.is_empty() {
        global.block_on(level::ensure_reached(client, Level::POSIX_ACCOUNTS))??;
    } else if *settings != settings.without_contact_details() {
        global.block_on(level::ensure_reached(client, Level::LDAP))??;
    }
    Ok(())
}

pub(super) fn set(
    global: &Global,
    client: &AdminClient,
    selection: &Selection,
    arguments: &SettingsArgs,
) -> anyhow::Result<ExitCode> {
    let names = [
        &arguments.name,
        &arguments.given_name,
        &arguments.surname,
        &arguments.uid,
    ];
    ensure!(
        names.iter().all(|name| name.is_none()) || selection.single(global, client).is_some(),
        "a name or uid belongs to one person: give one address, and put a name with spaces in quotes"
    );
    ensure!(
        !matches!(arguments.uid_number, Some(PosixNumber::Given(_))) || selection.single(global, client).is_some(),
        "a uid number belongs to one person: give one address, or --uid-number auto"
    );
    change_each(
        global,
        client,
        selection,
        ("set", "is changed"),
        &arguments.to_settings(),
    )
}

pub(super) fn set_locked(
    global: &Global,
    client: &AdminClient,
    selection: &Selection,
    is_locked: bool,
) -> anyhow::Result<ExitCode> {
    let settings = AccountSettings {
        is_locked: Some(is_locked),
        ..AccountSettings::default()
    };
    let result = if is_locked {
        ("locked", "is locked: nobody can log in, and mail still arrives")
    } else {
        ("unlocked", "is unlocked")
    };
    // The help desk may make only this call, which older nodes lack.
    if client.has_token() && !is_locked {
        let ((done, text), advice) = (result, None);
        return selection.change(global, client, &Wording { done, text, advice }, |address| {
            UnlockAccount { address }
        });
    }
    change_each(global, client, selection, result, &settings)
}

fn change_each(
    global: &Global,
    client: &AdminClient,
    selection: &Selection,
    (done, text): (&str, &str),
    settings: &AccountSettings,
) -> anyhow::Result<ExitCode> {
    ensure_level(global, client, settings)?;
    let wording = Wording {
        done,
        text,
        advice: None,
    };
    selection.change(global, client, &wording, |address| ChangeAccount {
        address,
        settings: settings.clone(),
    })
}

/// The rows that `account show` adds for the values that are set.
pub(super) fn fields(account: &AccountRow) -> Vec<(&'static str, Cell)> {
    let details = account.details.clone();
    let password = [
        (details.lacks_password, "none"),
        (details.must_change_password, "must be changed"),
    ];
    let posix = details.posix.as_ref();
    let text = |text: &String| Some(text.clone()).filter(|text| !text.is_empty());
    let fields = [
        ("name", details.name),
        ("given name", details.given_name),
        ("surname", details.surname),
        ("uid", details.uid),
        ("uuid", details.uuid),
        ("uid in the DN", details.first_uid),
        ("phone", details.phone),
        ("room", details.room),
        ("department", details.department),
        ("hidden", details.is_hidden.then(|| "yes".to_owned())),
        ("uid number", posix.map(|posix| posix.uid_number.to_string())),
        ("gid number", posix.map(|posix| posix.gid_number.to_string())),
        ("home", posix.and_then(|posix| text(&posix.home))),
        ("shell", posix.and_then(|posix| text(&posix.shell))),
        ("gecos", posix.and_then(|posix| text(&posix.gecos))),
        ("end date", details.end_date),
        (
            "password",
            password
                .iter()
                .find(|(applies, _)| *applies)
                .map(|(_, text)| (*text).to_owned()),
        ),
        ("second factor", details.has_second_factor.then(|| "yes".to_owned())),
        ("copied from", details.source_dn),
        ("state there", details.source_status),
        ("last login (UTC)", details.last_login_ms.map(output::time)),
    ];
    fields
        .into_iter()
        .filter_map(|(name, value)| Some((name, value?.into())))
        .collect()
}

pub(super) fn list_by_last_login(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let mut accounts = global.block_on(fetch_people(client))??;
    accounts.sort_by_key(|account| account.details.last_login_ms);
    if global.json {
        return output::json(&accounts);
    }
    let row = |account: &AccountRow| {
        let details = account.details.clone();
        vec![
            account.addresses.first().cloned().unwrap_or_default().into(),
            state_cell(account),
            details
                .last_login_ms
                .map_or_else(|| "none recorded".to_owned(), output::time)
                .into(),
            details.end_date.unwrap_or_default().into(),
            details.name.unwrap_or_default().into(),
        ]
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &["ADDRESS", "STATE", "LAST LOGIN (UTC)", "END DATE", "NAME"],
        rows: &accounts.iter().map(row).collect::<Vec<_>>(),
        empty_text: super::NO_ACCOUNTS,
    })?)
}
