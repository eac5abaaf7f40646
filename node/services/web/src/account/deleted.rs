//! Undelete by the owner (DESIGN M15): finds deleted mail, and restores one message or all that were found.

use std::cmp::Reverse;

use accounts::deleter_names;
use cluster_config::text::trimmed;
use mailstore::front::{DeletedFilter, DeletedSelection, ErrorClass, Freshness, SenderAndSubject};
use node_base::clock::now_ms;
use tokio::sync::SemaphorePermit;
use tokio::time::{Instant, timeout};

use super::form::Fields;
use super::notice::{Notice, Outcome};
use super::owner::Owner;
use crate::limits::{DELETED_SHOWN_MAX, DELETED_TEXT_CHARS_SHOWN_MAX, UNDELETE_TIMEOUT};
use crate::translation::Text;

/// The result of a search in deleted mail.
pub(super) struct Found {
    pub(super) messages: u64,
    /// Drafts that match, but were not asked for.
    pub(super) drafts: u64,
    /// The messages that were deleted last.
    pub(super) rows: Vec<DeletedRow>,
}

pub(super) struct DeletedRow {
    pub(super) id: String,
    pub(super) folder: String,
    pub(super) from: String,
    pub(super) subject: String,
    pub(super) deleted: String,
    /// Who has deleted it, unless the owner has.
    pub(super) deleted_by: Option<String>,
}

impl Owner {
    pub(super) async fn find_deleted(&self, fields: &Fields) -> Result<Found, Notice> {
        let (selection, _permit) = self.select_deleted(fields).await?;
        let mut latest = Vec::new();
        for folder in &selection.folders {
            latest.extend(folder.mail.iter().map(|mail| (&folder.name, mail)));
        }
        latest.sort_by_key(|(_, mail)| Reverse(mail.deleted_ms));
        latest.truncate(DELETED_SHOWN_MAX);
        let bodies = Vec::from_iter(latest.iter().map(|(_, mail)| mail.message.body));
        let deleters = latest.iter().filter_map(|(_, mail)| mail.deleted_by).collect();
        let deleters = deleter_names(&self.state.context.directory, deleters).await;
        let deleters = deleters.map_err(|_| Notice::busy())?;
        let shorten = |text: &str| String::from_iter(text.chars().take(DELETED_TEXT_CHARS_SHOWN_MAX));
        let summarize = |headline: SenderAndSubject| (shorten(&headline.from), shorten(&headline.subject));
        let headlines = self.mail_account().headlines(&bodies, summarize).await;
        let rows = latest.iter().zip(headlines.map_err(|_| Notice::busy())?);
        let rows = rows.map(|((folder, mail), (from, subject))| DeletedRow {
            id: mail.id(),
            folder: folder.to_string(),
            from,
            subject,
            deleted: self.state.minute(mail.deleted_ms),
            deleted_by: mail.deleted_by.and_then(|id| deleters.get(&id).cloned()),
        });
        Ok(Found {
            messages: selection.amount().messages,
            drafts: selection.drafts,
            rows: rows.collect(),
        })
    }

    /// Restores the message `fields.item`, or all that the search finds.
    pub(super) async fn undelete(&self, fields: &Fields) -> Outcome {
        let (mail, deadline) = (self.mail_account(), Instant::now() + UNDELETE_TIMEOUT);
        let (mut selection, _permit) = self.select_deleted(fields).await?;
        if !fields.item.is_empty() {
            selection.folders.retain_mut(|folder| {
                folder.removals.clear();
                folder.mail.retain(|mail| mail.id() == fields.item);
                !folder.mail.is_empty()
            });
        }
        if selection.amount().messages == 0 {
            return Err(Notice::refused("account-deleted-gone"));
        }
        let quota = mail.quota(Freshness::Seen).await.map_err(|_| Notice::busy())?;
        if let Some(needed) = quota.bytes_over_quota(selection.amount()) {
            let size = self.state.language.size(needed);
            return Err(Notice::refused(Text::new("account-deleted-no-room").with("size", size)));
        }
        let progress = mail.undelete(&selection, deadline).await;
        let messages = progress.processed.messages;
        let restored = |id: &'static str| Text::new(id).count("count", messages);
        let outcome = match (progress.has_more, &selection.folders[..]) {
            (Err(error), _) if error.class() == ErrorClass::Uncertain => Err(Notice::uncertain()),
            (Err(error), _) if progress.steps == 0 => {
                tracing::info!(account = %self.user.address, %error, "failed to restore deleted mail for its owner");
                return Err(Notice::refused("account-deleted-failed"));
            }
            (Ok(false), [folder]) => Ok(Notice::done(
                restored("account-deleted-restored-in").with("folder", &folder.name),
            )),
            (Ok(false), _) => Ok(Notice::done(restored("account-deleted-restored"))),
            (Ok(true) | Err(_), _) => Ok(Notice::done(restored("account-deleted-restored-some"))),
        };
        self.log("deleted mail restored by its owner", None, None);
        outcome
    }

    /// A search by sender or subject reads the header of each deleted message, so few run at a time.
    async fn select_deleted(&self, fields: &Fields) -> Result<(DeletedSelection, SemaphorePermit<'_>), Notice> {
        if !self.state.context.store.supports_undelete(self.account.group) {
            return Err(Notice::needs_upgrade());
        }
        let text = |text: &str| Some(trimmed(text).to_owned()).filter(|text| !text.is_empty());
        let filter = DeletedFilter {
            since_ms: (fields.hours > 0).then(|| now_ms().saturating_sub(u64::from(fields.hours) * 3_600_000)),
            from: text(&fields.from),
            subject: text(&fields.subject),
            with_drafts: fields.with_drafts.is_some(),
            ..DeletedFilter::default()
        };
        let selecting = async {
            let permit = self.state.undelete_permits.acquire().await.ok()?;
            Some((self.mail_account().select_deleted(&filter).await.ok()?, permit))
        };
        let selected = timeout(UNDELETE_TIMEOUT, Box::pin(selecting)).await;
        selected.ok().flatten().ok_or_else(Notice::busy)
    }
}
