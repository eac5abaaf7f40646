//! Shorthand constructors of operations, for tests and golden logs. Nothing is random.

use std::collections::BTreeMap;

use mail_model::{EmailId, MailboxId, SubmissionId};

use crate::IdSeed;
use crate::command::{ChangeObjects, EmailUpdate, MailboxSettings, NewEmail, NewSubmission, Operation};
use crate::record::{ObjectValue, SubmissionRequest};
use crate::testing::ANN;
use crate::tests::golden::builders::{inline, item};

pub(crate) fn change(operations: impl IntoIterator<Item = Operation>) -> ChangeObjects {
    ChangeObjects {
        account: ANN,
        condition: None,
        retains_deleted: true,
        operations: operations.into_iter().collect(),
    }
}

/// An email with an inline body.
pub(crate) fn create_email(seed: u64, mailboxes: &[MailboxId]) -> Operation {
    Operation::CreateEmail(Box::new(NewEmail {
        item: item(inline("draft")),
        mailboxes: mailboxes.iter().copied().collect(),
        seed: IdSeed(u128::from(seed).to_le_bytes()),
    }))
}

/// An update that changes nothing.
pub(crate) fn update(email: EmailId) -> EmailUpdate {
    EmailUpdate {
        email,
        ..EmailUpdate::default()
    }
}

/// Puts an email into these mailboxes, and no others.
pub(crate) fn file(email: EmailId, mailboxes: &[MailboxId]) -> Operation {
    Operation::UpdateEmail(EmailUpdate {
        added_mailboxes: mailboxes.iter().copied().collect(),
        replaces_mailboxes: true,
        ..update(email)
    })
}

pub(crate) fn named(parent: MailboxId, leaf: &str) -> MailboxSettings {
    MailboxSettings {
        parent: Some(parent),
        leaf: Some(leaf.to_owned()),
        ..MailboxSettings::default()
    }
}

/// Changes an identity from one value to another.
pub(crate) fn set_identity(id: &str, from: Option<&str>, to: Option<&str>) -> Operation {
    let value = |text: &str| ObjectValue(text.into());
    Operation::SetIdentity(id.to_owned(), to.map(value), from.map(|text| value(text).fingerprint()))
}

/// The id of one attempt of a request.
pub(crate) fn submission_id(request: u64, attempt: u64) -> SubmissionId {
    SubmissionId(((u128::from(request) << 64) | u128::from(attempt)).to_be_bytes())
}

pub(crate) fn submit(id: SubmissionId, email: EmailId, hold_until_ms: Option<u64>) -> Operation {
    let request = SubmissionRequest {
        email,
        identity: "I1".to_owned(),
        sender: "ann@test.example".to_owned(),
        parameters: BTreeMap::from([("RET".to_owned(), Some("HDRS".to_owned()))]),
        recipients: vec!["cy@a.org".to_owned()],
        client: "192.0.2.1".to_owned(),
        delegate: None,
    };
    Operation::Submit(NewSubmission {
        id,
        request,
        hold_until_ms,
        password_version: None,
    })
}

/// Like [`submit`], under a password of this version.
pub(crate) fn submit_under(password_version: u64, id: SubmissionId, email: EmailId, hold_until_ms: u64) -> Operation {
    let mut operation = submit(id, email, Some(hold_until_ms));
    if let Operation::Submit(new) = &mut operation {
        new.password_version = Some(password_version);
    }
    operation
}
