//! What the method calls of one request share.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use bytes::Bytes;
use jmap_wire::{Arguments, GetArguments, JsonBudget, MethodError, Object, SetArguments, SetError, SetResponse};
use mail_model::{MailboxId, MailboxObjectId};
use mailbox::emails::Catalog;
use mailstore::Account;
use mailstore::front::Freshness;
use mailstore::query::AccountStates;
use people_book::People;
use serde_json::Value;
use tokio::sync::OnceCell;

use crate::error::{Failure, Result};
use crate::{Jmap, User};

/// The state of a request.
pub(crate) struct Call<'a> {
    pub(crate) jmap: &'a Jmap,
    pub(crate) user: &'a User,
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
    /// The `Email/set` that has to follow the current method.
    pub(crate) implicit_set: Option<SetArguments>,
    /// The error of the implicit `/set` that follows the current method, if that cannot succeed.
    pub(crate) implicit_failure: Option<Failure>,
    /// The site's people, if they are the account of the current method.
    pub(crate) people: Option<Arc<People>>,
    /// Whether the group has told this request its latest position.
    is_current: bool,
}

impl<'a> Call<'a> {
    pub(crate) fn new(jmap: &'a Jmap, user: &'a User, account: Account) -> Self {
        Self {
            jmap,
            user,
            account,
            using: BTreeSet::new(),
            created_ids: BTreeMap::new(),
            budget: JsonBudget::default(),
            script_blobs: OnceCell::new(),
            loaded_bytes: AtomicU64::new(0),
            has_changed: false,
            implicit_set: None,
            implicit_failure: None,
            people: None,
            is_current: false,
        }
    }

    /// Makes later reads see all that was acknowledged before the request. That takes one round trip for all its calls.
    pub(crate) async fn catch_up(&mut self) -> Result<()> {
        if !self.is_current {
            self.account.states(Freshness::Latest).await?;
            self.is_current = true;
        }
        Ok(())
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
        MailboxObjectId::parse(self.user.account, &self.resolve(id.to_owned()))
    }

    pub(crate) fn mailbox_id(&self, id: MailboxId) -> String {
        MailboxObjectId(self.user.account, id).to_string()
    }

    /// The error for a `/copy` from an account that cannot be its source.
    pub(crate) fn cannot_copy_from(&self, account_id: &str) -> Failure {
        match self.people_named(account_id) {
            Some(_) => Failure::new("fromAccountNotSupportedByMethod", "that account has only contacts"),
            None if account_id == self.user.account_id() => MethodError::invalid("the accounts have to differ").into(),
            None => Failure::new("fromAccountNotFound", "the session has no such account"),
        }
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
