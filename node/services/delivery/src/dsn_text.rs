//! The part of a DSN that people read: what happened, what it means, and the remote server's reply.
//!
//! Invariant: untrusted text is reduced to one line, and never begins a line. Replies and diagnostics are not translated.

use localization::Language;
use mail_message::{Dsn, DsnAction, DsnText, ReportedRecipient, one_line, wrapped};
use mail_model::{AccountId, InternalDate, StatusCode, original_address};
use node_base::time_zone::ClusterZone;

use crate::language::SenderLanguages;

/// Why a queue has given up a message, if no attempt has given a reason.
#[derive(Clone, Copy, Debug)]
pub enum QueueFailure {
    /// The account has been removed.
    NoSuchAccount(AccountId),
    /// The account's mailbox could not be reached.
    Unreachable(AccountId),
    /// The account's mailbox has stayed full.
    Full(AccountId),
    /// An administrator has removed the message for this account, or for another site.
    Removed(Option<AccountId>),
}

/// An additional sentence at the end of a DSN.
#[derive(Clone, Copy, Debug)]
pub enum DsnRemark {
    /// There is one DSN a day.
    Daily,
    /// The same, because the sender had not logged in.
    NotLoggedIn,
    /// The same, and the message is retained as undeliverable.
    Retained,
    /// The postmaster gets one DSN for a full mailbox.
    FullMailbox,
    /// An attempt may still have delivered the message.
    MayBeDelivered,
    /// The lifetime in the queue has ended.
    Expired,
}

/// What the text of a DSN needs besides the facts of its report.
pub struct DsnWording<'a> {
    /// From [`Notifier::dsn_languages`](crate::Notifier::dsn_languages).
    pub languages: SenderLanguages,
    /// The zone in which times are shown.
    pub zone: &'a ClusterZone,
    /// The reason for the recipients that have neither a success nor a reason of their own.
    pub failure: Option<QueueFailure>,
    /// An additional sentence.
    pub remark: Option<DsnRemark>,
}

impl DsnWording<'_> {
    /// Builds the complete DSN. See [`Dsn::message`].
    #[must_use]
    pub fn message(&self, dsn: &Dsn<'_>, original_prefix: &[u8]) -> Vec<u8> {
        let is_whole = dsn.returns_full_message(original_prefix);
        let languages = &self.languages;
        let text = DsnText {
            subject: &languages.subject(|language| subject(language, dsn)),
            body: &languages.join("\n* * *\n\n", |language| self.body(language, dsn, is_whole)),
            language: &languages.tags(),
        };
        dsn.message(text, original_prefix)
    }

    /// In lines that end with LF.
    fn body(&self, language: Language, dsn: &Dsn<'_>, returns_full_message: bool) -> String {
        let (outcome, next_step) = match dsn.action {
            DsnAction::Failed => ("mail-dsn-failed", language.text("mail-dsn-failed-next")),
            DsnAction::Delayed { until } => (
                "mail-dsn-delayed",
                self.with_time(language, "mail-dsn-delayed-next", until),
            ),
            DsnAction::Relayed => ("mail-dsn-relayed", language.text("mail-dsn-relayed-next")),
            DsnAction::Delivered => ("mail-dsn-delivered", language.text("mail-dsn-delivered-next")),
            DsnAction::Expanded => ("mail-dsn-expanded", language.text("mail-dsn-expanded-next")),
        };
        let mut text = self.with_time(language, outcome, dsn.arrived) + "\n\n";
        let groups = dsn
            .recipients
            .chunk_by(|one, next| one.status == next.status && one.reason == next.reason && one.remote == next.remote);
        for same_reason in groups {
            text.extend(same_reason.iter().map(|to| recipient_lines(language, to)));
            let explanation = self.explanation_lines(language, &same_reason[0]);
            text.extend(explanation.iter().map(|line| format!("    {line}\n")));
            text.push('\n');
        }
        let enclosed = if returns_full_message {
            "mail-dsn-message-attached"
        } else {
            "mail-dsn-header-attached"
        };
        let sentences = [
            Some(next_step),
            self.remark.map(|remark| remark.text(language)),
            Some(language.text(enclosed)),
            Some(language.format("mail-dsn-id", &[("id", dsn.id.into())])),
        ];
        let lines = sentences.into_iter().flatten().flat_map(|sentence| wrapped(&sentence));
        text.extend(lines.map(|line| line + "\n"));
        text
    }

    fn with_time(&self, language: Language, id: &str, time: InternalDate) -> String {
        let time_ms = u64::try_from(time.utc_seconds).unwrap_or(0).saturating_mul(1_000);
        let time = language.date_time(&self.zone.zoned_datetime(time_ms));
        language.format(id, &[("time", time.into())])
    }

    /// The explanation below a recipient. A remote reply always needs one, and our own diagnostic does in another language.
    fn explanation_lines(&self, language: Language, recipient: &ReportedRecipient<'_>) -> Vec<String> {
        let reason = one_line(recipient.reason);
        if reason.is_empty() {
            let failure = self.failure.filter(|_| recipient.status.0 != 2);
            return failure.map_or_else(Vec::new, |failure| wrapped(&failure.text(language)));
        }
        let meaning = meaning(recipient).filter(|_| recipient.is_reply || language != Language::English);
        let mut lines = meaning.map_or_else(Vec::new, |id| wrapped(&language.text(id)));
        if !recipient.is_reply {
            lines.extend(wrapped(
                &language.format("mail-dsn-reason", &[("reason", reason.into())]),
            ));
            return lines;
        }
        lines.push(match recipient.remote {
            Some(name) => language.format("mail-dsn-named-server-said", &[("server", one_line(name).into())]),
            None => language.text("mail-dsn-server-said"),
        });
        lines.extend(wrapped(&reason).iter().map(|line| format!("> {line}")));
        lines
    }
}

impl QueueFailure {
    fn text(self, language: Language) -> String {
        let (id, account) = match self {
            Self::NoSuchAccount(account) => ("mail-dsn-reason-no-account", account),
            Self::Unreachable(account) => ("mail-dsn-reason-unreachable", account),
            Self::Full(account) => ("mail-dsn-reason-full", account),
            Self::Removed(Some(account)) => ("mail-dsn-reason-removed-for-account", account),
            Self::Removed(None) => return language.text("mail-dsn-reason-removed"),
        };
        // An alias can have several accounts.
        language.format(id, &[("account", account.to_string().into())])
    }
}

impl DsnRemark {
    fn text(self, language: Language) -> String {
        match self {
            Self::Daily => language.text("mail-dsn-remark-daily"),
            Self::NotLoggedIn => language.text("mail-dsn-remark-not-logged-in"),
            Self::Retained => {
                let command = "holdfast queue list --reason undeliverable";
                language.format("mail-dsn-remark-retained", &[("command", command.into())])
            }
            Self::FullMailbox => language.text("mail-dsn-remark-full"),
            Self::MayBeDelivered => language.text("mail-dsn-remark-may-be-delivered"),
            Self::Expired => language.text("mail-dsn-remark-expired"),
        }
    }
}

fn subject(language: Language, dsn: &Dsn<'_>) -> String {
    let has_copy = dsn.recipients.iter().all(|to| to.has_copy);
    let (of_one, of_several) = match dsn.action {
        DsnAction::Failed if has_copy => (
            "mail-dsn-subject-not-forwarded",
            "mail-dsn-subject-not-forwarded-several",
        ),
        DsnAction::Delayed { .. } if has_copy => (
            "mail-dsn-subject-forwarding-delayed",
            "mail-dsn-subject-forwarding-delayed-several",
        ),
        DsnAction::Failed => ("mail-dsn-subject-failed", "mail-dsn-subject-failed-several"),
        DsnAction::Delayed { .. } => ("mail-dsn-subject-delayed", "mail-dsn-subject-delayed-several"),
        DsnAction::Relayed | DsnAction::Expanded => {
            ("mail-dsn-subject-passed-on", "mail-dsn-subject-passed-on-several")
        }
        DsnAction::Delivered => ("mail-dsn-subject-delivered", "mail-dsn-subject-delivered-several"),
    };
    match dsn.recipients {
        [only] => {
            let address = forwarded_from(only).unwrap_or_else(|| one_line(only.address));
            language.format(of_one, &[("recipient", address.into())])
        }
        all => language.format(of_several, &[("count", all.len().into())]),
    }
}

/// The original recipient, if it differs from the final one.
fn forwarded_from(recipient: &ReportedRecipient<'_>) -> Option<String> {
    let original = original_address(recipient.original?)?;
    (!original.eq_ignore_ascii_case(recipient.address)).then(|| one_line(&original))
}

fn recipient_lines(language: Language, recipient: &ReportedRecipient<'_>) -> String {
    let mut lines = format!("  <{}>\n", one_line(recipient.address));
    if let Some(original) = forwarded_from(recipient) {
        let id = if recipient.has_copy {
            "mail-dsn-forwarded-from-with-copy"
        } else {
            "mail-dsn-forwarded-from"
        };
        lines += &format!("  {}\n", language.format(id, &[("address", original.into())]));
    }
    lines
}

/// The id of the text that explains the recipient's status code (RFC 3463).
fn meaning(recipient: &ReportedRecipient<'_>) -> Option<&'static str> {
    let StatusCode(class, subject, detail) = recipient.status;
    Some(match (class, subject, detail) {
        (2, ..) => return None,
        (_, 2, 2) => "mail-dsn-status-full",
        (_, 4, 6) => "mail-dsn-status-loop",
        (5, 1, 1 | 3) => "mail-dsn-status-no-address",
        (5, 1, 2 | 10) => "mail-dsn-status-no-domain",
        (5, 1, 6) | (5, 2, 1) => "mail-dsn-status-unused",
        (5, 2, 3) | (5, 3, 4) => "mail-dsn-status-too-large",
        (5, 6, _) => "mail-dsn-status-content",
        (4, 4, _) if !recipient.is_reply => "mail-dsn-status-unreachable",
        _ if !recipient.is_reply => return None,
        (5, 7, _) => "mail-dsn-status-policy",
        (5, ..) => "mail-dsn-status-refused",
        _ => "mail-dsn-status-temporary",
    })
}

#[cfg(test)]
mod tests {
    use bounce_reader::{Bounce, classify};
    use mail_model::MessageDsn;

    use super::*;

    const DATE: InternalDate = InternalDate {
        utc_seconds: 1_790_000_000,
        offset_minutes: 0,
    };

    const UNKNOWN: ReportedRecipient<'static> = ReportedRecipient {
        address: "bob@far.example",
        original: None,
        has_copy: false,
        status: StatusCode(5, 1, 1),
        reason: "550 5.1.1 no such user",
        is_reply: true,
        remote: Some("mx.far.example"),
    };

    const DSN: Dsn<'static> = Dsn {
        host: "mail.demo.test",
        id: "4f2a",
        id_suffix: "7",
        to: "ann@demo.test",
        dsn: &MessageDsn {
            returned: None,
            envelope_id: None,
        },
        arrived: DATE,
        date: DATE,
        action: DsnAction::Failed,
        recipients: &[UNKNOWN],
    };

    fn wording(zone: &ClusterZone) -> DsnWording<'_> {
        DsnWording {
            languages: SenderLanguages::only(Language::English),
            zone,
            failure: Some(QueueFailure::NoSuchAccount(AccountId(1_234))),
            remark: None,
        }
    }

    fn body(language: Language, recipients: &[ReportedRecipient<'_>]) -> String {
        wording(&ClusterZone::default()).body(language, &Dsn { recipients, ..DSN }, false)
    }

    #[test]
    fn bounce_names_recipient_message_and_reason() {
        let gone = ReportedRecipient {
            address: "gone@demo.test",
            original: Some("rfc822;Gone@demo.test"),
            reason: "",
            is_reply: false,
            remote: None,
            ..UNKNOWN
        };
        let expected = "Your message of 21 September 2026, 14:13 UTC
could not be delivered to:

  <bob@far.example>
    This address does not exist. Check its spelling.
    The server mx.far.example said:
    > 550 5.1.1 no such user

  <gone@demo.test>
    Reason: the account has been removed (account 1234).

This server does not try again.
The header of the message is attached.
Your administrator finds it under the id 4f2a.
";
        let recipients = &[UNKNOWN, gone];
        assert_eq!(body(Language::English, recipients), expected);
        assert_eq!(
            subject(Language::English, &Dsn { recipients, ..DSN }),
            "Your message was not delivered to 2 recipients"
        );
    }

    #[test]
    fn bounce_of_forwarded_mail_names_the_original_recipient() {
        for (has_copy, subject_end, line_end) in [
            (false, "was not delivered to joe@demo.test", ")"),
            (
                true,
                "to joe@demo.test arrived, but could not be forwarded",
                ", where it did arrive)",
            ),
        ] {
            let recipients = &[ReportedRecipient {
                original: Some("rfc822;joe@demo.test"),
                has_copy,
                ..UNKNOWN
            }];
            let found = subject(Language::English, &Dsn { recipients, ..DSN });
            assert_eq!(found, format!("Your message {subject_end}"));
            let lines = format!("  <bob@far.example>\n  (forwarded from <joe@demo.test>{line_end}\n");
            assert!(body(Language::English, recipients).contains(&lines));
        }
    }

    #[test]
    fn own_diagnostic_stays_and_is_explained_in_other_languages() {
        let recipients = &[ReportedRecipient {
            status: StatusCode(5, 1, 2),
            reason: "no DNS",
            is_reply: false,
            ..UNKNOWN
        }];
        for (language, is_explained) in [(Language::English, false), (Language::German, true)] {
            let text = body(language, recipients);
            let meaning = &wrapped(&language.text("mail-dsn-status-no-domain"))[0];
            assert!(text.contains("no DNS"), "{text}");
            assert_eq!(text.contains(meaning), is_explained, "{text}");
        }
    }

    #[test]
    fn reply_of_another_server_begins_no_line() {
        let recipients = &[ReportedRecipient {
            reason: "550 x\r\n\r\n--4f2a\r\nAction: delivered\n\u{1b}[2J\u{202e}",
            remote: Some("mx\r\nStatus: 2.0.0"),
            original: Some("rfc822;a\r\nStatus: 2.0.0"),
            ..UNKNOWN
        }];
        let text = body(Language::English, recipients);
        for part in ["\n--", "\nAction:", "\nStatus:", "\r", "\u{1b}", "\u{202e}"] {
            assert!(!text.contains(part), "{part:?} in {text}");
        }
    }

    #[test]
    fn only_a_bounce_is_read_as_a_failure_in_any_language() {
        let zone = ClusterZone::default();
        let is_failure = |message: &[u8]| matches!(classify(message), Bounce::Failed { .. });
        for language in Language::ALL {
            let wording = DsnWording {
                languages: SenderLanguages::only(language),
                ..wording(&zone)
            };
            assert!(is_failure(&wording.message(&DSN, b"")), "{language:?}");
            let action = DsnAction::Delayed { until: DATE };
            let warning = wording.message(&Dsn { action, ..DSN }, b"");
            assert_eq!(classify(&warning), Bounce::Delayed, "{language:?}");
        }
    }
}
