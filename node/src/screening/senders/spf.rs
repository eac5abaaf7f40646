//! SPF (RFC 7208): whether a domain lets this client send its mail.
//!
//! `mail_auth` reads the records and expands their macros. Its evaluation is not used: that needs a DNS client of its own, has
//! no limit for look-ups that find nothing, and ignores the outer qualifiers of nested `include` terms. Explanations (`exp=`)
//! are not fetched.

use std::net::IpAddr;

use futures::future::BoxFuture;
use hickory_proto::rr::RecordType;
use mail_auth::common::parse::TxtRecordParser;
use mail_auth::spf::{Macro, Mechanism, Qualifier, Spf, Variables};
use mail_model::Domain;
use mail_model::limits::DOMAIN_BYTES_MAX;

use super::limits::{SPF_HOSTS_MAX, SPF_RECORD_BYTES_MAX, SPF_TERMS_MAX, SPF_VOID_TERMS_MAX};
use super::lookups::{Lookups, is_within};
use super::outcome::{Checked, Outcome};

/// `check_host()` for the sender `local@domain`.
pub(super) async fn check(lookups: Lookups<'_>, client: IpAddr, hello: &str, local: &str, domain: &Domain) -> Checked {
    let mut variables = Variables::new();
    variables.set_ip(&client);
    // The library splits a sender at its first `@`, and a quoted local part may have one.
    variables.set_sender(format!("{}@{domain}", local.replace('@', "%40")).into_bytes());
    variables.set_helo_domain(hello.as_bytes().to_vec());
    let mut evaluation = Evaluation {
        lookups,
        client,
        variables,
        terms: 0,
        void_terms: 0,
    };
    let outcome = evaluation.check_host(domain.as_str()).await;
    outcome.map_or_else(|error| error, Checked::from)
}

/// One check with all the records that it includes. An error ends it, however deep it is.
struct Evaluation<'a> {
    lookups: Lookups<'a>,
    client: IpAddr,
    variables: Variables<'static>,
    terms: usize,
    void_terms: usize,
}

impl Evaluation<'_> {
    async fn check_host(&mut self, domain: &str) -> Result<Outcome, Checked> {
        let Some(record) = self.record(domain).await? else {
            return Ok(Outcome::None);
        };
        for directive in &record.directives {
            if self.matches(&directive.mechanism, domain).await? {
                return Ok(match directive.qualifier {
                    Qualifier::Pass => Outcome::Pass,
                    Qualifier::Fail => Outcome::Fail,
                    Qualifier::SoftFail => Outcome::SoftFail,
                    Qualifier::Neutral => Outcome::Neutral,
                });
            }
        }
        match &record.redirect {
            Some(target) => self.follow(target, domain).await,
            None => Ok(Outcome::Neutral),
        }
    }

    async fn record(&self, domain: &str) -> Result<Option<Spf>, Checked> {
        if !domain.contains('.') {
            return Ok(None);
        }
        let mut texts = self.lookups.texts(domain).await?;
        texts.retain(|text| {
            text.split(' ')
                .next()
                .is_some_and(|first| first.eq_ignore_ascii_case("v=spf1"))
        });
        let flaw = match &texts[..] {
            [] => return Ok(None),
            [text] if text.len() > SPF_RECORD_BYTES_MAX => "a record is too long",
            [text] => match Spf::parse(text.as_bytes()) {
                Ok(record) => return Ok(Some(record)),
                Err(_) => "a record is malformed",
            },
            _ => "a domain has several records",
        };
        Err(Outcome::PermError.because(flaw))
    }

    /// The result of the record that `include` or `redirect` names.
    fn follow<'a>(&'a mut self, target: &'a Macro, domain: &'a str) -> BoxFuture<'a, Result<Outcome, Checked>> {
        Box::pin(async move {
            let target = self.target(target, domain).await?;
            match self.check_host(&target).await? {
                Outcome::None => Err(Outcome::PermError.because("a record refers to a domain without one")),
                outcome => Ok(outcome),
            }
        })
    }

    async fn matches(&mut self, mechanism: &Mechanism, domain: &str) -> Result<bool, Checked> {
        let (lookups, client) = (self.lookups, self.client);
        match mechanism {
            Mechanism::All => Ok(true),
            Mechanism::Ip4 { addr, mask } => Ok(self.is_among(&[(*addr).into()], *mask, 0)),
            Mechanism::Ip6 { addr, mask } => Ok(self.is_among(&[(*addr).into()], 0, *mask)),
            Mechanism::Include { macro_string } => Ok(self.follow(macro_string, domain).await? == Outcome::Pass),
            Mechanism::A {
                macro_string,
                ip4_mask,
                ip6_mask,
            } => {
                let target = self.target(macro_string, domain).await?;
                let addresses = self.found(lookups.addresses_like(&target, client).await?)?;
                Ok(self.is_among(&addresses, *ip4_mask, *ip6_mask))
            }
            Mechanism::Mx {
                macro_string,
                ip4_mask,
                ip6_mask,
            } => {
                let target = self.target(macro_string, domain).await?;
                self.is_exchange(&target, *ip4_mask, *ip6_mask).await
            }
            Mechanism::Ptr { macro_string } => {
                let target = self.target(macro_string, domain).await?;
                // A failure of the DNS is no error here (section 5.5).
                let Ok(names) = lookups.claimed_names(client).await else {
                    return Ok(false);
                };
                let names = self.found(names)?;
                Ok(self.validated(names, |name| is_within(name, &target)).await.is_some())
            }
            Mechanism::Exists { macro_string } => {
                let target = self.target(macro_string, domain).await?;
                let answer = lookups.ask(&target, RecordType::A).await?;
                Ok(!self.found(answer.records)?.is_empty())
            }
        }
    }

    async fn is_exchange(&mut self, domain: &str, ip4_mask: u32, ip6_mask: u128) -> Result<bool, Checked> {
        let hosts = self.found(self.lookups.exchanges(domain).await?)?;
        if hosts.len() > SPF_HOSTS_MAX {
            return Err(Outcome::PermError.because("a domain has too many MX records"));
        }
        // A null MX names no host.
        for host in hosts.iter().filter(|host| !host.is_empty()) {
            let addresses = self.lookups.addresses_like(host, self.client).await?;
            if self.is_among(&addresses, ip4_mask, ip6_mask) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn is_among(&self, networks: &[IpAddr], ip4_mask: u32, ip6_mask: u128) -> bool {
        networks.iter().any(|network| match (network, self.client) {
            (IpAddr::V4(network), IpAddr::V4(client)) => (network.to_bits() ^ client.to_bits()) & ip4_mask == 0,
            (IpAddr::V6(network), IpAddr::V6(client)) => (network.to_bits() ^ client.to_bits()) & ip6_mask == 0,
            _ => false,
        })
    }

    /// The first of the client's names that is wanted, and leads back to it.
    async fn validated(&self, names: Vec<String>, is_wanted: impl Fn(&str) -> bool) -> Option<String> {
        for name in names.into_iter().take(SPF_HOSTS_MAX) {
            if is_wanted(&name) && self.lookups.leads_to(&name, self.client).await == Ok(true) {
                return Some(name);
            }
        }
        None
    }

    /// Counts a term that asks the DNS, and gives the name that it asks for.
    async fn target(&mut self, target: &Macro, domain: &str) -> Result<String, Checked> {
        self.terms += 1 + usize::from(target.needs_ptr());
        if self.terms > SPF_TERMS_MAX {
            return Err(Outcome::PermError.because("the records need too many look-ups"));
        }
        if target.needs_ptr() {
            let names = self.lookups.claimed_names(self.client).await.unwrap_or_default();
            let name = self.validated(names, |_| true).await;
            let name = name.unwrap_or_else(|| "unknown".to_owned());
            self.variables.set_validated_domain(name.into_bytes());
        }
        self.variables.set_domain(domain.as_bytes().to_vec());
        let expanded = target.eval(&self.variables, domain, false);
        let mut name = expanded.strip_suffix('.').unwrap_or(&expanded);
        // Section 7.3.
        while name.len() > DOMAIN_BYTES_MAX {
            name = name.split_once('.').map_or("", |(_, rest)| rest);
        }
        Ok(name.to_ascii_lowercase())
    }

    /// Counts a term that has found nothing.
    fn found<T>(&mut self, records: Vec<T>) -> Result<Vec<T>, Checked> {
        self.void_terms += usize::from(records.is_empty());
        match self.void_terms > SPF_VOID_TERMS_MAX {
            true => Err(Outcome::PermError.because("too many look-ups find nothing")),
            false => Ok(records),
        }
    }
}
