//! SetPolicy: changes cluster-wide values, and whether a domain supports `+detail`. Several changes apply atomically.

use mail_model::{Domain, Level};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_account_rules_level, ensure_own_domain, ensure_policy_text, require_cluster};
use crate::key;
use crate::limits::{PAGE_ROWS_MAX, SEND_AS_HOSTS_MAX};
use crate::record::{ChallengeKey, DomainKind, DomainRecord, PasskeySettings, Policy, SecondFactorRule, Target};
use crate::references;
use crate::references::Referrer;
use crate::rejection::{CommandError, PasskeyRejection, Rejection};
use crate::rows;

/// One change of policy.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum PolicyChange {
    /// The quota in bytes for accounts without their own quota; `None` means unlimited.
    #[n(1)]
    DefaultQuotaBytes(#[n(0)] Option<u64>),
    /// The domain assumed for a login name that has no domain.
    #[n(2)]
    DefaultDomain(#[n(0)] Option<Domain>),
    /// The recipient of mail for `postmaster`; `None` means the oldest account.
    #[n(3)]
    Postmaster(#[n(0)] Option<Target>),
    /// Whether `ann+detail` reaches `ann` in this domain.
    #[n(4)]
    Detail {
        /// The domain.
        #[n(0)]
        domain: Domain,
        /// Whether subaddressing is enabled.
        #[n(1)]
        on: bool,
    },
    /// See [`Policy::time_zone`].
    #[n(5)]
    TimeZone(#[n(0)] Option<String>),
    /// See [`Policy::refuses_foreign_from`].
    #[n(6)]
    RefusesForeignFrom(#[n(0)] bool),
    /// See [`Policy::send_as_hosts`].
    #[n(7)]
    SendAsHosts(#[n(0)] Vec<String>),
    /// See [`Policy::undelete_days`].
    #[n(8)]
    UndeleteDays(#[n(0)] u32),
    /// See [`Policy::undeliverable_days`].
    #[n(9)]
    UndeliverableDays(#[n(0)] u32),
    /// See [`Policy::undeliverable_bytes`].
    #[n(10)]
    UndeliverableBytes(#[n(0)] u64),
    /// See [`Policy::junk_days`].
    #[n(11)]
    JunkDays(#[n(0)] Option<u32>),
    /// See [`Policy::trash_days`].
    #[n(12)]
    TrashDays(#[n(0)] Option<u32>),
    /// See [`Policy::second_factor`].
    #[n(13)]
    SecondFactor(#[n(0)] Option<SecondFactorRule>),
    /// See [`Policy::allows_password_reset`].
    #[n(590)]
    PasswordReset(#[n(0)] bool),
    /// Switches passkeys on. See [`Policy::passkeys`].
    #[n(970)]
    EnablePasskeys {
        /// The id of the relying party.
        #[n(0)]
        domain: Domain,
        /// Used only if the cluster has none.
        #[n(1)]
        key: ChallengeKey,
        /// Whether the domain may differ from the stored one.
        #[n(2)]
        replaces_domain: bool,
    },
    /// Switches passkeys off. They stay stored, and so does their domain.
    #[n(971)]
    DisablePasskeys,
}

/// Changes the policy atomically: if one change is rejected, none applies.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetPolicy {
    /// The changes, applied in this order.
    #[n(0)]
    pub changes: Vec<PolicyChange>,
}

impl SetPolicy {
    pub(super) fn needs_account_rules(&self) -> bool {
        use PolicyChange::{RefusesForeignFrom, SendAsHosts, TimeZone};
        self.changes
            .iter()
            .any(|change| matches!(change, TimeZone(_) | RefusesForeignFrom(_) | SendAsHosts(_)))
    }

    pub(super) fn needs_undelete(&self) -> bool {
        let needs_level = |change| matches!(change, &PolicyChange::UndeleteDays(_));
        self.changes.iter().any(needs_level)
    }

    pub(super) fn needs_forwarding(&self) -> bool {
        use PolicyChange::{UndeliverableBytes, UndeliverableDays};
        let needs_level = |change: &PolicyChange| matches!(change, UndeliverableDays(_) | UndeliverableBytes(_));
        self.changes.iter().any(needs_level)
    }

    pub(super) fn sets_folder_expiry(&self) -> bool {
        use PolicyChange::{JunkDays, TrashDays};
        self.changes
            .iter()
            .any(|change| matches!(change, JunkDays(_) | TrashDays(_)))
    }

    pub(super) fn sets_passkeys(&self) -> bool {
        use PolicyChange::{DisablePasskeys, EnablePasskeys};
        let needs_level = |change: &PolicyChange| matches!(change, EnablePasskeys { .. } | DisablePasskeys);
        self.changes.iter().any(needs_level)
    }

    pub(super) fn sets_password_reset(&self) -> bool {
        let needs_level = |change| matches!(change, &PolicyChange::PasswordReset(_));
        self.changes.iter().any(needs_level)
    }

    pub(super) fn sets_second_factor(&self) -> bool {
        let needs_level = |change| matches!(change, &PolicyChange::SecondFactor(_));
        self.changes.iter().any(needs_level)
    }

    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        if self.needs_undelete() && applied.level < Level::UNDELETE {
            let reason = format!("it needs level {}", Level::UNDELETE);
            return Err(Rejection::Unreadable { reason }.into());
        }
        if self.needs_account_rules() {
            ensure_account_rules_level(applied)?;
        }
        require_cluster(txn)?;
        if self.changes.len() > PAGE_ROWS_MAX {
            return Err(Rejection::too_many("changes of policy at once", PAGE_ROWS_MAX).into());
        }
        let old_policy = rows::policy(txn)?;
        let mut policy = old_policy.clone();
        let mut domains = Vec::new();
        for change in &self.changes {
            prepare(txn, change, &mut policy, &mut domains)?;
        }
        references::replace_references(
            txn,
            &Referrer::Postmaster,
            old_policy.postmaster.as_slice(),
            policy.postmaster.as_slice(),
        );
        rows::write(txn, key::POLICY.to_vec(), &policy);
        for (domain, record) in domains {
            rows::write(txn, key::domain(&domain), &record);
        }
        Ok(ChangeReply::Done)
    }
}

/// Checks one change and applies it to `policy` or `domains`. Writes no rows.
fn prepare(
    txn: &StateTxn<'_>,
    change: &PolicyChange,
    policy: &mut Policy,
    domains: &mut Vec<(Domain, DomainRecord)>,
) -> Result<(), CommandError> {
    match change {
        PolicyChange::DefaultQuotaBytes(quota) => policy.default_quota_bytes = *quota,
        PolicyChange::JunkDays(days) => policy.junk_days = *days,
        PolicyChange::TrashDays(days) => policy.trash_days = *days,
        PolicyChange::SecondFactor(rule) => policy.second_factor = *rule,
        PolicyChange::PasswordReset(allows) => policy.allows_password_reset = *allows,
        PolicyChange::EnablePasskeys {
            domain,
            key,
            replaces_domain,
        } => {
            let stored = policy.passkeys.as_ref();
            if !*replaces_domain && stored.is_some_and(|stored| stored.domain != *domain) {
                return Err(PasskeyRejection::OtherDomain.into());
            }
            policy.passkeys = Some(PasskeySettings {
                is_on: true,
                domain: domain.clone(),
                key: stored.map_or(*key, |stored| stored.key),
            });
        }
        PolicyChange::DisablePasskeys => {
            if let Some(settings) = &mut policy.passkeys {
                settings.is_on = false;
            }
        }
        PolicyChange::DefaultDomain(domain) => {
            if let Some(domain) = domain {
                ensure_own_domain(txn, domain)?;
            }
            policy.default_domain.clone_from(domain);
        }
        PolicyChange::Postmaster(target) => {
            let target = target
                .as_ref()
                .map(|target| references::resolve_local_target(txn, target));
            policy.postmaster = target.transpose()?;
        }
        PolicyChange::TimeZone(name) => {
            ensure_policy_text(name.as_deref().unwrap_or_default())?;
            policy.time_zone.clone_from(name);
        }
        PolicyChange::RefusesForeignFrom(refuses) => policy.refuses_foreign_from = *refuses,
        PolicyChange::SendAsHosts(hosts) => {
            if hosts.len() > SEND_AS_HOSTS_MAX {
                return Err(Rejection::too_many("send-as hosts", SEND_AS_HOSTS_MAX).into());
            }
            hosts.iter().try_for_each(|host| ensure_policy_text(host))?;
            policy.send_as_hosts.clone_from(hosts);
        }
        PolicyChange::UndeleteDays(days) => policy.undelete_days = Some(*days),
        PolicyChange::UndeliverableDays(days) => policy.undeliverable_days = Some(*days),
        PolicyChange::UndeliverableBytes(bytes) => policy.undeliverable_bytes = Some(*bytes),
        PolicyChange::Detail { domain, on } => {
            ensure_own_domain(txn, domain)?;
            if let Some(DomainKind::Own { catch_all, .. }) = rows::domain(txn, domain)?.map(|record| record.kind) {
                let kind = DomainKind::Own { detail: *on, catch_all };
                domains.push((domain.clone(), DomainRecord { kind }));
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::{DisableAccount, RemoveAccount};
    use crate::query::Resolution;
    use crate::testing::{Replica, address, domain};

    fn set(change: PolicyChange) -> SetPolicy {
        SetPolicy { changes: vec![change] }
    }

    #[test]
    fn policy_changes_are_atomic() {
        let mut replica = Replica::with_domain("a.org");
        let changes = vec![
            PolicyChange::DefaultQuotaBytes(Some(9)),
            PolicyChange::DefaultDomain(Some(domain("elsewhere.org"))),
        ];
        assert!(matches!(
            replica.apply_rejected(SetPolicy { changes }),
            Rejection::NoSuchDomain { .. }
        ));
        assert_eq!(replica.policy().default_quota_bytes, None);
        replica.add_domain("b.org");
        let changes = vec![
            PolicyChange::DefaultQuotaBytes(Some(9)),
            PolicyChange::DefaultDomain(Some(domain("b.org"))),
        ];
        replica.apply_ok(SetPolicy { changes });
        let policy = replica.policy();
        assert_eq!(policy.default_quota_bytes, Some(9));
        assert_eq!(policy.default_domain, Some(domain("b.org")));
    }

    #[test]
    fn detail_is_switched_per_domain_and_keeps_the_catch_all() {
        let mut replica = Replica::with_domain("a.org");
        let ann = replica.add_active_account("ann@a.org");
        assert_eq!(
            replica.recipients("ann+lists@a.org")[0].detail.as_deref(),
            Some("lists")
        );
        let disable_detail = PolicyChange::Detail {
            domain: domain("a.org"),
            on: false,
        };
        replica.apply_ok(set(disable_detail.clone()));
        assert_eq!(replica.resolve("ann+lists@a.org"), Resolution::NoSuchUser);
        replica.apply_ok(crate::command::SetCatchAll {
            domain: domain("a.org"),
            target: Some(Target::Account(ann)),
        });
        replica.apply_ok(set(disable_detail));
        assert_eq!(replica.recipients("ann+lists@a.org")[0].detail, None);
    }

    #[test]
    fn postmaster_defaults_to_the_first_account() {
        let mut replica = Replica::with_domain("a.org");
        assert_eq!(replica.resolve("postmaster@a.org"), Resolution::NoPostmaster);
        let first = replica.add_active_account("ann@a.org");
        let second = replica.add_active_account("bob@a.org");
        assert_eq!(replica.accounts_of("Postmaster@a.org"), [first]);
        replica.apply_ok(set(PolicyChange::Postmaster(Some(Target::Address(address(
            "bob@a.org",
        ))))));
        assert_eq!(replica.accounts_of("postmaster@a.org"), [second]);
        assert_eq!(replica.accounts_of("postmaster+x@a.org"), [second]);
        let account = second;
        assert!(matches!(
            replica.apply_rejected(RemoveAccount { account }),
            Rejection::StillReferenced { .. }
        ));
        replica.apply_ok(DisableAccount { account });
        assert_eq!(
            replica.accounts_of("postmaster@a.org"),
            [first],
            "a disabled one steps aside"
        );
        replica.apply_ok(set(PolicyChange::Postmaster(None)));
        replica.apply_ok(RemoveAccount { account });
        assert_eq!(replica.accounts_of("postmaster@a.org"), [first]);
    }

    #[test]
    fn real_postmaster_address_overrides_the_policy() {
        let mut replica = Replica::with_domain("a.org");
        replica.add_active_account("ann@a.org");
        let postmaster_account = replica.add_active_account("postmaster@a.org");
        assert_eq!(replica.accounts_of("postmaster@a.org"), [postmaster_account]);
    }
}
