//! AddAccount: assigns an account its id, its group and its first address. The caller then creates its mailboxes in that group,
//! and sends ActivateAccount. A caller that is interrupted in between sends the same command again to resume.

use std::collections::BTreeMap;

use mail_model::{AccountId, Address, GroupId};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, StateTxn};

use super::{
    ChangeReply, assign_address, ensure_address_unused, ensure_credentials, ensure_own_domain, require_cluster,
};
use crate::group_choice::{self, Candidate};
use crate::key;
use crate::limits::{GROUP_RUN_DIVISOR, GROUP_RUN_MAX, MAIL_GROUPS_MAX};
use crate::record::{Account, AccountKind, AccountState, Cluster, Credential, Group, LoginRules};
use crate::rejection::{CommandError, Rejection};
use crate::rows::{self, Rows};

/// Adds an account in state `Creating`, in a mail group of its domain's class that has space and few accounts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddAccount {
    /// The account's first address.
    #[n(0)]
    pub address: Address,
    /// The account's login credentials.
    #[n(1)]
    pub credentials: Vec<Credential>,
    /// The account's quota in bytes, 0 for unlimited; `None` uses the quota of the policy.
    #[n(2)]
    pub quota_bytes: Option<u64>,
}

/// Like [`AddAccount`], for a mailing list. It has no password and no quota. From level 17 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddMailingList {
    /// The address for posts.
    #[n(0)]
    pub address: Address,
}

/// Like [`AddAccount`], for a shared account, which has no credentials. From level 25 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AddSharedAccount {
    /// The account's first address.
    #[n(0)]
    pub address: Address,
    /// As [`AddAccount::quota_bytes`].
    #[n(1)]
    pub quota_bytes: Option<u64>,
}

impl AddSharedAccount {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let account = AddAccount {
            address: self.address.clone(),
            credentials: Vec::new(),
            quota_bytes: self.quota_bytes,
        };
        account.add(txn, applied, AccountKind::Shared, &mut None)
    }
}

impl AddMailingList {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let account = AddAccount {
            address: self.address.clone(),
            credentials: Vec::new(),
            quota_bytes: Some(0),
        };
        account.add(txn, applied, AccountKind::List, &mut None)
    }
}

impl AddAccount {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        self.add(txn, applied, AccountKind::Person, &mut None)
    }

    /// `groups` caches the open groups for a following call.
    pub(super) fn add(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
        kind: AccountKind,
        groups: &mut Option<OpenGroups>,
    ) -> Result<ChangeReply, CommandError> {
        let cluster = require_cluster(txn)?;
        ensure_own_domain(txn, self.address.domain())?;
        ensure_credentials(&self.credentials)?;
        if let Some((account, record)) = self.unfinished_account(txn)?.filter(|(_, record)| record.kind == kind) {
            return Ok(self.resume(txn, applied, account, record));
        }
        ensure_address_unused(txn, &self.address)?;
        let account = cluster.next_account;
        let open = match groups.take() {
            Some(open) => open,
            None => OpenGroups::read(txn)?,
        };
        let class: Option<String> = rows::read(txn, &key::domain_class(self.address.domain()))?;
        let (group, record) = groups.insert(open).choose(account, class.as_deref())?;
        // 2^64 accounts are unreachable in practice; fail rather than reuse an id.
        let next_account = account.0.checked_add(1).map(AccountId).ok_or(Rejection::NoMailGroup)?;
        rows::write(
            txn,
            key::CLUSTER.to_vec(),
            &Cluster {
                next_account,
                ..cluster
            },
        );
        record.accounts = record.accounts.saturating_add(1);
        rows::write(txn, key::group(group), &*record);
        assign_address(txn, &self.address, account)?;
        rows::write(txn, key::account(account), &self.new_record(group, applied, kind));
        if kind.is_list() {
            rows::write(txn, key::mailing_list(account), &account);
        }
        Ok(ChangeReply::AccountAdded {
            account,
            group,
            resumed: false,
        })
    }

    fn new_record(&self, group: GroupId, applied: &AppliedAt, kind: AccountKind) -> Account {
        Account {
            group,
            state: AccountState::Creating,
            addresses: vec![self.address.clone()],
            quota_bytes: self.quota_bytes,
            credentials: self.credentials.clone(),
            credential_version: applied.index.0,
            created_ms: applied.log_time_ms,
            app_passwords: Vec::new(),
            login_rules: LoginRules::default(),
            last_login_ms: None,
            stage: None,
            second_factor: None,
            source: None,
            password_version: None,
            kind,
        }
    }

    /// The account that an interrupted earlier attempt left in state `Creating`.
    fn unfinished_account(&self, rows: &dyn Rows) -> Result<Option<(AccountId, Account)>, CommandError> {
        let Some(id) = rows::owner(rows, &self.address)? else {
            return Ok(None);
        };
        let is_unfinished =
            |account: &Account| account.state == AccountState::Creating && account.primary() == Some(&self.address);
        Ok(rows::account(rows, id)?
            .filter(is_unfinished)
            .map(|account| (id, account)))
    }

    /// Resumes an interrupted creation. The account is still unused, so the latest password and quota win.
    fn resume(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt, account: AccountId, record: Account) -> ChangeReply {
        let group = record.group;
        let updated = Account {
            quota_bytes: self.quota_bytes,
            credentials: self.credentials.clone(),
            credential_version: applied.index.0,
            ..record
        };
        rows::write(txn, key::account(account), &updated);
        ChangeReply::AccountAdded {
            account,
            group,
            resumed: true,
        }
    }
}

/// The rows that decide in which group a new account is placed.
pub(super) struct OpenGroups {
    groups: BTreeMap<GroupId, Group>,
    classes: BTreeMap<GroupId, String>,
    free_tenths: BTreeMap<GroupId, u8>,
    run: Option<Run>,
}

/// Consecutive accounts of one batch that go to the same group, so that the group creates them with one log entry.
struct Run {
    group: GroupId,
    /// The class of the accounts.
    class: Option<String>,
    /// How many more it takes.
    left: u64,
}

impl OpenGroups {
    fn read(rows: &dyn Rows) -> Result<Self, CommandError> {
        let groups = rows::list::<Group>(rows, &KeyRange::prefix(key::GROUPS), 1 + MAIL_GROUPS_MAX)?;
        let numbered = groups
            .into_iter()
            .filter_map(|(row, group)| Some((GroupId(key::last_u32(&row)?), group)));
        let forming = rows::seats(rows)?.forming;
        let mail_groups = numbered.filter(|(id, _)| *id != GroupId::SYSTEM && !forming.contains(id));
        Ok(Self {
            groups: mail_groups.collect(),
            classes: rows::group_classes(rows)?,
            free_tenths: rows::read(rows, key::GROUP_SPACE)?.unwrap_or_default(),
            run: None,
        })
    }

    fn choose(&mut self, account: AccountId, class: Option<&str>) -> Result<(GroupId, &mut Group), CommandError> {
        let mut run = match self.run.take() {
            Some(run) if run.left > 0 && run.class.as_deref() == class => run,
            _ => self.start_run(account, class)?,
        };
        run.left -= 1;
        let id = run.group;
        self.run = Some(run);
        Ok((id, self.groups.get_mut(&id).ok_or(Rejection::NoMailGroup)?))
    }

    /// Below level 20 there are neither classes nor measurements, so it takes the open mail group with the fewest accounts.
    fn start_run(&self, account: AccountId, class: Option<&str>) -> Result<Run, CommandError> {
        let candidates = self.groups.iter().map(|(id, group)| Candidate {
            id: *id,
            accounts: group.accounts,
            class: self.classes.get(id).map(String::as_str),
            free_tenths: self.free_tenths.get(id).copied(),
        });
        let best = group_choice::choose(&Vec::from_iter(candidates), class, account.0);
        let group = best.ok_or(Rejection::NoMailGroup)?;
        // All groups of a class get runs of the same length, which keeps the proportions of the choice.
        let (mut peers, mut accounts) = (0_u64, 0_u64);
        for (id, peer) in &self.groups {
            if self.classes.get(id) == self.classes.get(&group) {
                peers += 1;
                accounts = accounts.saturating_add(peer.accounts);
            }
        }
        Ok(Run {
            group,
            class: class.map(str::to_owned),
            left: (accounts / peers.max(1) / GROUP_RUN_DIVISOR).clamp(1, GROUP_RUN_MAX),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{ActivateAccount, RemoveAccount};
    use crate::limits::{CREDENTIAL_BYTES_MAX, CREDENTIALS_MAX};
    use crate::testing::{Replica, address, bootstrap_command, credential};

    fn add(name: &str) -> AddAccount {
        AddAccount {
            address: address(name),
            credentials: vec![credential("first")],
            quota_bytes: None,
        }
    }

    #[test]
    fn new_account_goes_to_the_group_with_fewest_accounts() {
        let mut replica = Replica::with_domain("a.org");
        let groups: Vec<_> = (0..4)
            .map(|n| replica.apply_add_account(add(&format!("u{n}@a.org"))).1)
            .collect();
        assert_eq!(groups, [1, 2, 1, 2].map(GroupId));
        replica.apply_ok(RemoveAccount { account: AccountId(1) });
        assert_eq!(replica.apply_add_account(add("u9@a.org")).1, GroupId(1));
    }

    #[test]
    fn interrupted_creation_resumes_with_same_id_and_latest_password() {
        let mut replica = Replica::with_domain("a.org");
        let (account, group) = replica.apply_add_account(add("ann@a.org"));
        let retry = AddAccount {
            credentials: vec![credential("second")],
            quota_bytes: Some(7),
            ..add("ann@a.org")
        };
        let resumed = ChangeReply::AccountAdded {
            account,
            group,
            resumed: true,
        };
        assert_eq!(replica.apply(retry), resumed);
        let record = replica.account(account);
        assert_eq!(
            (record.quota_bytes, &record.credentials[0]),
            (Some(7), &credential("second"))
        );
        replica.apply_ok(ActivateAccount { account });
        assert!(matches!(
            replica.apply_rejected(add("ann@a.org")),
            Rejection::AddressTaken { .. }
        ));
    }

    #[test]
    fn account_ids_are_never_reused() {
        let mut replica = Replica::with_domain("a.org");
        let first = replica.add_account("ann@a.org");
        replica.apply_ok(RemoveAccount { account: first });
        assert_eq!(replica.add_account("ann@a.org"), AccountId(first.0 + 1));
    }

    #[test]
    fn foreign_or_used_address_is_rejected() {
        let mut replica = Replica::with_domain("a.org");
        replica.add_active_account("ann@a.org");
        replica.add_alias("all@a.org", &["ann@a.org"]);
        assert!(matches!(
            replica.apply_rejected(add("ann@b.org")),
            Rejection::NoSuchDomain { .. }
        ));
        assert!(matches!(
            replica.apply_rejected(add("ANN@a.org")),
            Rejection::AddressTaken { .. }
        ));
        assert!(matches!(
            replica.apply_rejected(add("all@a.org")),
            Rejection::AddressTaken { .. }
        ));
    }

    #[test]
    fn credential_limits_are_enforced() {
        let mut replica = Replica::with_domain("a.org");
        let add_with_credentials = |credentials| AddAccount {
            credentials,
            ..add("ann@a.org")
        };
        let too_many = vec![credential("x"); CREDENTIALS_MAX + 1];
        assert!(matches!(
            replica.apply_rejected(add_with_credentials(too_many)),
            Rejection::TooMany { .. }
        ));
        let too_long = vec![credential(&"x".repeat(CREDENTIAL_BYTES_MAX + 1))];
        assert!(matches!(
            replica.apply_rejected(add_with_credentials(too_long)),
            Rejection::BadCredential { .. }
        ));
        assert!(matches!(
            replica.apply_rejected(add_with_credentials(vec![credential("")])),
            Rejection::BadCredential { .. }
        ));
    }

    #[test]
    fn adding_an_account_requires_a_mail_group() {
        let mut bootstrap = bootstrap_command();
        bootstrap.groups = vec![GroupId::SYSTEM];
        bootstrap.replicas.retain(|replica| replica.group == GroupId::SYSTEM);
        let mut replica = Replica::new();
        replica.apply_ok(bootstrap);
        replica.add_domain("a.org");
        assert_eq!(replica.apply_rejected(add("ann@a.org")), Rejection::NoMailGroup);
    }
}
