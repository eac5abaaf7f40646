//! Shorthand constructors of operations, for tests and golden logs. Nothing is random.

use std::collections::BTreeMap;

use mail_model::{EmailId, MailboxId, SpecialUse, SubmissionId, SystemFlags};
use mailstore::command::{
    ChangeObjects, Deliver, EmailUpdate, Filing, FilterActions, Filtering, MailboxSettings, NewEmail, NewSubmission,
    Operation, SnoozeChange,
};
use mailstore::record::{ObjectValue, SubmissionRequest};
use mailstore::state::TOP;
use mailstore::testing::{ANN, flags, name};
use mailstore::{IdSeed, ThreadKey};

use crate::golden::builders::{deliver, inline, item, to};

/// The mailbox that [`create_snoozed`] gives to a new account.
pub(crate) const SNOOZED: MailboxId = MailboxId(7);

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

pub(crate) fn create_snoozed() -> Operation {
    Operation::CreateMailbox(MailboxSettings {
        uses: Some([SpecialUse::Snoozed].into()),
        ..named(TOP, "Snoozed")
    })
}

/// Moves an email to `mailbox`, and snoozes it.
pub(crate) fn snooze(email: EmailId, mailbox: MailboxId, until_ms: u64, target: Option<MailboxId>) -> Operation {
    let until = (until_ms / 1_000).cast_signed();
    Operation::UpdateEmail(EmailUpdate {
        added_mailboxes: [mailbox].into(),
        replaces_mailboxes: true,
        snooze: Some(SnoozeChange::Set { until, target }),
        ..update(email)
    })
}

pub(crate) fn clear_snooze(email: EmailId) -> Operation {
    Operation::UpdateEmail(EmailUpdate {
        snooze: Some(SnoozeChange::Clear),
        ..update(email)
    })
}

pub(crate) fn mute(email: EmailId) -> Operation {
    Operation::UpdateEmail(EmailUpdate {
        added_flags: flags(SystemFlags::NONE, &["$Muted"]),
        ..update(email)
    })
}

/// A delivery to Ann of a message of the thread `topic`.
pub(crate) fn reply(number: u64, topic: &str) -> Deliver {
    let ids = [number.to_string(), topic.to_owned()];
    Deliver {
        thread_keys: Vec::from_iter(ids.map(|id| ThreadKey::of_message_id(id.as_bytes()))),
        ..deliver(number, inline("text"), vec![to(ANN, None)])
    }
}

/// Makes a delivery the result of a script that stores one copy in `folder`, or keeps the message.
pub(crate) fn filter_into(command: &mut Deliver, folder: Option<&str>) {
    let filing = Filing {
        names: Vec::from_iter(folder.map(name)),
        ..Filing::default()
    };
    let actions = FilterActions {
        copies: vec![filing],
        ..FilterActions::default()
    };
    command.recipients[0].filtering = Some(Filtering {
        scripts_version: 0,
        actions: Some(Box::new(actions)),
    });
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
