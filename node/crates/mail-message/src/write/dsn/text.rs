//! The human-readable text of a DSN: what happened, what it means, and the remote server's reply.

use mail_model::{StatusCode, original_address};

use super::{Dsn, DsnAction, ReportedRecipient};
use crate::limits::DSN_QUOTED_TEXT_BYTES_MAX;
use crate::write::date::rfc5322_date;

/// The column at which lines are wrapped, if they contain a space.
const WRAP_COLUMN: usize = 72;

pub(super) fn subject(dsn: &Dsn<'_>) -> String {
    let recipient_label = match dsn.recipients {
        [only] => forwarded_from(only).unwrap_or_else(|| one_line(only.address)),
        all => format!("{} recipients", all.len()),
    };
    let has_copy = dsn.recipients.iter().all(|to| to.has_copy);
    match dsn.action {
        DsnAction::Failed if has_copy => {
            format!("Your message to {recipient_label} arrived, but could not be forwarded")
        }
        DsnAction::Delayed { .. } if has_copy => {
            format!("Your message to {recipient_label} arrived, but forwarding is delayed")
        }
        DsnAction::Failed => format!("Your message was not delivered to {recipient_label}"),
        DsnAction::Delayed { .. } => format!("Your message to {recipient_label} is delayed"),
        DsnAction::Relayed | DsnAction::Expanded => format!("Your message to {recipient_label} was passed on"),
        DsnAction::Delivered => format!("Your message was delivered to {recipient_label}"),
    }
}

/// The first part, in lines that end with LF.
pub(super) fn human_readable_part(dsn: &Dsn<'_>, returns_full_message: bool) -> String {
    let (outcome, next_step) = match dsn.action {
        DsnAction::Failed => (
            "could not be delivered to:",
            "This server does not try again.".to_owned(),
        ),
        DsnAction::Delayed { until } => (
            "has not yet reached:",
            format!(
                "You need not send it again. This server keeps trying until {}.",
                rfc5322_date(until)
            ),
        ),
        DsnAction::Relayed => (
            "was handed to the server of:",
            "That server does not confirm deliveries.".to_owned(),
        ),
        DsnAction::Delivered => ("is in the mailbox of:", "It may not have been read yet.".to_owned()),
        DsnAction::Expanded => (
            "has reached:",
            "From there it goes on to other addresses, and no confirmation follows.".to_owned(),
        ),
    };
    let mut text = format!("Your message of {}\n{outcome}\n\n", rfc5322_date(dsn.arrived));
    let reason = |to: &ReportedRecipient<'_>| (to.status, to.reason.to_owned(), to.remote.map(str::to_owned));
    for same_reason_recipients in dsn
        .recipients
        .chunk_by(|one, next_step| reason(one) == reason(next_step))
    {
        text.extend(same_reason_recipients.iter().map(recipient_lines));
        text.extend(
            explanation_lines(&same_reason_recipients[0])
                .iter()
                .map(|line| format!("    {line}\n")),
        );
        text.push('\n');
    }
    let enclosed = match returns_full_message {
        true => "The message is attached.",
        false => "The header of the message is attached.",
    };
    let trace = format!("Your administrator finds it under the id {}.", dsn.id);
    let sentences = [Some(next_step.as_str()), dsn.remark, Some(enclosed), Some(&trace)];
    let lines = sentences.into_iter().flatten().flat_map(wrapped);
    text.extend(lines.map(|line| line + "\n"));
    text
}

/// The original recipient, if it differs from the final one.
fn forwarded_from(recipient: &ReportedRecipient<'_>) -> Option<String> {
    let original = original_address(recipient.original?)?;
    (!original.eq_ignore_ascii_case(recipient.address)).then(|| one_line(&original))
}

fn recipient_lines(recipient: &ReportedRecipient<'_>) -> String {
    let address = one_line(recipient.address);
    match (forwarded_from(recipient), recipient.has_copy) {
        (None, _) => format!("  <{address}>\n"),
        (Some(original), false) => format!("  <{address}>\n  (forwarded from <{original}>)\n"),
        (Some(original), true) => format!("  <{address}>\n  (forwarded from <{original}>, where it did arrive)\n"),
    }
}

/// The explanation below a recipient. A local reason is self-explanatory, but a remote reply seldom is.
fn explanation_lines(recipient: &ReportedRecipient<'_>) -> Vec<String> {
    let reason_text = one_line(recipient.reason);
    if reason_text.is_empty() {
        return Vec::new();
    }
    if !recipient.is_reply {
        return wrapped(&format!("Reason: {reason_text}."));
    }
    let mut lines = explain_status(recipient.status).map(wrapped).unwrap_or_default();
    lines.push(match recipient.remote {
        Some(name) => format!("The server {} said:", one_line(name)),
        None => "The other server said:".to_owned(),
    });
    lines.extend(wrapped(&reason_text).iter().map(|line| format!("> {line}")));
    lines
}

/// Explains a remote server's status code to the sender (RFC 3463).
fn explain_status(StatusCode(class, subject, detail): StatusCode) -> Option<&'static str> {
    Some(match (class, subject, detail) {
        (2, ..) => return None,
        (_, 2, 2) => "The mailbox is full.",
        (_, 4, 6) => "The message went round in circles between servers.",
        (5, 1, 1 | 3) => "This address does not exist. Check its spelling.",
        (5, 1, 2 | 10) => "This domain takes no mail. Check what follows the @.",
        (5, 1, 6) | (5, 2, 1) => "This address is no longer in use.",
        (5, 2, 3) | (5, 3, 4) => "The message is too large. Send it with smaller attachments.",
        (5, 6, _) => "The other server does not take the content of the message.",
        (5, 7, _) => "The other server refuses the message by its own rules. Your administrator may be able to help.",
        (5, ..) => "The other server refuses the message.",
        _ => "The other server has a problem, or asks for patience.",
    })
}

/// Reduces untrusted text to one short line, without control characters or bidirectional overrides.
pub(in crate::write) fn one_line(text: &str) -> String {
    let text = &text[..text.floor_char_boundary(DSN_QUOTED_TEXT_BYTES_MAX)];
    let is_separator = |letter: char| {
        letter.is_control()
            || letter.is_whitespace()
            || matches!(letter, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    let words: Vec<_> = text.split(is_separator).filter(|word| !word.is_empty()).collect();
    words.join(" ")
}

/// Wraps a line at spaces.
pub(in crate::write) fn wrapped(text: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split(' ') {
        match lines.last_mut() {
            Some(line) if line.len() + word.len() < WRAP_COLUMN => *line += &format!(" {word}"),
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}
