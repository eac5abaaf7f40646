//! The site's rules as DNS lists (RFC 5782): `bl.` in the zone has the deny and junk rules, `wl.` has the allow rules. No I/O and
//! no clock.
//!
//! Invariants
//! - Without current rules the answer is SERVFAIL, never "not listed".
//! - A name is in at most one of the two lists, except for the test entries.
//! - NXDOMAIN means that nothing below the name is listed either (RFC 8020).
//!
//! Must not know: which of several rules decides, and a rule's pattern, comment or author.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::sync::Arc;

use cluster_config::dns::{ALLOW_LIST_LABEL, BLOCK_LIST_LABEL};
use cluster_directory::{Directory, RuleEffect};
use futures::future::BoxFuture;
use hickory_proto::op::{Message, ResponseCode};
use hickory_proto::rr::{Name, RData};
use mail_model::Domain;

use super::{answer, zone};

/// The A value of deny and allow rules. Each value is also the address of its test entry (RFC 5782 section 5).
const LISTED: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 2);
/// The A value of junk rules.
const LISTED_AS_JUNK: Ipv4Addr = Ipv4Addr::new(127, 0, 0, 3);

/// A snapshot of the site's rules. No method blocks. Times are in milliseconds since 1970.
pub trait ListedRules: Send + Sync {
    /// The effect of the rule that decides for a client at this address.
    fn address_effect(&self, address: IpAddr, now_ms: u64) -> Option<RuleEffect>;
    /// The effect of the rule that decides for a sender in this domain.
    fn domain_effect(&self, domain: &Domain, now_ms: u64) -> Option<RuleEffect>;
    /// Whether any rule names a subdomain of this domain.
    fn has_rules_below(&self, domain: &Domain) -> bool;
}

/// Where the name server gets the site's rules.
pub trait RuleSource: Send + Sync {
    /// Returns rules that include every change acknowledged before the call, or `None` if this node does not have them.
    fn load<'a>(&'a self, directory: &'a Directory) -> BoxFuture<'a, Option<Arc<dyn ListedRules>>>;
}

/// What one query may see of the lists.
#[derive(Clone, Copy)]
pub(super) struct View<'a> {
    /// Whether the sender of the query is in `dnsbl_from`.
    pub(super) is_permitted: bool,
    /// `None` unless a quorum has recently confirmed the rules.
    pub(super) rules: Option<&'a dyn ListedRules>,
    pub(super) now_ms: u64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum List {
    Block,
    Allow,
}

/// A name in one of the lists.
pub(super) struct ListedName {
    list: List,
    /// The labels below the list's own name, in lower case, from right to left.
    labels: Vec<String>,
}

impl ListedName {
    /// Returns `None` for a name outside both lists.
    pub(super) fn parse(origin: &Name, name: &Name) -> Option<Self> {
        if !origin.zone_of(name) {
            return None;
        }
        let below_origin = name.iter().rev().skip(origin.iter().len());
        let mut labels = below_origin.map(|label| String::from_utf8_lossy(label).to_ascii_lowercase());
        let list = match labels.next()?.as_str() {
            BLOCK_LIST_LABEL => List::Block,
            ALLOW_LIST_LABEL => List::Allow,
            _ => return None,
        };
        let labels = labels.collect();
        Some(Self { list, labels })
    }

    /// The records of the name, or `None` if it does not exist.
    pub(super) fn records(&self, rules: &dyn ListedRules, now_ms: u64) -> Option<Vec<RData>> {
        let octets: Option<Vec<u8>> = self.labels.iter().map(|label| octet(label)).collect();
        let nibbles: Option<Vec<u32>> = self.labels.iter().map(|label| nibble(label)).collect();
        // Four single digits are both an IPv4 address and the start of an IPv6 address.
        let is_prefix = octets.as_ref().is_some_and(|octets| octets.len() < 4)
            || nibbles.as_ref().is_some_and(|nibbles| nibbles.len() < 32);
        // RFC 5782 sections 2.1 and 2.4.
        let address = match (octets.as_deref(), nibbles.as_deref()) {
            (Some(&[a, b, c, d]), _) => Some(IpAddr::from([a, b, c, d])),
            (_, Some(nibbles)) if nibbles.len() == 32 => {
                let bits = nibbles
                    .iter()
                    .fold(0_u128, |bits, nibble| (bits << 4) | u128::from(*nibble));
                Some(Ipv6Addr::from_bits(bits).to_canonical())
            }
            _ => None,
        };
        let (effect, has_names_below) = match address {
            Some(address) => (self.address_effect(address, rules, now_ms), is_prefix),
            None if is_prefix => (None, true),
            None => self.domain_effect(&self.domain()?, rules, now_ms),
        };
        match effect.filter(|effect| self.is_in_list(*effect)) {
            Some(effect) => Some(entry(effect)),
            None => has_names_below.then(Vec::new),
        }
    }

    fn address_effect(&self, address: IpAddr, rules: &dyn ListedRules, now_ms: u64) -> Option<RuleEffect> {
        match address {
            IpAddr::V4(Ipv4Addr::LOCALHOST) => None,
            IpAddr::V4(LISTED) => Some(self.test_effect()),
            IpAddr::V4(LISTED_AS_JUNK) => Some(RuleEffect::Junk),
            _ => rules.address_effect(address, now_ms),
        }
    }

    /// Also returns whether names below the domain may be listed.
    fn domain_effect(&self, domain: &Domain, rules: &dyn ListedRules, now_ms: u64) -> (Option<RuleEffect>, bool) {
        let (effect, has_rules_below) = (rules.domain_effect(domain, now_ms), rules.has_rules_below(domain));
        match domain.as_str() {
            "test" => (Some(self.test_effect()), true),
            // A rule for `.invalid` still lists the names below it.
            "invalid" => (None, has_rules_below || effect.is_some()),
            _ => (effect, has_rules_below),
        }
    }

    /// RFC 5782 section 3.
    fn domain(&self) -> Option<Domain> {
        // Such labels would be read as another name.
        if self.labels.iter().any(|label| !label.is_ascii() || label.contains('.')) {
            return None;
        }
        let labels = Vec::from_iter(self.labels.iter().rev().map(String::as_str));
        Domain::new(&labels.join(".")).ok()
    }

    fn test_effect(&self) -> RuleEffect {
        match self.list {
            List::Block => RuleEffect::Deny,
            List::Allow => RuleEffect::Allow,
        }
    }

    fn is_in_list(&self, effect: RuleEffect) -> bool {
        (effect == RuleEffect::Allow) == (self.list == List::Allow)
    }
}

fn octet(label: &str) -> Option<u8> {
    label.parse::<u8>().ok().filter(|octet| octet.to_string() == label)
}

fn nibble(label: &str) -> Option<u32> {
    label.parse::<char>().ok()?.to_digit(16)
}

/// The texts are fixed, because mail servers quote them to the sender.
fn entry(effect: RuleEffect) -> Vec<RData> {
    let (value, text) = match effect {
        RuleEffect::Allow => (LISTED, "allowed by this site"),
        RuleEffect::Junk => (LISTED_AS_JUNK, "treated as junk by this site"),
        RuleEffect::Deny => (LISTED, "denied by this site"),
    };
    let mut records = vec![RData::from(IpAddr::V4(value))];
    records.extend(zone::txt_record(text));
    records
}

/// Counts a reply if its question is in one of the lists.
pub(super) fn count(origin: &Domain, reply: &Message) {
    let (Some(origin), [query]) = (zone::name(origin.as_str()), &reply.queries[..]) else {
        return;
    };
    let list = match ListedName::parse(&origin, &query.name).map(|name| name.list) {
        Some(List::Block) => BLOCK_LIST_LABEL,
        Some(List::Allow) => ALLOW_LIST_LABEL,
        None => return,
    };
    let result = match reply.metadata.response_code {
        ResponseCode::NoError if !reply.answers.is_empty() => "listed",
        ResponseCode::NoError | ResponseCode::NXDomain => "unlisted",
        _ => answer::code_name(reply),
    };
    metrics::counter!("holdfast_dnsbl_answers_total", "list" => list, "result" => result).increment(1);
}
