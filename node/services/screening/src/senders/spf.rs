//! Runs the SPF check of the crate `spf` on our look-ups, and gives its result in the words of RFC 8601.

use std::net::IpAddr;

use spf::{Error, Qualifier, Sender};

use super::lookups::{Lookups, Unknown};
use super::outcome::{Checked, Outcome};

pub(super) async fn check(lookups: Lookups<'_>, sender: Sender<'_>) -> Checked {
    match spf::check(&lookups, sender).await {
        Ok(decision) => Checked::from(match decision.map(|decision| decision.qualifier) {
            None => Outcome::None,
            Some(Qualifier::Pass) => Outcome::Pass,
            Some(Qualifier::Fail) => Outcome::Fail,
            Some(Qualifier::SoftFail) => Outcome::SoftFail,
            Some(Qualifier::Neutral) => Outcome::Neutral,
        }),
        Err(Error::Temporary(unknown)) => unknown.into(),
        Err(Error::Permanent { invalid, .. }) => Outcome::PermError.because(invalid.summary()),
    }
}

impl spf::Dns for Lookups<'_> {
    type Error = Unknown;

    async fn texts(&self, name: &str) -> Result<Vec<String>, Unknown> {
        Lookups::texts(*self, name).await
    }

    async fn addresses(&self, name: &str, is_ipv6: bool) -> Result<Vec<IpAddr>, Unknown> {
        Lookups::addresses(*self, name, is_ipv6).await
    }

    async fn exchanges(&self, name: &str) -> Result<Vec<String>, Unknown> {
        Lookups::exchanges(*self, name).await
    }

    async fn names(&self, address: IpAddr) -> Result<Vec<String>, Unknown> {
        self.claimed_names(address).await
    }
}
