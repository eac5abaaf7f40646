//! The part of the results that a `/query` returns (RFC 8620 5.5), and `/queryChanges` (5.6).

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::arguments::{INT_MAX, Int};
use crate::limits::JMAP_RESULT_IDS_MAX;
use crate::{Arguments, MethodError, UnsignedInt};

/// Which results a client asks for.
#[derive(Debug)]
pub struct Window {
    position: i64,
    anchor: Option<String>,
    anchor_offset: i64,
    limit: Option<usize>,
    wants_total: bool,
}

impl Window {
    /// Takes its arguments. `resolve` replaces a creation id.
    ///
    /// # Errors
    /// `invalidArguments`.
    pub fn take(arguments: &mut Arguments, resolve: impl Fn(String) -> String) -> Result<Self, MethodError> {
        Ok(Self {
            position: arguments.or_default::<Int>("position")?.0,
            anchor: arguments.optional("anchor")?.map(resolve),
            anchor_offset: arguments.or_default::<Int>("anchorOffset")?.0,
            limit: arguments.optional("limit")?.map(UnsignedInt::count),
            wants_total: arguments.or_default("calculateTotal")?,
        })
    }

    fn effective_limit(&self) -> usize {
        self.limit.unwrap_or(usize::MAX).min(JMAP_RESULT_IDS_MAX)
    }

    /// How many results, from the first on, [`Self::respond`] needs.
    #[must_use]
    pub fn results_needed(&self, is_total_known: bool) -> usize {
        match usize::try_from(self.position) {
            Ok(start) if self.anchor.is_none() && (is_total_known || !self.wants_total) => {
                start.saturating_add(self.effective_limit())
            }
            _ => usize::MAX,
        }
    }

    /// The arguments of the response, without `accountId`. `parse` reads an id.
    ///
    /// # Errors
    /// `anchorNotFound`.
    pub fn respond<Id: ToString + PartialEq>(
        &self,
        (results, total): (&[Id], Option<usize>),
        parse: impl Fn(&str) -> Option<Id>,
        (state, can_calculate_changes): (&str, bool),
    ) -> Result<Value, MethodError> {
        let start = match &self.anchor {
            Some(anchor) => {
                let index = parse(anchor).and_then(|anchor| results.iter().position(|id| *id == anchor));
                let index =
                    index.ok_or_else(|| MethodError::new("anchorNotFound", "the anchor is not among the results"))?;
                (index as u64).saturating_add_signed(self.anchor_offset).min(INT_MAX)
            }
            None if self.position < 0 => (results.len() as u64).saturating_add_signed(self.position),
            None => self.position.cast_unsigned(),
        };
        let ids = results
            .iter()
            .skip(UnsignedInt(start).count())
            .take(self.effective_limit());
        let mut response = json!({
            "queryState": state,
            "canCalculateChanges": can_calculate_changes,
            "position": start,
            "ids": Vec::from_iter(ids.map(Id::to_string)),
        });
        if self.wants_total {
            response["total"] = total.unwrap_or(results.len()).into();
        }
        if self.limit != Some(self.effective_limit()) {
            response["limit"] = self.effective_limit().into();
        }
        Ok(response)
    }
}

/// The arguments of `/queryChanges` besides the filter and the sort.
#[derive(Debug)]
pub struct QueryChangesArguments {
    /// The state of the results that the client has.
    pub since: String,
    /// The last of them that it has cached. Only a query that depends on nothing mutable may use it.
    pub up_to_id: Option<String>,
    /// Whether the response has the number of all results.
    pub wants_total: bool,
    max_changes: Option<usize>,
}

impl QueryChangesArguments {
    /// Takes them.
    ///
    /// # Errors
    /// `invalidArguments`.
    pub fn take(arguments: &mut Arguments) -> Result<Self, MethodError> {
        Ok(Self {
            since: arguments.required("sinceQueryState")?,
            up_to_id: arguments.optional("upToId")?,
            max_changes: arguments.optional("maxChanges")?.map(UnsignedInt::count),
            wants_total: arguments.or_default("calculateTotal")?,
        })
    }

    /// The arguments of the response, without `accountId`. Of the `affected` ids, those among `results` are added, up to `up_to`.
    ///
    /// # Errors
    /// `tooManyChanges`.
    pub fn respond<Id: ToString + Ord>(
        &self,
        (results, up_to): (&[Id], Option<Id>),
        (removed, affected): (&BTreeSet<Id>, &BTreeSet<Id>),
        state: &str,
    ) -> Result<Value, MethodError> {
        let last = up_to.and_then(|up_to| results.iter().position(|id| *id == up_to));
        let cached = results
            .iter()
            .enumerate()
            .take(last.map_or(usize::MAX, |last| last + 1));
        let added = Vec::from_iter(cached.filter(|(_, id)| affected.contains(id)));
        if self.max_changes.is_some_and(|max| added.len() + removed.len() > max) {
            return Err(MethodError::new(
                "tooManyChanges",
                "there are more changes than maxChanges",
            ));
        }
        let mut response = json!({
            "oldQueryState": self.since,
            "newQueryState": state,
            "removed": Vec::from_iter(removed.iter().map(Id::to_string)),
        });
        response["added"] = (added.into_iter())
            .map(|(index, id)| json!({"id": id.to_string(), "index": index}))
            .collect();
        if self.wants_total {
            response["total"] = results.len().into();
        }
        Ok(response)
    }
}
