//! The Mailbox type (RFC 8621 2), and `Mailbox/get`.

mod name_conflicts;
mod query;
mod set;
mod settings;
mod sharing;

use std::sync::Arc;

use ::mailbox::emails::Catalog;
use jmap_wire::{Arguments, Object, into_object};
use mail_model::{MailboxId, MailboxObjectId, Rights, SpecialUse};
use mailstore::front::Freshness;
use mailstore::query::MailboxProperties;
use mailstore::record::DataKind;
use serde_json::{Value, json};

pub(crate) use self::query::{query, query_changes};
pub(crate) use self::set::set;
use crate::call::Call;
use crate::error::Result;
use crate::share_with::{AllGrants, MAILBOX_RIGHTS, SHARE_WITH, grants_of};
use crate::view::View;

/// The first mailbox of every account.
const INBOX: MailboxId = MailboxId(1);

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

/// The mailboxes of an account as the user sees them.
struct Mailboxes {
    catalog: Arc<Catalog>,
    view: View,
    /// `None` if the user cannot share yet, and so the type lacks the properties for it.
    grants: Option<AllGrants>,
}

impl Mailboxes {
    /// Unless `with_grants`, no mailbox seems shared.
    async fn read(call: &Call<'_>, with_grants: bool) -> Result<Self> {
        // The state depends on the view and on the catalog, and must not be newer than the grants.
        let view = View::read(&call.account, Freshness::Latest).await?;
        let catalog = call.catalog().await?;
        let grants = match call.jmap.has_sharing(call.user) {
            true if with_grants => Some(call.all_grants().await?),
            has_sharing => has_sharing.then(AllGrants::new),
        };
        Ok(Self { catalog, view, grants })
    }

    fn state(&self, kind: DataKind) -> String {
        self.view.format(kind).format(self.catalog.log.state(kind))
    }

    fn object(&self, call: &Call<'_>, mailbox: &MailboxProperties) -> Object {
        let (id, is_inbox) = (mailbox.id, is_inbox(mailbox));
        let (counts, settings) = (self.catalog.counts(id), self.view.settings.as_ref());
        let mut rights = self.view.rights.on(id);
        for (applies, lost) in [
            (
                mailbox.no_select,
                Rights::ALL - Rights::CREATE - Rights::DELETE_MAILBOX - Rights::ADMINISTER,
            ),
            (mailbox.is_restored, Rights::INSERT | Rights::CREATE),
            (is_inbox, Rights::DELETE_MAILBOX),
        ] {
            rights = if applies { rights - lost } else { rights };
        }
        let mut object = into_object(json!({
            "id": call.mailbox_id(id),
            "name": if is_inbox { "Inbox" } else { &mailbox.leaf },
            "parentId": mailbox.parent.map(|id| call.mailbox_id(id)),
            "role": if is_inbox { Some("inbox".to_owned()) } else { mailbox.special_use.map(role_name) },
            "sortOrder": settings.map_or(mailbox.sort_order, |it| it.sort_order(id)),
            "totalEmails": counts.emails,
            "unreadEmails": counts.unread_emails,
            "totalThreads": counts.threads,
            "unreadThreads": counts.unread_threads,
            "myRights": my_rights(rights, self.grants.is_some()),
            "isSubscribed": settings.map_or(mailbox.is_subscribed, |it| it.is_subscribed(id)),
        }));
        if let Some(grants) = &self.grants {
            object.insert(SHARE_WITH.to_owned(), MAILBOX_RIGHTS.share_with(grants_of(grants, id)));
        }
        object
    }
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let get = call.get_arguments(arguments)?;
    let with_grants = (get.properties.as_ref()).is_none_or(|names| names.iter().any(|name| name == SHARE_WITH));
    let all = Mailboxes::read(call, with_grants).await?;
    let mut properties = [&COUNTS[..], &OTHER_PROPERTIES].concat();
    properties.extend(all.grants.as_ref().map(|_| SHARE_WITH));
    let ids = (all.catalog.mailboxes.keys()).map(|id| MailboxObjectId(call.account.id(), *id));
    let response = get.respond(&properties, ids, |id| {
        Some(all.object(call, all.catalog.mailboxes.get(&call.parse_mailbox_id(id)?)?))
    })?;
    Ok(response.into_json(&all.state(DataKind::Mailbox)))
}

/// Goes by the id, since a mailbox whose parent is hidden seems to be at the top level.
fn is_inbox(mailbox: &MailboxProperties) -> bool {
    mailbox.id == INBOX
}

fn role_name(special: SpecialUse) -> String {
    special.attribute().trim_start_matches('\\').to_ascii_lowercase()
}

fn my_rights(rights: Rights, has_sharing: bool) -> Value {
    let mut object = into_object(MAILBOX_RIGHTS.object(rights));
    object.retain(|name, _| has_sharing || name != "mayShare");
    object.into()
}
