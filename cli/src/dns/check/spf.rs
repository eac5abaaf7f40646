//! Evaluates an SPF record as a receiver does (RFC 7208), and says which term decides. Macros are not expanded.

use std::net::IpAddr;

use cluster_config::sending::{Sender, with_parents};
use hickory_resolver::proto::rr::RecordType;

use super::{Checker, Flaw, Verdict};
use crate::dns::Data;
use crate::dns::resolver::Dns;
use crate::limits::{SPF_LOOKUPS_MAX, SPF_VOID_LOOKUPS_MAX};

/// What a record says of a client.
pub(super) enum Decision {
    NoRecord,
    Allowed,
    /// With the term that says so, if one does.
    NotAllowed(Option<String>),
}

/// What the record of `name` says of a sender. `None` is a stranger, whom only `all` matches.
pub(super) async fn decide(
    checker: &Checker<'_, impl Dns>,
    name: &str,
    sender: Option<&Sender>,
) -> Result<Decision, Flaw> {
    let mut walk = Walk {
        checker,
        sender,
        lookups: 0,
        void_lookups: 0,
    };
    walk.record(name).await
}

/// A name of `None` is that of the record. Prefix lengths are for IPv4 and IPv6.
#[derive(Clone, Copy)]
enum Mechanism<'t> {
    All,
    Network(IpAddr, u32),
    A(Option<&'t str>, [u32; 2]),
    Mx(Option<&'t str>, [u32; 2]),
    Ptr(Option<&'t str>),
    Exists(&'t str),
    Include(&'t str),
}

enum Term<'t> {
    /// With whether a match allows the client.
    Directive(bool, Mechanism<'t>),
    Redirect(&'t str),
    OtherModifier,
}

/// One evaluation.
struct Walk<'a, D> {
    checker: &'a Checker<'a, D>,
    sender: Option<&'a Sender>,
    lookups: usize,
    void_lookups: usize,
}

impl<D: Dns> Walk<'_, D> {
    async fn record(&mut self, name: &str) -> Result<Decision, Flaw> {
        let mut records = self.checker.texts(name).await?;
        records.iter_mut().for_each(|record| record.make_ascii_lowercase());
        records.retain(|record| record.split(' ').next() == Some("v=spf1"));
        let record = match &records[..] {
            [] => return Ok(Decision::NoRecord),
            [record] => record,
            _ => {
                return Err(broken(format!(
                    "{name} has {} SPF records, and may have one",
                    records.len()
                )));
            }
        };
        // A mistake counts even behind the term that matches (section 4.6).
        let read = |text| match term(text) {
            Some(term) => Ok((text, term)),
            None => Err(broken(format!(
                "the record of {name} has the term {text}, which SPF does not know"
            ))),
        };
        let terms = record.split(' ').skip(1).filter(|text| !text.is_empty()).map(read);
        let mut redirect = None;
        for (text, term) in terms.collect::<Result<Vec<_>, _>>()? {
            match term {
                Term::Directive(allows, mechanism) if self.matches(name, mechanism).await? => {
                    return Ok(match allows {
                        true => Decision::Allowed,
                        false => Decision::NotAllowed(Some(text.to_owned())),
                    });
                }
                Term::Redirect(target) => redirect = Some(target),
                Term::Directive(..) | Term::OtherModifier => {}
            }
        }
        match redirect {
            Some(target) => self.follow(target).await,
            None => Ok(Decision::NotAllowed(None)),
        }
    }

    async fn follow(&mut self, target: &str) -> Result<Decision, Flaw> {
        let target = self.look_up(target)?;
        match Box::pin(self.record(target)).await? {
            Decision::NoRecord => Err(broken(format!("it refers to {target}, which has no SPF record"))),
            decision => Ok(decision),
        }
    }

    async fn matches(&mut self, own: &str, mechanism: Mechanism<'_>) -> Result<bool, Flaw> {
        let kind = match self.sender {
            Some(sender) if sender.public.is_ipv6() => RecordType::AAAA,
            _ => RecordType::A,
        };
        Ok(match mechanism {
            Mechanism::All => true,
            Mechanism::Network(network, bits) => self.is_in(network, bits),
            Mechanism::A(name, bits) => {
                let found = self.some(name.unwrap_or(own), kind).await?;
                self.is_near(&found, bits)
            }
            Mechanism::Mx(name, bits) => {
                let (name, mut found) = (name.unwrap_or(own), Vec::new());
                let exchangers = self.some(name, RecordType::MX).await?;
                if exchangers.len() > SPF_LOOKUPS_MAX {
                    return Err(broken(format!("{name} has more than {SPF_LOOKUPS_MAX} MX records")));
                }
                for data in exchangers {
                    if let Data::Mx(_, host) = data
                        && !host.is_empty()
                    {
                        found.extend(self.checker.resolve(&host, kind).await?);
                    }
                }
                self.is_near(&found, bits)
            }
            // Another check says whether the HELO name is the confirmed name of the address.
            Mechanism::Ptr(name) => {
                let name = self.look_up(name.unwrap_or(own))?;
                let is_below = |sender: &Sender| with_parents(sender.helo.as_str()).any(|above| above == name);
                self.sender.is_some_and(is_below)
            }
            Mechanism::Exists(name) => !self.some(name, RecordType::A).await?.is_empty(),
            Mechanism::Include(name) => matches!(self.follow(name).await?, Decision::Allowed),
        })
    }

    /// Counts a term that asks the DNS (section 4.6.4), and returns its name.
    fn look_up<'n>(&mut self, name: &'n str) -> Result<&'n str, Flaw> {
        self.lookups += 1;
        if self.lookups > SPF_LOOKUPS_MAX {
            return Err(broken(format!(
                "it needs more than {SPF_LOOKUPS_MAX} look-ups, the last for {name}"
            )));
        }
        if name.contains('%') {
            let why =
                "this check does not expand macros: send a message, and read the receiver's Authentication-Results";
            return Err(Verdict::Note.flaw(format!("it depends on {name}"), why));
        }
        Ok(name.trim_end_matches('.'))
    }

    /// The records of a term. Only a few terms may find none.
    async fn some(&mut self, name: &str, kind: RecordType) -> Result<Vec<Data>, Flaw> {
        let name = self.look_up(name)?;
        let mut found = self.checker.resolve(name, kind).await?;
        found.retain(|data| !matches!(data, Data::Cname(_)));
        self.void_lookups += usize::from(found.is_empty());
        if self.void_lookups > SPF_VOID_LOOKUPS_MAX {
            let found = format!("more than {SPF_VOID_LOOKUPS_MAX} of its look-ups find nothing, the last for {name}");
            return Err(broken(found));
        }
        Ok(found)
    }

    fn is_near(&self, found: &[Data], bits: [u32; 2]) -> bool {
        let mut addresses = found.iter().filter_map(Data::address);
        addresses.any(|address| self.is_in(address, bits[usize::from(address.is_ipv6())]))
    }

    fn is_in(&self, network: IpAddr, bits: u32) -> bool {
        match (self.sender.map(|sender| sender.public), network) {
            (Some(IpAddr::V4(own)), IpAddr::V4(network)) => (own.to_bits() ^ network.to_bits()).leading_zeros() >= bits,
            (Some(IpAddr::V6(own)), IpAddr::V6(network)) => (own.to_bits() ^ network.to_bits()).leading_zeros() >= bits,
            _ => false,
        }
    }
}

fn broken(found: String) -> Flaw {
    Verdict::Wrong.flaw(
        found,
        "receivers take that for a permanent error, and many refuse the mail",
    )
}

/// `None` if the grammar of section 12 does not have it.
fn term(text: &str) -> Option<Term<'_>> {
    let is_name = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
    match text.split_once('=') {
        Some(("redirect", target)) => return Some(Term::Redirect(target)),
        Some((name, _)) if is_name(name) => return Some(Term::OtherModifier),
        _ => {}
    }
    let directive = text.strip_prefix(['+', '-', '~', '?']).unwrap_or(text);
    let (word, rest) = directive.split_at(directive.find([':', '/']).unwrap_or(directive.len()));
    let mechanism = match (word, rest.strip_prefix(':')) {
        ("all", _) if rest.is_empty() => Mechanism::All,
        ("ptr", name) if name.is_some() || rest.is_empty() => Mechanism::Ptr(name),
        ("include", Some(name)) => Mechanism::Include(name),
        ("exists", Some(name)) => Mechanism::Exists(name),
        ("ip4" | "ip6", Some(network)) => {
            let (address, bits) = with_bits(network, "/", if word == "ip4" { 32 } else { 128 })?;
            let address = address.parse::<IpAddr>().ok();
            Mechanism::Network(address.filter(|address| address.is_ipv4() == (word == "ip4"))?, bits)
        }
        ("a" | "mx", _) => {
            let (rest, v6) = with_bits(rest, "//", 128)?;
            let (rest, v4) = with_bits(rest, "/", 32)?;
            let of = if word == "a" { Mechanism::A } else { Mechanism::Mx };
            of(rest.strip_prefix(':'), [v4, v6])
        }
        _ => return None,
    };
    Some(Term::Directive(!text.starts_with(['-', '~', '?']), mechanism))
}

/// Splits a prefix length off, which is `most` if there is none.
fn with_bits<'t>(text: &'t str, mark: &str, most: u32) -> Option<(&'t str, u32)> {
    match text.split_once(mark) {
        Some((front, bits)) => Some((front, bits.parse().ok().filter(|bits| *bits <= most)?)),
        None => Some((text, most)),
    }
}
