//! Cluster-wide settings that an administrator may change.

use mail_model::Domain;
use minicbor::{Decode, Encode};

use super::{PasskeySettings, SecondFactorRule, Target};

/// The policy of a cluster.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Policy {
    /// The quota in bytes for accounts without their own quota; `None` means unlimited.
    #[n(1)]
    pub default_quota_bytes: Option<u64>,
    /// The domain assumed for a login name that has no domain.
    #[n(2)]
    pub default_domain: Option<Domain>,
    /// The recipient of mail for `postmaster` where no such address exists; `None` means the oldest account.
    #[n(3)]
    pub postmaster: Option<Target>,
    /// The IANA name of the time zone in which new mail is dated; `None` means UTC. Only nodes that serve clients look up the
    /// name.
    #[n(4)]
    pub time_zone: Option<String>,
    /// Whether submission rejects a From field that the account may not send as. If not, submission only records the field.
    #[cbor(n(5), skip_if = "std::ops::Not::not")]
    pub refuses_foreign_from: bool,
    /// Networks, as text, from which every account may send as anybody.
    #[cbor(n(6), skip_if = "Vec::is_empty")]
    pub send_as_hosts: Vec<String>,
    /// Days to retain deleted mail; `None` until an administrator sets it. From level 9 on.
    #[n(7)]
    pub undelete_days: Option<u32>,
    /// Days to retain undeliverable forwarded mail; `None` for the default. From level 11 on.
    #[n(8)]
    pub undeliverable_days: Option<u32>,
    /// Bytes of undeliverable mail that all groups retain together; `None` for the default, 0 for no limit. From level 11 on.
    #[n(9)]
    pub undeliverable_bytes: Option<u64>,
    /// Days after which mail in Junk is deleted; `None` means never. From level 12 on.
    #[n(10)]
    pub junk_days: Option<u32>,
    /// Days after which mail in Trash is deleted; `None` means never. From level 12 on.
    #[n(11)]
    pub trash_days: Option<u32>,
    /// `None` if a second factor is optional. From level 16 on.
    #[n(12)]
    pub second_factor: Option<SecondFactorRule>,
    /// Whether a link to a recovery address may reset a password. From level 25 on.
    #[cbor(n(13), skip_if = "std::ops::Not::not")]
    pub allows_password_reset: bool,
    /// `None` until passkeys are switched on for the first time. From level 29 on.
    #[n(14)]
    pub passkeys: Option<PasskeySettings>,
}

impl Policy {
    /// The settings of passkeys, while they are on.
    #[must_use]
    pub fn enabled_passkeys(&self) -> Option<&PasskeySettings> {
        self.passkeys.as_ref().filter(|settings| settings.is_on)
    }
}

#[cfg(test)]
mod tests {
    use super::super::golden;
    use super::*;

    #[test]
    fn policies_of_version_1_stay_readable() {
        golden::check(&Policy::default(), "0180");
        let policy = Policy {
            default_quota_bytes: Some(2),
            default_domain: Some(Domain::new("b.c").unwrap()),
            postmaster: Some(Target::Account(mail_model::AccountId(7))),
            ..Policy::default()
        };
        golden::check(&policy, "0184f60263622e6382018107");
        let policy = Policy {
            undelete_days: Some(7),
            ..Policy::default()
        };
        assert_eq!(super::super::decode(&super::super::encode(&policy)), Ok(policy));
    }
}
