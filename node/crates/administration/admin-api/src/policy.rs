//! Cluster-wide and per-domain policy.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Gets the cluster-wide policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetPolicy {}

/// The reply to [`GetPolicy`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PolicyRow {
    /// The quota in bytes of accounts that have no quota of their own; absent for no limit.
    pub default_quota_bytes: Option<u64>,
    /// The domain assumed for a login name without a domain.
    pub default_domain: Option<String>,
    /// The recipient of mail for `postmaster` where no such address exists; absent for the oldest account.
    pub postmaster: Option<String>,
    /// The zone in which new mail is dated; absent for UTC.
    #[serde(default)]
    pub time_zone: Option<String>,
    /// How submission handles a From field that the account may not send as.
    #[serde(default)]
    pub foreign_from: ForeignFromRule,
    /// Networks from which every account may send as anybody.
    #[serde(default)]
    pub send_as_hosts: Vec<String>,
    /// Days to retain deleted mail; absent below level 9, where no deleted mail is retained.
    #[serde(default)]
    pub undelete_days: Option<u32>,
    /// Days to retain undeliverable forwarded mail; absent below level 11, where no such mail is retained.
    #[serde(default)]
    pub undeliverable_days: Option<u32>,
    /// The size limit for retained undeliverable mail; absent for no limit, and below level 11.
    #[serde(default)]
    pub undeliverable_bytes: Option<u64>,
    /// Days after which mail in Junk is deleted; absent for never.
    #[serde(default)]
    pub junk_days: Option<u32>,
    /// Days after which mail in Trash is deleted; absent for never.
    #[serde(default)]
    pub trash_days: Option<u32>,
    /// What is demanded of an account without a second factor.
    #[serde(default)]
    pub second_factor: SecondFactorRule,
    /// Whether people can reset a forgotten password by a link to their recovery address.
    #[serde(default)]
    pub password_reset: bool,
    /// Whether people can add passkeys, and sign in with them.
    #[serde(default)]
    pub passkeys: bool,
    /// The domain of passkeys, which WebAuthn calls the relying party id; absent if they have never been on.
    #[serde(default)]
    pub passkey_domain: Option<String>,
    /// The site's host names that are outside that domain.
    #[serde(default)]
    pub names_without_passkeys: Vec<String>,
}

/// See [`PolicyRow::second_factor`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SecondFactorRule {
    /// Nothing.
    #[default]
    Optional,
    /// Its owner has to set one up at the next web sign-in by password.
    Web,
    /// In addition, mail clients and LDAP take only its app passwords.
    Required,
}

/// See [`PolicyRow::foreign_from`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ForeignFromRule {
    /// Accepts the message, and records the field for administrators.
    #[default]
    Warn,
    /// Records the field, and rejects the message.
    Refuse,
}

/// Changes the cluster-wide policy atomically.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetPolicy {
    /// The changes, applied in this order.
    pub changes: Vec<PolicyChange>,
}

/// One value of [`PolicyRow`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum PolicyChange {
    /// The default quota. The caller must propagate the new value to each account without its own quota, by calling
    /// [`SetQuota`](crate::SetQuota) without a number.
    DefaultQuotaBytes(Option<u64>),
    /// A domain of the cluster.
    DefaultDomain(String),
    /// An address; `None` for the oldest account.
    Postmaster(Option<String>),
    /// An IANA name, such as `Europe/Berlin` or `UTC`.
    TimeZone(String),
    /// The new rule.
    ForeignFrom(ForeignFromRule),
    /// The whole list of IP addresses and networks.
    SendAsHosts(Vec<String>),
    /// At most [`UNDELETE_DAYS_MAX`](cluster_config::limits::UNDELETE_DAYS_MAX); 0 retains nothing. Also applies to mail already retained.
    UndeleteDays(u32),
    /// At most [`UNDELIVERABLE_DAYS_MAX`](cluster_config::limits::UNDELIVERABLE_DAYS_MAX); 0 retains nothing. Also applies to mail already
    /// retained.
    UndeliverableDays(u32),
    /// The size limit for all groups together; `None` for no limit.
    UndeliverableBytes(Option<u64>),
    /// 0 for never.
    JunkDays(u32),
    /// 0 for never.
    TrashDays(u32),
    /// The new rule.
    SecondFactor(SecondFactorRule),
    /// Whether it is allowed. It needs outbound mail.
    PasswordReset(bool),
    /// Switches passkeys on for this domain, or off for `None`. It must contain the first name of the service, of webmail and of
    /// the console, and be the domain that passkeys have had, if any.
    Passkeys(Option<String>),
    /// Switches passkeys on for another domain than they have had. Those of the old domain stop working.
    ReplacePasskeyDomain(String),
}

/// Turns subaddressing (`ann+anything` reaches `ann`) on or off for a domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetSubaddressing {
    /// The domain.
    pub domain: String,
    /// The new state.
    pub enabled: bool,
}

/// Gives the policy's default quota to some of the accounts that have no quota of their own. After a change of that default, the
/// caller repeats this call until [`DefaultQuotaProgress::next`] is absent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ApplyDefaultQuota {
    /// Continues with the accounts that have higher ids.
    pub after: Option<u64>,
}

/// The reply to [`ApplyDefaultQuota`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DefaultQuotaProgress {
    /// The accounts that did not get the quota, each as `ADDRESS: cause`.
    pub failures: Vec<String>,
    /// The value of `after` for the next call; absent after the last account.
    pub next: Option<u64>,
}
