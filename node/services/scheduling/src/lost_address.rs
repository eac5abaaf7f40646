//! Finds the meetings that an account has sent from an address which it no longer has. See [`itip::Scheduler::lost_address`].
//!
//! Invariants
//! - A change that the attendees have to learn of is refused. A deletion is allowed, and causes a notice that names them.
//! - No mail is sent from that address.

use cluster_directory::Read;
use mail_model::{Address, CollectionId};

use crate::error::{Error, Result};
use crate::snapshot::{Former, Snapshot};

pub(crate) fn refusal_of_change(address: &Address) -> Error {
    let text = format!(
        "the attendees would not learn of this change: they were invited from {address}, and this account does not have that \
         address now; ask an administrator to add it as an alias, or delete the meeting, tell the attendees, and create a new one"
    );
    Error::not_allowed("allowed-organizer-scheduling-object-change", text)
}

impl Snapshot<'_> {
    /// `None` also for the copy of a meeting that another account still organizes.
    pub(crate) async fn lost_address(&self, event: &Former) -> Result<Option<Address>> {
        let calendar = event.row.place.collection;
        let Some(address) = self.foreign_sender(calendar, event.clone()).await? else {
            return Ok(None);
        };
        if let Some(original) = Box::pin(self.event_of_holder(&address, &event.row.uid)).await?
            && self.foreign_sender(calendar, original).await?.is_some()
        {
            return Ok(None);
        }
        Ok(Some(address))
    }

    /// The address from which the server has sent this copy, unless the owner has it.
    async fn foreign_sender(&self, calendar: CollectionId, event: Former) -> Result<Option<Address>> {
        let scheduler = self.scheduler(calendar);
        let find = move || event.parse().ok().and_then(|copy| scheduler.lost_address(&copy));
        self.service.run_heavy(self.account, find).await
    }

    /// The event with this UID in the active account that has the address.
    async fn event_of_holder(&self, address: &Address, uid: &str) -> Result<Option<Former>> {
        let (service, directory) = (self.service, &self.service.delivery.directory);
        let Some(holder) = directory.holder_of(address, Read::Local).await? else {
            return Ok(None);
        };
        let is_active = !service.identities(holder).await?.is_empty();
        let Some(record) = directory.account(holder, Read::Local).await?.filter(|_| is_active) else {
            return Ok(None);
        };
        let account = service.access().own(holder, record.group);
        let snapshot = Snapshot::read(service, &account).await?;
        let item = snapshot.item_with_uid(uid).await?;
        item.map(Former::of).transpose()
    }
}
