//! Recognises a bounce that has no delivery-status part, by its sender, its subject and its text.

use crate::notice::Notice;
use crate::phrases::{self, has_any, starts_with_any};
use crate::{Bounce, cause, delivery_status};

pub(crate) fn classify(notice: &Notice) -> Bounce {
    let subject = notice.field("subject");
    // The subject of the post often follows a colon.
    let title = subject.split(':').next().unwrap_or_default();
    let words = phrases::words(&notice.text);
    let is_vacation = !notice.field("x-autoreply").is_empty()
        || starts_with_any(&subject, phrases::VACATION_SUBJECTS)
        || has_any(&words, phrases::VACATION);
    let has_title = has_any(title, phrases::FAILURE_SUBJECTS);
    let has_code = cause::reply_start(&notice.text).is_some();
    let (has_failure, has_cause) = (has_any(&words, phrases::FAILURE), has_any(&words, phrases::BAD_ADDRESS));
    // A report that is cut before its action may name a cause and still be no failure.
    let says_failure = has_failure || has_cause && !notice.is_report();
    let is_from_program = has_any(&notice.field("from"), phrases::PROGRAMS);
    let is_notice =
        notice.is_from_server() || has_title && has_code && says_failure || is_from_program && has_failure && has_cause;
    if is_vacation || !is_notice {
        return Bounce::Other;
    }
    if let Some(bounce) = delivery_status::classify(&notice.text, &notice.text) {
        return bounce;
    }
    if has_any(title, phrases::DELAY_SUBJECTS) || has_any(&words, phrases::DELAY) {
        return Bounce::Delayed;
    }
    // A person may write as the postmaster, and a reply repeats the subject of the post.
    let is_reply = starts_with_any(&subject, "re:|fw:|fwd:|aw:");
    let is_failure = if is_reply {
        says_failure && has_code
    } else {
        says_failure || has_title
    };
    // Without a text, nothing tells whose fault the failure is.
    if is_failure && !words.is_empty() {
        cause::failure("", &notice.text)
    } else {
        Bounce::Other
    }
}
