//! Reads the fields of a delivery status notification (RFC 3464 2.3).

use crate::{Bounce, cause};

#[derive(Default)]
struct Recipient {
    action: String,
    status: String,
    diagnostic: String,
}

/// Returns `None` if `fields` has no known action. `text` explains a failure that has no `Diagnostic-Code`.
pub(crate) fn classify(fields: &str, text: &str) -> Option<Bounce> {
    let recipients = recipients(fields);
    let has_action = |recipient: &Recipient, actions| crate::phrases::starts_with_any(&recipient.action, actions);
    let failed = recipients
        .iter()
        .filter(|recipient| has_action(recipient, "fail|expired"));
    // Only the first recipient gets the text, which keeps the time linear.
    let texts = std::iter::once(text).chain(std::iter::repeat(""));
    let failures = failed
        .zip(texts)
        .map(|(recipient, text)| match recipient.diagnostic.trim() {
            "" => cause::failure(&recipient.status, text),
            diagnostic => cause::failure(&recipient.status, without_type(diagnostic)),
        });
    // A member's alias may have several targets. One that rejects the message shows that the address still leads somewhere.
    let failure = failures.min_by_key(|failure| matches!(failure, Bounce::Failed { .. }));
    let is_pending_or_done = |recipient| has_action(recipient, "delay|deliver|relayed|expanded");
    failure.or_else(|| recipients.iter().any(is_pending_or_done).then_some(Bounce::Delayed))
}

/// Some servers omit the empty line between recipients, so a repeated field also starts the next one.
fn recipients(fields: &str) -> Vec<Recipient> {
    let (mut all, mut current, mut is_in_diagnostic) = (Vec::new(), Recipient::default(), false);
    for line in fields.lines() {
        let (name, value) = line.split_once(':').unwrap_or_default();
        let name = name.trim_end().to_ascii_lowercase();
        let is_field = !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphabetic() || byte == b'-');
        if line.is_empty() || name == "action" && !current.action.is_empty() {
            all.extend((!current.action.is_empty()).then(|| std::mem::take(&mut current)));
        }
        is_in_diagnostic = name == "diagnostic-code" || is_in_diagnostic && !is_field && !line.is_empty();
        match name.as_str() {
            "action" => current.action = value.trim().to_ascii_lowercase(),
            "status" => current.status = value.trim().to_owned(),
            "diagnostic-code" => current.diagnostic = value.to_owned(),
            _ if is_in_diagnostic => current.diagnostic.extend([" ", line]),
            _ => {}
        }
    }
    all.push(current);
    all
}

fn without_type(diagnostic: &str) -> &str {
    match diagnostic.split_once(';') {
        Some((kind, text)) if !kind.trim().contains(' ') => text,
        _ => diagnostic,
    }
}
