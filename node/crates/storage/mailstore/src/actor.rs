//! Who asks, when that is not the owner of the data. From level 25 on.
//!
//! `apply` cannot read the directory, so the node that serves a session states what the directory says about the person.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Grantee, Rights, SendRight};
use minicbor::{Decode, Encode};

use crate::record::SNOOZE_RIGHTS;

/// The rights on one mailbox, address book or calendar, by grantee. No value is empty.
pub type Grants = BTreeMap<Grantee, Rights>;

/// A person in another's account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Actor {
    /// The person's own account.
    #[n(0)]
    pub account: AccountId,
    /// The grantees whose grants count for the person: at most [`crate::limits::ACTOR_GRANTEES_MAX`].
    #[n(1)]
    pub grantees: BTreeSet<Grantee>,
    /// The rights on the whole account.
    #[n(2)]
    pub rights: Rights,
    /// How the person may use the account's addresses.
    #[n(3)]
    pub send: SendRight,
}

impl Actor {
    /// A person with whom the owner shares nothing. To that person the account seems empty.
    #[must_use]
    pub fn stranger(account: AccountId) -> Self {
        Self {
            account,
            grantees: BTreeSet::new(),
            rights: Rights::NONE,
            send: SendRight::None,
        }
    }

    /// Whether the person may list and read everything in the account.
    #[must_use]
    pub fn reads_all(&self) -> bool {
        self.rights.contains(Rights::PRESET_READ)
    }

    /// Whether the person may change the account's settings. Filters can forward all mail, so this takes every right.
    #[must_use]
    pub fn manages_all(&self) -> bool {
        self.rights.contains(Rights::PRESET_MANAGE)
    }

    /// Whether the person may see and make the account's submissions. They name emails of any mailbox, and their recipients.
    pub(crate) fn may_submit(&self) -> bool {
        self.reads_all() && self.send != SendRight::None
    }

    /// Whether the person may snooze the account's mail, and create the mailbox for that.
    pub(crate) fn may_snooze(&self) -> bool {
        self.rights.contains(SNOOZE_RIGHTS)
    }

    /// The person's rights on a collection that has `grants`.
    pub(crate) fn rights_with(&self, grants: Option<&Grants>) -> Rights {
        let granted = (grants.into_iter().flatten()).filter(|(grantee, _)| self.grantees.contains(grantee));
        granted.fold(self.rights, |all, (_, rights)| all | *rights)
    }
}
