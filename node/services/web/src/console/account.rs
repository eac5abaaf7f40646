//! One person or shared mailbox, whole.

use admin_api::{
    AccountItems, AccountRow, Call, FindAccount, GetAccountItems, GetOutboundSettings, GetShares, GetUsage,
    SetAccountEnabled, UnlockAccount, UsageRow,
};

use super::account_actions::{ADD_ADDRESS, DISABLE, EDIT, ENABLE, FORWARD, LOCK, QUOTA, REMOVE_ADDRESS, VACATION};
use super::account_events::{LEAVE, REMOVE, RENAME, SECURE};
use super::diagnosis::Case;
use super::refused_logins::RefusedLogins;
use super::view::{Cell, Note, Page, Part, Section, Tone, counted, sentence, url};
use super::visit::Visit;
use super::{Shown, audit, backup, calendars, placement, shared};
use crate::limits::CONSOLE_ROWS_MAX;
use crate::wording::capitalized;

/// The kinds of item that other sections show.
const SHOWN_ELSEWHERE: [&str; 5] = ["passkey", "login", "address", "given_share", "received_share"];

/// The title of a kind of item.
pub(super) fn kind_title(kind: &str) -> String {
    match kind {
        "session" => "Signed in",
        "push_subscription" => "Push notifications",
        "ssh_key" => "SSH key",
        "api_token" => "API token",
        "openid_subject" => "Organisation's sign-in",
        "queued_mail" => "Mail in the queue",
        "admin_forwarding" => "Forwarding",
        "own_forwarding" => "Own forwarding",
        "script" => "Filter",
        "vacation" => "Vacation reply",
        "spam_rule" => "Rule for senders",
        "identity" => "Sender identity",
        "send_as" => "Right to send",
        "list_role" => "Mailing list",
        other => return capitalized(&other.replace('_', " ")),
    }
    .to_owned()
}

pub(super) async fn show(mut visit: Visit) -> Shown {
    let account = visit
        .call(&FindAccount {
            address: visit.input.string("address"),
        })
        .await?;
    let address = account.addresses.first().cloned().unwrap_or_default();
    if account.details.is_list {
        return Ok(Page::redirect(url("/lists/show", &[("address", &address)])));
    }
    let has_support = visit.allows(&UnlockAccount::INFO);
    narrow_to(&mut visit, &address).await;
    let is_protected = has_support && !visit.allows(&UnlockAccount::INFO);
    let calls = (
        GetAccountItems {
            address: address.clone(),
        },
        GetUsage {
            group: account.group,
            accounts: vec![account.account],
        },
        GetOutboundSettings {
            address: address.clone(),
        },
        GetShares::of(&address),
    );
    let bookings = async {
        if !account.details.is_shared {
            return None;
        }
        calendars::bookings(&visit, &address).await
    };
    let refused = async {
        if account.details.is_shared {
            return RefusedLogins::default();
        }
        RefusedLogins::fetch(&visit, &address).await
    };
    let (items, usage, outbound, shares, bookings, refused, account_move) = tokio::join!(
        visit.call(&calls.0),
        visit.call(&calls.1),
        visit.call(&calls.2),
        visit.call(&calls.3),
        bookings,
        refused,
        placement::move_note(&visit, &address)
    );
    let (items, outbound, usage) = (
        items?,
        outbound?,
        usage.unwrap_or_default().pop().map(|(_, usage)| usage),
    );
    let case = Case {
        visit: &visit,
        address: &address,
        account: &account,
        items: &items.items,
        has_all_items: items.missing_kinds.is_empty(),
        usage: usage.as_ref(),
        outbound: outbound.as_ref(),
    };
    let (is_person, of_account) = (!account.details.is_shared, [("address", address.as_str())]);
    let (title, subtitle) = match (&account.details.name, is_person) {
        (Some(name), true) => (name.as_str(), address.clone()),
        (Some(name), false) => (name.as_str(), format!("Shared mailbox {address}")),
        (None, true) => (address.as_str(), String::new()),
        (None, false) => (address.as_str(), "Shared mailbox".to_owned()),
    };
    Ok(Page::new(title)
        .subtitle(&subtitle)
        .area(if is_person { "/accounts" } else { "/shared" })
        .buttons([
            visit.button(&RENAME, &of_account),
            visit.button(&LEAVE, &of_account).filter(|_| is_person),
            visit.button(&SECURE, &of_account).filter(|_| is_person),
            visit.button(&REMOVE, &of_account),
        ])
        .with(is_protected.then(protection))
        .with(is_person.then(|| case.login(&refused)))
        .with(Section {
            is_half: is_person,
            ..case.mail()
        })
        .with(details(&visit, &account, &address))
        .with(mailbox(&visit, &account, &address, usage.as_ref()).with_all(account_move))
        .with(addresses(&visit, &account, &address))
        .with(super::passkeys::section(&visit, &address, &items.items))
        .with(bookings)
        .with(shared::access(&visit, &address, shares))
        .with(belongings(&items).buttons([calendars::revoke_button(&visit, &address, &items)])))
}

/// Hides the buttons that the person may not use on this account, such as those of a help desk on an administrator.
pub(super) async fn narrow_to(visit: &mut Visit, address: &str) {
    let address = address.to_owned();
    visit
        .narrow(&UnlockAccount {
            address: address.clone(),
        })
        .await;
    visit.narrow(&SetAccountEnabled { address, enabled: true }).await;
}

/// Says why the usual buttons are missing.
fn protection() -> Section {
    let text = "It has a role with permissions that you lack, is outside the domains of your role, or belongs to a case. \
                Ask an administrator, unless it holds the copies of a case: nobody can change those.";
    Section::plain().with(Note::new(Tone::Plain, "You cannot change this account", text))
}

fn details(visit: &Visit, account: &AccountRow, address: &str) -> Section {
    let (details, of_account) = (&account.details, [("address", address)]);
    let facts = Part::facts(vec![
        ("Name", details.name.clone().into()),
        ("User name", details.uid.clone().into()),
        ("Department", details.department.clone().into()),
        ("Room", details.room.clone().into()),
        ("Phone", details.phone.clone().into()),
        ("Last day", details.end_date.clone().into()),
        ("Copied from", details.source_dn.clone().into()),
        (
            "Address books",
            if details.is_hidden { "not listed" } else { "" }.into(),
        ),
        ("Created", visit.time(account.created_ms).into()),
    ]);
    let switch = match account.state.as_str() {
        "disabled" => visit.button(&ENABLE, &of_account),
        _ => visit.button(&DISABLE, &of_account),
    };
    let text =
        "The next copy from your organisation's directory overwrites changes to the copied details. Change them there.";
    let copy_hint = details.source_dn.is_some().then(|| Part::hint(text));
    Section::new("Details")
        .half()
        .with(facts)
        .with_all(copy_hint)
        .with(Part::buttons([
            visit.button(&EDIT, &of_account),
            visit
                .button(&LOCK, &of_account)
                .filter(|_| !details.is_locked && !details.is_shared),
            switch,
            visit.link(&audit::LISTING, "Who changed it?", "/audit", &of_account),
        ]))
}

fn mailbox(visit: &Visit, account: &AccountRow, address: &str, usage: Option<&UsageRow>) -> Section {
    let of_account = [("address", address)];
    let space = usage.map_or_else(
        || Tone::Warning.cell("unknown"),
        |usage| Cell::space(usage.used_bytes, usage.limit_bytes),
    );
    let deleted = usage
        .and_then(|usage| usage.deleted_messages)
        .filter(|count| *count > 0);
    let facts = Part::facts(vec![
        ("Space", space),
        ("Messages", usage.map(|usage| usage.messages.to_string()).into()),
        (
            "Deleted",
            deleted
                .map(|count| format!("{} can be brought back", counted(count, "message")))
                .into(),
        ),
        ("Group", account.group.to_string().into()),
    ]);
    Section::new("Mailbox").half().with(facts).with(Part::buttons([
        visit.button(&QUOTA, &of_account),
        visit.button(&VACATION, &of_account),
        visit.button(&FORWARD, &of_account),
        visit.button(&backup::RESTORE, &of_account),
        visit.button(&placement::MOVE, &of_account),
    ]))
}

fn addresses(visit: &Visit, account: &AccountRow, address: &str) -> Section {
    let rows = account.addresses.iter().map(|other| {
        let remove = visit.button(&REMOVE_ADDRESS, &[("address", address), ("other", other)]);
        let is_primary = other == address;
        vec![
            Cell::from(other.as_str()).detail(if is_primary { "primary" } else { "" }),
            Cell::buttons([remove.filter(|_| !is_primary)]),
        ]
    });
    Section::new("Addresses")
        .buttons([visit.button(&ADD_ADDRESS, &[("address", address)])])
        .with(Part::table(&["Address", ""], rows, ""))
}

fn belongings(items: &AccountItems) -> Section {
    let shown = Vec::from_iter(
        items
            .items
            .iter()
            .filter(|item| !SHOWN_ELSEWHERE.contains(&item.kind.as_str())),
    );
    let rows = shown.iter().take(CONSOLE_ROWS_MAX).map(|item| {
        let name = match item.kind.as_str() {
            "alias" => Cell::address(&item.name, "/aliases/show"),
            "list_role" => Cell::address(&item.name, "/lists/show"),
            _ => item.name.as_str().into(),
        };
        vec![kind_title(&item.kind).into(), name, item.detail.as_str().into()]
    });
    let missing = items.missing_kinds.iter().map(|missing| {
        Note::new(
            Tone::Warning,
            &format!("Not shown: {}", kind_title(&missing.kind)),
            &sentence(&missing.error),
        )
    });
    let more = format!("There are {} in all. holdfast account show lists them.", shown.len());
    Section::new("Sessions, filters and memberships")
        .with_all(missing)
        .with(Part::table(&["Kind", "Name", "Details"], rows, "There are none."))
        .with_all((shown.len() > CONSOLE_ROWS_MAX).then(|| Part::hint(&more)))
}
