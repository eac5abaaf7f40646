//! Evaluates records: `check_host()` of RFC 7208 sections 4 to 6.

use std::net::IpAddr;
use std::pin::Pin;

use crate::limits::{SPF_HOSTS_MAX, SPF_RECORD_BYTES_MAX, SPF_TERMS_MAX, SPF_VOID_TERMS_MAX};
use crate::macros::{MacroString, Values, Variable};
use crate::record::{Mechanism, Prefixes, Qualifier, Record, is_record};
use crate::{Decision, Dns, Error, Invalid, Sender};

/// Evaluates the SPF policy of the sender's domain. Returns `None` if the domain has no record.
///
/// # Errors
/// When the DNS fails, or the records are invalid.
pub async fn check<D: Dns>(dns: &D, sender: Sender<'_>) -> Result<Option<Decision>, Error<D::Error>> {
    let client = sender.client.to_canonical();
    let mut evaluation = Evaluation {
        dns,
        sender: Sender { client, ..sender },
        terms: 0,
        void_terms: 0,
        depends_on_local_part: false,
    };
    let result = evaluation.check_host(sender.domain).await;
    result.map_err(|error| match error {
        Error::Temporary(error) => Error::Temporary(error),
        Error::Permanent { invalid, .. } => Error::Permanent {
            depends_on_local_part: evaluation.depends_on_local_part && !matches!(invalid, Invalid::Syntax { .. }),
            invalid,
        },
    })
}

type Evaluated<T, D> = Result<T, Error<<D as Dns>::Error>>;

/// The state of one check, across all included records. An error at any depth ends the check.
struct Evaluation<'a, D> {
    dns: &'a D,
    sender: Sender<'a>,
    terms: usize,
    void_terms: usize,
    depends_on_local_part: bool,
}

impl<D: Dns> Evaluation<'_, D> {
    async fn check_host(&mut self, domain: &str) -> Evaluated<Option<Decision>, D> {
        let Some(text) = self.fetch_record(domain).await? else {
            return Ok(None);
        };
        let record = Record::parse(&text).map_err(|term| Invalid::Syntax {
            domain: domain.to_owned(),
            term: term.to_owned(),
        })?;
        for directive in &record.directives {
            if self.matches(&directive.mechanism, domain).await? {
                return Ok(Some(self.decision(directive.qualifier, Some(directive.text))));
            }
        }
        Ok(Some(match &record.redirect {
            Some(target) => self.evaluate_target(target, domain).await?,
            None => self.decision(Qualifier::Neutral, None),
        }))
    }

    fn decision(&self, qualifier: Qualifier, term: Option<&str>) -> Decision {
        Decision {
            qualifier,
            term: term.map(str::to_owned),
            depends_on_local_part: self.depends_on_local_part,
        }
    }

    /// Fetches the SPF record of `domain` (sections 4.3 to 4.5).
    async fn fetch_record(&self, domain: &str) -> Evaluated<Option<String>, D> {
        if !is_valid_name(domain) || !domain.contains('.') {
            return Ok(None);
        }
        let mut texts = self.dns.txt_records(domain).await.map_err(Error::Temporary)?;
        texts.retain(|text| is_record(text));
        match &texts[..] {
            [_, _, ..] => Err(Invalid::SeveralRecords(domain.to_owned(), texts.len()).into()),
            [text] if text.len() > SPF_RECORD_BYTES_MAX => Err(Invalid::TooLong(domain.to_owned()).into()),
            _ => Ok(texts.pop()),
        }
    }

    /// Evaluates the record that `include` or `redirect` names.
    fn evaluate_target<'a>(
        &'a mut self,
        target: &'a MacroString<'a>,
        domain: &'a str,
    ) -> Pin<Box<dyn Future<Output = Evaluated<Decision, D>> + Send + 'a>> {
        Box::pin(async move {
            let target = self.resolve_target(Some(target), domain).await?;
            let decision = self.check_host(&target).await?;
            Ok(decision.ok_or(Invalid::MissingRecord(target))?)
        })
    }

    async fn matches(&mut self, mechanism: &Mechanism<'_>, domain: &str) -> Evaluated<bool, D> {
        let client = self.sender.client;
        match mechanism {
            Mechanism::All => Ok(true),
            Mechanism::Network(address, prefixes) => Ok(prefixes.matches(*address, client)),
            Mechanism::Include(target) => Ok(self.evaluate_target(target, domain).await?.qualifier == Qualifier::Pass),
            Mechanism::A(target, prefixes) => {
                let target = self.resolve_target(target.as_ref(), domain).await?;
                let addresses = self.addresses(target, client.is_ipv6()).await?;
                Ok(addresses.into_iter().any(|address| prefixes.matches(address, client)))
            }
            Mechanism::Exists(target) => {
                let target = self.resolve_target(Some(target), domain).await?;
                Ok(!self.addresses(target, false).await?.is_empty())
            }
            Mechanism::Mx(target, prefixes) => {
                let target = self.resolve_target(target.as_ref(), domain).await?;
                self.matches_mx(target, *prefixes).await
            }
            Mechanism::Ptr(target) => {
                let target = self.resolve_target(target.as_ref(), domain).await?;
                // A DNS failure is not an error here (section 5.5).
                let Ok(mut names) = self.dns.ptr_names(client).await else {
                    return Ok(false);
                };
                self.count_void(&names, &target)?;
                names.truncate(SPF_HOSTS_MAX);
                names.retain(|name| is_within(name, &target));
                Ok(self.first_validated(names).await.is_some())
            }
        }
    }

    async fn addresses(&mut self, name: String, is_ipv6: bool) -> Evaluated<Vec<IpAddr>, D> {
        if !is_valid_name(&name) {
            return Ok(Vec::new());
        }
        let addresses = self.dns.addresses(&name, is_ipv6).await.map_err(Error::Temporary)?;
        self.count_void(&addresses, &name)?;
        Ok(addresses)
    }

    async fn matches_mx(&mut self, name: String, prefixes: Prefixes) -> Evaluated<bool, D> {
        if !is_valid_name(&name) {
            return Ok(false);
        }
        let client = self.sender.client;
        let hosts = self.dns.mx_hosts(&name).await.map_err(Error::Temporary)?;
        self.count_void(&hosts, &name)?;
        if hosts.len() > SPF_HOSTS_MAX {
            return Err(Invalid::TooManyExchanges(name).into());
        }
        for host in hosts {
            // A null MX names no host.
            if !is_valid_name(&host) {
                continue;
            }
            let addresses = self.dns.addresses(&host, client.is_ipv6()).await;
            let addresses = addresses.map_err(Error::Temporary)?;
            if addresses.into_iter().any(|address| prefixes.matches(address, client)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The first name that resolves back to the client's address.
    async fn first_validated(&self, names: Vec<String>) -> Option<String> {
        let client = self.sender.client;
        for name in names {
            let addresses = self.dns.addresses(&name, client.is_ipv6()).await;
            if addresses.is_ok_and(|addresses| addresses.contains(&client)) {
                return Some(name);
            }
        }
        None
    }

    /// The value of `%{p}`. It prefers `domain`, and then names below it (section 7.3).
    async fn validated_name(&self, domain: &str) -> Option<String> {
        let mut names = self.dns.ptr_names(self.sender.client).await.ok()?;
        names.truncate(SPF_HOSTS_MAX);
        names.sort_by_key(|name| (name != domain, !is_within(name, domain)));
        self.first_validated(names).await
    }

    /// Counts a term that needs a DNS lookup, and returns the name to look up.
    async fn resolve_target(&mut self, target: Option<&MacroString<'_>>, domain: &str) -> Result<String, Invalid> {
        let uses = |variable| target.is_some_and(|target| target.uses(variable));
        let needs_ptr = uses(Variable::ValidatedName);
        self.depends_on_local_part |= uses(Variable::LocalPart) || uses(Variable::Sender);
        self.terms += 1 + usize::from(needs_ptr);
        let is_allowed = self.terms <= SPF_TERMS_MAX;
        let validated_name = if needs_ptr && is_allowed {
            self.validated_name(domain).await
        } else {
            None
        };
        let values = Values {
            sender: self.sender,
            domain,
            validated_name: validated_name.as_deref().unwrap_or("unknown"),
        };
        let name = target.map_or_else(|| domain.to_owned(), |target| target.expand(&values));
        if is_allowed {
            Ok(name)
        } else {
            Err(Invalid::TooManyLookups(name))
        }
    }

    /// Counts a void lookup for `name` if `records` is empty.
    fn count_void<T>(&mut self, records: &[T], name: &str) -> Result<(), Invalid> {
        self.void_terms += usize::from(records.is_empty());
        if self.void_terms > SPF_VOID_TERMS_MAX {
            Err(Invalid::TooManyVoidLookups(name.to_owned()))
        } else {
            Ok(())
        }
    }
}

/// Whether `name` is a valid DNS name. An invalid name matches nothing and is not looked up (section 4.8).
fn is_valid_name(name: &str) -> bool {
    name.split('.').all(|label| (1..=63).contains(&label.len()))
}

fn is_within(name: &str, domain: &str) -> bool {
    let prefix = name.strip_suffix(domain);
    prefix.is_some_and(|prefix| prefix.is_empty() || prefix.ends_with('.'))
}
