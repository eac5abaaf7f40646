//! Gives the name server the site's rules, so that `ingress` and `screening` need not know each other.

use std::net::IpAddr;
use std::sync::Arc;

use cluster_directory::{Directory, RuleEffect};
use futures::future::BoxFuture;
use ingress::dns::{ListedRules, RuleSource};
use mail_model::Domain;
use screening::Screening;
use screening::lists::SiteRules;

pub(super) struct ScreeningRules(pub(super) Screening);

struct Snapshot(SiteRules);

impl RuleSource for ScreeningRules {
    fn load<'a>(&'a self, directory: &'a Directory) -> BoxFuture<'a, Option<Arc<dyn ListedRules>>> {
        Box::pin(async move {
            match self.0.lists().site_rules(directory).await {
                Ok(rules) => {
                    let snapshot: Arc<dyn ListedRules> = Arc::new(Snapshot(rules?));
                    Some(snapshot)
                }
                Err(error) => {
                    tracing::debug!(%error, "failed to read the site's rules for the DNS lists, will retry");
                    None
                }
            }
        })
    }
}

impl ListedRules for Snapshot {
    fn address_effect(&self, address: IpAddr, now_ms: u64) -> Option<RuleEffect> {
        self.0.client_effect(address, now_ms)
    }

    fn domain_effect(&self, domain: &Domain, now_ms: u64) -> Option<RuleEffect> {
        self.0.sender_domain_effect(domain, now_ms)
    }

    fn has_rules_below(&self, domain: &Domain) -> bool {
        self.0.names_subdomain_of(domain)
    }
}
