//! The commands by which the cluster orders certificates. `docs/developer/acme.md` describes the states.
//!
//! Invariants
//! - There is at most one order.
//! - If two senders have read the same [`Orders`], only one of them takes the next step. A former leader therefore changes
//!   nothing.
//! - A certificate is replaced only by a new certificate. A failed order leaves the old certificate in place.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{Domain, NodeId};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_one_name_level};
use crate::limits::{ORDER_NAMES_MAX, ORDER_STEP_BYTES_MAX};
use crate::record::{self, AcmeAccount, Certificate, Challenge, NameRecord, Order, OrderFailure, Orders};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Applies the next step of a certificate order.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AdvanceOrder {
    /// The [`Orders::steps`] that the sender has read.
    #[n(0)]
    pub expected_steps: u64,
    /// The step.
    #[n(1)]
    pub step: OrderStep,
}

/// A step of [`AdvanceOrder`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum OrderStep {
    /// Starts an order. It has not been sent to the CA yet.
    #[n(0)]
    Begin {
        /// See [`Order::names`].
        #[n(0)]
        names: Vec<Domain>,
        /// See [`Order::key`].
        #[cbor(n(1), with = "minicbor::bytes")]
        key: Vec<u8>,
    },
    /// The cluster has registered a new ACME account for the order.
    #[n(1)]
    Registered(#[n(0)] AcmeAccount),
    /// The CA has accepted the order.
    #[n(2)]
    Placed {
        /// See [`Order::url`].
        #[n(0)]
        url: String,
        /// See [`Order::challenges`].
        #[n(1)]
        challenges: Vec<Challenge>,
    },
    /// The order ended with a certificate for all its names.
    #[n(3)]
    Issued(#[n(0)] Certificate),
    /// The order ended without a certificate.
    #[n(4)]
    Failed {
        /// The names that must wait before a retry.
        #[n(0)]
        failures: BTreeMap<Domain, OrderFailure>,
        /// See [`Orders::paused_until_ms`].
        #[n(1)]
        paused_until_ms: u64,
        /// Whether the CA no longer knows the account.
        #[n(2)]
        is_account_gone: bool,
    },
    /// Deletes the row of a name. Only allowed between two orders.
    #[n(5)]
    Forget(#[n(0)] Domain),
}

/// A node reports that it serves the challenges of the order.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ConfirmChallenges {
    /// The [`Orders::steps`] at which the node read the challenges.
    #[n(0)]
    pub expected_steps: u64,
    /// The node.
    #[n(1)]
    pub node: NodeId,
}

/// An administrator requests new certificates now. This cancels all backoff after failures.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RenewCertificates {
    /// The host names.
    #[n(0)]
    pub names: Vec<Domain>,
}

impl AdvanceOrder {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut orders = load_orders(txn, applied)?;
        if record::encode(&self.step).len() > ORDER_STEP_BYTES_MAX {
            return Err(Rejection::too_many("octets of a step of an order", ORDER_STEP_BYTES_MAX).into());
        }
        if orders.steps != self.expected_steps {
            return Err(Rejection::OrderChanged.into());
        }
        let since_ms = applied.log_time_ms;
        orders.order = match (&self.step, orders.order.take()) {
            (OrderStep::Begin { names, key }, None) => Some(Order {
                names: ensure_name_count(names)?.to_vec(),
                key: key.clone(),
                last_step_ms: since_ms,
                url: None,
                challenges: Vec::new(),
                serving_nodes: BTreeSet::new(),
            }),
            (OrderStep::Registered(account), Some(order @ Order { url: None, .. })) => {
                orders.account = Some(account.clone());
                Some(Order {
                    last_step_ms: since_ms,
                    ..order
                })
            }
            (OrderStep::Placed { url, challenges }, Some(order @ Order { url: None, .. })) => Some(Order {
                last_step_ms: since_ms,
                url: Some(url.clone()),
                challenges: challenges.clone(),
                ..order
            }),
            (OrderStep::Issued(certificate), Some(order @ Order { url: Some(_), .. })) => {
                change_names(txn, &mut orders, &order.names, |_, _| NameRecord {
                    certificate: Some(certificate.clone()),
                    issued_ms: applied.log_time_ms,
                    ..NameRecord::default()
                })?;
                None
            }
            (
                OrderStep::Failed {
                    failures,
                    paused_until_ms,
                    is_account_gone,
                },
                Some(order),
            ) => {
                let failed = order.names.iter().filter(|name| failures.contains_key(name));
                change_names(txn, &mut orders, failed, |name, old| NameRecord {
                    failure: failures.get(name).cloned(),
                    is_renewal_requested: false,
                    ..old
                })?;
                orders.paused_until_ms = *paused_until_ms;
                orders.account.take_if(|_| *is_account_gone);
                None
            }
            (OrderStep::Forget(name), None) => {
                txn.delete(key::certificate(name));
                orders.name_changes += 1;
                None
            }
            _ => return Err(Rejection::OrderChanged.into()),
        };
        orders.steps += 1;
        Ok(store(txn, &orders))
    }
}

impl ConfirmChallenges {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut orders = load_orders(txn, applied)?;
        if rows::node(txn, self.node)?.is_none() {
            return Err(Rejection::NoSuchNode { node: self.node }.into());
        }
        match &mut orders.order {
            Some(order) if order.url.is_some() && orders.steps == self.expected_steps => {
                order.serving_nodes.insert(self.node)
            }
            _ => return Err(Rejection::OrderChanged.into()),
        };
        Ok(store(txn, &orders))
    }
}

impl RenewCertificates {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut orders = load_orders(txn, applied)?;
        change_names(txn, &mut orders, ensure_name_count(&self.names)?, |_, old| NameRecord {
            is_renewal_requested: true,
            ..old
        })?;
        orders.paused_until_ms = 0;
        Ok(store(txn, &orders))
    }
}

fn load_orders(txn: &StateTxn<'_>, applied: &AppliedAt) -> Result<Orders, CommandError> {
    ensure_one_name_level(applied)?;
    Ok(rows::read(txn, key::ORDERS)?.unwrap_or_default())
}

fn store(txn: &mut StateTxn<'_>, orders: &Orders) -> ChangeReply {
    rows::write(txn, key::ORDERS.to_vec(), orders);
    ChangeReply::Done
}

fn ensure_name_count(names: &[Domain]) -> Result<&[Domain], Rejection> {
    match names.len() {
        ..=ORDER_NAMES_MAX => Ok(names),
        _ => Err(Rejection::too_many("names of an order", ORDER_NAMES_MAX)),
    }
}

/// Rewrites the rows of these names, and counts each change in `orders`.
fn change_names<'n>(
    txn: &mut StateTxn<'_>,
    orders: &mut Orders,
    names: impl IntoIterator<Item = &'n Domain>,
    change: impl Fn(&Domain, NameRecord) -> NameRecord,
) -> Result<(), CommandError> {
    for name in names {
        let row = key::certificate(name);
        let old = rows::read(txn, &row)?.unwrap_or_default();
        rows::write(txn, row, &change(name, old));
    }
    orders.name_changes += 1;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Replica, domain};
    use mail_model::Level;

    fn step(after: u64, step: OrderStep) -> AdvanceOrder {
        AdvanceOrder {
            expected_steps: after,
            step,
        }
    }

    fn begin() -> OrderStep {
        let (names, key) = (vec![domain("a.org"), domain("b.org")], vec![1]);
        OrderStep::Begin { names, key }
    }

    fn placed() -> OrderStep {
        let (url, challenges) = ("https://ca.test/1".to_owned(), Vec::new());
        OrderStep::Placed { url, challenges }
    }

    fn issued() -> OrderStep {
        OrderStep::Issued(Certificate {
            authority: "https://ca.test/".to_owned(),
            chain: "chain".to_owned(),
            key: vec![1],
            renew_ms: 2,
            expiry_ms: 3,
        })
    }

    fn record(replica: &Replica, name: &str) -> NameRecord {
        let row = rows::read(&replica.view(), &key::certificate(&domain(name)));
        row.unwrap().unwrap()
    }

    #[test]
    fn only_one_order_runs_and_stale_steps_are_rejected() {
        let mut replica = Replica::bootstrapped().at_level(Level::SERVICE_ADDRESSES);
        replica.apply_ok(step(0, begin()));
        assert_eq!(replica.apply_rejected(step(1, begin())), Rejection::OrderChanged);
        replica.apply_ok(step(1, placed()));
        replica.apply_ok(step(2, issued()));
        replica.apply_ok(step(3, begin()));
        replica.apply_ok(step(4, placed()));
        // Both commands would be valid in this state, but belong to the previous order.
        assert_eq!(replica.apply_rejected(step(2, issued())), Rejection::OrderChanged);
        let node = NodeId([1; 16]);
        let stale_confirmation = ConfirmChallenges {
            expected_steps: 2,
            node,
        };
        assert_eq!(replica.apply_rejected(stale_confirmation), Rejection::OrderChanged);
        replica.apply_ok(ConfirmChallenges {
            expected_steps: 5,
            node,
        });
    }

    #[test]
    fn failed_order_keeps_the_certificate_and_other_names() {
        let mut replica = Replica::bootstrapped().at_level(Level::SERVICE_ADDRESSES);
        for (after, next) in (0..).zip([begin(), placed(), issued(), begin()]) {
            replica.apply_ok(step(after, next));
        }
        let names = vec![domain("a.org"), domain("b.org")];
        replica.apply_ok(RenewCertificates { names });
        let failure = OrderFailure {
            count: 1,
            retry_ms: 9,
            reason: "refused".to_owned(),
        };
        let failed = OrderStep::Failed {
            failures: [(domain("b.org"), failure.clone())].into(),
            paused_until_ms: 0,
            is_account_gone: false,
        };
        replica.apply_ok(step(4, failed));
        let (a, b) = (record(&replica, "a.org"), record(&replica, "b.org"));
        assert!(a.certificate.is_some() && a.certificate == b.certificate);
        assert_eq!((a.failure, a.is_renewal_requested), (None, true));
        assert_eq!((b.failure, b.is_renewal_requested), (Some(failure), false));
    }

    #[test]
    fn order_commands_are_rejected_below_their_level() {
        let mut replica = Replica::bootstrapped().at_level(Level::NODE_KEYS);
        let rejection = replica.apply_rejected(step(0, begin()));
        assert!(matches!(rejection, Rejection::Unreadable { .. }));
    }
}
