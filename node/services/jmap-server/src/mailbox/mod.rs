//! The Mailbox type (RFC 8621 2), and `Mailbox/get`.

mod name_conflicts;
mod query;
mod set;
mod settings;

use ::mailbox::emails::Catalog;
use jmap_wire::{Arguments, Object, into_object};
use mail_model::{MailboxObjectId, SpecialUse};
use mailstore::query::MailboxProperties;
use mailstore::record::DataKind;
use serde_json::{Value, json};

pub(crate) use self::query::{query, query_changes};
pub(crate) use self::set::set;
use crate::call::Call;
use crate::error::Result;
use crate::state;

pub(crate) const COUNTS: [&str; 4] = ["totalEmails", "unreadEmails", "totalThreads", "unreadThreads"];
const OTHER_PROPERTIES: [&str; 7] = [
    "id",
    "name",
    "parentId",
    "role",
    "sortOrder",
    "myRights",
    "isSubscribed",
];

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (get, catalog) = (call.get_arguments(arguments)?, call.catalog().await?);
    let all = catalog
        .mailboxes
        .keys()
        .map(|id| MailboxObjectId(call.user.account, *id));
    let response = get.respond(&[&COUNTS[..], &OTHER_PROPERTIES].concat(), all, |id| {
        Some(object(
            call,
            &catalog,
            catalog.mailboxes.get(&call.parse_mailbox_id(id)?)?,
        ))
    })?;
    Ok(response.into_json(&state::format(catalog.log.state(DataKind::Mailbox))))
}

fn is_inbox(mailbox: &MailboxProperties) -> bool {
    mailbox.parent.is_none() && mailbox.leaf == "INBOX"
}

fn role_name(special: SpecialUse) -> String {
    special.attribute().trim_start_matches('\\').to_ascii_lowercase()
}

fn object(call: &Call<'_>, catalog: &Catalog, mailbox: &MailboxProperties) -> Object {
    let (counts, is_inbox) = (catalog.counts(mailbox.id), is_inbox(mailbox));
    into_object(json!({
        "id": call.mailbox_id(mailbox.id),
        "name": if is_inbox { "Inbox" } else { &mailbox.leaf },
        "parentId": mailbox.parent.map(|id| call.mailbox_id(id)),
        "role": if is_inbox { Some("inbox".to_owned()) } else { mailbox.special_use.map(role_name) },
        "sortOrder": mailbox.sort_order,
        "totalEmails": counts.emails,
        "unreadEmails": counts.unread_emails,
        "totalThreads": counts.threads,
        "unreadThreads": counts.unread_threads,
        "myRights": rights(is_inbox, !mailbox.no_select, mailbox.is_restored),
        "isSubscribed": mailbox.is_subscribed,
    }))
}

fn rights(is_inbox: bool, holds_mail: bool, is_restored: bool) -> Value {
    json!({
        "mayReadItems": holds_mail,
        "mayAddItems": holds_mail && !is_restored,
        "mayRemoveItems": holds_mail,
        "maySetSeen": holds_mail,
        "maySetKeywords": holds_mail,
        "mayCreateChild": !is_restored,
        "mayRename": !is_inbox,
        "mayDelete": !is_inbox,
        "maySubmit": false,
    })
}
