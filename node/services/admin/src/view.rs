//! The domains that the caller sees during one call.
//!
//! Invariant: an account is in view only if all its addresses are.

use std::collections::BTreeSet;

use admin_api::Scope;
use cluster_directory::{Directory, DomainKind, Page, Read, Unavailable};
use mail_model::{AccountId, Address, Domain};
use serde_json::Value;

use crate::limits::FILTERED_PAGE_ROWS_MIN;

/// Stands for an address or a domain that is out of view.
pub const HIDDEN: &str = "(another domain)";

/// The domains that the caller sees.
pub enum View {
    /// All domains.
    Cluster,
    /// Only some domains.
    Domains {
        /// The domains of the caller's permission, and their domain aliases.
        own: BTreeSet<Domain>,
        /// The other domains of the cluster.
        others: BTreeSet<Domain>,
    },
}

impl View {
    pub(crate) fn nothing() -> Self {
        Self::Domains {
            own: BTreeSet::new(),
            others: BTreeSet::new(),
        }
    }

    pub(crate) async fn of_scope(directory: &Directory, scope: &Scope) -> Result<Self, Unavailable> {
        let Scope::Domains(names) = scope else {
            return Ok(Self::Cluster);
        };
        let (mut own, mut others, mut after) = (BTreeSet::new(), BTreeSet::new(), None);
        loop {
            let page = directory.domains(after, Read::Local).await?;
            after = page.rows.last().map(|last| last.domain.clone());
            for row in page.rows {
                let is_own = match &row.kind {
                    DomainKind::Own { .. } => names.contains(row.domain.as_str()),
                    DomainKind::AliasOf(main) => names.contains(main.as_str()),
                };
                let domains = if is_own { &mut own } else { &mut others };
                domains.insert(row.domain);
            }
            if !page.has_more {
                return Ok(Self::Domains { own, others });
            }
        }
    }

    pub(crate) fn is_cluster(&self) -> bool {
        matches!(self, Self::Cluster)
    }

    /// The domains in view, sorted; `None` for the whole cluster.
    pub(crate) fn domain_list(&self) -> Option<Vec<Domain>> {
        self.domains().map(|domains| domains.iter().cloned().collect())
    }

    /// The same as a set.
    pub(crate) fn domains(&self) -> Option<&BTreeSet<Domain>> {
        match self {
            Self::Cluster => None,
            Self::Domains { own, .. } => Some(own),
        }
    }

    pub(crate) fn has_domain(&self, domain: &Domain) -> bool {
        self.domains().is_none_or(|own| own.contains(domain))
    }

    /// Whether the cluster has this domain, and it is out of view.
    pub(crate) fn hides(&self, domain: &Domain) -> bool {
        matches!(self, Self::Domains { others, .. } if others.contains(domain))
    }

    /// Whether an account with these addresses is in view.
    pub(crate) fn has_addresses(&self, addresses: &[Address]) -> bool {
        self.is_cluster() || !addresses.is_empty() && addresses.iter().all(|address| self.has_domain(address.domain()))
    }

    pub(crate) async fn has_account(&self, directory: &Directory, id: AccountId) -> Result<bool, Unavailable> {
        Ok(self.is_cluster() || self.has_addresses(&addresses_of(directory, id).await?))
    }

    /// Whether the account with the address `text` is in view.
    pub(crate) async fn has_owner(&self, directory: &Directory, text: &str) -> Result<bool, Unavailable> {
        let Some(address) = Address::new(text).ok().filter(|_| !self.is_cluster()) else {
            return Ok(self.is_cluster());
        };
        match directory.account_of(&address, Read::Local).await? {
            Some(id) => self.has_account(directory, id).await,
            None => Ok(false),
        }
    }

    /// The next page of a listing, with only the rows for which `is_shown` holds. It reads on past pages without such rows,
    /// because an empty page would end the caller's list.
    pub async fn filtered_page<K, T, F>(
        &self,
        mut after: Option<K>,
        read: impl Fn(Option<K>) -> F,
        key: fn(&T) -> K,
        is_shown: fn(&Self, &T) -> bool,
    ) -> Result<Page<T>, Unavailable>
    where
        F: Future<Output = Result<Page<T>, Unavailable>>,
    {
        let mut rows = Vec::new();
        loop {
            let Page {
                rows: mut all,
                has_more,
            } = read(after).await?;
            after = all.last().map(key);
            all.retain(|row| is_shown(self, row));
            rows.append(&mut all);
            if !has_more || self.is_cluster() || rows.len() >= FILTERED_PAGE_ROWS_MIN {
                return Ok(Page { rows, has_more });
            }
        }
    }

    /// Replaces each address in a domain that is out of view, and each name of such a domain.
    pub fn redact(&self, text: &str) -> String {
        let is_separator = |character: char| character.is_whitespace() || ",;:<>()[]".contains(character);
        let mut redacted = String::with_capacity(text.len());
        for piece in text.split_inclusive(is_separator) {
            let word = piece
                .trim_end_matches(is_separator)
                .trim_end_matches(['.', '\'', '"', '?']);
            let name = word.rsplit('@').next().unwrap_or(word).trim_start_matches(['\'', '"']);
            if Domain::new(name).is_ok_and(|domain| self.hides(&domain)) {
                redacted.push_str(HIDDEN);
                redacted.push_str(&piece[word.len()..]);
            } else {
                redacted.push_str(piece);
            }
        }
        redacted
    }

    /// Applies [`Self::redact`] to all strings in a reply.
    pub(crate) fn redact_json(&self, value: &mut Value) {
        match value {
            Value::String(text) => *text = self.redact(text),
            Value::Array(items) => items.iter_mut().for_each(|item| self.redact_json(item)),
            Value::Object(fields) => fields.values_mut().for_each(|field| self.redact_json(field)),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }
}

/// The addresses of an account, or those that a removed one had. Empty if it is neither.
pub(crate) async fn addresses_of(directory: &Directory, id: AccountId) -> Result<Vec<Address>, Unavailable> {
    if let Some(account) = directory.account(id, Read::Local).await? {
        return Ok(account.addresses);
    }
    let removed = directory.removed_account(id, Read::Local).await?;
    Ok(removed.map_or_else(Vec::new, |removed| removed.record.addresses().cloned().collect()))
}
