//! Address books and their cards (level 19).

mod books;
pub(super) mod builders;
mod cards;
mod check;
mod deleted;
mod deleted_entries;
mod front;
mod log;
mod random;
mod restore;

use mail_model::{CollectionId, CollectionKind};
use mailstore::command::{
    ChangeCollections, CollectionOperation, CollectionOutcome, CollectionRejection, GroupCommand, SetQuota,
};
use mailstore::query::{
    CollectionList, GetCollectionChanges, GetItems, Item, ItemRef, ListCollections, ListDeletedItems, ListItems,
};
use mailstore::record::{CollectionChange, CollectionsHead, LogState};
use mailstore::state::account_row;
use mailstore::tables::AccountTable;
use mailstore::testing::{ANN, MailReplica, ONE, Replica};
use mailstore::{Rejection, codec, key};

use self::builders::{change, create_book};
use super::golden::builders::ensure;

/// A group with Ann's account. Its methods work on her collections of one kind.
pub(super) struct Group {
    pub(super) replica: Replica,
    pub(super) kind: CollectionKind,
}

impl Group {
    fn new() -> Self {
        Self::of(CollectionKind::Books)
    }

    pub(super) fn of(kind: CollectionKind) -> Self {
        let mut replica = Replica::new(ONE);
        replica.level = mail_model::Level::MAX_SUPPORTED;
        let mut group = Self { replica, kind };
        group.run(ensure(ANN, None));
        group
    }

    #[track_caller]
    pub(super) fn run<C: GroupCommand>(&mut self, command: C) -> C::Reply {
        self.replica.apply(command, None).unwrap()
    }

    #[track_caller]
    fn outcome_of(&mut self, operation: impl Into<CollectionOperation>) -> CollectionOutcome {
        let command = ChangeCollections {
            kind: self.kind,
            ..change([operation])
        };
        self.run(command).outcomes.remove(0)
    }

    /// Runs an operation that has to succeed.
    #[track_caller]
    pub(super) fn operate(&mut self, operation: impl Into<CollectionOperation>) -> CollectionOutcome {
        let outcome = self.outcome_of(operation);
        assert!(!matches!(outcome, CollectionOutcome::Rejected(_)), "{outcome:?}");
        outcome
    }

    /// Asserts that an operation is rejected, and changes no row.
    #[track_caller]
    pub(super) fn assert_rejected(
        &mut self,
        rejection: CollectionRejection,
        operation: impl Into<CollectionOperation>,
    ) {
        let rows = self.replica.rows();
        assert_eq!(self.outcome_of(operation), CollectionOutcome::Rejected(rejection));
        assert!(self.replica.rows() == rows, "the operation has changed rows");
    }

    #[track_caller]
    pub(super) fn create(&mut self, name: &str) -> CollectionId {
        match self.operate(create_book(name)) {
            CollectionOutcome::Collection(id) => id,
            other => panic!("{other:?}"),
        }
    }

    pub(super) fn set_quota(&mut self, bytes: u64) {
        let (account, quota_bytes) = (ANN, Some(bytes));
        self.run(SetQuota { account, quota_bytes });
    }

    pub(super) fn list(&self) -> CollectionList {
        let (account, kind) = (ANN, self.kind);
        self.replica.run_query(ListCollections { account, kind }).unwrap()
    }

    pub(super) fn head(&self) -> CollectionsHead {
        self.list().head
    }

    /// Changes the head directly, to get near a limit quickly.
    pub(super) fn forge_head(&self, forge: impl FnOnce(&mut CollectionsHead)) {
        let mut row = account_row(&self.replica.view(), ANN).unwrap();
        forge(row.head_mut(self.kind).get_or_insert_default());
        self.replica.damage(key::account(ANN), Some(codec::encode(&row)));
    }

    pub(super) fn item(&self, item: ItemRef) -> Option<Item> {
        let found = self.replica.run_query(GetItems {
            account: ANN,
            items: vec![item],
            with_data: true,
            kind: self.kind,
        });
        found.unwrap().remove(0)
    }

    /// The first page of all items, with their content.
    pub(super) fn items(&self) -> Vec<Item> {
        let query = ListItems {
            account: ANN,
            collection: None,
            after: None,
            with_data: true,
            kind: self.kind,
        };
        self.replica.run_query(query).unwrap()
    }

    /// The names of the retained items.
    pub(super) fn deleted_names(&self) -> Vec<String> {
        let page = self.replica.run_query(ListDeletedItems {
            account: ANN,
            after: 0,
            kind: self.kind,
        });
        page.unwrap().into_iter().map(|(row, _)| row.item.place.name).collect()
    }

    /// The first page of the changes after a state.
    pub(super) fn changes_since(&self, since: LogState) -> Result<Vec<CollectionChange>, Rejection> {
        let (account, until) = (ANN, self.head().last.position);
        self.replica.run_query(GetCollectionChanges {
            account,
            since,
            until,
            kind: self.kind,
        })
    }

    pub(super) fn count(&self, table: AccountTable) -> usize {
        self.replica.count_rows(table.prefix())
    }

    #[track_caller]
    pub(super) fn check(&self) {
        self.replica.check(&[ANN]);
    }
}
