//! The action `vacation`, and the mail that gets no automatic reply (RFC 5230 4.5, 4.6; RFC 3834 2).

use mail_model::Address;

use super::{Run, Stop, values};
use crate::action::{ActionKind, Vacation};
use crate::ast::VacationCommand;

const RECIPIENT_FIELDS: [&str; 6] = ["To", "Cc", "Bcc", "Resent-To", "Resent-Cc", "Resent-Bcc"];
const LIST_FIELDS: [&str; 7] = [
    "List-Id",
    "List-Help",
    "List-Subscribe",
    "List-Unsubscribe",
    "List-Post",
    "List-Owner",
    "List-Archive",
];

impl Run<'_> {
    pub(super) fn vacation(&mut self, command: &VacationCommand) -> Result<(), Stop> {
        if std::mem::replace(&mut self.actions.has_vacation, true) {
            return Err("vacation may run only once for a message".to_owned().into());
        }
        let kind = match self.reply(command)? {
            Ok(reply) => ActionKind::Vacation(Box::new(reply)),
            Err(reason) => ActionKind::NoReply(reason),
        };
        self.add(kind, |_| false)
    }

    /// RFC 3834 5. No script can edit the field.
    pub(super) fn is_auto_submitted(&self) -> bool {
        self.message.values("Auto-Submitted").any(|value| {
            let keyword = value.split([';', ' ', '\t', '(']).find(|word| !word.is_empty());
            keyword.is_some_and(|keyword| !keyword.eq_ignore_ascii_case("no"))
        })
    }

    fn reply(&mut self, command: &VacationCommand) -> Result<Result<Vacation, &'static str>, Stop> {
        let facts = self.facts;
        let mut addresses = facts.own_addresses.clone();
        for text in self.expand_all(&command.addresses)? {
            self.budget.spend(100 * text.len())?;
            // Like Dovecot, this ignores what is no address. Mail clients write an empty string for none.
            addresses.extend(values::mailbox(&text).ok().and_then(|mailbox| mailbox.address()));
        }
        let Some(to) = facts.sender.clone() else {
            return Ok(Err("the message is a bounce"));
        };
        if self.actions.count(|kind| matches!(kind, ActionKind::Vacation(_))) > 0 {
            return Ok(Err("another script has replied"));
        }
        if to.address().is_some_and(|sender| find(&addresses, &sender).is_some()) {
            return Ok(Err("the message is from the account itself"));
        }
        if let Some(reason) = why_automatic(to.local(), self) {
            return Ok(Err(reason));
        }
        let mut named = None;
        let fields = Vec::from_iter(RECIPIENT_FIELDS.iter().flat_map(|name| self.current_fields(name)));
        for listed in fields.into_iter().flat_map(|field| field.addresses()) {
            self.budget.spend(500 + 20 * addresses.len())?;
            let address = Address::new(&format!("{}@{}", listed.local, listed.domain));
            named = named.or_else(|| find(&addresses, &address.ok()?));
        }
        let Some(named) = named else {
            return Ok(Err("the message names no address of the account in To or Cc"));
        };
        let mut expand = |text: &Option<_>| {
            text.as_ref()
                .map(|text| Ok::<_, Stop>(self.expand(text)?.into_owned()))
                .transpose()
        };
        let (subject, from) = (expand(&command.subject)?, expand(&command.from)?);
        let from = match values::author(&from.unwrap_or_default()) {
            Ok(from) => from,
            Err(cause) => {
                self.skip(cause);
                return Ok(Err("the address after :from is invalid"));
            }
        };
        let original_subject = self.current_values("Subject").into_iter().next();
        let original_subject = original_subject.filter(|subject| !subject.is_empty());
        let subject = subject.filter(|subject| !subject.is_empty());
        let has_default_subject = subject.is_none() && original_subject.is_none();
        // Other programs recognize the prefix (RFC 3834 3.1.5), so it is the same in every language.
        let default_subject =
            || original_subject.map_or("Automated reply".to_owned(), |subject| format!("Auto: {subject}"));
        let reason = self.expand_octets(&command.reason)?;
        self.budget.spend(20 * reason.len())?;
        // What is not a MIME entity is sent as a plain text.
        let entity = command.is_mime.then(|| values::mime_entity(&reason).ok()).flatten();
        Ok(Ok(Vacation {
            to,
            from,
            own_address: find(&facts.own_addresses, named)
                .or(addresses.first())
                .unwrap_or(named)
                .clone(),
            subject: subject.unwrap_or_else(default_subject),
            has_default_subject,
            is_mime: entity.is_some(),
            body: entity.map_or_else(|| values::reply_text(&reason), Ok)?,
            handle: self.expand(&command.handle)?.into_owned(),
            period_seconds: command.period_seconds,
        }))
    }
}

/// Finds `address` among `addresses`, with or without its `+detail`.
fn find<'a>(addresses: &'a [Address], address: &Address) -> Option<&'a Address> {
    let base = address.split_detail().map(|(base, _)| base);
    addresses
        .iter()
        .find(|own| *own == address || Some(*own) == base.as_ref())
}

/// Says why the message seems to come from a program. `sender` is the local part of its envelope sender.
fn why_automatic(sender: &str, run: &Run<'_>) -> Option<&'static str> {
    let sender = sender.to_ascii_lowercase();
    let words = |name| {
        let values = run.current_values(name).into_iter();
        let words = values.flat_map(|value| value.split([';', ',', ' ', '(']));
        words.filter(|word| !word.is_empty()).map(str::to_ascii_lowercase)
    };
    let is_program = ["mailer-daemon", "listserv", "majordomo", "noreply", "no-reply"].contains(&sender.as_str());
    if is_program || sender.starts_with("owner-") || sender.ends_with("-request") {
        Some("the sender is a program")
    } else if run.is_auto_submitted() {
        Some("the message is automatic")
    } else if LIST_FIELDS.iter().any(|name| !run.current_fields(name).is_empty()) {
        Some("the message comes from a mailing list")
    } else if words("Precedence").any(|word| ["bulk", "list", "junk"].contains(&word.as_str())) {
        Some("the message is bulk mail")
    } else if words("X-Auto-Response-Suppress").any(|word| word == "all" || word == "oof") {
        Some("the message asks for no automatic reply")
    } else {
        None
    }
}
