//! The Principal type (RFC 9670 2): the people, shared accounts and teams of the directory. It is read-only.
//!
//! Invariant: a person whom the site's address book does not show to the user is found only by the exact address, or if the two
//! share something. Account ids are easy to guess, so an id alone is not enough.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::future::join_all;
use jmap_wire::{
    Arguments, Comparator, FilterTree, MethodError, Object, Operator, QueryChangesArguments, Window, into_object,
};
use mail_message::{find_folded, fold_ignoring_accents};
use mail_model::{AccountId, Address, Grantee};
use mailstore::front::Freshness;
use people_book::{Principal, PrincipalKind, Principals};
use serde_json::{Value, json};
use tokio::time::timeout;

use crate::call::Call;
use crate::capability::CALENDARS;
use crate::changes::{ChangesArguments, no_changes};
use crate::error::{Failure, Result};
use crate::ids::{parse_principal_id, principal_id};
use crate::limits::{JMAP_PRINCIPAL_TEXT_BYTES_MAX, JMAP_PRINCIPALS_PER_YIELD, JMAP_SHARED_ACCOUNT_TIMEOUT};
use crate::list_query::any_id;
use crate::listed_accounts::{ListedAccount, Refresh};
use crate::set_call::refuse_all;
use crate::share_with::grantees;
use crate::{account_id, state};

const PROPERTIES: [&str; 8] = [
    "id",
    "type",
    "name",
    "description",
    "email",
    "timeZone",
    "capabilities",
    "accounts",
];

/// The principals as one user sees them.
struct Listing {
    principals: Arc<Principals>,
    user: AccountId,
    /// The accounts that are shared with the user.
    shared: BTreeMap<AccountId, ListedAccount>,
    has_address_book: bool,
    /// Empty for a user without calendars.
    rooms: BTreeSet<Grantee>,
    state: String,
}

impl Listing {
    async fn read(call: &Call<'_>) -> Result<Self> {
        let (jmap, user) = (call.jmap, call.user);
        let principals = jmap.principals.principals(&jmap.delivery.directory).await?;
        let opened = call.opened_owners();
        let shared = jmap.listed_accounts(user, Refresh::Opened(&opened)).await?;
        let session = jmap.session_state(user, Some(&shared));
        let rooms = if jmap.has_calendars(user) {
            let delivery = &jmap.delivery;
            Box::pin(jmap.rooms.rooms(&delivery.store, &delivery.directory, &principals)).await
        } else {
            BTreeSet::new()
        };
        let room_ids = String::from_iter(rooms.iter().map(|room| principal_id(*room)));
        Ok(Self {
            state: state::digest(format!("{:?} {session}{room_ids}", principals.tag)),
            rooms,
            principals,
            user: user.account,
            shared: shared.into_iter().map(|it| (it.standing.owner, it)).collect(),
            has_address_book: jmap.people_for(user).is_some(),
        })
    }

    fn shows(&self, principal: &Principal) -> bool {
        match principal.grantee {
            Grantee::Account(id) if id == self.user || self.shared.contains_key(&id) => true,
            Grantee::Account(_) if self.rooms.contains(&principal.grantee) => !principal.is_hidden,
            Grantee::Account(_) => {
                self.has_address_book && principal.kind == PrincipalKind::Person && !principal.is_hidden
            }
            Grantee::Team(_) | Grantee::Everyone => true,
        }
    }

    /// The account of a principal, if the user can open it.
    fn account_of(&self, principal: &Principal) -> Option<AccountId> {
        match principal.grantee {
            Grantee::Account(id) => (id == self.user || self.shared.contains_key(&id)).then_some(id),
            Grantee::Team(_) | Grantee::Everyone => None,
        }
    }

    fn object(&self, call: &Call<'_>, principal: &Principal) -> Object {
        let id = principal_id(principal.grantee);
        let account = self
            .account_of(principal)
            .map(|account| match self.shared.get(&account) {
                Some(listed) => call.jmap.shared_account_object(call.user, listed),
                None => call.jmap.own_account_object(call.user),
            });
        into_object(json!({
            "id": id,
            "type": self.type_name(principal),
            "name": principal.name,
            "description": (!principal.description.is_empty()).then_some(&principal.description),
            "email": principal.addresses.first().map(Address::quoted),
            "timeZone": null,
            "capabilities": self.capabilities(call, principal),
            "accounts": account.map(|account| json!({&id: account})),
        }))
    }

    fn capabilities(&self, call: &Call<'_>, principal: &Principal) -> Value {
        if !call.using.contains(CALENDARS) {
            return json!({});
        }
        json!({CALENDARS: {
            "accountId": self.account_of(principal).map(account_id),
            "mayGetAvailability": principal.kind != PrincipalKind::Group,
            "mayShareWith": principal.kind != PrincipalKind::SharedAccount,
            "calendarAddress": principal.addresses.first().map(|address| format!("mailto:{}", address.quoted())),
        }})
    }

    fn type_name(&self, principal: &Principal) -> &'static str {
        match principal.kind {
            PrincipalKind::Person => "individual",
            PrincipalKind::SharedAccount if self.rooms.contains(&principal.grantee) => "location",
            PrincipalKind::SharedAccount => "other",
            PrincipalKind::Group => "group",
        }
    }
}

/// Whether `Principal/get` finds this principal.
pub(crate) async fn is_known(call: &Call<'_>, grantee: Grantee) -> Result<bool> {
    let listing = Listing::read(call).await?;
    let Some(principal) = listing.principals.get(grantee) else {
        return Ok(false);
    };
    let is_shown = listing.shows(principal) || call.found_principals.contains(&grantee);
    let mut unknown = BTreeSet::from_iter((!is_shown).then_some(grantee));
    remove_sharing_partners(call, &listing, &mut unknown).await?;
    Ok(unknown.is_empty())
}

pub(crate) async fn get(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let (get, listing) = (call.get_arguments(arguments)?, Listing::read(call).await?);
    let find = |id: &str| listing.principals.get(parse_principal_id(id)?);
    let asked = get.ids.iter().flatten().filter_map(|id| find(id));
    let mut unknown = BTreeSet::from_iter(asked.filter(|it| !listing.shows(it)).map(|it| it.grantee));
    unknown.retain(|grantee| !call.found_principals.contains(grantee));
    remove_sharing_partners(call, &listing, &mut unknown).await?;
    let shown = listing.principals.list.iter();
    let shown = shown.filter(|it| get.ids.is_none() && listing.shows(it));
    let all = Vec::from_iter(shown.map(|it| principal_id(it.grantee)));
    let response = get.respond(&PROPERTIES, all.iter(), |id| {
        let principal = find(id).filter(|it| !unknown.contains(&it.grantee))?;
        Some(listing.object(call, principal))
    })?;
    Ok(response.into_json(&listing.state))
}

/// Removes those from `unknown` whose ids the user can read in a `shareWith` or in a notification.
async fn remove_sharing_partners(call: &Call<'_>, listing: &Listing, unknown: &mut BTreeSet<Grantee>) -> Result<()> {
    if unknown.is_empty() {
        return Ok(());
    }
    let mut partners = grantees(&call.all_grants().await?);
    for notification in call.account.share_notifications().await?.1 {
        partners.extend(notification.changed_by.map(Grantee::Account));
    }
    unknown.retain(|grantee| !partners.contains(grantee));
    if unknown.is_empty() {
        return Ok(());
    }
    let access = &call.jmap.access;
    let shared = (listing.shared.values()).map(|it| access.open_standing(&call.account, it.standing.clone()).account);
    let shared = Vec::from_iter(shared);
    let mut reads = Vec::new();
    for account in &shared {
        reads.push(timeout(
            JMAP_SHARED_ACCOUNT_TIMEOUT,
            access.all_grants(account, Freshness::Seen),
        ));
    }
    // An account whose group does not answer shows no `shareWith` either.
    for grants in join_all(reads).await.into_iter().flatten().flatten() {
        let partners = grantees(&grants);
        unknown.retain(|grantee| !partners.contains(grantee));
    }
    Ok(())
}

enum Filter {
    Operator(Operator, Vec<Filter>),
    AccountIds(BTreeSet<String>),
    Type(String),
    /// These three are folded.
    Name(String),
    Email(String),
    Text(String),
    /// No principal has a time zone.
    TimeZone,
}

/// The filter, the order, and the addresses that the filter names.
struct Query {
    filter: Filter,
    is_descending: bool,
    addresses: Vec<Address>,
}

impl Query {
    fn take(arguments: &mut Arguments) -> Result<Self, MethodError> {
        let mut addresses = Vec::new();
        let mut condition = |name: &str, value: &mut Arguments| {
            let text_filter: fn(String) -> Filter = match name {
                "accountIds" => return Ok(Some(Filter::AccountIds(value.required(name)?))),
                "type" => return Ok(Some(Filter::Type(value.required(name)?))),
                "timeZone" => return value.required::<String>(name).map(|_| Some(Filter::TimeZone)),
                "name" => Filter::Name,
                "email" => Filter::Email,
                "text" => Filter::Text,
                _ => return Ok(None),
            };
            let text: String = value.required(name)?;
            if text.len() > JMAP_PRINCIPAL_TEXT_BYTES_MAX {
                return Err(MethodError::new("unsupportedFilter", "the text is too long"));
            }
            addresses.extend(Address::new(text.trim()));
            Ok(Some(text_filter(fold_ignoring_accents(text.trim()))))
        };
        let filter = FilterTree::take(arguments)?.fold(&mut condition, &Filter::Operator)?;
        let mut directions = Vec::new();
        for mut comparator in Comparator::take_all(arguments)? {
            if comparator.property != "name" {
                return Err(comparator.unsupported());
            }
            comparator.check_collation()?;
            directions.push(comparator.is_descending);
        }
        Ok(Self {
            filter,
            is_descending: directions.first() == Some(&true),
            addresses,
        })
    }

    async fn results(&self, call: &mut Call<'_>, listing: &Listing) -> Vec<String> {
        let mut ids = Vec::new();
        for principals in listing.principals.list.chunks(JMAP_PRINCIPALS_PER_YIELD) {
            for principal in principals {
                let is_named = principal.addresses.iter().any(|it| self.addresses.contains(it));
                if (is_named || listing.shows(principal)) && self.filter.matches(listing, principal) {
                    call.found_principals.extend(is_named.then_some(principal.grantee));
                    ids.push(principal_id(principal.grantee));
                }
            }
            tokio::task::yield_now().await;
        }
        if self.is_descending {
            ids.reverse();
        }
        ids
    }
}

impl Filter {
    fn matches(&self, listing: &Listing, principal: &Principal) -> bool {
        let has = |text: &str, part: &str| part.is_empty() || find_folded(text.as_bytes(), part).is_some();
        let in_address = |part: &str| {
            let mut addresses = principal.addresses.iter();
            addresses.any(|address| has(&fold_ignoring_accents(&address.to_string()), part))
        };
        match self {
            Self::Operator(Operator::And, filters) => filters.iter().all(|it| it.matches(listing, principal)),
            Self::Operator(Operator::Or, filters) => filters.iter().any(|it| it.matches(listing, principal)),
            Self::Operator(Operator::Not, filters) => !filters.iter().any(|it| it.matches(listing, principal)),
            Self::AccountIds(ids) => {
                listing.account_of(principal).is_some() && ids.contains(&principal_id(principal.grantee))
            }
            Self::Type(name) => name == listing.type_name(principal),
            Self::Name(part) => has(&principal.folded_name, part),
            Self::Email(part) => in_address(part),
            Self::Text(part) => {
                has(&principal.folded_name, part)
                    || in_address(part)
                    || has(&fold_ignoring_accents(&principal.description), part)
            }
            Self::TimeZone => false,
        }
    }
}

pub(crate) async fn query(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (query, window) = (Query::take(&mut arguments)?, Window::take(&mut arguments, |id| id)?);
    arguments.finish()?;
    let listing = Listing::read(call).await?;
    let results = query.results(call, &listing).await;
    Ok(window.respond((&results, None), any_id, (&listing.state, false))?)
}

/// The directory has no log, so this and the next method answer only for the current state.
pub(crate) async fn changes(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let since = ChangesArguments::take(arguments)?.since;
    if Listing::read(call).await?.state == since {
        Ok(no_changes(&since))
    } else {
        Err(Failure::cannot_calculate_changes())
    }
}

pub(crate) async fn query_changes(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let (query, request) = (
        Query::take(&mut arguments)?,
        QueryChangesArguments::take(&mut arguments)?,
    );
    arguments.finish()?;
    let listing = Listing::read(call).await?;
    if listing.state != request.since {
        return Err(Failure::cannot_calculate_changes());
    }
    let (results, none) = (query.results(call, &listing).await, BTreeSet::new());
    Ok(request.respond((&results, None), (&none, &none), &listing.state)?)
}

pub(crate) async fn set(call: &mut Call<'_>, arguments: Arguments) -> Result {
    let state = Listing::read(call).await?.state;
    refuse_all(arguments, &state, "only an administrator can change people and teams")
}
