//! The items of the test `environment` (RFC 5183 4.1).

use super::{Run, Stop};
use crate::template::Template;

impl Run<'_> {
    /// `None` for an unknown item. Those include `remote-host` and `remote-ip`: scripts also run on queued mail.
    pub(super) fn environment_item(&mut self, name: &Template) -> Result<Option<String>, Stop> {
        let facts = self.facts;
        Ok(match &*self.expand(name)? {
            "domain" => facts.own_addresses.first().map(|primary| primary.domain().to_string()),
            "host" => facts.host.as_ref().map(ToString::to_string),
            "location" => Some("MDA".to_owned()),
            "phase" => Some("during".to_owned()),
            "name" => Some("Holdfast".to_owned()),
            "version" => Some(env!("CARGO_PKG_VERSION").to_owned()),
            _ => None,
        })
    }
}
