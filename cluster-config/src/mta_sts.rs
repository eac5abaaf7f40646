//! The MTA-STS policy of the site's own domains (RFC 8461). The nodes serve it, and the tool prints and checks its records.
//!
//! Invariant: the id starts with a hash of the policy. So all nodes agree on it, it changes with the policy, and nothing is stored.

use std::fmt::{self, Write};

use aws_lc_rs::digest::{SHA256, digest};
use mail_model::Domain;
use serde::Deserialize;

use crate::{MailRole, ServiceConfig, dns};

/// The label of the host that serves the policy of a domain.
pub const HOST_LABEL: &str = "mta-sts";
/// The label of the TXT record that announces the policy.
pub const RECORD_LABEL: &str = "_mta-sts";
/// The URL path of the policy on the policy host.
pub const PATH: &str = "/.well-known/mta-sts.txt";

/// What senders do when an MX host has no valid certificate, or is not in the policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    /// Senders do not deliver to that host.
    Enforce,
    /// Senders deliver anyway.
    Testing,
    /// The policy is withdrawn.
    None,
}

impl fmt::Display for Mode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Enforce => "enforce",
            Self::Testing => "testing",
            Self::None => "none",
        })
    }
}

/// The table `[mta_sts]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Policy {
    /// The domains that have this policy, at least one.
    pub domains: Vec<Domain>,
    /// The policy mode.
    pub mode: Mode,
    /// The MX hosts that senders may use, at least one. `*.` stands for one label.
    pub mx: Vec<String>,
    /// How long senders cache the policy, in seconds.
    pub max_age_s: u32,
}

impl Policy {
    /// The file at [`PATH`] (section 3.2). `max_age` is its last line.
    #[must_use]
    pub fn text(&self) -> String {
        let mut text = format!("version: STSv1\r\nmode: {}\r\n", self.mode);
        for pattern in &self.mx {
            // Writing to a string cannot fail.
            let _ = write!(text, "mx: {pattern}\r\n");
        }
        format!("{text}max_age: {}\r\n", self.max_age_s)
    }

    /// The policy id. A new id signals to senders that the policy has changed.
    #[must_use]
    pub fn id(&self) -> String {
        let hash = digest(&SHA256, self.text().as_bytes());
        hex::encode(&hash.as_ref()[..8])
    }

    /// The TXT record at [`RECORD_LABEL`] (section 3.1).
    #[must_use]
    pub fn record(&self) -> String {
        format!("v=STSv1; id={}", self.id())
    }

    /// The TXT record as the built-in DNS zone serves it, `day` days after 1970. During a rolling restart a sender can fetch the
    /// old policy under the new id. Appending the day to the id makes the sender fetch the policy again long before `max_age`
    /// expires.
    #[must_use]
    pub fn record_for_day(&self, day: u64) -> String {
        format!("{}day{day}", self.record())
    }

    /// The hosts from which senders fetch the policy, one for each domain.
    pub fn hosts(&self) -> impl Iterator<Item = Domain> {
        self.domains.iter().filter_map(host_of)
    }

    /// Whether senders may deliver to this MX host (section 4.1).
    #[must_use]
    pub fn allows(&self, host: &str) -> bool {
        let parent = host.split_once('.').map(|(_, parent)| parent);
        self.mx.iter().any(|pattern| match pattern.strip_prefix("*.") {
            Some(suffix) => parent == Some(suffix),
            None => pattern == host,
        })
    }
}

/// The host that serves the policy of a domain. `None` if its name would be too long.
pub(crate) fn host_of(domain: &Domain) -> Option<Domain> {
    Domain::new(&format!("{HOST_LABEL}.{domain}")).ok()
}

impl ServiceConfig {
    /// The host in the MX records that lead to the nodes.
    #[must_use]
    pub fn mx_host(&self) -> String {
        let smtp_service_name = || self.name_for(MailRole::Smtp).to_string();
        self.zone.as_ref().map_or_else(smtp_service_name, dns::mx_name)
    }

    /// The MX host, if an MTA-STS policy allows it. Senders then verify its certificate.
    #[must_use]
    pub fn verified_mx_host(&self) -> Option<Domain> {
        let (policy, host) = (self.mta_sts.as_ref()?, self.mx_host());
        Domain::new(&host).ok().filter(|_| policy.allows(&host))
    }

    /// The names that the certificate of the service has to cover: [`Self::all_names`], and [`Self::verified_mx_host`].
    #[must_use]
    pub fn certificate_names(&self) -> Vec<Domain> {
        let mut names = self.all_names();
        let host = self.verified_mx_host().filter(|host| !names.contains(host));
        names.extend(host);
        names
    }

    /// The hosts of the MTA-STS policy that are not among [`Self::certificate_names`]. They need a certificate, too.
    #[must_use]
    pub fn policy_hosts(&self) -> Vec<Domain> {
        let (hosts, names) = (self.mta_sts.iter().flat_map(Policy::hosts), self.certificate_names());
        hosts.filter(|host| !names.contains(host)).collect()
    }
}
