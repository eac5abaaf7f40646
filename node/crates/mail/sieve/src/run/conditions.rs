//! Evaluates tests (RFC 5228 5).

use std::borrow::Cow;

use mail_message::{SentDate, comment_len};
use mail_model::{InternalDate, Mailbox, MailboxName};

use super::values::{self, EnvelopePart};
use super::variables::LastMatch;
use super::{Run, Stop};
use crate::action::Folder;
use crate::ast::{AddressPart, DuplicateSource, DuplicateTest, Fields, Test, Values};
use crate::date::{DatePart, Zone, date_in_field, parse_zone};
use crate::facts::{DuplicateCheck, DuplicateId, KnownMailbox};
use crate::limits::DUPLICATE_CHECKS_MAX;
use crate::matching::{Key, MatchType, Matcher, Pattern};
use crate::message::{HeaderField, quoted_local};
use crate::octets;
use crate::template::Template;

/// The values of a comparison, and their number for `:count`.
pub(super) struct Found<'v> {
    pub(super) values: Vec<Cow<'v, [u8]>>,
    pub(super) count: usize,
}

impl<'v> FromIterator<Cow<'v, str>> for Found<'v> {
    fn from_iter<I: IntoIterator<Item = Cow<'v, str>>>(values: I) -> Self {
        let values = Vec::from_iter(values.into_iter().map(octets::of_text));
        let count = values.len();
        Self { values, count }
    }
}

impl<'a> Run<'a> {
    pub(super) fn test(&mut self, test: &'a Test) -> Result<bool, Stop> {
        self.begin_statement()?;
        match test {
            Test::Constant(value) => Ok(*value),
            Test::Not(test) => Ok(!self.test(test)?),
            Test::AllOf(tests) => self.all(tests, |run, test| run.test(test)),
            Test::AnyOf(tests) => Ok(!self.all(tests, |run, test| Ok(!run.test(test)?))?),
            Test::Exists(names) => self.all(names, |run, name| Ok(!run.fields_named(name)?.is_empty())),
            Test::Size { is_over: true, bytes } => Ok(self.current_size() > *bytes),
            Test::Size { is_over: false, bytes } => Ok(self.current_size() < *bytes),
            Test::Compare(values, matcher) => self.compare(values, matcher),
            Test::ExistsInParts(scope, names) => self.all(names, |run, name| run.exists_in_parts(*scope, name)),
            Test::CompareInParts(test) => self.compare_in_parts(test),
            Test::Body(scope, matcher) => self.body(scope, matcher),
            Test::Duplicate(test) => self.duplicate(test),
            Test::MailboxExists(names) => self.all(names, |run, name| Ok(run.mailbox(name)?.is_some())),
            Test::ValidNotifyMethod(uris) => self.all(uris, |run, uri| run.is_valid_notify_method(uri)),
            Test::SpecialUseExists { mailbox, uses } => self.has_special_uses(mailbox.as_ref(), uses),
            Test::Fail(cause) => Err(cause.clone().into()),
        }
    }

    /// Stops at the first item that fails `check`.
    fn all<T>(&mut self, items: &'a [T], check: impl Fn(&mut Self, &'a T) -> Result<bool, Stop>) -> Result<bool, Stop> {
        for item in items {
            if !check(self, item)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn compare(&mut self, source: &'a Values, matcher: &Matcher) -> Result<bool, Stop> {
        let Found { mut values, count } = self.values(source)?;
        // An unknown item fails the test, even with `:count` (RFC 5183 4, RFC 5435 5).
        if count == 0 && matches!(source, Values::Environment(_) | Values::NotifyCapability { .. }) {
            return Ok(false);
        }
        if matches!(matcher.method.match_type, MatchType::Count(_)) {
            values = vec![count.to_string().into_bytes().into()];
        }
        let compiled = self.variable_keys(matcher, |key| source.split_key(key))?;
        self.any_matches(values, matcher, &compiled)
    }

    /// Compiles the keys that have variables. `split` makes several patterns of one key.
    pub(super) fn variable_keys(
        &mut self,
        Matcher { method, keys }: &Matcher,
        split: impl Fn(&[u8]) -> Vec<&[u8]>,
    ) -> Result<Vec<Vec<Pattern>>, Stop> {
        let mut compiled = Vec::new();
        for key in keys {
            if let Key::Variable(template) = key {
                let mut patterns = Vec::new();
                for text in split(&self.expand_octets(template)?) {
                    let pattern = method.compile(text)?;
                    self.budget.spend(100 + 100 * pattern.extra_bytes())?;
                    self.hold(64 + pattern.extra_bytes())?;
                    patterns.push(pattern);
                }
                compiled.push(patterns);
            }
        }
        self.budget.spend(keys.len())?;
        Ok(compiled)
    }

    /// Whether a value matches a key. `compiled` comes from [`Self::variable_keys`].
    pub(super) fn any_matches(
        &mut self,
        values: Vec<Cow<'_, [u8]>>,
        Matcher { method, keys }: &Matcher,
        compiled: &[Vec<Pattern>],
    ) -> Result<bool, Stop> {
        for value in values {
            // In the order of the script, because the first key that matches sets the match variables.
            let mut compiled = compiled.iter();
            let patterns = keys.iter().flat_map(|key| match key {
                Key::Constant(pattern) => std::slice::from_ref(pattern),
                Key::Variable(_) => compiled.next().map_or(&[][..], Vec::as_slice),
            });
            self.budget.spend(value.len() + keys.len())?;
            if let Some(captures) = method.find(&value, patterns, &mut self.budget)? {
                if !captures.is_empty() {
                    let value = value.into_owned();
                    self.frame.last_match = LastMatch { value, captures };
                }
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn values(&mut self, source: &'a Values) -> Result<Found<'a>, Stop> {
        // A message that nothing has checked has the value 0, and counts as no value (RFC 5235 3.1).
        let score = |score: Option<u32>| Found {
            values: vec![score.unwrap_or(0).to_string().into_bytes().into()],
            count: usize::from(score.is_some()),
        };
        let spam_percent = self.facts.spam_percent.map(u32::from);
        Ok(match source {
            Values::Header(fields) => self.fields(fields)?.iter().map(|field| field.text().into()).collect(),
            Values::Address(fields, part) => {
                let fields = self.fields(fields)?;
                self.addresses_in(&fields, *part)?
            }
            Values::Envelope(names, part) => self.envelope(names, *part)?,
            Values::Strings(strings) => {
                let values = self.expand_all_octets(strings)?;
                let count = values.iter().filter(|value| !value.is_empty()).count();
                Found { values, count }
            }
            Values::Flags(variables) => {
                let mut names = Vec::new();
                if variables.is_empty() {
                    names = self.flags.clone().into_names();
                }
                for variable in variables {
                    let text = octets::text(self.get(variable)).into_owned();
                    self.hold(text.len())?;
                    names.extend(self.flag_list(&[text])?.into_names());
                }
                self.budget.spend(50 * names.len())?;
                names.into_iter().map(Cow::from).collect()
            }
            Values::Date { field, zone, part } => self
                .date(field.as_ref(), zone, part)?
                .map(Cow::from)
                .into_iter()
                .collect(),
            Values::Environment(name) => self.environment_item(name)?.into_iter().map(Cow::from).collect(),
            Values::NotifyCapability { uri, name } => {
                self.notify_capability(uri, name)?.into_iter().map(Cow::from).collect()
            }
            Values::Spam { is_percent: true } => score(spam_percent),
            Values::Spam { is_percent: false } => score(spam_percent.map(|percent| 1 + percent * 9 / 100)),
            Values::Virus => score(self.facts.has_virus.map(|has_virus| if has_virus { 5 } else { 1 })),
        })
    }

    pub(super) fn fields_named(&mut self, name: &Template) -> Result<Vec<&'a HeaderField>, Stop> {
        let (name, message) = (self.expand(name)?, self.message);
        self.budget.spend(4 * message.field_count())?;
        let fields = self.current_fields(&name);
        self.hold(32 * fields.len())?;
        Ok(fields)
    }

    fn fields(&mut self, wanted: &Fields) -> Result<Vec<&'a HeaderField>, Stop> {
        let mut fields = Vec::new();
        for name in &wanted.names {
            let named = self.fields_named(name)?;
            // Most tests name one field, and then need no second allocation.
            if fields.is_empty() {
                fields = named;
            } else {
                fields.extend(named);
            }
        }
        if wanted.counts_from_last {
            fields.reverse();
        }
        Ok(match wanted.index {
            Some(index) => Vec::from_iter(fields.get(index - 1).copied()),
            None => fields,
        })
    }

    pub(super) fn addresses_in<'f>(
        &mut self,
        fields: &[&'f HeaderField],
        part: AddressPart,
    ) -> Result<Found<'f>, Stop> {
        let mut found = Found::from_iter([]);
        for field in fields.iter().copied() {
            self.budget.spend(4 * field.raw.value.len())?;
            self.hold(field.raw.value.len())?;
            let (addresses, count_before) = (field.addresses(), found.count);
            for listed in addresses.iter().filter(|listed| !listed.domain.is_empty()) {
                found.count += 1;
                let value = match part {
                    AddressPart::All => Some(Cow::Borrowed(listed.whole())),
                    _ => address_part(&listed.local, &listed.domain, part),
                };
                found.values.extend(value.map(octets::of_text));
            }
            // A field without a valid address is compared as a whole, and only by `:all` (RFC 5228 2.7.4). Dovecot does that with
            // `undisclosed-recipients:;` too. It is not decoded, because an encoded word can look like any address.
            if found.count == count_before && !(addresses.is_empty() && self.is_legacy()) {
                found.count += usize::from(!addresses.is_empty() && !self.is_legacy());
                let whole = field.raw.value.trim_ascii();
                let is_comment = whole.starts_with(b"(") && comment_len(whole) == whole.len();
                found
                    .values
                    .extend((part == AddressPart::All && !is_comment).then_some(whole.into()));
            }
        }
        Ok(found)
    }

    fn envelope(&mut self, names: &[Template], part: AddressPart) -> Result<Found<'a>, Stop> {
        let (facts, mut found) = (self.facts, Found::from_iter([]));
        let parts_of = |mailbox: &Mailbox| (mailbox.local().to_owned(), mailbox.host().to_string());
        for name in self.expand_all(names)? {
            self.budget.spend(500)?;
            let name = match values::envelope_part(&name) {
                _ if self.is_legacy() => values::legacy_envelope_part(&name)?,
                Ok(name) => name,
                Err(_) => continue,
            };
            let (local, domain) = match (name, &facts.sender, facts.own_addresses.first()) {
                // The null sender is the empty string, whatever the address part (RFC 5228 5.4).
                (EnvelopePart::From, None, _) => {
                    found.values.push(Cow::Borrowed(&[]));
                    continue;
                }
                (EnvelopePart::From, Some(sender), _) => parts_of(sender),
                (EnvelopePart::Auth, _, Some(own)) => (own.local().to_owned(), own.domain().as_str().to_owned()),
                (EnvelopePart::Auth, _, None) => continue,
                (EnvelopePart::To, ..) => {
                    let (local, domain) = facts.recipient.rsplit_once('@').unwrap_or((&facts.recipient, ""));
                    let unquoted = local
                        .starts_with('"')
                        .then(|| Mailbox::parse(&facts.recipient))
                        .flatten();
                    (
                        unquoted.as_ref().map_or(local, Mailbox::local).to_owned(),
                        domain.to_owned(),
                    )
                }
            };
            found.count += 1;
            let value = address_part(&local, &domain, part);
            found
                .values
                .extend(value.map(|value| value.into_owned().into_bytes().into()));
        }
        Ok(found)
    }

    fn date(&mut self, field: Option<&Fields>, zone: &Zone<Template>, part: &Template) -> Result<Option<String>, Stop> {
        let (part, now) = (DatePart::parse(&self.expand(part)?), self.facts.now);
        // As in Dovecot, an unknown part has no value, and an invalid zone stands for the local one.
        let part = match part {
            Err(cause) if !self.is_legacy() => {
                self.log(|| cause);
                return Ok(None);
            }
            part => part?,
        };
        self.budget.spend(2_000)?;
        let mut date = now;
        if let Some(fields) = field {
            let value = self.fields(fields)?.first().map_or(&[][..], |field| &field.raw.value);
            self.budget.spend(50 * value.len())?;
            let Some(sent) = SentDate::parse(date_in_field(value)) else {
                return Ok(None);
            };
            (date.utc_seconds, date.offset_minutes) = (sent.utc_seconds, sent.offset_minutes);
        }
        let offset_minutes = match zone {
            Zone::Local => now.offset_minutes,
            Zone::Original => date.offset_minutes,
            Zone::Given(zone) => match parse_zone(&self.expand(zone)?) {
                Err(_) if !self.is_legacy() => now.offset_minutes,
                offset => offset?,
            },
        };
        Ok(part.of(InternalDate { offset_minutes, ..date }))
    }

    /// RFC 7352 3.
    fn duplicate(&mut self, test: &DuplicateTest) -> Result<bool, Stop> {
        let value = match &test.id {
            DuplicateSource::Value(value) => Some(self.expand(value)?.into_owned()),
            DuplicateSource::Header(name) => {
                let value = self.fields_named(name)?.first().map(|field| field.text().to_owned());
                value.filter(|value| !value.is_empty())
            }
        };
        let Some(value) = value.filter(|_| test.seconds > 0) else {
            return Ok(false);
        };
        let handle = test.handle.as_ref().map(|handle| self.expand(handle)).transpose()?;
        // A person's test must not see what a test of the site has recorded.
        let owner = if self.frame.source.is_site { "site" } else { "account" };
        let handle = format!("{owner} {}", handle.unwrap_or_default());
        self.budget.spend(DUPLICATE_CHECKS_MAX * (handle.len() + value.len()))?;
        let id = DuplicateId { handle, value };
        let is_duplicate = self.facts.duplicates.contains(&id);
        if !self.duplicate_checks.iter().any(|check| check.id == id) {
            let (seconds, renews) = (test.seconds, test.renews);
            self.duplicate_checks.push(DuplicateCheck { id, seconds, renews });
        }
        let checks = self.duplicate_checks.iter();
        if checks.filter(|check| check.id.handle.starts_with(owner)).count() > DUPLICATE_CHECKS_MAX {
            Err(format!("there are more than {DUPLICATE_CHECKS_MAX} different duplicate tests").into())
        } else {
            Ok(is_duplicate)
        }
    }

    fn mailbox(&mut self, name: &Template) -> Result<Option<&'a KnownMailbox>, Stop> {
        let (name, mailboxes) = (self.expand(name)?, &self.facts.mailboxes);
        self.budget.spend(200 * name.len() + 20 * mailboxes.len())?;
        let names = MailboxName::new(&name).map(|name| Folder::spellings(&name));
        let find = |name: &MailboxName| mailboxes.iter().find(|known| known.name == name.as_str());
        Ok(names.unwrap_or_default().iter().find_map(find))
    }

    /// RFC 8579 3.
    fn has_special_uses(&mut self, mailbox: Option<&Template>, uses: &'a [Template]) -> Result<bool, Stop> {
        let mailboxes = match mailbox {
            Some(name) => self.mailbox(name)?.map_or(&[][..], std::slice::from_ref),
            None => &self.facts.mailboxes,
        };
        self.all(uses, |run, attribute| {
            run.budget.spend(4 * mailboxes.len())?;
            let special_use = values::special_use(&run.expand(attribute)?)?;
            Ok(special_use.is_some_and(|wanted| mailboxes.iter().any(|known| known.uses.contains(&wanted))))
        })
    }
}

/// Returns `None` for the `:detail` of an address that has none (RFC 5233 4).
fn address_part<'v>(local: &'v str, domain: &'v str, part: AddressPart) -> Option<Cow<'v, str>> {
    Some(match part {
        AddressPart::All if domain.is_empty() => local.into(),
        AddressPart::All => [&*quoted_local(local), domain].join("@").into(),
        AddressPart::LocalPart => local.into(),
        AddressPart::Domain => domain.into(),
        AddressPart::User => local.split('+').next()?.into(),
        AddressPart::Detail => local.split_once('+')?.1.into(),
    })
}
