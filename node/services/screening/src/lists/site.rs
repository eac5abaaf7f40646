//! The site's rules for networks and domains, for those who ask about one of them without a message: the site's DNS lists.
//!
//! Invariant: personal rules, subscribed lists, and rules for addresses or header fields have no effect here. No hit is counted.

use std::net::IpAddr;
use std::sync::Arc;

use cluster_directory::{Directory, Read, RuleEffect, Unavailable};
use mail_model::{Domain, Level};

use super::Lists;
use super::rules::Tables;
use super::table::MatchInput;

/// A snapshot of the site's rules. Times are in milliseconds since 1970.
pub struct SiteRules(Arc<Tables>);

impl Lists {
    /// Returns the site's rules with every change acknowledged before the call, or `None` if this node's replica lacks one.
    pub async fn site_rules(&self, directory: &Directory) -> Result<Option<SiteRules>, Unavailable> {
        let changes = if directory.level(Read::Fresh).await? >= Level::SCREENING {
            directory.list_changes(Read::Fresh).await?
        } else {
            0
        };
        let tables = self.rules.refresh(directory).await?;
        Ok((tables.change_count >= changes).then_some(SiteRules(tables)))
    }
}

impl SiteRules {
    /// The effect of the rule that decides for a client at this address.
    pub fn client_effect(&self, client: IpAddr, now_ms: u64) -> Option<RuleEffect> {
        let mut input = MatchInput::default();
        input.add_client(client);
        self.decide(&input, now_ms)
    }

    /// The effect of the rule that decides for a confirmed sender in this domain.
    pub fn sender_domain_effect(&self, domain: &Domain, now_ms: u64) -> Option<RuleEffect> {
        let mut input = MatchInput::default();
        input.add_domain(domain, true);
        self.decide(&input, now_ms)
    }

    /// Whether a rule, expired or not, names a subdomain of this domain.
    pub fn names_subdomain_of(&self, domain: &Domain) -> bool {
        self.0.site_parent_domains.contains(domain.as_str())
    }

    fn decide(&self, input: &MatchInput, now_ms: u64) -> Option<RuleEffect> {
        let (_, effect) = self.0.by_owner.get(&None)?.decide(input, now_ms)?;
        Some(effect)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use cluster_directory::RuleEffect::{Allow, Deny, Junk};
    use mail_model::AccountId;

    use super::*;
    use crate::lists::table::{Entry, Table};

    /// All rules expire at 10 ms.
    fn table(rules: &[(&str, RuleEffect)]) -> Table {
        let (mut table, expires_ms) = (Table::default(), Some(10));
        for &(pattern, effect) in rules {
            table.insert(pattern.parse().unwrap(), Entry { effect, expires_ms });
        }
        table
    }

    fn rules() -> SiteRules {
        let site = table(&[
            ("192.0.2.0/24", Deny),
            ("192.0.2.7", Allow),
            ("2001:db8::/32", Junk),
            ("example.org", Deny),
            ("good.mail.example.org", Allow),
            ("ann@example.net", Deny),
            ("X-Campaign:", Deny),
        ]);
        let personal = table(&[("198.51.100.0/24", Deny), ("a.example.com", Deny)]);
        let by_owner = HashMap::from([(None, site), (Some(AccountId(7)), personal)]);
        SiteRules(Arc::new(Tables::new(1, by_owner)))
    }

    fn effect(subject: &str, now_ms: u64) -> Option<RuleEffect> {
        match subject.parse::<IpAddr>() {
            Ok(client) => rules().client_effect(client, now_ms),
            Err(_) => rules().sender_domain_effect(&Domain::new(subject).unwrap(), now_ms),
        }
    }

    #[test]
    fn most_specific_rule_of_the_site_decides_until_it_expires() {
        for (subject, expected) in [
            ("192.0.2.1", Deny),
            ("192.0.2.7", Allow),
            ("2001:db8::1", Junk),
            ("mail.example.org", Deny),
            ("a.good.mail.example.org", Allow),
        ] {
            assert_eq!(
                (effect(subject, 9), effect(subject, 10)),
                (Some(expected), None),
                "{subject}"
            );
        }
    }

    #[test]
    fn personal_rules_and_rules_for_addresses_have_no_effect() {
        for subject in ["198.51.100.1", "a.example.com", "example.net"] {
            assert_eq!(effect(subject, 0), None, "{subject}");
        }
    }

    #[test]
    fn only_ancestors_of_the_sites_domains_have_rules_below() {
        let has_rules_below = |name: &str| rules().names_subdomain_of(&Domain::new(name).unwrap());
        assert_eq!(
            ["org", "example.org", "mail.example.org"].map(has_rules_below),
            [true; 3]
        );
        assert_eq!(
            ["good.mail.example.org", "example.com", "net"].map(has_rules_below),
            [false; 3]
        );
    }
}
