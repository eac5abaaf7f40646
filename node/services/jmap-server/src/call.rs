//! What the method calls of one request share.
//!
//! `user` and `own` say who asks. `account` says whose data the current method works on, and is the user's handle of them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use bytes::Bytes;
use jmap_wire::{Arguments, GetArguments, JsonBudget, Object, SetArguments, SetError, SetResponse};
use mail_model::{AccountId, Grantee, MailboxId, MailboxObjectId};
use mailbox::SharedAccount;
use mailbox::emails::Catalog;
use mailstore::Account;
use mailstore::front::Freshness;
use mailstore::query::AccountStates;
use people_book::People;
use serde_json::Value;
use tokio::sync::OnceCell;

use crate::capability::{self, CONTACTS};
use crate::error::{Failure, Result};
use crate::{Jmap, User, account_id, parse_account_id};

/// The `accountId` of the site's people.
pub(crate) const PEOPLE_ACCOUNT: &str = "People";

/// The types whose `/set` can follow another method.
#[derive(Clone, Copy)]
pub(crate) enum SetKind {
    Email,
    ContactCard,
}

/// A `/set` that has to follow the current method.
pub(crate) struct ImplicitSet {
    pub(crate) kind: SetKind,
    pub(crate) account_id: String,
    pub(crate) arguments: SetArguments,
}

/// The state of a request.
pub(crate) struct Call<'a> {
    pub(crate) jmap: &'a Jmap,
    pub(crate) user: &'a User,
    /// The user's own account.
    pub(crate) own: Account,
    /// The account of the current method. The own one if the method has none, or if it is that of the site's people.
    pub(crate) account: Account,
    /// The capabilities that the client uses.
    pub(crate) using: BTreeSet<String>,
    /// The id of each object that was created, by its creation id.
    pub(crate) created_ids: BTreeMap<String, String>,
    pub(crate) budget: JsonBudget<'a>,
    /// The sources of the scripts by blob id, as they were when the current method first needed one.
    pub(crate) script_blobs: OnceCell<BTreeMap<String, Bytes>>,
    /// The bytes of the blobs that were read into memory.
    pub(crate) loaded_bytes: AtomicU64,
    /// Whether the current method has changed something.
    pub(crate) has_changed: bool,
    pub(crate) implicit_set: Option<ImplicitSet>,
    /// The principals that a query of this request has found by their addresses.
    pub(crate) found_principals: BTreeSet<Grantee>,
    /// The site's people, if they are the account of the current method.
    pub(crate) people: Option<Arc<People>>,
    /// Whether the user's group has told this request its latest position.
    is_own_current: bool,
    /// The other accounts that the request has named. `None` if the group has not answered, so that the request waits only once.
    opened: BTreeMap<AccountId, Option<SharedAccount>>,
}

impl<'a> Call<'a> {
    pub(crate) fn new(jmap: &'a Jmap, user: &'a User, own: Account) -> Self {
        Self {
            jmap,
            user,
            account: own.clone(),
            own,
            using: BTreeSet::new(),
            created_ids: BTreeMap::new(),
            budget: JsonBudget::default(),
            script_blobs: OnceCell::new(),
            loaded_bytes: AtomicU64::new(0),
            has_changed: false,
            implicit_set: None,
            found_principals: BTreeSet::new(),
            people: None,
            is_own_current: false,
            opened: BTreeMap::new(),
        }
    }

    /// Makes an account that of the current method, which belongs to `capability`. Later reads see all that was acknowledged
    /// before the request. That takes one round trip for each account of the request.
    pub(crate) async fn open_account(&mut self, id: &str, capability: &str) -> Result<()> {
        let unsupported = || {
            let description = format!("the user does not have {capability} in this account");
            Failure::new("accountNotSupportedByMethod", description)
        };
        if let Some(book) = self.jmap.people_for(self.user).filter(|_| id == PEOPLE_ACCOUNT) {
            if capability != CONTACTS {
                return Err(unsupported());
            }
            self.people = Some(book.people().await?);
            return Ok(());
        }
        let owner = parse_account_id(id).ok_or_else(Failure::account_not_found)?;
        if owner != self.user.account {
            let SharedAccount { account, standing } = Box::pin(self.open_shared(owner)).await?;
            if !capability::is_offered(capability, standing.rights, standing.send) {
                return Err(unsupported());
            }
            self.account = account;
        } else if !self.is_own_current {
            self.own.states(Freshness::Latest).await?;
            self.is_own_current = true;
        }
        Ok(())
    }

    async fn open_shared(&mut self, owner: AccountId) -> Result<SharedAccount> {
        if let Some(opened) = self.opened.get(&owner) {
            let unavailable = || Failure::new("serverUnavailable", "this account cannot be read now");
            return opened.clone().ok_or_else(unavailable);
        }
        let shared = self.jmap.access.open(&self.own, owner).await?;
        let shared = shared.ok_or_else(Failure::account_not_found)?;
        self.opened.insert(owner, None);
        shared.account.states(Freshness::Latest).await?;
        self.opened.insert(owner, Some(shared.clone()));
        Ok(shared)
    }

    /// The other accounts that the request has opened.
    pub(crate) fn opened_owners(&self) -> BTreeSet<AccountId> {
        let opened = self.opened.iter().filter(|(_, shared)| shared.is_some());
        opened.map(|(owner, _)| *owner).collect()
    }

    /// Forgets what belongs to the account of the current method.
    pub(crate) fn close_account(&mut self) {
        self.script_blobs.take();
        (self.account, self.people) = (self.own.clone(), None);
    }

    /// Refuses a method that is about the user in a shared account, whatever their rights on it.
    pub(crate) fn require_own_account(&self) -> Result<()> {
        if self.account.is_shared() {
            let description = "only the user's own account has this method";
            return Err(Failure::new("accountNotSupportedByMethod", description));
        }
        Ok(())
    }

    /// The `accountId` of the current method.
    pub(crate) fn account_id(&self) -> String {
        match self.people {
            Some(_) => PEOPLE_ACCOUNT.to_owned(),
            None => account_id(self.account.id()),
        }
    }

    pub(crate) async fn states(&self) -> Result<AccountStates> {
        Ok(self.account.states(Freshness::Seen).await?)
    }

    pub(crate) async fn catalog(&self) -> Result<Arc<Catalog>> {
        Ok(self.jmap.catalogs.get(&self.account).await?)
    }

    /// Replaces `#` and a creation id by the id of that object. Any other text stays.
    pub(crate) fn resolve(&self, id: String) -> String {
        let created = id.strip_prefix('#').and_then(|id| self.created_ids.get(id));
        created.cloned().unwrap_or(id)
    }

    pub(crate) fn parse_mailbox_id(&self, id: &str) -> Option<MailboxId> {
        MailboxObjectId::parse(self.account.id(), &self.resolve(id.to_owned()))
    }

    pub(crate) fn mailbox_id(&self, id: MailboxId) -> String {
        MailboxObjectId(self.account.id(), id).to_string()
    }

    /// Takes the arguments of a `/get` that has no others.
    pub(crate) fn get_arguments(&self, mut arguments: Arguments) -> Result<GetArguments> {
        let get = GetArguments::take(&mut arguments, |id| self.resolve(id))?;
        arguments.finish()?;
        Ok(get)
    }

    /// Records a new object in `response`, and makes its creation id usable.
    pub(crate) fn record_creation(
        &mut self,
        response: &mut SetResponse,
        creation_id: String,
        created: Result<Value, SetError>,
    ) {
        if let Some(id) = created.as_ref().ok().and_then(|object| object["id"].as_str()) {
            self.created_ids.insert(creation_id.clone(), id.to_owned());
        }
        response.create(creation_id, created);
    }
}

/// The properties of a new object that the client does not know: those that it has not sent, or that the server has changed.
pub(crate) fn unknown_to_client(mut object: Object, sent: &Object) -> Value {
    object.retain(|name, value| sent.get(name) != Some(value));
    object.into()
}
