//! `ContactCard/query` and `/queryChanges` (RFC 9610 3.3, 3.4). A query reads all cards a page at a time, and keeps only the id and
//! the sort keys of each result.

use std::collections::BTreeMap;
use std::sync::Arc;

use jmap_wire::{Arguments, Comparator, MethodError, QueryChangesArguments, Window};
use jscontact::search::{self, Field, Time};
use mail_message::collation_key;
use mail_model::ItemId;
use mailstore::query::Item;
use mailstore::record::DataKind;
use vcard::VCard;

use super::filter::{Filter, FoldedTexts};
use super::{changes_since, in_background, parse_or_empty};
use crate::call::Call;
use crate::changes::removed_and_affected;
use crate::error::{Failure, Result};
use crate::limits::JMAP_CARD_SORT_KEY_BYTES;
use crate::list_query::any_id;

#[derive(Clone, Copy, PartialEq)]
enum SortKey {
    Time(Time),
    Name(Field),
}

struct Query {
    filter: Filter,
    /// Each key once, with whether it is descending.
    order: Vec<(SortKey, bool)>,
}

impl SortKey {
    /// Bytes that have the order of the key. A card without the value comes first.
    fn of(self, card: &VCard) -> [u8; JMAP_CARD_SORT_KEY_BYTES] {
        let value = match self {
            Self::Time(time) => search::seconds(card, time).map(|it| it.abs_diff(i64::MIN).to_be_bytes().to_vec()),
            Self::Name(field) => search::texts(card, field)
                .first()
                .map(|it| collation_key(it).into_bytes()),
        };
        let mut bytes = value.into_iter().flatten();
        std::array::from_fn(|_| bytes.next().unwrap_or(0))
    }
}

impl Query {
    fn take(call: &Call<'_>, arguments: &mut Arguments) -> Result<Self, MethodError> {
        let (filter, mut order) = (Filter::take(call, arguments)?, Vec::new());
        for mut comparator in Comparator::take_all(arguments)? {
            let key = match comparator.property.as_str() {
                "created" => SortKey::Time(Time::Created),
                "updated" => SortKey::Time(Time::Updated),
                "name/given" => SortKey::Name(Field::Given),
                "name/surname" => SortKey::Name(Field::Surname),
                "name/surname2" => SortKey::Name(Field::Surname2),
                _ => return Err(comparator.unsupported()),
            };
            if matches!(key, SortKey::Name(_)) {
                comparator.check_collation()?;
            }
            if order.iter().all(|(other, _)| *other != key) {
                order.push((key, comparator.is_descending));
            }
        }
        Ok(Self { filter, order })
    }

    /// The cards of a page that match, each with all its sort keys as one string of bytes.
    fn select(&self, page: &[Item]) -> Vec<(ItemId, Vec<u8>)> {
        let select = |card: &Item| {
            let vcard = parse_or_empty(card);
            let directed =
                |(key, is_descending): &(SortKey, bool)| key.of(&vcard).map(|it| if *is_descending { !it } else { it });
            let is_match = self.filter.matches(&card.row, &vcard, &mut FoldedTexts::new());
            is_match.then(|| (card.row.id, self.order.iter().flat_map(directed).collect()))
        };
        page.iter().filter_map(select).collect()
    }

    /// The ids of the results. Equal cards are ordered by id.
    async fn results(self, call: &Call<'_>) -> Result<Vec<String>> {
        let with_data = self.filter.needs_content() || !self.order.is_empty();
        // By id, since a card that moves meanwhile may be on two pages.
        let (query, mut results, mut budget) = (Arc::new(self), BTreeMap::new(), call.budget);
        let mut page = call.next_cards(None, with_data).await?;
        while let Some(last) = page.last().map(|card| card.row.clone()) {
            let query = query.clone();
            let selected = in_background(move || query.select(&page)).await?;
            budget.charge_bytes(
                selected
                    .iter()
                    .map(|result| 2 * size_of_val(result) + result.1.len())
                    .sum(),
            )?;
            results.extend(selected);
            page = call.next_cards(Some(last), with_data).await?;
        }
        in_background(move || {
            let mut sorted = Vec::from_iter(results.into_iter().map(|(id, keys)| (keys, id)));
            sorted.sort_unstable();
            sorted.iter().map(|(_, id)| id.to_string()).collect()
        })
        .await
    }
}

pub(crate) async fn query(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let query = Query::take(call, &mut arguments)?;
    let window = Window::take(&mut arguments, |id| call.resolve(id))?;
    arguments.finish()?;
    let state = call.contacts_state(DataKind::Card).await?;
    let results = query.results(call).await?;
    // If a card has changed during the query, the results do not match any state.
    let can_calculate_changes = call.people.is_none() && call.contacts_state(DataKind::Card).await? == state;
    Ok(window.respond((&results, None), any_id, (&state, can_calculate_changes))?)
}

pub(crate) async fn query_changes(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let query = Query::take(call, &mut arguments)?;
    let request = QueryChangesArguments::take(&mut arguments)?;
    arguments.finish()?;
    let (changes, state) = changes_since(call, DataKind::Card, &request.since, usize::MAX).await?;
    let results = query.results(call).await?;
    if call.contacts_state(DataKind::Card).await? != state {
        return Err(Failure::cannot_calculate_changes());
    }
    let (removed, affected) = removed_and_affected(changes.objects);
    Ok(request.respond((&results, None), (&removed, &affected), &state)?)
}
