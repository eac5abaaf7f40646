//! Queries on the undeliverable mail that a group retains. From level 11 on.

use mail_model::Level;
use minicbor::{Decode, Encode};

use crate::command::RecipientSelection;
use crate::limits::{DETAILS_BYTES, QUEUE_PAGE};
use crate::query::GroupQuery;
use crate::record::{Amount, OutboundRowId, Undeliverable, UndeliverableRecipient};
use crate::rows::{Failure, Rows, missing};
use crate::state::undeliverable_total;
use crate::{codec, key};

/// One message with its id.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct UndeliverableEntry {
    /// Its id in its group. The time in the id is when retention began.
    #[n(0)]
    pub id: OutboundRowId,
    /// Envelope, body and recipients.
    #[n(1)]
    pub message: Undeliverable,
}

impl UndeliverableEntry {
    /// Selects the message's recipients for which `is_selected` holds.
    #[must_use]
    pub fn select(&self, is_selected: impl Fn(&UndeliverableRecipient) -> bool) -> RecipientSelection {
        let selected = self.message.recipients.iter().filter(|to| is_selected(to));
        RecipientSelection {
            id: self.id,
            indexes: selected.map(|to| to.index).collect(),
        }
    }
}

/// Reads the total of undeliverable mail, from one row.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct GetUndeliverableTotal;

impl GroupQuery for GetUndeliverableTotal {
    type Reply = Amount;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Amount, Failure> {
        undeliverable_total(rows)
    }
}

/// A page, the oldest first. The last page is empty.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListUndeliverable {
    /// Start after this message, which may be gone.
    #[n(0)]
    pub after: Option<OutboundRowId>,
}

impl GroupQuery for ListUndeliverable {
    type Reply = Vec<UndeliverableEntry>;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<Self::Reply, Failure> {
        let mut range = key::all_undeliverable();
        if let Some(after) = self.after {
            range.from = [key::undeliverable(after), vec![0]].concat();
        }
        let (mut page, mut bytes) = (Vec::new(), 0);
        for (key, row) in rows.rows(&range, QUEUE_PAGE)? {
            page.push(UndeliverableEntry {
                id: key::outbound_id_of(&key).ok_or_else(|| missing("name of an undeliverable message"))?,
                message: codec::decode("undeliverable message", &row)?,
            });
            bytes += row.len();
            if bytes >= DETAILS_BYTES {
                break;
            }
        }
        Ok(page)
    }
}
