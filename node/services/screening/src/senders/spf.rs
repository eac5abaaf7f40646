//! Runs the SPF check of the crate `spf` with our DNS lookups, and converts its result to the terms of RFC 8601.

use std::net::IpAddr;

use spf::{Error, Qualifier, Sender};

use super::lookups::{LookupFailed, Lookups};
use super::outcome::{CheckResult, Outcome};

pub(super) async fn check(lookups: Lookups<'_>, sender: Sender<'_>) -> CheckResult {
    match spf::check(&lookups, sender).await {
        Ok(decision) => CheckResult::from(match decision.map(|decision| decision.qualifier) {
            None => Outcome::None,
            Some(Qualifier::Pass) => Outcome::Pass,
            Some(Qualifier::Fail) => Outcome::Fail,
            Some(Qualifier::SoftFail) => Outcome::SoftFail,
            Some(Qualifier::Neutral) => Outcome::Neutral,
        }),
        Err(Error::Temporary(failure)) => failure.into(),
        Err(Error::Permanent { invalid, .. }) => Outcome::PermError.with_reason(invalid.summary()),
    }
}

impl spf::Dns for Lookups<'_> {
    type Error = LookupFailed;

    async fn txt_records(&self, name: &str) -> Result<Vec<String>, LookupFailed> {
        Lookups::texts(*self, name).await
    }

    async fn addresses(&self, name: &str, is_ipv6: bool) -> Result<Vec<IpAddr>, LookupFailed> {
        Lookups::addresses(*self, name, is_ipv6).await
    }

    async fn mx_hosts(&self, name: &str) -> Result<Vec<String>, LookupFailed> {
        Lookups::exchanges(*self, name).await
    }

    async fn ptr_names(&self, address: IpAddr) -> Result<Vec<String>, LookupFailed> {
        self.claimed_names(address).await
    }
}
