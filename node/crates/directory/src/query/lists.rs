//! The rules of the allow and deny lists.

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::ShelfError;

use super::listing::{Page, page};
use crate::key;
use crate::record::{ListRule, RuleName};
use crate::rows::{self, Rows};

/// Which lists a question is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum WhichLists {
    /// That of the site, and those of all accounts.
    #[n(0)]
    All,
    /// That of one account; `None` for that of the site.
    #[n(1)]
    Of(#[n(0)] Option<AccountId>),
}

/// Rules, by owner and pattern; the site comes first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ListRules {
    /// How often any list had changed when the first of them was read.
    pub changes: u64,
    /// The rules.
    pub rules: Vec<(RuleName, ListRule)>,
}

/// A page of them, with the number of changes in the same view.
pub(crate) type RulesPage = (u64, Page<(RuleName, ListRule)>);

pub(super) fn rules(rows: &dyn Rows, which: WhichLists, after: Option<&RuleName>) -> Result<RulesPage, ShelfError> {
    let table = match which {
        WhichLists::All => key::LIST_RULES.to_vec(),
        WhichLists::Of(owner) => key::list(owner),
    };
    let named = |row: &[u8], rule| Some((key::rule_of(row)?, rule));
    let page = page(rows, &table, after.map(key::list_rule), u32::MAX, named)?;
    Ok((rows::lists_head(rows)?.changes, page))
}
