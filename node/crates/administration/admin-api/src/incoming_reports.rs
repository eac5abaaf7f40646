//! What the DMARC and TLS reports of other sites say about the cluster's domains.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Adds up the DMARC and TLS reports that have arrived.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListIncomingReports {
    /// Only this domain, with its reporters, sources and failures.
    #[serde(default)]
    pub domain: Option<String>,
    /// The last domain of the previous page.
    #[serde(default)]
    pub after: Option<String>,
    /// How many days to go back: 1 to 90, and 30 by default.
    #[serde(default)]
    pub days: Option<u64>,
}

/// The reply to [`ListIncomingReports`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IncomingReports {
    /// The address that receives reports; null if they are off.
    pub address: Option<String>,
    /// How many days the sums go back.
    pub days: u64,
    /// The messages to that address by result: `counted`, `repeated`, `unconfirmed`, `other-domain`, `too-large`, `malformed`,
    /// `wrong-date`, `no-space` or `no-report`. Empty for a caller who sees only some domains.
    pub received: BTreeMap<String, u64>,
    /// The domains, by name.
    pub domains: Vec<DomainReports>,
    /// Whether more domains follow.
    pub more: bool,
}

impl IncomingReports {
    /// [`Self::received`] in words, such as `7 counted, 1 repeated`.
    #[must_use]
    pub fn received_text(&self) -> String {
        let counts = self.received.iter().map(|(result, count)| format!("{count} {result}"));
        Vec::from_iter(counts).join(", ")
    }
}

/// The sums of one domain, with those of its subdomains that the cluster does not have.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DomainReports {
    /// The domain.
    pub domain: String,
    /// The confirmed domains that have sent the most reports.
    pub reporters: Vec<String>,
    /// Mail with this domain in From.
    pub dmarc: DmarcSummary,
    /// Sessions that deliver mail to it.
    pub tls: TlsSummary,
}

/// Numbers of messages.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DmarcSummary {
    /// The number of reports.
    pub reports: u64,
    /// Messages that pass DMARC.
    pub passed: u64,
    /// Messages that fail, and seem genuine: they are from a node, a known source or a forwarder.
    pub at_risk: u64,
    /// The other messages that fail.
    pub unknown: u64,
    /// What `p=reject` would do.
    pub reject: RejectVerdict,
    /// The nodes, then the sources with mail at risk, then the largest.
    pub sources: Vec<ReportedSource>,
    /// Whom these numbers are from: those with mail at risk, then the established ones, then the largest.
    pub reporters: Vec<DmarcReporter>,
}

/// What the reports of one reporter say without those of the others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DmarcReporter {
    /// The confirmed domain that has sent them.
    pub domain: String,
    /// Whether all of them arrived in the reporter's first week.
    pub is_new: bool,
    /// Messages that pass DMARC.
    pub passed: u64,
    /// Messages that fail, and seem genuine.
    pub at_risk: u64,
    /// The other messages that fail.
    pub unknown: u64,
    /// What `p=reject` would do.
    pub reject: RejectVerdict,
}

/// Whether the policy `p=reject` would lose mail.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum RejectVerdict {
    /// No mail was reported.
    #[default]
    NoData,
    /// All reported mail passes.
    Safe,
    /// Only mail from unknown sources fails.
    CheckSources,
    /// Mail that seems genuine fails.
    LosesMail,
}

impl RejectVerdict {
    /// The answer to the question whether `p=reject` would lose mail.
    #[must_use]
    pub fn answer(self) -> &'static str {
        match self {
            Self::NoData => "unknown: no mail was reported",
            Self::Safe => "no: all reported mail passes",
            Self::CheckSources => "only if an unknown source is yours",
            Self::LosesMail => "yes: mail that seems genuine fails",
        }
    }
}

/// The mail from one IP address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReportedSource {
    /// The address; null for all sources that are not listed.
    pub address: Option<String>,
    /// What it seems to be.
    pub kind: ReportedSourceKind,
    /// Another domain for which its mail passes DKIM or SPF. That often names the provider.
    pub other_domain: Option<String>,
    /// Messages that pass by DKIM.
    pub by_dkim: u64,
    /// Messages that pass only by SPF, and so would fail if they were forwarded.
    pub by_spf: u64,
    /// Messages that fail.
    pub failed: u64,
}

/// See [`ReportedSource::kind`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ReportedSourceKind {
    /// A node of this cluster.
    Node,
    /// Receivers say that it is a forwarder or a mailing list.
    Forwarder,
    /// Some of its mail passes.
    Known,
    /// None of its mail passes: a forger, or a sender that SPF and DKIM do not cover yet.
    Unknown,
}

impl ReportedSourceKind {
    /// Its name in JSON.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Node => "node",
            Self::Forwarder => "forwarder",
            Self::Known => "known",
            Self::Unknown => "unknown",
        }
    }
}

/// Numbers of SMTP sessions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TlsSummary {
    /// The number of reports.
    pub reports: u64,
    /// Sessions in which TLS has worked.
    pub succeeded: u64,
    /// Sessions in which it has failed.
    pub failed: u64,
    /// The causes, the most frequent first.
    pub failures: Vec<ReportedTlsFailure>,
}

/// The sessions that have failed for one cause.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReportedTlsFailure {
    /// A result type of RFC 8460, such as `certificate-expired`, or `other`.
    pub result: String,
    /// The MX host, if the report names one.
    pub host: Option<String>,
    /// The number of sessions.
    pub sessions: u64,
}
