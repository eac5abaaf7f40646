//! The action `notify`, and the tests of its methods (RFC 5435, RFC 5436).

use super::{Run, Stop, values};
use crate::action::{ActionKind, Notification};
use crate::ast::NotifyCommand;
use crate::limits::{FIELD_VALUE_BYTES_MAX, REPLY_BYTES_MAX};
use crate::mailto::{Mailto, Recipients};
use crate::template::Template;

impl Run<'_> {
    /// It does not cancel the implicit keep. One that is invalid only after its variables are expanded is skipped: their values
    /// often come from the sender, who must not be able to make the other rules fail.
    pub(super) fn notify(&mut self, command: &NotifyCommand) -> Result<(), Stop> {
        if self.is_auto_submitted() {
            return self.add_remark(ActionKind::NoNotification("the message is automatic"));
        }
        let from = command.from.as_ref().map(|from| self.expand(from)).transpose()?;
        let from = values::author(&from.unwrap_or_default());
        let (mailto, from) = match (self.mailto(&command.uri)?, from) {
            (Ok(mailto), Ok(from)) => (mailto, from),
            (Err(cause), _) | (_, Err(cause)) => {
                self.skip(cause);
                return Ok(());
            }
        };
        let recipients = self.not_yet_notified(command.recipients.clone().unwrap_or(mailto.recipients));
        if recipients.all().next().is_none() {
            return self.add_remark(ActionKind::NoNotification("it has no new recipient"));
        }
        let message = command.message.as_ref().map(|text| self.expand(text)).transpose()?;
        let subject = message.map(String::from).or(mailto.subject);
        let default_subject_about = subject.is_none().then(|| {
            let original = self.current_values("Subject").into_iter().next();
            truncated(original.unwrap_or_default().to_owned(), FIELD_VALUE_BYTES_MAX)
        });
        let subject = subject.unwrap_or_else(|| {
            let original = default_subject_about.as_deref().filter(|original| !original.is_empty());
            format!("Notification: {}", original.unwrap_or("(no subject)"))
        });
        let has_default_body = mailto.body.is_none();
        let body = mailto.body.unwrap_or_else(|| "A new message has arrived.".to_owned());
        let field = |(name, value): (String, String)| (name, truncated(value, FIELD_VALUE_BYTES_MAX));
        let notification = Notification {
            recipients,
            from,
            subject: truncated(subject, FIELD_VALUE_BYTES_MAX),
            importance: command.importance,
            fields: mailto.fields.into_iter().map(field).collect(),
            body: truncated(body, REPLY_BYTES_MAX),
            default_subject_about,
            has_default_body,
        };
        self.add(ActionKind::Notify(Box::new(notification)), |_| false)
    }

    /// An address gets one notification from the site and one from the account.
    fn not_yet_notified(&self, mut recipients: Recipients) -> Recipients {
        for earlier in self.actions.notifications(self.frame.source.is_site) {
            for list in [&mut recipients.to, &mut recipients.cc] {
                list.retain(|mailbox| !earlier.recipients.contains(mailbox));
            }
        }
        recipients
    }

    fn mailto(&mut self, uri: &Template) -> Result<Result<Mailto, String>, Stop> {
        let uri = self.expand(uri)?;
        self.budget.spend(100 * uri.len())?;
        Ok(Mailto::parse(&uri))
    }

    /// RFC 5435 4.
    pub(super) fn is_valid_notify_method(&mut self, uri: &Template) -> Result<bool, Stop> {
        Ok(self.mailto(uri)?.is_ok())
    }

    /// Mail does not tell whether its recipient is online (RFC 5436 2.2).
    pub(super) fn notify_capability(&mut self, uri: &Template, name: &Template) -> Result<Option<String>, Stop> {
        let is_known = self.is_valid_notify_method(uri)? && self.expand(name)?.eq_ignore_ascii_case("online");
        Ok(is_known.then(|| "maybe".to_owned()))
    }
}

fn truncated(mut text: String, bytes_max: usize) -> String {
    text.truncate(text.floor_char_boundary(bytes_max));
    text
}
