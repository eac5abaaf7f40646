//! The properties `shareWith` and `myRights` (RFC 9670 4).
//!
//! Invariant: a change of `shareWith` touches only the rights that it names. So it keeps the letters that an IMAP client has set
//! and that JMAP cannot show, unless it ends the last right that JMAP shows.

use std::collections::{BTreeMap, BTreeSet};

use jmap_wire::{Object, SetError, changed_properties, patch_paths};
use mail_model::{Grantee, Rights};
use mailbox::{Grant, GrantError};
use mailstore::command::{GrantChange, GrantUpdate};
use mailstore::front::Freshness;
use mailstore::record::Collection;
use mailstore::{Rejection, StoreError};
use serde_json::{Value, json};

use crate::call::Call;
use crate::error::{Refused, Result, set_error};
use crate::ids::{parse_principal_id, principal_id};

pub(crate) const SHARE_WITH: &str = "shareWith";

/// The grants of the collections that the user may administer.
pub(crate) type AllGrants = BTreeMap<Collection, Vec<Grant>>;

/// The Boolean properties of a rights object, each with the rights that it stands for. One without rights is always false.
pub(crate) struct RightNames(&'static [(&'static str, Rights)]);

/// RFC 8621 2, with `mayShare` of the draft for sharing mail.
pub(crate) const MAILBOX_RIGHTS: RightNames = RightNames(&[
    ("mayReadItems", Rights::PRESET_READ),
    ("mayAddItems", Rights::INSERT),
    ("mayRemoveItems", Rights::REMOVE),
    ("maySetSeen", Rights::SEEN),
    ("maySetKeywords", Rights::WRITE),
    ("mayCreateChild", Rights::CREATE),
    ("mayRename", Rights::DELETE_MAILBOX),
    ("mayDelete", Rights::DELETE_MAILBOX),
    ("maySubmit", Rights::NONE),
    ("mayShare", Rights::ADMINISTER),
]);

const WRITING: Rights = Rights::INSERT.union(Rights::WRITE).union(Rights::REMOVE);

/// RFC 9610 2.
pub(crate) const BOOK_RIGHTS: RightNames = RightNames(&[
    ("mayRead", Rights::PRESET_READ),
    ("mayWrite", WRITING),
    ("mayShare", Rights::ADMINISTER),
    ("mayDelete", Rights::DELETE_MAILBOX),
]);

/// The draft for calendars.
pub(crate) const CALENDAR_RIGHTS: RightNames = RightNames(&[
    ("mayReadFreeBusy", Rights::BUSY_TIMES),
    ("mayReadItems", Rights::PRESET_READ),
    ("mayWriteAll", WRITING),
    ("mayWriteOwn", WRITING),
    ("mayUpdatePrivate", Rights::WRITE),
    ("mayRSVP", Rights::WRITE),
    ("mayShare", Rights::ADMINISTER),
    ("mayDelete", Rights::DELETE_MAILBOX),
]);

/// A client cannot set these, because the rights behind them would allow far more than they say.
const IMPLIED_RIGHTS: [&str; 3] = ["mayWriteOwn", "mayUpdatePrivate", "mayRSVP"];

fn invalid(cause: String) -> SetError {
    SetError::invalid([SHARE_WITH], cause)
}

/// IMAP can open a mailbox with `r` alone, so such a grant must not look as if it gave no access.
fn shown(granted: Rights) -> Rights {
    if granted.contains(Rights::READ) {
        granted | Rights::LOOKUP
    } else {
        granted
    }
}

impl RightNames {
    pub(crate) fn object(&self, rights: Rights) -> Value {
        let property = |(name, needed): &(&str, Rights)| {
            let is_set = !needed.is_empty() && rights.contains(*needed);
            ((*name).to_owned(), Value::Bool(is_set))
        };
        Value::Object(self.0.iter().map(property).collect())
    }

    pub(crate) fn share_with(&self, grants: &[Grant]) -> Value {
        let entry = |grant: &Grant| (principal_id(grant.grantee), self.object(shown(grant.rights)));
        if grants.is_empty() {
            Value::Null
        } else {
            Value::Object(grants.iter().map(entry).collect())
        }
    }

    /// The rights of a grantee who had `old`, once their object is `new`.
    fn changed(&self, old: Rights, new: &Value) -> Result<Rights, SetError> {
        let new = new.as_object();
        let new = new.ok_or_else(|| invalid("each value has to be an object of rights".to_owned()))?;
        let is_known = |name: &str| self.0.iter().any(|(known, _)| *known == name);
        if let Some((name, _)) = new.iter().find(|(name, value)| !is_known(name) || !value.is_boolean()) {
            return Err(invalid(format!("{name:.40} is not a right, or is not true or false")));
        }
        let (mut added, mut removed) = (Rights::NONE, Rights::NONE);
        for (name, needed) in self.0.iter().filter(|(name, _)| !IMPLIED_RIGHTS.contains(name)) {
            match (
                shown(old).contains(*needed),
                new.get(*name).is_some_and(|value| *value == true),
            ) {
                (false, true) => added |= *needed,
                (true, false) => removed |= *needed,
                _ => {}
            }
        }
        // `x` allows both renaming and deleting, so `mayRename` alone does not give it.
        if new.get("mayDelete") != Some(&Value::Bool(true)) {
            added = added - Rights::DELETE_MAILBOX;
        }
        // Both of these need `l`.
        let is_set = |name: &str| new.get(name) == Some(&Value::Bool(true));
        if is_set("mayReadFreeBusy") || is_set("mayReadItems") {
            removed = removed - Rights::LOOKUP;
        }
        let ends_all = !removed.is_empty() && new.values().all(|value| *value == false);
        Ok(if ends_all {
            Rights::NONE
        } else {
            (old - removed) | added
        })
    }

    /// What turns the grants `old` into those of the value `new`; `None` if they are the same.
    pub(crate) fn update(&self, old: &[Grant], new: &Value) -> Result<Option<GrantUpdate>, SetError> {
        if !new.is_null() && !new.is_object() {
            return Err(invalid("expected an object or null".to_owned()));
        }
        let old = BTreeMap::from_iter(old.iter().map(|grant| (grant.grantee, grant.rights)));
        let mut wanted = BTreeMap::from_iter(old.keys().map(|grantee| (*grantee, Rights::NONE)));
        for (id, object) in new.as_object().into_iter().flatten().filter(|(_, it)| !it.is_null()) {
            let grantee = parse_principal_id(id).ok_or_else(|| invalid(format!("{id:.40} is not a principal")))?;
            wanted.insert(
                grantee,
                self.changed(old.get(&grantee).copied().unwrap_or_default(), object)?,
            );
        }
        wanted.retain(|grantee, rights| old.get(grantee).copied().unwrap_or_default() != *rights);
        let changes = wanted
            .into_iter()
            .map(|(id, rights)| (id, GrantChange::Replace(rights)));
        let update = GrantUpdate {
            changes: changes.collect(),
            removes_others: false,
        };
        Ok((!update.changes.is_empty()).then_some(update))
    }
}

/// Like [`changed_properties`], but a path may also lead into a `shareWith` that is null. Clients share that way.
pub(crate) fn changed_by_patch(mut current: Object, patch: Object) -> Result<Object, SetError> {
    if let Some(value) = current.get_mut(SHARE_WITH).filter(|value| value.is_null()) {
        *value = json!({});
    }
    changed_properties(&current, patch_paths(patch)?)
}

pub(crate) fn grants_of(all: &AllGrants, collection: impl Into<Collection>) -> &[Grant] {
    all.get(&collection.into()).map_or(&[], Vec::as_slice)
}

/// All grantees in `all`.
pub(crate) fn grantees(all: &AllGrants) -> BTreeSet<Grantee> {
    all.values().flatten().map(|grant| grant.grantee).collect()
}

impl Call<'_> {
    pub(crate) async fn all_grants(&self) -> Result<AllGrants> {
        Ok(self.jmap.access.all_grants(&self.account, Freshness::Seen).await?)
    }

    pub(crate) async fn change_grants(&mut self, collection: Collection, update: GrantUpdate) -> Result<(), Refused> {
        let (access, account) = (self.jmap.access.clone(), self.account.clone());
        // It writes to two groups, and must not stop between them if the client hangs up.
        let task = tokio::spawn(async move { access.change_grants(&account, collection, update).await });
        let failed = |error| StoreError::Inconsistent(format!("failed to change grants: {error}"));
        let error = match task.await.map_err(failed)? {
            Ok(_) => {
                self.has_changed = true;
                return Ok(());
            }
            Err(GrantError::Grantee(cause)) => invalid(cause),
            Err(error @ GrantError::NeedsUpgrade) => SetError::new("forbidden", error.to_string()),
            Err(GrantError::Store(error)) => match error.rejection() {
                Some(Rejection::NoSuchMailbox) => SetError::not_found(),
                Some(rejection @ Rejection::TooManyGrants) => invalid(rejection.to_string()),
                Some(rejection) => set_error(rejection),
                None => return Err(error.into()),
            },
        };
        Err(error.into())
    }
}
