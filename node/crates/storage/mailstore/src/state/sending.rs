//! The recipients that an account has written to, and its counts of the last day. From level 23 on.
//!
//! Recipients are spread over 256 rows by their hash. A full row drops its oldest, so nothing has to expire.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::AccountId;

use crate::key;
use crate::limits::KNOWN_RECIPIENTS_PER_ROW;
use crate::record::{RecipientHash, SendingActivity, push_bounded};
use crate::rows::{Failure, Rows, WriteBuffer};

pub(crate) fn sending_activity(rows: &impl Rows, account: AccountId) -> Result<SendingActivity, Failure> {
    let activity = rows.row("sending activity", &key::sending::activity(account))?;
    Ok(activity.unwrap_or_default())
}

/// Those of `recipients` that the account is not known to have written to, each once.
pub(crate) fn unknown_recipients(
    rows: &impl Rows,
    account: AccountId,
    recipients: &[RecipientHash],
) -> Result<Vec<RecipientHash>, Failure> {
    let mut unknown = Vec::new();
    for (bucket, recipients) in by_bucket(recipients) {
        let known = known_recipients(rows, account, bucket)?;
        unknown.extend(recipients.into_iter().filter(|to| !known.contains(to)));
    }
    Ok(unknown)
}

/// Makes recipients known. They must be the result of [`unknown_recipients`].
pub(crate) fn remember_recipients(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    unknown: &[RecipientHash],
) -> Result<(), Failure> {
    for (bucket, recipients) in by_bucket(unknown) {
        let mut known = known_recipients(buffer, account, bucket)?;
        for recipient in recipients {
            push_bounded(&mut known, recipient, KNOWN_RECIPIENTS_PER_ROW);
        }
        buffer.put(key::sending::known_recipients(account, bucket), &known);
    }
    Ok(())
}

fn known_recipients(rows: &impl Rows, account: AccountId, bucket: u8) -> Result<Vec<RecipientHash>, Failure> {
    let known = rows.row("known recipients", &key::sending::known_recipients(account, bucket))?;
    Ok(known.unwrap_or_default())
}

fn by_bucket(recipients: &[RecipientHash]) -> BTreeMap<u8, BTreeSet<RecipientHash>> {
    let mut buckets: BTreeMap<u8, BTreeSet<RecipientHash>> = BTreeMap::new();
    for recipient in recipients {
        buckets.entry(recipient.bucket()).or_default().insert(*recipient);
    }
    buckets
}
