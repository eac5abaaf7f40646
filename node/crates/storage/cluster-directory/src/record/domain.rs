//! The record of a local domain or a domain alias.

use mail_model::Domain;
use minicbor::{Decode, Encode};

use super::Target;

/// Whether a domain is real or an alias.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum DomainKind {
    /// A real domain, which holds addresses.
    #[n(0)]
    Own {
        /// Whether `ann+detail` reaches `ann`.
        #[n(0)]
        detail: bool,
        /// Who gets mail for local parts that do not exist.
        #[n(1)]
        catch_all: Option<Target>,
    },
    /// An alias: each address maps to the address with the same local part in another domain, which is [`DomainKind::Own`].
    #[n(1)]
    AliasOf(#[n(0)] Domain),
}

/// One domain.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct DomainRecord {
    /// Whether the domain is real or an alias.
    #[n(0)]
    pub(crate) kind: DomainKind,
}

impl DomainRecord {
    /// The record of a newly added domain: with `+detail`, without a catch-all.
    pub(crate) fn new() -> Self {
        Self {
            kind: DomainKind::Own {
                detail: true,
                catch_all: None,
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use mail_model::AccountId;

    use super::super::golden;
    use super::*;

    #[test]
    fn domains_of_version_1_stay_readable() {
        golden::check(&DomainRecord::new(), "0181820081f5");
        let kind = DomainKind::Own {
            detail: false,
            catch_all: Some(Target::Account(AccountId(7))),
        };
        golden::check(&DomainRecord { kind }, "0181820082f482018107");
        let kind = DomainKind::AliasOf(Domain::new("b.c").unwrap());
        golden::check(&DomainRecord { kind }, "018182018163622e63");
    }
}
