//! SetForwarding and SetAllowance: an account's forwarding and sending rate limit.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_mail_out, existing};
use crate::limits::FORWARDING_TARGETS_MAX;
use crate::naming::{self, Referrer};
use crate::query::{self, Reachability};
use crate::record::{Allowance, Outward, Target};
use crate::rejection::{Refused, Rejection};
use crate::{key, rows};

/// Sets the forwarding of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetForwarding {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Empty turns forwarding off.
    #[n(1)]
    pub targets: Vec<Target>,
    /// Whether the account gets the mail, too.
    #[n(2)]
    pub keeps_copy: bool,
}

impl SetForwarding {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, Refused> {
        ensure_mail_out(at)?;
        existing(txn, self.account)?;
        if self.targets.len() > FORWARDING_TARGETS_MAX {
            return Err(Rejection::too_many("targets of a forwarding", FORWARDING_TARGETS_MAX).into());
        }
        let mut targets = Vec::new();
        for target in &self.targets {
            self.settle(txn, target)?.add_to(&mut targets);
        }
        let mut outward = rows::outward(txn, self.account)?;
        naming::rename(
            txn,
            &Referrer::Forwarding(self.account),
            &outward.forwarded_to,
            &targets,
        );
        outward.keeps_copy = self.keeps_copy && !targets.is_empty();
        outward.forwarded_to = targets;
        store(txn, self.account, &outward);
        Ok(ChangeReply::Done)
    }

    /// Returns the target in its stored form, if it exists and does not form a loop.
    fn settle(&self, txn: &StateTxn<'_>, named: &Target) -> Result<Target, Refused> {
        let target = naming::settle_member(txn, named)?;
        match query::reach(txn, &target, &Target::Account(self.account))? {
            Reachability::Apart => Ok(target),
            Reachability::LeadsThere => Err(Rejection::ForwardedBack { target }.into()),
            Reachability::TooFar { what, limit } => Err(Rejection::too_many(what, limit).into()),
        }
    }
}

/// Sets or clears an account's own sending rate limit.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetAllowance {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// `None` for the default from the cluster file.
    #[n(1)]
    pub allowance: Option<Allowance>,
}

impl SetAllowance {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, Refused> {
        ensure_mail_out(at)?;
        existing(txn, self.account)?;
        let mut outward = rows::outward(txn, self.account)?;
        outward.allowance = self.allowance;
        store(txn, self.account, &outward);
        Ok(ChangeReply::Done)
    }
}

/// Deletes the forwarding and rate limit of a removed account. A restore does not bring them back.
pub(super) fn forget(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), Refused> {
    let outward = rows::outward(txn, account)?;
    if outward != Outward::default() {
        naming::rename(txn, &Referrer::Forwarding(account), &outward.forwarded_to, &[]);
        txn.delete(key::outward(account));
    }
    Ok(())
}

fn store(txn: &mut StateTxn<'_>, account: AccountId, outward: &Outward) {
    if *outward == Outward::default() {
        txn.delete(key::outward(account));
    } else {
        rows::write(txn, key::outward(account), outward);
    }
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::command::{AddAlias, DisableAccount, RemoveAccount, RemoveAlias, SetCatchAll};
    use crate::query::Resolution;
    use crate::testing::{Replica, address, domain, names};

    fn far(text: &str) -> Target {
        Target::Elsewhere(address(text))
    }

    fn forward(account: AccountId, targets: Vec<Target>, keeps_copy: bool) -> SetForwarding {
        SetForwarding {
            account,
            targets,
            keeps_copy,
        }
    }

    fn alias(name: &str, targets: Vec<Target>) -> AddAlias {
        let address = address(name);
        AddAlias { address, targets }
    }

    fn with_ann_and_bob() -> (Replica, AccountId, AccountId) {
        let mut replica = Replica::with_domain("a.org").at_level(Level::MAIL_OUT);
        let (ann, bob) = (replica.active("ann@a.org"), replica.active("bob@a.org"));
        (replica, ann, bob)
    }

    /// The accounts and remote addresses that `name` resolves to.
    fn reached(replica: &Replica, name: &str) -> Vec<String> {
        let route = match replica.resolve(name) {
            Resolution::Leaves(route) => route,
            Resolution::Found(accounts) => accounts.into(),
            other => panic!("{name} reaches nobody: {other:?}"),
        };
        let accounts = route.accounts.iter().map(|to| to.account.to_string());
        let elsewhere = route
            .elsewhere
            .iter()
            .map(|far| format!("{} by {}", far.mailbox().unwrap(), far.by));
        accounts.chain(elsewhere).collect()
    }

    #[test]
    fn forwarding_holds_on_every_way_to_the_account() {
        let (mut replica, ann, bob) = with_ann_and_bob();
        replica.done(forward(ann, vec![far("ann@far.org")], false));
        assert_eq!(reached(&replica, "Ann+x@a.org"), ["ann@far.org by ann@a.org"]);
        assert_eq!(
            reached(&replica, "postmaster@a.org"),
            ["ann@far.org by postmaster@a.org"]
        );
        replica.done(alias("team@a.org", vec![Target::Account(ann), far("ann@far.org")]));
        assert_eq!(reached(&replica, "team@a.org"), ["ann@far.org by team@a.org"]);
        replica.done(forward(ann, vec![Target::Account(bob)], true));
        assert_eq!(replica.accounts_of("ann@a.org"), [ann, bob]);
        replica.done(DisableAccount { account: ann });
        assert_eq!(replica.resolve("ann@a.org"), Resolution::Disabled);
    }

    #[test]
    fn forwarding_never_leads_in_a_circle_or_to_nobody() {
        let (mut replica, ann, bob) = with_ann_and_bob();
        replica.alias("team@a.org", &["ann@a.org"]);
        for back in ["ann@a.org", "team@a.org"] {
            let refused = replica.refusal(forward(ann, names(&[back]), true));
            assert!(matches!(refused, Rejection::ForwardedBack { .. }));
        }
        replica.done(forward(bob, names(&["team@a.org"]), false));
        let refused = replica.refusal(alias("team@a.org", names(&["bob@a.org"])));
        assert!(matches!(refused, Rejection::Loop { .. }));
        let team = RemoveAlias {
            address: address("team@a.org"),
            targets: Vec::new(),
        };
        let refused = replica.refusal(team.clone()).to_string();
        assert!(
            refused.contains(&format!("the forwarding of account {bob}")),
            "{refused}"
        );
        replica.done(RemoveAccount { account: bob });
        replica.done(team);
        assert!(!replica.rows().keys().any(|row| row.starts_with(key::OUTWARD)));
    }

    #[test]
    fn an_address_elsewhere_stays_here_once_it_exists_here() {
        let (mut replica, ..) = with_ann_and_bob();
        replica.done(alias("info@a.org", vec![far("eve@b.org")]));
        replica.domain("b.org");
        assert_eq!(reached(&replica, "info@a.org"), ["eve@b.org by info@a.org"]);
        let eve = replica.active("eve@b.org");
        assert_eq!(replica.accounts_of("info@a.org"), [eve]);
        replica.done(RemoveAlias {
            address: address("info@a.org"),
            targets: names(&["eve@b.org"]),
        });
        assert_eq!(replica.resolve("info@a.org"), Resolution::NoSuchUser);
    }

    #[test]
    fn only_aliases_and_forwardings_lead_elsewhere_and_only_from_their_level_on() {
        let (mut replica, ann, _) = with_ann_and_bob();
        let catch_all = SetCatchAll {
            domain: domain("a.org"),
            target: Some(far("x@far.org")),
        };
        assert!(matches!(replica.refusal(catch_all), Rejection::NoSuchTarget { .. }));
        let typo = alias("x@a.org", vec![far("nobody@a.org")]);
        assert!(matches!(replica.refusal(typo), Rejection::NoSuchTarget { .. }));
        let mut replica = replica.at_level(Level::ONE_NAME);
        for refused in [
            replica.refusal(alias("x@a.org", vec![far("x@far.org")])),
            replica.refusal(forward(ann, Vec::new(), false)),
        ] {
            assert!(matches!(refused, Rejection::Unreadable { .. }));
        }
    }

    /// The accounts that forward to each destination.
    fn forwarders(replica: &Replica, level: Level, name: &str) -> Vec<Vec<AccountId>> {
        let request = crate::record::seal(&query::Request::Resolve(address(name)));
        let reply = crate::record::open(&query::answer(&replica.view(), level, &request).unwrap());
        let Ok(query::Reply::Resolution(Resolution::Leaves(route))) = reply else {
            panic!("{reply:?}")
        };
        let here = route.accounts.into_iter().map(|to| to.through);
        let all = here.chain(route.elsewhere.into_iter().map(|to| to.through));
        all.map(|through| through.iter().map(|by| by.account).collect())
            .collect()
    }

    #[test]
    fn a_destination_knows_the_accounts_that_every_path_to_it_leads_through() {
        let (mut replica, ann, bob) = with_ann_and_bob();
        replica.done(forward(ann, names(&["bob@a.org"]), true));
        replica.done(forward(bob, vec![far("bob@far.org")], true));
        replica.alias("inner@a.org", &["bob@a.org"]);
        replica.alias("team@a.org", &["ann@a.org", "inner@a.org"]);
        let at = |level, name| forwarders(&replica, level, name);
        assert_eq!(at(Level::FORWARDING, "ann@a.org"), [vec![], vec![ann], vec![ann, bob]]);
        assert_eq!(at(Level::FORWARDING, "team@a.org"), [vec![], vec![], vec![bob]]);
        assert!(at(Level::BACKUP, "ann@a.org").iter().all(Vec::is_empty));
    }

    #[test]
    fn an_address_elsewhere_keeps_its_case_and_is_named_once() {
        let cased = |local: &str| Target::ElsewhereCased(address("inbox.k7@far.org"), local.into());
        let (mut replica, ann, _) = with_ann_and_bob();
        replica.done(alias("tickets@a.org", vec![far("inbox.k7@far.org")]));
        let early = replica.refusal(alias("tickets@a.org", vec![cased("Inbox.K7")]));
        assert!(matches!(early, Rejection::Unreadable { .. }));
        let mut replica = replica.at_level(Level::FORWARDING);
        replica.done(alias("tickets@a.org", vec![cased("Inbox.K7")]));
        replica.done(forward(ann, vec![cased("Inbox.K7")], false));
        for name in ["tickets@a.org", "ann@a.org"] {
            assert_eq!(reached(&replica, name), [format!("Inbox.K7@far.org by {name}")]);
        }
        let other = replica.refusal(alias("tickets@a.org", vec![cased("Eve")]));
        assert!(matches!(other, Rejection::NoSuchTarget { .. }));
        replica.done(RemoveAlias {
            address: address("tickets@a.org"),
            targets: names(&["inbox.k7@far.org"]),
        });
        assert_eq!(replica.resolve("tickets@a.org"), Resolution::NoSuchUser);
    }
}
