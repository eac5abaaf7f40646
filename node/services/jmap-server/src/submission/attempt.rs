//! What the attempts to send a submission have achieved for each recipient, and how its owner is told.
//!
//! Invariant: a recipient is reported as not reached only if no attempt can have reached it. Otherwise the owner would send the
//! message twice.

use std::collections::BTreeMap;

use delivery::Answer;
use localization::Language;
use mailstore::record::{SubmissionProgress, SubmissionResult};

use super::reply::Reply;

/// How an attempt has ended.
pub(super) struct Attempt {
    /// What this attempt and the earlier ones have achieved.
    pub(super) progress: SubmissionProgress,
    /// The recipients that this attempt has refused for a reason of their own.
    pub(super) refusals: BTreeMap<String, Reply>,
    /// Why the other recipients are not all accepted. If it is temporary, another attempt may reach them.
    pub(super) failure: Option<Reply>,
}

impl Attempt {
    pub(super) fn after(progress: SubmissionProgress) -> Self {
        Self {
            progress,
            refusals: BTreeMap::new(),
            failure: None,
        }
    }

    /// Notes the answer for one recipient. Even after a refusal, its message `may_be_stored`.
    pub(super) fn note(&mut self, recipient: String, answer: &Answer, may_be_stored: bool) {
        if let Answer::Refused(refusal) = answer {
            self.progress
                .unconfirmed
                .extend(may_be_stored.then(|| recipient.clone()));
            self.refusals.insert(recipient, refusal.into());
        } else {
            self.progress.is_queued |= !matches!(answer, Answer::Delivered(_));
            self.progress.unconfirmed.remove(&recipient);
            self.progress.accepted.insert(recipient);
        }
    }

    /// Takes the failure, if nobody has got the message and nobody would.
    pub(super) fn take_refusal_for_all(&mut self) -> Option<Reply> {
        let has_reached_nobody = self.progress.accepted.is_empty() && self.progress.unconfirmed.is_empty();
        self.failure.take_if(|reply| has_reached_nobody && reply.is_permanent())
    }

    /// The result of the submission, if no attempt follows.
    pub(super) fn result(&self, recipients: &[String]) -> SubmissionResult {
        let mut result = SubmissionResult::default();
        for recipient in recipients.iter().filter(|to| !self.progress.accepted.contains(*to)) {
            let replies = if self.progress.unconfirmed.contains(recipient) {
                &mut result.unconfirmed
            } else {
                &mut result.refusals
            };
            let reply = self.refusals.get(recipient).or(self.failure.as_ref());
            replies.insert(recipient.clone(), reply.map(ToString::to_string).unwrap_or_default());
        }
        result.is_delivered = !self.progress.accepted.is_empty() && !self.progress.is_queued;
        result
    }
}

/// The id of the subject of the notice for the owner; `None` if all recipients have the message.
pub(super) fn failure_subject(result: &SubmissionResult) -> Option<&'static str> {
    match (result.refusals.is_empty(), result.unconfirmed.is_empty()) {
        (true, true) => None,
        (true, false) => Some("mail-unsent-unconfirmed-subject"),
        (false, _) => Some("mail-unsent-subject"),
    }
}

/// The text of that notice.
pub(super) fn failure_text(language: Language, result: &SubmissionResult, recipient_count: usize) -> String {
    let lists = [
        ("mail-unsent", &result.refusals),
        ("mail-unsent-unconfirmed", &result.unconfirmed),
    ];
    let mut paragraphs = Vec::new();
    for (heading, replies) in lists.into_iter().filter(|(_, replies)| !replies.is_empty()) {
        let lines = String::from_iter(replies.iter().map(|(to, reply)| format!("{to}: {reply}\n")));
        paragraphs.push(format!("{}\n\n{lines}", language.text(heading)));
    }
    if result.refusals.len() + result.unconfirmed.len() < recipient_count {
        paragraphs.push(language.text("mail-unsent-others") + "\n");
    }
    paragraphs.join("\n")
}
