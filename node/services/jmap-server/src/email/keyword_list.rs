//! `Keyword/list`, an extension: the keywords of the emails that the user may read, with their counts.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use jmap_wire::Arguments;
use jmap_wire::limits::JMAP_GET_OBJECTS_MAX;
use mailbox::emails::Label;
use mailstore::record::DataKind;
use serde_json::json;

use super::keywords::label;
use crate::call::Call;
use crate::error::Result;
use crate::state;

pub(crate) async fn list_keywords(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let excluded: Vec<String> = arguments.or_default("inMailboxOtherThan")?;
    arguments.finish()?;
    let excluded = BTreeSet::from_iter(excluded.iter().filter_map(|id| call.parse_mailbox_id(id)));
    let catalog = call.catalog().await?;
    let mut keywords = catalog.keyword_counts(&excluded).await;
    // An Email does not show an IMAP keyword such as `$Seen` either.
    keywords.retain(|(keyword, _)| !matches!(label(keyword), Some(Label::Flag(_))));
    let total = keywords.len();
    if total > JMAP_GET_OBJECTS_MAX {
        keywords.sort_by_key(|(_, counts)| Reverse(counts.emails));
        keywords.truncate(JMAP_GET_OBJECTS_MAX);
        keywords.sort_by(|one, other| one.0.cmp(&other.0));
    }
    let mut list = Vec::new();
    for (keyword, counts) in keywords {
        list.push(json!({"keyword": keyword, "totalEmails": counts.emails, "unreadEmails": counts.unread_emails}));
    }
    Ok(json!({"state": state::of_catalog(&catalog, DataKind::Email), "list": list, "total": total}))
}
