//! GetImports: what earlier imports have left in an account. From level 13 on.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Level, MailboxId};
use minicbor::{Decode, Encode};

use crate::query::GroupQuery;
use crate::record::Imported;
use crate::rows::{Failure, Rows};
use crate::state::{account_row, all_mailboxes};

/// Reads the import state of an account.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetImports {
    /// The account.
    #[n(0)]
    pub account: AccountId,
}

/// The import state of an account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Imports {
    /// The number that the next step must name.
    #[n(0)]
    pub step: u64,
    /// The mailboxes that have the numbers of another server.
    #[n(1)]
    pub mailboxes: BTreeMap<MailboxId, Imported>,
    /// Those of them that still reserve UIDs for their source.
    #[n(2)]
    pub unfinished: BTreeSet<MailboxId>,
}

impl GroupQuery for GetImports {
    type Reply = Imports;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Imports, Failure> {
        let mut imports = Imports {
            step: account_row(rows, self.account)?.import_steps.unwrap_or_default(),
            ..Imports::default()
        };
        for (id, row) in all_mailboxes(rows, self.account)? {
            imports.mailboxes.extend(row.imported.map(|imported| (id, imported)));
            if row.has_only_source_uids() && row.uid_floor.is_some() {
                imports.unfinished.insert(id);
            }
        }
        Ok(imports)
    }
}
