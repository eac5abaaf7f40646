//! ChangePush: changes the [push subscriptions](crate::record::PushSubscription) of an account. From level 24 on.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::limits::{PUSH_SUBSCRIPTION_BYTES_MAX, PUSH_SUBSCRIPTIONS_PER_ACCOUNT, WEB_SESSION_TEXT_BYTES_MAX};
use crate::record::{LoginCredential, PushId, PushStage, PushSubscription, TypeStates};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, WriteBuffer};
use crate::state::{account_row, push_subscription, push_subscriptions, set_push_subscription, web_session};
use crate::{codec, key};

/// Changes one subscription. The reply is the time at which it expires, unless it is removed.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangePush {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The subscription.
    #[n(1)]
    pub id: PushId,
    /// The change.
    #[n(2)]
    pub change: PushChange,
}

/// One change of a subscription.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum PushChange {
    /// Adds it. If the account has too many, it displaces the oldest one that is not verified.
    #[n(0)]
    Create(#[n(0)] Box<PushSubscription>),
    /// The client changes it.
    #[n(1)]
    Update(#[n(0)] PushUpdate),
    /// A node is going to send the verification. This succeeds once.
    #[n(2)]
    ClaimVerification,
    /// The push service has accepted these states.
    #[n(3)]
    RecordStates(#[n(0)] TypeStates),
    /// Removes it, if it exists.
    #[n(4)]
    Remove,
}

/// What a client can change.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct PushUpdate {
    /// See [`PushSubscription::expires_ms`]. `None` keeps the stored time.
    #[n(0)]
    pub expires_ms: Option<u64>,
    /// See [`PushSubscription::types`].
    #[n(1)]
    pub types: Option<Vec<String>>,
    /// The current states, if the client has returned the verification code. The subscription then replaces those that have the
    /// same login, device, URL and types, since some clients subscribe at each start.
    #[n(2)]
    pub verified_states: Option<TypeStates>,
    /// Whether `types` is ignored.
    #[cbor(n(3), skip_if = "std::ops::Not::not")]
    pub keeps_types: bool,
}

impl GroupCommand for ChangePush {
    type Reply = Option<u64>;

    fn level(&self) -> Level {
        Level::PUSH_SUBSCRIPTIONS
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Self::Reply, Failure> {
        let stored = push_subscription(buffer, self.account, self.id)?;
        let mut subscription = match (&self.change, stored) {
            (PushChange::Remove, _) => {
                set_push_subscription(buffer, self.account, self.id, None);
                return Ok(None);
            }
            (PushChange::Create(new), None) if new.stage == PushStage::Created => {
                self.make_room(buffer)?;
                (**new).clone()
            }
            (_, None) => return Err(Rejection::NoSuchObject.into()),
            (PushChange::Update(update), Some(stored)) => self.update(buffer, stored, update)?,
            (PushChange::ClaimVerification, Some(stored)) if stored.stage == PushStage::Created => PushSubscription {
                stage: PushStage::VerificationSent,
                ..stored
            },
            (PushChange::RecordStates(states), Some(stored)) if stored.is_verified() => PushSubscription {
                stage: PushStage::Verified(states.clone()),
                ..stored
            },
            (_, Some(_)) => return Err(Rejection::WrongStage.into()),
        };
        if codec::encode(&subscription).len() > PUSH_SUBSCRIPTION_BYTES_MAX {
            return Err(Rejection::Limit(LimitKind::Size).into());
        }
        if let LoginCredential::WebSession(id) = &subscription.login.credential {
            if id.len() > WEB_SESSION_TEXT_BYTES_MAX {
                return Err(Rejection::Malformed.into());
            }
            let session = web_session(buffer, self.account, id)?.ok_or(Rejection::NoSuchObject)?;
            subscription.expires_ms = subscription.expires_ms.min(session.expires_ms);
        }
        match self.change {
            // The sender needs no event for its own changes.
            PushChange::ClaimVerification | PushChange::RecordStates(_) => {
                buffer.put(key::push::subscription(self.account, self.id), &subscription);
            }
            _ => set_push_subscription(buffer, self.account, self.id, Some(&subscription)),
        }
        Ok(Some(subscription.expires_ms))
    }
}

impl ChangePush {
    fn make_room(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        account_row(buffer, self.account)?;
        let stored = push_subscriptions(buffer, self.account)?;
        if stored.len() >= PUSH_SUBSCRIPTIONS_PER_ACCOUNT {
            let unverified = stored.iter().filter(|(_, other)| !other.is_verified());
            let oldest = unverified.min_by_key(|(_, other)| other.created_ms);
            let (id, _) = oldest.ok_or(Rejection::TooManyObjects)?;
            set_push_subscription(buffer, self.account, *id, None);
        }
        Ok(())
    }

    fn update(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        mut subscription: PushSubscription,
        update: &PushUpdate,
    ) -> Result<PushSubscription, Failure> {
        subscription.expires_ms = update.expires_ms.unwrap_or(subscription.expires_ms);
        if !update.keeps_types {
            subscription.types.clone_from(&update.types);
        }
        let Some(states) = update.verified_states.as_ref().filter(|_| !subscription.is_verified()) else {
            return Ok(subscription);
        };
        subscription.stage = PushStage::Verified(states.clone());
        for (id, other) in push_subscriptions(buffer, self.account)? {
            let is_duplicate = other.is_verified()
                && other.login == subscription.login
                && other.device_client_id == subscription.device_client_id
                && other.endpoint.url == subscription.endpoint.url
                && other.types == subscription.types;
            if is_duplicate {
                set_push_subscription(buffer, self.account, id, None);
            }
        }
        Ok(subscription)
    }
}
