//! Calendars, their events, and the rows that wait for scheduling (level 28). What they have in common with address books is
//! tested there.

pub(super) mod builders;
mod collections;
mod incoming;
mod outbox;
mod recovery;
mod spans;

use bytes::Bytes;
use mail_model::{CollectionId, CollectionKind};
use mailstore::Account;
use mailstore::command::{CollectionOperation, CollectionOutcome, Deliver};
use mailstore::query::{GetSchedulingWork, SchedulingWork};
use mailstore::testing::{ANN, MailReplica};

use super::contacts::Group;

fn new_group() -> Group {
    Group::of(CollectionKind::Calendars)
}

fn work(group: &Group) -> SchedulingWork {
    group.replica.run_query(GetSchedulingWork { account: ANN }).unwrap()
}

#[track_caller]
fn deliver(group: &mut Group, command: Deliver) {
    group.replica.apply(command, Some(Bytes::from_static(b"blob"))).unwrap();
}

/// Runs operations that have to succeed.
pub(super) async fn run(account: &Account, operations: impl IntoIterator<Item = impl Into<CollectionOperation>>) {
    let operations = operations.into_iter().map(Into::into).collect();
    for outcome in account.calendars().run_all(operations).await.unwrap() {
        assert!(!matches!(outcome, CollectionOutcome::Rejected(_)), "{outcome:?}");
    }
}

/// Runs an operation that has to create a calendar.
pub(super) async fn add_calendar(account: &Account, operation: CollectionOperation) -> CollectionId {
    match account.calendars().run(operation).await.unwrap() {
        CollectionOutcome::Collection(id) => id,
        other => panic!("{other:?}"),
    }
}
