//! The commands that change the DKIM keys. `docs/developer/dkim.md` describes the states.
//!
//! Invariants
//! - If two senders have read the same [`DkimKeys`], only one of them takes the next step. A former leader therefore changes
//!   nothing.
//! - Each key pair counts the domains that sign with its keys.
//! - Only an administrator can remove a pair that is signing, or that signed within [`crate::limits::DKIM_KEY_RETENTION_MS`].

use mail_model::Domain;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_mail_out_level};
use crate::limits::DKIM_STEP_BYTES_MAX;
use crate::record::{self, DkimDomain, DkimKey, DkimKeys, DkimPair};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Applies the next step of DKIM key management.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AdvanceDkim {
    /// The [`DkimKeys::steps`] that the sender has read.
    #[n(0)]
    pub expected_steps: u64,
    /// The step.
    #[n(1)]
    pub step: DkimStep,
}

/// A step of [`AdvanceDkim`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum DkimStep {
    /// Adds a new key pair, which does not sign anything yet.
    #[n(0)]
    AddPair(#[n(0)] [DkimKey; 2]),
    /// Sets the keys that these domains sign with. The default value deletes the row of a domain.
    #[n(1)]
    Sign(#[n(0)] Vec<(Domain, DkimDomain)>),
    /// Removes the pair with this number.
    #[n(2)]
    Withdraw(#[n(0)] u64),
}

/// An administrator requests a new key pair.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RotateDkim {
    /// Whether to remove all current pairs immediately.
    #[n(0)]
    pub revokes: bool,
}

impl AdvanceDkim {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut keys = load_keys(txn, applied)?;
        if record::encode(&self.step).len() > DKIM_STEP_BYTES_MAX {
            return Err(Rejection::too_many("octets of a step of the DKIM keys", DKIM_STEP_BYTES_MAX).into());
        }
        if keys.steps != self.expected_steps {
            return Err(Rejection::DkimChanged.into());
        }
        match &self.step {
            DkimStep::AddPair(new) => add_pair(&mut keys, new.clone(), applied.log_time_ms)?,
            DkimStep::Sign(domains) => set_signing_keys(txn, &mut keys, domains, applied.log_time_ms)?,
            DkimStep::Withdraw(number) => withdraw(&mut keys, *number, applied.log_time_ms)?,
        }
        keys.steps += 1;
        Ok(store(txn, &keys))
    }
}

impl RotateDkim {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut keys = load_keys(txn, applied)?;
        if keys.last_number == 0 {
            return Err(Rejection::NoDkimKeys.into());
        }
        keys.is_rotation_requested = true;
        if self.revokes {
            keys.pairs.clear();
            keys.steps += 1;
        }
        Ok(store(txn, &keys))
    }
}

fn add_pair(keys: &mut DkimKeys, new_keys: [DkimKey; 2], now_ms: u64) -> Result<(), Rejection> {
    let is_vacant = |number: &u64| keys.pairs.iter().all(|pair| pair.number % 2 != number % 2);
    let vacant = [keys.last_number + 1, keys.last_number + 2].into_iter().find(is_vacant);
    let number = vacant.ok_or(Rejection::DkimKeyInUse)?;
    keys.pairs.push(DkimPair {
        number,
        created_ms: now_ms,
        keys: new_keys,
        domain_counts: [0; 2],
        last_unused_ms: None,
    });
    (keys.last_number, keys.is_rotation_requested) = (number, false);
    Ok(())
}

fn set_signing_keys(
    txn: &mut StateTxn<'_>,
    keys: &mut DkimKeys,
    domains: &[(Domain, DkimDomain)],
    now_ms: u64,
) -> Result<(), CommandError> {
    let mut referenced_pairs = domains.iter().flat_map(|(_, new)| new.pairs).flatten();
    if referenced_pairs.any(|number| keys.pairs.iter().all(|pair| pair.number != number)) {
        return Err(Rejection::DkimChanged.into());
    }
    for (domain, new) in domains {
        let row = key::dkim_domain(domain);
        let old: DkimDomain = rows::read(txn, &row)?.unwrap_or_default();
        for pair in &mut keys.pairs {
            for (count, (old, new)) in pair.domain_counts.iter_mut().zip(old.pairs.into_iter().zip(new.pairs)) {
                match (old == Some(pair.number), new == Some(pair.number)) {
                    (false, true) => *count += 1,
                    (true, false) => (*count, pair.last_unused_ms) = (count.saturating_sub(1), Some(now_ms)),
                    _ => {}
                }
            }
        }
        if *new == DkimDomain::default() {
            txn.delete(row)
        } else {
            rows::write(txn, row, new)
        }
    }
    Ok(())
}

fn withdraw(keys: &mut DkimKeys, number: u64, now_ms: u64) -> Result<(), Rejection> {
    let position = keys.pairs.iter().position(|pair| pair.number == number);
    if keys
        .pairs
        .remove(position.ok_or(Rejection::DkimChanged)?)
        .is_withdrawable(now_ms)
    {
        Ok(())
    } else {
        Err(Rejection::DkimKeyInUse)
    }
}

fn load_keys(txn: &StateTxn<'_>, applied: &AppliedAt) -> Result<DkimKeys, CommandError> {
    ensure_mail_out_level(applied)?;
    Ok(rows::read(txn, key::DKIM_KEYS)?.unwrap_or_default())
}

fn store(txn: &mut StateTxn<'_>, keys: &DkimKeys) -> ChangeReply {
    rows::write(txn, key::DKIM_KEYS.to_vec(), keys);
    ChangeReply::Done
}

#[cfg(test)]
mod tests {
    use mail_model::Level;

    use super::*;
    use crate::limits::DKIM_KEY_RETENTION_MS;
    use crate::testing::{Replica, domain};

    fn keys(replica: &Replica) -> DkimKeys {
        let row = rows::read(&replica.view(), key::DKIM_KEYS);
        row.unwrap().unwrap_or_default()
    }

    fn numbers(replica: &Replica) -> Vec<u64> {
        keys(replica).pairs.iter().map(|pair| pair.number).collect()
    }

    fn advance_command(replica: &Replica, step: DkimStep) -> AdvanceDkim {
        let after = keys(replica).steps;
        AdvanceDkim {
            expected_steps: after,
            step,
        }
    }

    fn add_pair_step() -> DkimStep {
        DkimStep::AddPair([1, 2].map(|byte| DkimKey {
            public: vec![byte],
            wrapped_private_key: vec![byte],
        }))
    }

    fn sign(name: &str, rsa: u64, ed25519: u64) -> DkimStep {
        let (pairs, lack) = ([Some(rsa), Some(ed25519)], None);
        DkimStep::Sign(vec![(
            domain(name),
            DkimDomain {
                pairs,
                unused_key_reason: lack,
            },
        )])
    }

    fn replica_after(steps: impl IntoIterator<Item = DkimStep>) -> Replica {
        let mut replica = Replica::bootstrapped().at_level(Level::OUTBOUND_MAIL);
        for step in steps {
            replica.apply_ok(advance_command(&replica, step));
        }
        replica
    }

    #[test]
    fn pair_is_retained_for_seven_days_after_last_use() {
        let mut replica = replica_after([
            add_pair_step(),
            sign("a.org", 1, 1),
            sign("b.org", 1, 1),
            add_pair_step(),
        ]);
        for step in [sign("a.org", 2, 2), sign("b.org", 2, 1), sign("b.org", 2, 2)] {
            replica.memory.now_ms += 2 * DKIM_KEY_RETENTION_MS;
            let rejection = replica.apply_rejected(advance_command(&replica, DkimStep::Withdraw(1)));
            assert_eq!(rejection, Rejection::DkimKeyInUse);
            replica.apply_ok(advance_command(&replica, step));
        }
        replica.memory.now_ms += DKIM_KEY_RETENTION_MS - 3_000;
        for step in [DkimStep::Withdraw(1), add_pair_step()] {
            assert_eq!(
                replica.apply_rejected(advance_command(&replica, step)),
                Rejection::DkimKeyInUse
            );
        }
        replica.apply_ok(advance_command(&replica, DkimStep::Withdraw(1)));
        replica.apply_ok(advance_command(&replica, add_pair_step()));
        assert_eq!(numbers(&replica), [2, 3]);
    }

    #[test]
    fn new_pair_never_reuses_selectors_of_a_retained_pair() {
        let replica = replica_after([
            add_pair_step(),
            sign("a.org", 1, 1),
            add_pair_step(),
            DkimStep::Withdraw(2),
            add_pair_step(),
        ]);
        assert_eq!(numbers(&replica), [1, 4]);
    }

    #[test]
    fn former_leader_cannot_reactivate_a_revoked_pair() {
        let mut replica = replica_after([add_pair_step(), sign("a.org", 1, 1)]);
        let stale_commands = [sign("b.org", 1, 1), add_pair_step()].map(|step| advance_command(&replica, step));
        replica.apply_ok(RotateDkim { revokes: true });
        for command in stale_commands
            .into_iter()
            .chain([advance_command(&replica, sign("b.org", 1, 1))])
        {
            assert_eq!(replica.apply_rejected(command), Rejection::DkimChanged);
        }
        replica.apply_ok(advance_command(&replica, add_pair_step()));
        replica.apply_ok(advance_command(&replica, sign("a.org", 2, 2)));
        assert_eq!(
            (numbers(&replica), keys(&replica).pairs[0].domain_counts),
            (vec![2], [1, 1])
        );
    }

    #[test]
    fn dkim_commands_are_rejected_below_their_level() {
        let mut replica = Replica::bootstrapped().at_level(Level::SERVICE_ADDRESSES);
        let rejection = replica.apply_rejected(advance_command(&replica, add_pair_step()));
        assert!(matches!(rejection, Rejection::Unreadable { .. }));
    }
}
