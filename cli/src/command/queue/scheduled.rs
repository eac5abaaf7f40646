//! Decides whether a `queue` command covers scheduled mail, and fetches that mail.

use std::process::ExitCode;

use admin_api::{ListScheduled, QueueFilter, QueueReason, QueueRow};
use futures::{StreamExt, stream};
use mail_model::SubmissionId;

use crate::admin_client::{AdminClient, CallError};
use crate::command::note;
use crate::exit::NEEDS_ATTENTION;
use crate::limits::USAGE_CALL_CONCURRENCY;

/// The mail that a command covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scope {
    Queued,
    Both,
    Scheduled,
}

impl Scope {
    /// Scheduled mail must be named by its sender, id or reason, or by `--scheduled`. So a command for a remote site's outage does
    /// not release what a thief has scheduled.
    pub(super) fn of(filter: &QueueFilter, has_option: bool) -> Self {
        let is_scheduled = |id: &&String| SubmissionId::parse(id).is_some();
        let scheduled_ids = filter.ids.iter().filter(is_scheduled).count();
        let has_reason = matches!(filter.reason, Some(QueueReason::Scheduled | QueueReason::Password));
        let is_restored = filter.reason == Some(QueueReason::Restored);
        if has_option || has_reason || (scheduled_ids > 0 && scheduled_ids == filter.ids.len()) {
            Self::Scheduled
        } else if may_select(filter) && (scheduled_ids > 0 || filter.from.is_some() || is_restored) {
            Self::Both
        } else {
            Self::Queued
        }
    }

    /// Programs that read JSON expect only queued mail, unless they ask for scheduled mail or for all that a restore has held.
    pub(super) fn has_scheduled_in_json(self, filter: &QueueFilter) -> bool {
        self == Self::Scheduled || (self == Self::Both && filter.reason == Some(QueueReason::Restored))
    }
}

/// Whether any scheduled mail can pass the filter.
fn may_select(filter: &QueueFilter) -> bool {
    use QueueReason::{Held, Password, Restored, Scheduled};
    matches!(filter.reason, None | Some(Held | Password | Restored | Scheduled))
        && filter.said.is_none()
        && (filter.ids.is_empty() || filter.ids.iter().any(|id| SubmissionId::parse(id).is_some()))
}

/// The scheduled mail that a filter selects.
#[derive(Default)]
pub(super) struct ScheduledMail {
    /// The next to leave comes first.
    pub(super) rows: Vec<QueueRow>,
    /// Whether a group has more.
    pub(super) is_truncated: bool,
    /// Set if the mail could not be read, and the command covers it.
    pub(super) failure_status: Option<ExitCode>,
    /// Whether the command covers scheduled mail, but the cluster is too old to list it.
    pub(super) needs_upgrade: bool,
}

/// Without `all`, fetches only one page per group. A group that fails does not hide the mail of the others.
pub(super) async fn fetch(
    client: &AdminClient,
    filter: &QueueFilter,
    scope: Scope,
    all: bool,
) -> anyhow::Result<ScheduledMail> {
    let mut mail = ScheduledMail::default();
    if scope != Scope::Scheduled && !may_select(filter) {
        return Ok(mail);
    }
    let groups = stream::iter(super::groups::with_mail(client, true).await?);
    let answers = groups.map(|group| fetch_group(client, group, filter, all));
    let mut failure = None;
    for answer in answers.buffered(USAGE_CALL_CONCURRENCY).collect::<Vec<_>>().await {
        match answer {
            Ok((rows, has_more)) => {
                mail.rows.extend(rows);
                mail.is_truncated |= has_more;
            }
            Err(error) => failure = Some(error),
        }
    }
    match failure {
        None => {}
        Some(error) if scope == Scope::Scheduled && mail.rows.is_empty() => return Err(error.into()),
        Some(error) if scope == Scope::Queued && needs_upgrade(&error) => {}
        Some(error) if mail.rows.is_empty() && needs_upgrade(&error) => {
            note(
                "scheduled mail is left out until the cluster is upgraded; holdfast account lock keeps it from leaving",
            );
            mail.needs_upgrade = true;
        }
        Some(error) => {
            note(&format!("the scheduled mail of some groups is left out: {error}"));
            mail.failure_status = (scope != Scope::Queued).then(|| NEEDS_ATTENTION.into());
        }
    }
    mail.rows
        .sort_by(|left, right| (left.send_at_ms, &left.id).cmp(&(right.send_at_ms, &right.id)));
    Ok(mail)
}

/// An older node lacks the call, and a newer one refuses it below its level.
fn needs_upgrade(error: &CallError) -> bool {
    error.is_unknown_call() || error.is_refusal()
}

async fn fetch_group(
    client: &AdminClient,
    group: u32,
    filter: &QueueFilter,
    all: bool,
) -> Result<(Vec<QueueRow>, bool), CallError> {
    let (filter, after) = (filter.clone(), None);
    let (mut call, mut rows) = (ListScheduled { group, filter, after }, Vec::new());
    loop {
        let page = client.call_any(&call).await?;
        rows.extend(page.rows);
        call.after = page.next.filter(|_| all);
        if call.after.is_none() {
            return Ok((rows, page.more));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scheduled_mail_is_covered_only_if_the_filter_names_it() {
        let id = SubmissionId([7; 16]);
        for (filter, scope) in [
            (r#""ids": [], "domain": "example.net""#.to_owned(), Scope::Queued),
            (r#""ids": [], "reason": "held""#.to_owned(), Scope::Queued),
            (
                r#""ids": [], "from": "a@b.c", "reason": "allowance""#.to_owned(),
                Scope::Queued,
            ),
            (r#""ids": ["4f2a"]"#.to_owned(), Scope::Queued),
            (r#""ids": [], "from": "a@b.c""#.to_owned(), Scope::Both),
            (r#""ids": [], "reason": "restored""#.to_owned(), Scope::Both),
            (format!(r#""ids": ["4f2a", "{id}"]"#), Scope::Both),
            (format!(r#""ids": ["{id}"]"#), Scope::Scheduled),
            (r#""ids": [], "reason": "password""#.to_owned(), Scope::Scheduled),
        ] {
            let parsed = serde_json::from_str(&format!("{{{filter}}}")).unwrap();
            assert_eq!(Scope::of(&parsed, false), scope, "{filter}");
            assert_eq!(Scope::of(&parsed, true), Scope::Scheduled);
        }
    }
}
