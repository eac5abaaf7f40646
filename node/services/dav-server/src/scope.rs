//! What one request can reach: the collections of its account as they were when it began, and those of other accounts as they
//! were when it first asked for them. All are of one kind.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use cluster_directory::Read;
use dav_wire::caldav::Precondition;
use dav_wire::{Element, Refusal};
use futures::{StreamExt, TryStreamExt, stream};
use mail_model::{AccountId, CollectionId, CollectionKind, SASL_TEXT_BYTES_MAX};
use mailbox::Access;
use mailstore::command::{CollectionOperation, CollectionOutcome, CollectionRejection};
use mailstore::record::{DataKind, ItemPlace, LogState};
use node_base::lock;
use parking_lot::Mutex;
use scheduling::Scheduling;

use crate::account_collections::AccountCollections;
use crate::failure::{forbidden, internal_error, not_found, of_rejection, of_store, unavailable, uncertain};
use crate::limits::{CARDDAV_LIGHT_BODY_BYTES_MAX, CARDDAV_OWNER_READ_CONCURRENCY};
use crate::path::Target;
use crate::principal::Principal;
use crate::{Dav, Result, User, home_properties};

pub(crate) struct Scope {
    pub(crate) service: Dav,
    pub(crate) access: Access,
    /// The kinds that are on, and that the login is for. Not empty.
    pub(crate) kinds: Vec<CollectionKind>,
    /// The user's own collections. For a URL that both protocols share, they are of the first of `kinds`.
    pub(crate) own: Arc<AccountCollections>,
    /// The collections of other accounts, once they were read.
    others: Mutex<BTreeMap<AccountId, Arc<AccountCollections>>>,
    /// By the key of each name. Read only for a request that can show the home.
    pub(crate) home_properties: BTreeMap<String, String>,
    /// The user. Read only for a request that can show the principal, and only with calendars.
    pub(crate) principal: OnceLock<Principal>,
    /// The primary address of the account.
    pub(crate) address: String,
    /// The name of the account in the URL of the request. The hrefs of a response have to be below that URL.
    pub(crate) owner: String,
    /// Makes a change fail if an item has changed since the `If` header was checked.
    requires_unchanged_items: bool,
}

/// The privilege that a change of an item needs, and the collection in which it does.
pub(crate) type Need = (&'static str, CollectionId);

impl Scope {
    pub(crate) async fn begin(service: &Dav, user: &User, path: &str) -> Result<(Self, Target)> {
        let (mut target, owner) = Target::parse("/", path).ok_or_else(not_found)?;
        let (kinds, kind) = usable_kinds(service, user, target.kind())?;
        let address = user.address.to_string();
        let mut owner = owner.unwrap_or_else(|| address.clone());
        if owner != address && !logs_in_as(service, user, &owner).await? {
            if target != Target::Principal || !kinds.contains(&CollectionKind::Calendars) {
                return Err(not_found());
            }
            target = Target::OtherPrincipal(std::mem::replace(&mut owner, address.clone()));
        }
        let access = Access::new(service.store.clone(), service.directory.clone());
        let account = access.own(user.account, user.group);
        if !account.collections(kind).is_supported() {
            let noun = kind.collection_noun();
            let text = format!("{noun}s work once the administrator has finished the upgrade");
            return Err(Refusal::new(503, text));
        }
        let own = Arc::new(AccountCollections::read_own(account, kind).await.map_err(of_store)?);
        let scope = Self {
            service: service.clone(),
            home_properties: match target {
                Target::Home(_) | Target::Homes(_) => home_properties::read(&own.account, kind).await?,
                _ => BTreeMap::new(),
            },
            access,
            kinds,
            own,
            others: Mutex::default(),
            principal: OnceLock::new(),
            address,
            owner,
            requires_unchanged_items: false,
        };
        Ok((scope, target))
    }

    /// The kind of the collections that the request can reach.
    pub(crate) fn kind(&self) -> CollectionKind {
        self.own.kind
    }

    pub(crate) fn has_calendars(&self) -> bool {
        self.kinds.contains(&CollectionKind::Calendars)
    }

    /// 404 unless [`Self::has_calendars`].
    pub(crate) fn scheduling(&self) -> Result<&Scheduling> {
        let scheduling = self.service.scheduling.as_ref().filter(|_| self.has_calendars());
        scheduling.ok_or_else(not_found)
    }

    /// Makes changes fail if any item has changed since the request began.
    pub(crate) fn require_unchanged_items(&mut self) {
        self.requires_unchanged_items = true;
    }

    /// The state that the items of an account have to be in for a change.
    pub(crate) fn required_state(&self, source: &AccountCollections) -> Option<(DataKind, LogState)> {
        let items = match source.kind {
            CollectionKind::Books => DataKind::Card,
            CollectionKind::Calendars => DataKind::CalendarEvent,
        };
        let state = source.list.head.state(items);
        self.requires_unchanged_items.then_some((items, state))
    }

    /// The collections of another account. `None` if its owner shares nothing with the user.
    pub(crate) async fn collections_of(&self, owner: AccountId) -> Result<Option<Arc<AccountCollections>>> {
        let known = lock(&self.others).get(&owner).cloned();
        if known.is_some() {
            return Ok(known);
        }
        let Some(shared) = self.access.open(&self.own.account, owner).await.map_err(of_store)? else {
            return Ok(None);
        };
        let source = AccountCollections::read_shared(shared, self.kind()).await;
        let source = Arc::new(source.map_err(of_store)?);
        lock(&self.others).insert(owner, source.clone());
        Ok(Some(source))
    }

    /// The collections of the other accounts that may add to the home. Fails if one cannot be read, since clients delete their
    /// copy of a collection that is not listed.
    pub(crate) async fn collections_of_others(&self) -> Result<Vec<Arc<AccountCollections>>> {
        let owners = self.access.owners(&self.own.account).await.map_err(of_store)?;
        let kind = self.kind();
        let reads = stream::iter(owners).map(move |owner| AccountCollections::read_if_subscribed(owner, kind));
        let reads = reads.buffered(CARDDAV_OWNER_READ_CONCURRENCY).boxed();
        let all: Vec<_> = reads.try_collect().await.map_err(of_store)?;
        Ok(all.into_iter().flatten().collect())
    }

    pub(crate) fn href(&self, target: &Target) -> String {
        target.href(&self.owner)
    }

    /// What an href in a header or a body names. `None` if it is not of this account, or of the other kind.
    pub(crate) fn target_of(&self, base: &str, href: &str) -> Option<Target> {
        let (target, owner) = Target::parse(base, href)?;
        let is_own = owner.is_none_or(|owner| owner == self.owner || owner == self.address);
        (is_own && target.kind().is_none_or(|kind| kind == self.kind())).then_some(target)
    }

    /// Runs an operation that takes one step. Its outcome is not a rejection.
    pub(crate) async fn change(
        &self,
        source: &AccountCollections,
        operation: CollectionOperation,
    ) -> Result<CollectionOutcome> {
        let need = match &operation {
            CollectionOperation::PutItem(put) => Some(("write", put.place.collection)),
            CollectionOperation::DeleteItem(place, _) => Some(("unbind", place.collection)),
            _ => None,
        };
        let changed = source
            .handle()
            .change(self.required_state(source), vec![operation])
            .await;
        match changed.map_err(of_store)?.outcomes.pop().ok_or_else(uncertain)? {
            CollectionOutcome::Rejected(rejection) => Err(self.refusal(source, &rejection, need)),
            outcome => Ok(outcome),
        }
    }

    /// The refusal of a change in `source`, with the hrefs that explain it.
    pub(crate) fn refusal(
        &self,
        source: &AccountCollections,
        rejection: &CollectionRejection,
        need: Option<Need>,
    ) -> Refusal {
        let kind = source.kind;
        let name_of = |id: CollectionId| Some(source.settings_of(source.row(id)?).name);
        let href_of = |place: &ItemPlace| {
            let target = Target::Item(kind, name_of(place.collection)?, place.name.clone());
            Some(self.href(&target))
        };
        match (rejection, need) {
            (CollectionRejection::Forbidden | CollectionRejection::ReadOnly, Some((privilege, id)))
                if let Some(name) = name_of(id) =>
            {
                forbidden(kind).needing(privilege, &self.href(&Target::Collection(kind, name)))
            }
            (CollectionRejection::UidConflict(place), Some((_, id)))
                if kind == CollectionKind::Calendars
                    && place.collection != id
                    && let Some(href) = href_of(place) =>
            {
                Precondition::UniqueSchedulingObject.refusal_with_href("another calendar has this event", &href)
            }
            _ => of_rejection(kind, rejection, href_of),
        }
    }

    /// `None` for an empty body.
    pub(crate) async fn read_xml(&self, body: Vec<u8>) -> Result<Option<Element>> {
        match body.len() {
            _ if body.trim_ascii().is_empty() => Ok(None),
            ..=CARDDAV_LIGHT_BODY_BYTES_MAX => Element::parse(&body).map(Some),
            _ => self.run_heavy(move || Element::parse(&body).map(Some)).await?,
        }
    }

    /// Computes on a thread of its own, within the limits for heavy commands.
    pub(crate) async fn run_heavy<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Result<T> {
        let permit = self.service.budgets.heavy_commands.acquire(self.own.account.id()).await;
        let done = tokio::task::spawn_blocking(move || (work(), permit).0).await;
        done.map_err(|_| internal_error())
    }
}

/// The kinds that the user can reach, and the one that the request is about. `wanted` is the kind of its URL.
fn usable_kinds(
    service: &Dav,
    user: &User,
    wanted: Option<CollectionKind>,
) -> Result<(Vec<CollectionKind>, CollectionKind)> {
    let is_on = |kind: &CollectionKind| match kind {
        CollectionKind::Books => service.has_contacts,
        CollectionKind::Calendars => service.scheduling.is_some(),
    };
    let is_permitted = |kind: &CollectionKind| match kind {
        CollectionKind::Books => user.may_use_contacts,
        CollectionKind::Calendars => user.may_use_calendars,
    };
    let on = Vec::from_iter(CollectionKind::ALL.into_iter().filter(is_on));
    let kinds = Vec::from_iter(on.iter().copied().filter(is_permitted));
    let kind = wanted.or(kinds.first().or(on.first()).copied());
    let kind = kind.filter(|kind| on.contains(kind)).ok_or_else(not_found)?;
    if !kinds.contains(&kind) {
        let text = format!("this app password is not for {}s", kind.collection_noun());
        return Err(Refusal::new(403, text));
    }
    Ok((kinds, kind))
}

async fn logs_in_as(service: &Dav, user: &User, name: &str) -> Result<bool> {
    if name.len() > SASL_TEXT_BYTES_MAX {
        return Ok(false);
    }
    let record = service.directory.login_record(name, Read::Local).await;
    Ok((record.map_err(|_| unavailable())?).is_some_and(|record| record.account == user.account))
}
