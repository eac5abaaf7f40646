//! GetImports and ListImportedGrants: what earlier imports have left in an account. From level 13 on.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, Level, MailboxId};
use minicbor::{Decode, Encode};

use crate::limits::IMPORTED_GRANTS_PAGE;
use crate::query::GroupQuery;
use crate::record::{Imported, ImportedGrants, ObjectKind, ObjectValue};
use crate::rows::{Failure, Row, Rows, missing};
use crate::state::{account_row, all_mailboxes};
use crate::{codec, key};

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

/// Reads a page of the records of imported grants, by the names of their folders. The last page is empty. From level 25 on.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListImportedGrants {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The last name of the previous page.
    #[n(1)]
    pub after: Option<String>,
}

impl GroupQuery for ListImportedGrants {
    type Reply = Vec<(String, ImportedGrants)>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let kind = ObjectKind::ImportedGrants;
        let last = (self.after.as_ref()).map(|name| key::object_value(self.account, kind, name));
        let range = key::after(key::object_values(self.account, kind), last);
        let decode = |(row_key, bytes): Row| {
            let name = key::object_name_of(&row_key).ok_or_else(|| missing("name of an object"))?;
            let value: ObjectValue = codec::decode("value of an object", &bytes)?;
            Ok((name.to_owned(), codec::decode("imported grants", &value.0)?))
        };
        rows.rows(&range, IMPORTED_GRANTS_PAGE)?
            .into_iter()
            .map(decode)
            .collect()
    }
}
