//! Notifications that somebody has changed a person's rights (RFC 9670, section 3). From level 25 on.
//!
//! Invariants
//! - Ids ascend and are never reused. Only the latest 64 ids can have a notification.
//! - The account has an object for exactly the ids in its [`ShareNotificationIds`].

use mail_model::{AccountId, Rights};
use minicbor::{Decode, Encode};

use crate::record::Collection;

/// One change of a grant. It is an object of the grantee's account, and gives no right.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ShareNotification {
    /// When the grant was changed, in milliseconds since 1970.
    #[n(0)]
    pub created_ms: u64,
    /// Who has changed it; `None` for an administrator or an import.
    #[n(1)]
    pub changed_by: Option<AccountId>,
    /// The account that has the collection.
    #[n(2)]
    pub owner: AccountId,
    /// The collection.
    #[n(3)]
    pub collection: Collection,
    /// The name that the collection had then.
    #[n(4)]
    pub name: String,
    /// The grant before the change.
    #[n(5)]
    pub old_rights: Rights,
    /// The grant after it.
    #[n(6)]
    pub new_rights: Rights,
}

/// The ids of an account's notifications. It is small enough to be their state, so they need no log.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ShareNotificationIds {
    /// The last id that was assigned. The first one is 1.
    #[n(0)]
    pub last: u64,
    /// Bit `n` is set if the id `last - n` has a notification.
    #[n(1)]
    pub present: u64,
}

impl ShareNotificationIds {
    fn bit_of(self, id: u64) -> u64 {
        let age = self.last.checked_sub(id).and_then(|age| u32::try_from(age).ok());
        age.and_then(|age| 1_u64.checked_shl(age)).unwrap_or(0)
    }

    /// Whether this id has a notification.
    #[must_use]
    pub fn contains(self, id: u64) -> bool {
        self.present & self.bit_of(id) != 0
    }

    /// The ids, ascending.
    pub fn ascending(self) -> impl Iterator<Item = u64> {
        (self.last.saturating_sub(u64::BITS.into())..=self.last).filter(move |id| self.contains(*id))
    }

    /// With one more id. The oldest one may drop out.
    pub fn with_next(self) -> Self {
        Self {
            last: self.last + 1,
            present: (self.present << 1) | 1,
        }
    }

    /// Returns the same ids without `id`.
    pub fn without(self, id: u64) -> Self {
        let present = self.present & !self.bit_of(id);
        Self { present, ..self }
    }
}
