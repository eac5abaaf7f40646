//! `Mailbox/query` and `Mailbox/queryChanges` (RFC 8621 2.3, 2.4).

use std::collections::{BTreeMap, BTreeSet};

use ::mailbox::emails::Catalog;
use jmap_wire::{Arguments, Object, QueryChangesArguments, Window};
use mail_model::MailboxId;
use mailstore::record::{ChangeKind, DataKind};

use super::Mailboxes;
use crate::call::Call;
use crate::changes::{mailbox_changes, removed_and_affected};
use crate::error::{Failure, Result};
use crate::list_query::{ListQuery, Queryable, Test, any_id, id_of};

const MAILBOXES: Queryable = Queryable {
    conditions: &[
        ("parentId", "parentId", Test::IsId),
        ("name", "name", Test::Contains),
        ("role", "role", Test::Equals),
        ("hasAnyRole", "role", Test::IsSet),
        ("isSubscribed", "isSubscribed", Test::Is),
    ],
    sort_keys: &[("sortOrder", "sortOrder"), ("name", "name")],
};

/// No query depends on the counts.
const KIND: DataKind = DataKind::MailboxProperties;

struct MailboxQuery {
    list: ListQuery,
    sorts_as_tree: bool,
    filters_as_tree: bool,
}

pub(crate) async fn query(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let query = MailboxQuery::take(call, &mut arguments)?;
    let window = Window::take(&mut arguments, |id| call.resolve(id))?;
    arguments.finish()?;
    let all = Mailboxes::read(call, false).await?;
    Ok(window.respond((&query.results(call, &all), None), any_id, (&all.state(KIND), true))?)
}

pub(crate) async fn query_changes(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let query = MailboxQuery::take(call, &mut arguments)?;
    let changes = QueryChangesArguments::take(&mut arguments)?;
    arguments.finish()?;
    let all = Mailboxes::read(call, false).await?;
    let (catalog, format) = (&*all.catalog, all.view.format(KIND));
    let changed = mailbox_changes(call, catalog, (KIND, usize::MAX), (&format, &changes.since)).await?;
    let mut changed = BTreeMap::from_iter(changed.ok_or_else(Failure::cannot_calculate_changes)?.0.objects);
    if query.sorts_as_tree || query.filters_as_tree {
        let has_changed_ancestor = |id: &MailboxId| lineage(catalog, *id).any(|id| changed.contains_key(&id));
        for id in Vec::from_iter(catalog.mailboxes.keys().copied().filter(has_changed_ancestor)) {
            changed.entry(id).or_insert(ChangeKind::Updated);
        }
    }
    let (removed, affected) = removed_and_affected(
        changed
            .into_iter()
            .map(|(id, kind)| (call.mailbox_id(id), kind))
            .collect(),
    );
    Ok(changes.respond(
        (&query.results(call, &all), None),
        (&removed, &affected),
        &all.state(KIND),
    )?)
}

impl MailboxQuery {
    fn take(call: &Call<'_>, arguments: &mut Arguments) -> Result<Self> {
        Ok(Self {
            list: MAILBOXES.take(call, arguments)?,
            sorts_as_tree: arguments.or_default("sortAsTree")?,
            filters_as_tree: arguments.or_default("filterAsTree")?,
        })
    }

    fn results(&self, call: &Call<'_>, all: &Mailboxes) -> Vec<String> {
        let catalog = &*all.catalog;
        let objects = catalog.mailboxes.values().map(|mailbox| all.object(call, mailbox));
        let sorted = self.list.sorted(objects.collect());
        let id = |object: &Object| call.parse_mailbox_id(&id_of(object));
        let matching = BTreeSet::from_iter(sorted.iter().filter(|object| self.list.matches(object)).filter_map(id));
        let mut ids = Vec::from_iter(sorted.iter().filter_map(id));
        if self.sorts_as_tree {
            let ranks = BTreeMap::from_iter(ids.iter().copied().zip(0_usize..));
            ids.sort_by_cached_key(|id| {
                let mut path = Vec::from_iter(lineage(catalog, *id).map(|id| ranks.get(&id).copied()));
                path.reverse();
                path
            });
        }
        let depth = if self.filters_as_tree { usize::MAX } else { 1 };
        ids.retain(|id| lineage(catalog, *id).take(depth).all(|id| matching.contains(&id)));
        ids.into_iter().map(|id| call.mailbox_id(id)).collect()
    }
}

/// A mailbox and its ancestors.
fn lineage(catalog: &Catalog, id: MailboxId) -> impl Iterator<Item = MailboxId> {
    std::iter::successors(Some(id), |id| catalog.mailboxes.get(id)?.parent)
}
