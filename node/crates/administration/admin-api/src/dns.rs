//! Calls about the records in the site's own DNS.

use cluster_config::dns::PublicNode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Gets the addresses at which clients reach the nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetPublicAddresses {}

/// The reply to [`GetPublicAddresses`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct PublicAddressReport {
    /// All nodes, by name.
    pub nodes: Vec<PublicNode>,
    /// The node that should currently hold the floating addresses.
    pub holder: Option<String>,
}

/// Gets the DNS records that a domain and the cluster need.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetDnsRecords {
    /// A domain of the cluster.
    pub domain: String,
    /// Whether the node also looks the records up, as other servers and mail clients do. That takes some seconds.
    #[serde(default)]
    pub is_checked: bool,
}

/// The records of a domain, and what the DNS has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DnsReport {
    /// The records that are needed.
    pub sections: Vec<DnsSection>,
    /// The results of the checks; empty if none was asked for.
    pub findings: Vec<DnsFinding>,
}

/// Records that belong together.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DnsSection {
    /// Their purpose, in whole sentences.
    pub description: String,
    /// The records, as lines of a zone file.
    pub lines: Vec<String>,
}

/// The result of one check of one name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DnsFinding {
    /// The kind of check, such as `mx`.
    pub check: String,
    /// The name.
    pub name: String,
    /// Whether its records are right.
    pub verdict: DnsVerdict,
    /// What the DNS has.
    pub found: String,
    /// The consequence of a problem; empty if there is none.
    pub why: String,
}

/// Whether records are right. The worst is last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum DnsVerdict {
    /// They are right.
    Ok,
    /// They work, with a limitation.
    Note,
    /// The DNS gave no answer.
    Unknown,
    /// They are missing or wrong.
    Wrong,
}
