//! The actions that answer the sender: `vacation` and `reject`. Neither writes to a sender that is likely to be forged.

use localization::Language;
use mail_message::{AutoReply, Rejection, one_line};
use mail_model::{Address, FlagSet, Mailbox, MailboxName, SpecialUse};
use mailstore::command::FilterReply;
use mailstore::record::{ReplyMessage, ScriptLine};
use mailstore::{DeliveryId, RememberedId, derive_id};
use sieve::{ActionKind, DEFAULT_REPLY_TEXT, Folder, Outcome, SETTINGS_SCRIPT, Vacation};

use super::Postponed;
use super::plan::Plan;
use crate::{MailReader, is_site};

impl Plan<'_> {
    /// Returns why no reply is sent, if so.
    pub(super) async fn vacation(
        &mut self,
        vacation: &Vacation,
        line: &ScriptLine,
    ) -> Result<Option<String>, Postponed> {
        if self.arrival.is_junk || self.results.is_sender_suspect {
            return Ok(Some(
                "not sent, because the message is Junk or its sender has failed SPF or DMARC".to_owned(),
            ));
        }
        if !vacation.to.address().is_some_and(|to| is_site(to.domain())) {
            return Ok(Some("not sent, because the sender has no public domain".to_owned()));
        }
        let (name, from) = self
            .allowed_author(vacation.from.as_ref(), Some(&vacation.own_address))
            .await?;
        let (mut subject, mut body, mut tag) = (vacation.subject.clone(), vacation.body.clone(), None);
        let has_default_body = line.script == SETTINGS_SCRIPT && body == DEFAULT_REPLY_TEXT;
        if vacation.has_default_subject || has_default_body {
            let language = self.runner.language_of(self.arrival.account).await;
            if vacation.has_default_subject {
                subject = language.text("mail-vacation-subject");
            }
            if has_default_body {
                (body, tag) = (language.text("mail-vacation"), Some(language.tag()));
            }
        }
        let message = self.write((name, &from), &vacation.to, (subject.as_str(), tag), |reply| {
            if vacation.is_mime {
                reply.with_entity(&body)
            } else {
                reply.with_text(&body)
            }
        });
        let sender = vacation.to.to_string().to_lowercase();
        let id = RememberedId(derive_id(&[b"vacation", vacation.handle.as_bytes(), sender.as_bytes()]));
        let once = (vacation.period_seconds > 0).then_some((id, vacation.period_seconds * 1_000));
        self.actions.reply = Some(FilterReply { message, once });
        Ok(None)
    }

    /// The name and address for From: the first of `wanted` and `default` that the account may send as, or else its primary address.
    /// The message is signed, so a script must not choose just any sender.
    pub(super) async fn allowed_author<'n>(
        &self,
        wanted: Option<&'n (String, Address)>,
        default: Option<&Address>,
    ) -> Result<(&'n str, Address), Postponed> {
        let (directory, account) = (self.runner.directory, self.arrival.account);
        if let Some((name, address)) = wanted
            && directory.may_send_as(account, address).await?
        {
            return Ok((name, address.clone()));
        }
        match default {
            Some(address) if directory.may_send_as(account, address).await? => Ok(("", address.clone())),
            _ => Ok(("", self.owner().await?)),
        }
    }

    /// Prepares the rejection of a message that is already accepted. Returns what is done instead, if the sender cannot be told.
    pub(super) async fn reject(
        &mut self,
        reason: &str,
        is_extended: bool,
        line: ScriptLine,
    ) -> Result<Option<String>, Postponed> {
        let Some(to) = self.sender().filter(|_| self.may_notify_sender()) else {
            let junk = Folder {
                name: MailboxName::new(SpecialUse::Junk.mailbox()).expect("a valid name"),
                special_use: Some(SpecialUse::Junk),
                creates: true,
            };
            self.file(Some(&junk), &FlagSet::default(), line, None);
            return Ok(Some(
                "filed into Junk if accepted, because the sender is not confirmed".to_owned(),
            ));
        };
        // The primary address would reveal who is behind an alias.
        let domain = Address::new(self.arrival.recipient).map(|address| address.domain().clone());
        let from = Address::of("mailer-daemon", domain.unwrap_or_else(|_| self.runner.host.clone()));
        let from = from.map_err(|error| Postponed::Other(error.to_string()))?;
        let (runner, sender) = (self.runner, to.address());
        let reader = sender.as_ref().map(MailReader::Address);
        let languages = runner.languages.of_sender(runner.directory, runner.store, reader).await;
        let recipient = one_line(self.arrival.recipient);
        let write = |language: Language, id: &str| language.format(id, &[("recipient", recipient.as_str().into())]);
        let subject = languages.subject(|language| write(language, "mail-reject-subject"));
        let introduction = languages.join("\n", |language| write(language, "mail-reject"));
        let (text, tags) = (format!("{introduction}\n\n{reason}"), languages.tags());
        let rejection = Rejection {
            host: runner.host.as_str(),
            recipient: self.arrival.recipient,
            text: &text,
            is_dsn: is_extended,
        };
        let heading = (subject.as_str(), Some(tags.as_str()));
        let message = self.write(("Mail delivery", &from), &to, heading, |reply| {
            reply.with_rejection(&rejection)
        });
        self.actions.reply = Some(FilterReply { message, once: None });
        Ok(None)
    }

    pub(super) fn may_notify_sender(&self) -> bool {
        self.results.is_sender_confirmed && !self.arrival.is_junk
    }

    /// The text of an SMTP reply that can replace all actions. Such a reply is ASCII, so a `reject` with other letters goes by mail
    /// where it can (RFC 5429 2.2).
    pub(super) fn rejection_for_client(&self, outcome: &Outcome) -> Option<String> {
        // Only the group can tell a duplicate from the retry of a message that it has stored.
        self.actions.duplicates.is_empty().then_some(())?;
        let mut kinds = outcome
            .actions
            .iter()
            .map(|action| &action.kind)
            .filter(|kind| **kind != ActionKind::Discard && !kind.is_remark());
        let (Some(ActionKind::Reject { reason, is_extended }), None) = (kinds.next(), kinds.next()) else {
            return None;
        };
        (*is_extended || reason.is_ascii() || !self.may_notify_sender()).then(|| reason.trim().replace('\r', ""))
    }

    fn write(
        &self,
        (name, from): (&str, &Address),
        to: &Mailbox,
        (subject, language): (&str, Option<&str>),
        content: impl Fn(&AutoReply<'_>) -> Vec<u8>,
    ) -> ReplyMessage {
        let bytes = content(&AutoReply {
            name,
            from,
            to,
            subject,
            date: self.arrival.date,
            id: &format!("reply.{}", DeliveryId::random()),
            original: self.message.bytes.header(),
            language,
        });
        ReplyMessage { to: to.clone(), bytes }
    }
}
