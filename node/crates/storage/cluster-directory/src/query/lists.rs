//! The rules of the allow and deny lists.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::ShelfError;

use super::listing::{Page, page};
use crate::key;
use crate::record::{ListRule, RuleName};
use crate::rows::{self, Rows};

/// Selects the lists for a query.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ListSelector {
    /// The site's list and those of all accounts.
    #[n(0)]
    All,
    /// The list of one account; `None` for the site's list.
    #[n(1)]
    Owner(#[n(0)] Option<AccountId>),
}

/// Rules, sorted by owner and pattern; the site's rules come first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListRules {
    /// The change counter of the lists when the first page was read.
    pub changes: u64,
    /// The rules.
    pub rules: Vec<(RuleName, ListRule)>,
}

/// A page of rules, with the change counter from the same view.
pub(crate) type RulesPage = (u64, Page<(RuleName, ListRule)>);

pub(super) fn rules(
    rows: &dyn Rows,
    selector: ListSelector,
    after: Option<&RuleName>,
) -> Result<RulesPage, ShelfError> {
    let table = match selector {
        ListSelector::All => key::LIST_RULES.to_vec(),
        ListSelector::Owner(owner) => key::list(owner),
    };
    let with_name = |row: &[u8], rule| Some((key::rule_of(row)?, rule));
    let page = page(rows, &table, after.map(key::list_rule), u32::MAX, with_name)?;
    Ok((rows::lists_head(rows)?.changes, page))
}
