//! What one request can reach: the address books of its account, as they were when it began.

use cluster_directory::Read;
use dav_wire::{Element, Refusal};
use mail_model::SASL_TEXT_BYTES_MAX;
use mailstore::Account;
use mailstore::command::{ContactOperation, ContactOutcome};
use mailstore::front::{Condition, Freshness};
use mailstore::query::Contacts;
use mailstore::record::DataKind;

use crate::failure::{internal_error, not_found, of_rejection, of_store, unavailable, uncertain};
use crate::limits::CARDDAV_LIGHT_BODY_BYTES_MAX;
use crate::path::Target;
use crate::{CardDav, Request, Result, User, me_card};

pub(crate) struct Scope {
    pub(crate) service: CardDav,
    pub(crate) account: Account,
    pub(crate) contacts: Contacts,
    /// Read only for a request that can show the home.
    pub(crate) me_card: Option<String>,
    /// The primary address of the account.
    pub(crate) address: String,
    /// The name of the account in the URL of the request. The hrefs of a response have to be below that URL.
    owner: String,
    /// Makes a change fail if a card has changed since the `If` header was checked.
    condition: Condition,
}

impl Scope {
    pub(crate) async fn begin(service: &CardDav, user: &User, request: &Request) -> Result<(Self, Target)> {
        if !service.store.supports_contacts(user.group) {
            let text = "address books work once the administrator has finished the upgrade";
            return Err(Refusal::new(503, text));
        }
        let (target, owner) = Target::parse("/", &request.path).ok_or_else(not_found)?;
        let address = user.address.to_string();
        let owner = owner.unwrap_or_else(|| address.clone());
        if owner != address && !logs_in_as(service, user, &owner).await? {
            return Err(not_found());
        }
        let account = service.store.account(user.account, user.group);
        let scope = Self {
            service: service.clone(),
            contacts: account.contacts(Freshness::Latest).await.map_err(of_store)?,
            me_card: match target {
                Target::Home | Target::Homes => me_card::read(&account).await?,
                _ => None,
            },
            account,
            address,
            owner,
            condition: None,
        };
        Ok((scope, target))
    }

    /// Makes changes fail if any card has changed since the request began.
    pub(crate) fn require_unchanged_cards(&mut self) {
        self.condition = Some((DataKind::Card, self.contacts.head.state(DataKind::Card)));
    }

    pub(crate) fn href(&self, target: &Target) -> String {
        target.href(&self.owner)
    }

    /// What an href in a header or a body names. `None` if it is not of this account.
    pub(crate) fn target_of(&self, base: &str, href: &str) -> Option<Target> {
        let (target, owner) = Target::parse(base, href)?;
        let is_own = owner.is_none_or(|owner| owner == self.owner || owner == self.address);
        is_own.then_some(target)
    }

    /// Runs an operation that takes one step. Its outcome is not a rejection.
    pub(crate) async fn change(&self, operation: ContactOperation) -> Result<ContactOutcome> {
        let changed = self.account.change_contacts(self.condition, vec![operation]).await;
        match changed.map_err(of_store)?.outcomes.pop().ok_or_else(uncertain)? {
            ContactOutcome::Rejected(rejection) => Err(of_rejection(&rejection, |place| {
                let book = self.contacts.book(place.book)?.settings.name.clone();
                Some(self.href(&Target::Card(book, place.name.clone())))
            })),
            outcome => Ok(outcome),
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
        let permit = self.service.budgets.heavy_commands.acquire(self.account.id()).await;
        let done = tokio::task::spawn_blocking(move || (work(), permit).0).await;
        done.map_err(|_| internal_error())
    }
}

async fn logs_in_as(service: &CardDav, user: &User, name: &str) -> Result<bool> {
    if name.len() > SASL_TEXT_BYTES_MAX {
        return Ok(false);
    }
    let record = service.directory.login_record(name, Read::Local).await;
    Ok((record.map_err(|_| unavailable())?).is_some_and(|record| record.account == user.account))
}
