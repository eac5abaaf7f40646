//! Reads the stored rows of the messages that the catalog names.

use mail_message::{Structure, StructureRow};
use mail_model::{MailboxId, Uid};
use mailbox::emails::Email;
use mailstore::StoreError;
use mailstore::query::Details;

use crate::call::Call;
use crate::error::Result;
use crate::limits::JMAP_ATTEMPTS_MAX;

/// Where a message is, and the index of its email.
type Place = (MailboxId, Uid, usize);

fn place_of(email: &Email, index: usize) -> Place {
    (email.first().mailbox, email.first().uid, index)
}

impl Call<'_> {
    /// The rows of each email's message; `None` for one that is gone since the catalog was read. One that has moved is followed.
    pub(crate) async fn details(&self, emails: &[&Email]) -> Result<Vec<Option<Details>>> {
        let mut places = Vec::from_iter((0..emails.len()).map(|index| place_of(emails[index], index)));
        let mut found = vec![None; emails.len()];
        for _ in 0..JMAP_ATTEMPTS_MAX {
            places.sort_unstable();
            self.read_details(&places, &mut found).await?;
            places.retain(|(.., index)| found[*index].is_none());
            if places.is_empty() {
                break;
            }
            let catalog = self.catalog().await?;
            let new_place = |old: Place| {
                let email = catalog.email(emails[old.2].id)?;
                Some(place_of(email, old.2)).filter(|new| *new != old)
            };
            places = places.into_iter().filter_map(new_place).collect();
        }
        Ok(found)
    }

    /// `places` has to be sorted.
    async fn read_details(&self, places: &[Place], found: &mut [Option<Details>]) -> Result<()> {
        for mut wanted in Vec::from_iter(places.chunk_by(|one, next| one.0 == next.0)) {
            while let Some((mailbox, ..)) = wanted.first() {
                let uids = Vec::from_iter(wanted.iter().map(|(_, uid, _)| *uid));
                let (page, has_more) = match self.account.details(*mailbox, &uids, true).await {
                    Err(error) if mailbox::is_folder_deleted(&error) => break,
                    page => page?,
                };
                let mut read = 0;
                for details in page {
                    let index = uids.partition_point(|uid| *uid < details.summary.uid);
                    (found[wanted[index].2], read) = (Some(details), index + 1);
                }
                wanted = if has_more { &wanted[read.max(1)..] } else { &[] };
            }
        }
        Ok(())
    }

    pub(crate) async fn stored_structure(&self, details: &Details) -> Result<Structure, StoreError> {
        Ok(StructureRow::decode(&self.account.structure(&details.summary).await?)?.structure)
    }
}
