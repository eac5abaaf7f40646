//! Creates and finds the lists of the cluster.

mod check;
mod list;
mod roles;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use cluster_directory::{Account, AccountState, AddMailingList, Read};
use delivery::DeliveryContext;
use futures::future::join_all;
use mail_model::{AccountId, Address, GroupId, Level, is_atom_byte};
use mailing_list::{Links, ListSecret, Settings};
use mailstore::front::Freshness;
use mailstore::record::{ROLES_ORIGIN_RECORD, SETTINGS_RECORD};
use node_base::clock::now_ms;

pub(crate) use self::check::Arrival;
use self::check::Check;
pub(crate) use self::list::DIGEST_TAG;
pub use self::list::{List, ListStatus};
pub(crate) use self::roles::Holder;
pub use self::roles::{FoundRoles, PersonRoles, Principal, Role};
use self::roles::{RoleContext, bind_named};
use crate::limits::{DELAYED_AFTER_MS, LIST_LOAD_CONCURRENCY, NAME_BYTES_MAX};
use crate::records::{BoundRoles, Head};
use crate::txn::Txn;
use crate::{ListError, Missing, RefusalReason};

/// The mailing lists of the cluster, as one node sees them. Cheap to clone.
#[derive(Clone)]
pub struct Lists {
    pub(crate) context: Arc<DeliveryContext>,
    origin: Option<Arc<str>>,
}

/// Whether the lists do their work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Health {
    /// They do.
    Working,
    /// Some list has had work for a while, and makes no progress.
    Delayed,
    /// The group of some list does not answer.
    Unavailable,
}

impl Lists {
    /// `origin` is where this node serves pages, such as `https://mail.example.org`. From now on, deliveries ask the lists.
    #[must_use]
    pub fn new(context: Arc<DeliveryContext>, origin: Option<String>) -> Self {
        context
            .list_check
            .get_or_init(|| Arc::new(Check(Arc::downgrade(&context))));
        let origin = origin.map(Into::into);
        Self { context, origin }
    }

    /// Without pages, for a look at a list that sends nothing.
    pub(crate) fn without_pages(context: Arc<DeliveryContext>) -> Self {
        Self { context, origin: None }
    }

    /// Creates a list. After an interruption, the same call completes it.
    ///
    /// # Errors
    /// If the address is in use or unfit, or a setting is invalid; see [`ListError`].
    pub async fn create(&self, address: &Address, values: &[(String, String)]) -> Result<List, ListError> {
        let (directory, store, local) = (&self.context.directory, &self.context.store, address.local());
        let is_plain = local
            .split('.')
            .all(|atom| !atom.is_empty() && atom.bytes().all(is_atom_byte));
        if local.len() > NAME_BYTES_MAX || !local.is_ascii() || !is_plain {
            return Err(ListError::refused(format!(
                "the name of a mailing list has at most {NAME_BYTES_MAX} ASCII characters, and needs no quotes"
            )));
        }
        let level = directory.level(Read::Fresh).await?;
        if level < Level::MAILING_LISTS {
            return Err(ListError::NeedsUpgrade);
        }
        let mut settings = Settings::defaults_for(values);
        self.apply(&mut settings, values).await?;
        let added = directory
            .add_account(AddMailingList {
                address: address.clone(),
            })
            .await?;
        let account = store.account(added.account, added.group);
        account.ensure(None).await?;
        let mut head = Head {
            secret: ListSecret(rand::random()),
            settings,
            roles: (level >= Level::LIST_ROLES_BY_ACCOUNT).then(|| BoundRoles {
                are_members_migrated: true,
                ..BoundRoles::default()
            }),
        };
        Box::pin(bind_named(directory, &mut head)).await?;
        let mut txn = Txn::new(&account);
        txn.put(SETTINGS_RECORD, &head);
        txn.commit().await?;
        accounts::activate(directory, store, added.account, added.group, Some(0)).await?;
        // The worker has found the list inactive. An empty step wakes it.
        account.change_list(Default::default(), None).await?;
        self.find(address, Read::Fresh)
            .await?
            .ok_or(ListError::NotFound(Missing::List))
    }

    /// Sets values in `settings`, and checks that a team that they name exists.
    pub(crate) async fn apply(&self, settings: &mut Settings, values: &[(String, String)]) -> Result<(), ListError> {
        let (earlier_team, earlier_language) = (settings.get("team").to_owned(), settings.language());
        for (key, text) in values {
            settings.set(key, text)?;
        }
        if settings.get("administrivia") != "hold" {
            self.ensure_level("administrivia", Level::LIST_RELAY_POSTS).await?;
        }
        if settings.language().is_some() && settings.language() != earlier_language {
            self.ensure_level("language", Level::LANGUAGES).await?;
        }
        let team = settings.get("team");
        if !team.is_empty() && team != earlier_team && self.context.directory.team(team, Read::Fresh).await?.is_none() {
            return Err(ListError::refused(format!("there is no team {team:?}")));
        }
        Ok(())
    }

    /// Refuses the setting `key` below `level`, since older nodes would ignore it.
    async fn ensure_level(&self, key: &'static str, level: Level) -> Result<(), ListError> {
        let (store, directory) = (&self.context.store, &self.context.directory);
        if store.level(GroupId::SYSTEM) < level && directory.level(Read::Fresh).await? < level {
            return Err(ListError::Refused(RefusalReason::NeedsUpgrade(key)));
        }
        Ok(())
    }

    /// The list that has this address, with its latest settings. `None` if it is disabled.
    ///
    /// # Errors
    /// See [`ListError`].
    pub async fn find(&self, address: &Address, read: Read) -> Result<Option<List>, ListError> {
        let directory = &self.context.directory;
        let Some(id) = directory.account_of(address, read).await? else {
            return Ok(None);
        };
        match directory.account(id, Read::Local).await? {
            Some(account) => self.load(id, account, Freshness::Latest).await,
            None => Ok(None),
        }
    }

    /// All lists by address, with their settings as the nearest replicas have them. `None` for a list whose group does not
    /// answer.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn all(&self, read: Read) -> Result<BTreeMap<String, Option<List>>, ListError> {
        self.first(usize::MAX, &|_, _| true, read).await
    }

    /// Like [`Self::all`], for the first `count` lists whose primary address and account pass `is_wanted`. It reads no other.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn first(
        &self,
        count: usize,
        is_wanted: &(dyn Fn(&str, &Account) -> bool + Sync),
        read: Read,
    ) -> Result<BTreeMap<String, Option<List>>, ListError> {
        let mut wanted = Vec::new();
        for (id, account) in self.accounts(read).await? {
            let name = account.primary().map(Address::to_string).unwrap_or_default();
            if is_wanted(&name, &account) {
                wanted.push((name, id, account));
            }
        }
        wanted.sort_by(|one, other| one.0.cmp(&other.0));
        wanted.truncate(count);
        let (mut lists, mut silent_groups) = (BTreeMap::new(), BTreeSet::new());
        let freshness = if read == Read::Fresh {
            Freshness::Latest
        } else {
            Freshness::Seen
        };
        for batch in wanted.chunks(LIST_LOAD_CONCURRENCY) {
            let (mut asked, mut loads) = (Vec::new(), Vec::new());
            for (name, id, account) in batch {
                if silent_groups.contains(&account.group) {
                    lists.insert(name.clone(), None);
                } else {
                    asked.push((name.clone(), account.group));
                    loads.push(Box::pin(self.load(*id, account.clone(), freshness)));
                }
            }
            let outcomes = join_all(loads).await;
            for ((name, group), outcome) in asked.into_iter().zip(outcomes) {
                let list = outcome.ok().flatten();
                silent_groups.extend(list.is_none().then_some(group));
                lists.insert(name, list);
            }
        }
        Ok(lists)
    }

    /// The primary addresses of all lists. Asks no mail group.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn addresses(&self) -> Result<Vec<Address>, ListError> {
        let accounts = self.accounts(Read::Local).await?;
        Ok(accounts
            .iter()
            .filter_map(|(_, account)| account.primary().cloned())
            .collect())
    }

    /// `None` if the cluster has no list.
    pub async fn health(&self) -> Option<Health> {
        let accounts = self.accounts(Read::Local).await.ok()?;
        let groups = BTreeSet::from_iter(accounts.iter().map(|(_, account)| account.group));
        let mut health = Health::Working;
        for group in &groups {
            let Ok(schedules) = self.context.store.list_schedules(*group).await else {
                return Some(Health::Unavailable);
            };
            if schedules
                .iter()
                .any(|(_, schedule)| schedule.due_ms.saturating_add(DELAYED_AFTER_MS) < now_ms())
            {
                health = Health::Delayed;
            }
        }
        (!groups.is_empty()).then_some(health)
    }

    async fn accounts(&self, read: Read) -> Result<Vec<(AccountId, Account)>, ListError> {
        let mut accounts = self.accounts_in_any_state(read).await?;
        accounts.retain(|(_, account)| account.state == AccountState::Active);
        Ok(accounts)
    }

    pub(crate) async fn accounts_in_any_state(&self, read: Read) -> Result<Vec<(AccountId, Account)>, ListError> {
        if self.context.directory.level(read).await? < Level::MAILING_LISTS {
            return Ok(Vec::new());
        }
        Ok(self.context.directory.mailing_lists(Read::Local).await?)
    }

    /// `None` unless the account is an active list.
    pub(crate) async fn load(
        &self,
        id: AccountId,
        record: Account,
        freshness: Freshness,
    ) -> Result<Option<List>, ListError> {
        if record.state != AccountState::Active {
            return Ok(None);
        }
        Box::pin(self.open(id, record, freshness)).await
    }

    /// Like [`Self::load`], also for a disabled list.
    pub(crate) async fn open(
        &self,
        id: AccountId,
        record: Account,
        freshness: Freshness,
    ) -> Result<Option<List>, ListError> {
        let is_complete_list = record.kind.is_list() && record.state != AccountState::Creating;
        let Some(address) = record.primary().filter(|_| is_complete_list).cloned() else {
            return Ok(None);
        };
        let account = self.context.store.account(id, record.group);
        let (totals, _) = account.list_state(freshness).await?;
        let mut txn = Txn::new(&account);
        txn.prefetch(vec![SETTINGS_RECORD.to_owned(), ROLES_ORIGIN_RECORD.to_owned()])
            .await?;
        let mut head = txn.get(SETTINGS_RECORD).await?.unwrap_or_else(|| Head {
            secret: ListSecret(rand::random()),
            settings: Settings::default(),
            roles: None,
        });
        let role_context = RoleContext {
            has_bindings: head.roles.is_some() || self.context.store.supports_list_roles(record.group),
            are_members_migrated: head.roles.as_ref().is_some_and(|roles| roles.are_members_migrated),
            list_created_ms: record.created_ms,
            origin: txn.get(ROLES_ORIGIN_RECORD).await?,
        };
        // This changes nothing, unless a restore has brought a directory that is newer than the list's group.
        txn.put(SETTINGS_RECORD, &head);
        txn.commit().await?;
        let mut list = List {
            lists: self.clone(),
            account,
            links: Links {
                list: address,
                origin: self.origin.as_deref().map(str::to_owned),
            },
            addresses: record.addresses,
            secret: head.secret,
            settings: Settings::default(),
            named: Vec::new(),
            role_context,
            banned: Default::default(),
            member_count: totals.members as usize,
        };
        list.named = Box::pin(list.update_head(&mut head)).await?;
        list.settings = head.settings;
        Ok(Some(list))
    }
}
