//! A change of a list while it is put together. Each record that it reads becomes a condition of its log entry.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{Address, Mailbox};
use mailing_list::notice::Notice;
use mailing_list::{Member, MemberKey};
use mailstore::Account;
use mailstore::command::ListStep;
use mailstore::front::{Body, Freshness};
use mailstore::record::{NOTICE_RECORDS, ObjectValue};
use minicbor::{Decode, Encode};
use node_base::clock::now_ms;

use crate::ListError;
use crate::limits::{CONFLICT_ATTEMPTS_MAX, INDEXED_MEMBERSHIPS_MAX};
use crate::records::{self, EXPIRIES, MODERATION, Mailed, Moderation, QueuedNotice, decode, encode};

pub(crate) struct Txn {
    account: Account,
    read: BTreeMap<String, Option<ObjectValue>>,
    written: BTreeMap<String, Option<ObjectValue>>,
    /// The messages and copies of the entry.
    pub(crate) step: ListStep,
    pub(crate) new_body: Option<Body>,
    pub(crate) now_ms: u64,
}

/// Counts the attempts at one change.
#[derive(Default)]
pub(crate) struct Attempts(usize);

impl Attempts {
    /// Begins an attempt on the latest state.
    pub(crate) async fn begin(&mut self, account: &Account) -> Result<Txn, ListError> {
        self.0 += 1;
        account.list_state(Freshness::Latest).await?;
        Ok(Txn::new(account))
    }

    /// Returns false if another change has got in the way, and the caller has to begin again.
    pub(crate) async fn commit(&self, txn: Txn) -> Result<bool, ListError> {
        match txn.commit().await {
            Err(error) if error.is_conflict() && self.0 < CONFLICT_ATTEMPTS_MAX => Ok(false),
            outcome => outcome.map(|()| true),
        }
    }
}

impl Txn {
    pub(crate) fn new(account: &Account) -> Self {
        Self {
            account: account.clone(),
            read: BTreeMap::new(),
            written: BTreeMap::new(),
            step: ListStep::default(),
            new_body: None,
            now_ms: now_ms(),
        }
    }

    /// Makes a record that a scan has found a condition.
    pub(crate) fn expect(&mut self, name: &str, value: ObjectValue) {
        self.read.entry(name.to_owned()).or_insert(Some(value));
    }

    /// Reads several records with one query.
    pub(crate) async fn prefetch(&mut self, mut names: Vec<String>) -> Result<(), ListError> {
        names.retain(|name| !self.read.contains_key(name));
        let values = self.account.list_records(&names).await?;
        self.read.extend(names.into_iter().zip(values));
        Ok(())
    }

    pub(crate) async fn get<T: for<'b> Decode<'b, ()>>(&mut self, name: &str) -> Result<Option<T>, ListError> {
        if !self.written.contains_key(name) && !self.read.contains_key(name) {
            self.prefetch(vec![name.to_owned()]).await?;
        }
        let value = self.written.get(name).or_else(|| self.read.get(name));
        Ok(value.and_then(Option::as_ref).map(decode).transpose()?)
    }

    /// Whether a record existed when this change began.
    pub(crate) async fn has(&mut self, name: &str) -> Result<bool, ListError> {
        self.prefetch(vec![name.to_owned()]).await?;
        Ok(self.read.get(name).is_some_and(Option::is_some))
    }

    pub(crate) fn put(&mut self, name: impl Into<String>, value: &impl Encode<()>) {
        self.written.insert(name.into(), Some(encode(value)));
    }

    pub(crate) fn put_value(&mut self, name: impl Into<String>, value: ObjectValue) {
        self.written.insert(name.into(), Some(value));
    }

    pub(crate) fn delete(&mut self, name: impl Into<String>) {
        self.written.insert(name.into(), None);
    }

    /// Has the worker remove a record that begins like [`records::Expiring`].
    pub(crate) fn expire(&mut self, name: &str, expires_ms: u64) {
        self.put(format!("{EXPIRIES}{expires_ms:016x}/{name}"), &());
    }

    /// Has the worker send a notice.
    pub(crate) fn notify(&mut self, to: &Mailbox, notice: Notice, sender: Option<Address>) {
        let name = format!("{NOTICE_RECORDS}{:016x}{:016x}", self.now_ms, rand::random::<u64>());
        let to = to.to_string();
        self.put(name, &QueuedNotice { to, notice, sender });
    }

    /// Counts one event, unless there were `limit` in the current window. Returns whether it has.
    pub(crate) async fn count(&mut self, name: &str, limit: u32, window_ms: u64) -> Result<bool, ListError> {
        let (name, now_ms) = (format!("mailed/{name}"), self.now_ms);
        let current = self
            .get::<Mailed>(&name)
            .await?
            .filter(|mailed| now_ms < mailed.expires_ms);
        let (expires_ms, count) = current.map_or((now_ms + window_ms, 0), |mailed| (mailed.expires_ms, mailed.count));
        if count < limit {
            self.put(
                &name,
                &Mailed {
                    expires_ms,
                    count: count + 1,
                },
            );
            self.expire(&name, expires_ms);
        }
        Ok(count < limit)
    }

    /// Has the worker tell the moderators that something waits.
    pub(crate) async fn alert_moderators(&mut self) -> Result<(), ListError> {
        let state: Moderation = self.get(MODERATION).await?.unwrap_or_default();
        self.put(
            MODERATION,
            &Moderation {
                has_news: true,
                ..state
            },
        );
        Ok(())
    }

    pub(crate) async fn member(&mut self, key: &MemberKey) -> Result<Option<Member>, ListError> {
        self.get(&records::member(key)).await
    }

    /// Stores a member whose key or binding is new, and enters it in the index of its account.
    pub(crate) async fn put_member(&mut self, member: &Member) -> Result<(), ListError> {
        self.put(records::member(&member.key()), member);
        if let Some(name) = member.account().map(records::account) {
            let mut keys: BTreeSet<String> = self.get(&name).await?.unwrap_or_default();
            if keys.len() < INDEXED_MEMBERSHIPS_MAX {
                keys.insert(member.key().to_string());
            }
            self.put(name, &keys);
        }
        Ok(())
    }

    pub(crate) async fn delete_member(&mut self, member: &Member) -> Result<(), ListError> {
        self.delete(records::member(&member.key()));
        if let Some(name) = member.account().map(records::account) {
            let mut keys: BTreeSet<String> = self.get(&name).await?.unwrap_or_default();
            keys.remove(member.key().as_str());
            if keys.is_empty() {
                self.delete(name);
            } else {
                self.put(name, &keys);
            }
        }
        Ok(())
    }

    /// Proposes the entry, unless it would change nothing.
    pub(crate) async fn commit(mut self) -> Result<(), ListError> {
        self.written.retain(|name, value| self.read.get(name) != Some(&*value));
        if self.written.is_empty() && self.step == ListStep::default() {
            return Ok(());
        }
        let condition = |(name, value): (String, Option<ObjectValue>)| (name, value.map(|value| value.fingerprint()));
        self.step.conditions = self.read.into_iter().map(condition).collect();
        self.step.records = self.written.into_iter().collect();
        Ok(Box::pin(self.account.change_list(self.step, self.new_body)).await?)
    }
}
