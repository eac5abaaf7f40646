//! Row operations shared by commands and queries: accounts and their mailboxes, messages, bodies, keywords, threads.

mod account_work;
mod allowance;
mod bodies;
mod deleted;
mod junk;
mod kept;
mod keywords;
mod messages;
mod metadata;
mod names;
mod outbound;
mod redelivery;
mod removal;
mod restored;
mod room;
mod sent;
mod special;
mod stored_senders;
mod threads;
mod tombstones;
mod uidl;
mod undeliverable;
mod unswept;
mod usual_names;

pub(crate) use account_work::{AccountWork, account_row, mailbox_row};
pub use allowance::Allowance;
pub(crate) use allowance::{forget_allowance, spend};
pub use bodies::BodySource;
pub(crate) use bodies::{StoredBody, adopt, discard_upload, reference, release};
pub(crate) use deleted::{DeletedMailFate, DeletedMailPurger, Deletion, deleted_hot_row, deleted_total, trim_deleted};
pub(crate) use kept::credit_kept;
pub(crate) use keywords::{keyword_bits, keywords_row, known_bits};
pub(crate) use messages::{EXPUNGED, NewInstance, hot_row, hot_rows, kept_rows};
pub(crate) use metadata::{entries, entry_value, metadata_row};
pub(crate) use names::{all_mailboxes, child, find, full_names, name_of};
pub(crate) use outbound::{OutboundWork, outbound_message, outbound_row, outbound_summary};
pub(crate) use redelivery::{Attempt, Redelivery};
pub(crate) use removal::{due_row, erase_some};
pub(crate) use restored::{recount_restored, restored_sum};
pub(crate) use room::check_counts;
pub(crate) use sent::sent_allowance;
pub(crate) use special::{holders, is_for_deleted, uses_of};
pub(crate) use stored_senders::store_sender;
pub(crate) use threads::thread_of;
pub(crate) use tombstones::{drop_kept_body, drop_tombstone, remains_row};
pub(crate) use uidl::{check_own, default_uidl};
pub(crate) use undeliverable::{keep_undeliverable, remove_undeliverable, undeliverable_of, undeliverable_total};
pub(crate) use unswept::{leave_to_sweeps, may_leave_rows, sweep_mailbox};
pub(crate) use usual_names::use_of;

use mail_model::MailboxId;

/// The parent id of top-level mailboxes.
pub(crate) const TOP: MailboxId = MailboxId(0);

/// The mailbox that every account has and cannot delete.
pub(crate) const INBOX: MailboxId = MailboxId(1);
