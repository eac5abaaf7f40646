//! Emails, mailboxes, uploaded files and identities by their ids. The account needs a change log.

use std::collections::BTreeSet;

use bytes::Bytes;
use mail_model::{MailboxId, UploadedBlobId};
use minicbor::Encode;

use super::{Account, Body, BodyWriter, Freshness, NewMessage, StoreError};
use crate::codec;
use crate::command::{ChangeObjects, NewEmail, ObjectsChanged, Operation, Outcome};
use crate::id::IdSeed;
use crate::limits::{APPEND_BYTES_MAX, COMMAND_TIMEOUT, OPERATIONS_PER_COMMAND};
use crate::query::{GetBlob, ListIdentities};
use crate::record::{BlobRow, DataKind, LogState, ObjectValue};
use crate::rejection::Rejection;

/// The state that a kind of data has to be in for a change to take effect.
pub type Condition = Option<(DataKind, LogState)>;

impl Operation {
    /// How many of `operations`, from the first on, fit into one command. At least one, if there is one.
    #[must_use]
    pub fn count_for_one_command(operations: &[Self]) -> usize {
        count_for_one_command(operations, Self::weight)
    }
}

pub(super) fn count_for_one_command<T: Encode<()>>(operations: &[T], weight_of: fn(&T) -> usize) -> usize {
    let (mut bytes, mut weight) = (0, 0);
    let fitting = operations.iter().take_while(|operation| {
        bytes += codec::encode(operation).len();
        weight += weight_of(operation);
        bytes <= APPEND_BYTES_MAX && weight <= OPERATIONS_PER_COMMAND
    });
    fitting.count().max(1).min(operations.len())
}

impl ObjectsChanged {
    /// The outcome of a command with one operation.
    ///
    /// # Errors
    /// Its rejection.
    pub fn into_outcome(mut self) -> Result<Outcome, StoreError> {
        match self.outcomes.pop() {
            Some(Outcome::Rejected(rejection)) => Err(rejection.into()),
            Some(outcome) => Ok(outcome),
            None => Err(StoreError::Inconsistent("an operation has no outcome".to_owned())),
        }
    }
}

impl Account {
    /// Runs operations without bodies in one entry.
    ///
    /// # Errors
    /// `StateMismatch` if the condition does not hold; see [`StoreError`].
    pub async fn change_objects(
        &self,
        condition: Condition,
        mut operations: Vec<Operation>,
    ) -> Result<ObjectsChanged, StoreError> {
        let refused = self.remove_special_names(&mut operations).await?;
        let mut changed = self.run_operations(condition, operations, None, &[]).await?;
        for index in refused {
            changed.outcomes.insert(index, Outcome::Rejected(Rejection::Forbidden));
        }
        Ok(changed)
    }

    /// Returns a writer for a new email or an uploaded file.
    #[must_use]
    pub fn body_writer(&self) -> BodyWriter {
        self.store().body_writer([self.group()])
    }

    /// Adds an email to `mailboxes`.
    ///
    /// # Errors
    /// As [`Self::change_objects`].
    pub async fn create_email(
        &self,
        condition: Condition,
        message: NewMessage,
        mailboxes: BTreeSet<MailboxId>,
    ) -> Result<ObjectsChanged, StoreError> {
        let ((item, blob), seed) = (message.item()?, IdSeed::random());
        let operation = Operation::CreateEmail(Box::new(NewEmail { item, mailboxes, seed }));
        let has_partial_reader = self.has_partial_reader().await?;
        let structure = has_partial_reader.then(|| message.body.structure().clone());
        let mut changed = self.run_with_body(condition, operation, (message.body, blob)).await?;
        if has_partial_reader && let Some(Outcome::Email(email, thread, _)) = changed.outcomes.first_mut() {
            *thread = self.header_thread(*email, structure.as_ref());
        }
        Ok(changed)
    }

    /// Stores an uploaded file for a day.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn store_blob(&self, body: Body) -> Result<UploadedBlobId, StoreError> {
        let (source, blob) = body.source_for_account()?;
        let changed = self
            .run_with_body(None, Operation::StoreBlob(source), (body, blob))
            .await?;
        match changed.into_outcome()? {
            Outcome::Blob(id) => Ok(id),
            other => Err(StoreError::Inconsistent(format!("an upload has the outcome {other:?}"))),
        }
    }

    async fn run_with_body(
        &self,
        condition: Condition,
        operation: Operation,
        (body, blob): (Body, Option<Bytes>),
    ) -> Result<ObjectsChanged, StoreError> {
        let changed = self.run_operations(condition, vec![operation], blob, &[&body]).await;
        let is_rejected = match &changed {
            Ok(changed) => matches!(changed.outcomes[..], [Outcome::Rejected(_)]),
            Err(error) => error.rejection().is_some(),
        };
        if is_rejected {
            body.discard().await;
        }
        changed
    }

    async fn run_operations(
        &self,
        condition: Condition,
        operations: Vec<Operation>,
        blob: Option<Bytes>,
        bodies: &[&Body],
    ) -> Result<ObjectsChanged, StoreError> {
        let command = ChangeObjects {
            account: self.id(),
            condition,
            retains_deleted: self.store().retains_deleted(),
            operations,
        };
        self.run_with(command, blob, bodies, COMMAND_TIMEOUT).await
    }

    /// The row of an uploaded file.
    ///
    /// # Errors
    /// `NoSuchObject`; see [`StoreError`].
    pub async fn blob(&self, id: UploadedBlobId) -> Result<BlobRow, StoreError> {
        let account = self.id();
        self.query(Freshness::Seen, GetBlob { account, id }).await
    }

    /// The stored identities, by id.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn identities(&self) -> Result<Vec<(String, ObjectValue)>, StoreError> {
        let (account, mut all) = (self.id(), Vec::<(String, ObjectValue)>::new());
        loop {
            let after = all.last().map(|(id, _)| id.clone());
            match self.query(Freshness::Seen, ListIdentities { account, after }).await? {
                page if page.is_empty() => return Ok(all),
                page => all.extend(page),
            }
        }
    }
}
