//! Checks the tests of a script.

use super::parts::MimeTags;
use super::{Arguments, Compiler};
use crate::ast::{
    AddressPart, BodyScope, DuplicateSource, DuplicateTest, FieldValue, Fields, PartComparison, Test, Values,
};
use crate::date::{DatePart, Zone, parse_zone};
use crate::error::{Error, quoted};
use crate::extension::Extension;
use crate::limits::{DUPLICATE_SECONDS_DEFAULT, DUPLICATE_SECONDS_MAX};
use crate::matching::{BodyMatcher, BodyPattern, Comparator, Key, MatchType, Matcher, Method, Relation};
use crate::run::values;
use crate::syntax::Node;
use crate::template::Template;

/// The tags of a test that compares.
pub(super) struct Tags {
    pub(super) method: Method,
    address_part: AddressPart,
    pub(super) index: Option<usize>,
    pub(super) counts_from_last: bool,
    zone: Zone<Template>,
    scope: BodyScope,
    is_percent: bool,
    mime: MimeTags,
}

impl Compiler {
    pub(super) fn test(&mut self, node: Node) -> Result<Test, Error> {
        match self.checked_test(node) {
            Err(error) if self.defers_errors => Ok(Test::Fail(error.cause)),
            test => test,
        }
    }

    fn checked_test(&mut self, mut node: Node) -> Result<Test, Error> {
        type Compile = fn(&mut Compiler, &mut Arguments) -> Result<Test, Error>;
        let mut arguments = Arguments::new(node.name.clone(), node.position, node.arguments);
        let (extension, compile): (_, Compile) = match node.name.as_str() {
            "not" => {
                arguments.end()?;
                let test = node.tests.pop().filter(|_| !node.has_test_list);
                let test = test.ok_or_else(|| arguments.error("not needs one test, without parentheses"))?;
                return Ok(Test::Not(Box::new(self.test(test)?)));
            }
            name @ ("allof" | "anyof") => {
                arguments.end()?;
                if !node.has_test_list {
                    return Err(arguments.error(format!("{name} needs tests in parentheses")));
                }
                let tests = node.tests.into_iter().map(|test| self.test(test));
                let tests = tests.collect::<Result<_, _>>();
                return tests.map(if name == "allof" { Test::AllOf } else { Test::AnyOf });
            }
            "true" => (None, |_, _| Ok(Test::Constant(true))),
            "false" => (None, |_, _| Ok(Test::Constant(false))),
            "exists" => (None, Self::exists),
            "size" => (None, |_, arguments| size(arguments)),
            "header" | "address" => (None, Self::comparison),
            "envelope" => (Some(Extension::Envelope), Self::comparison),
            "string" => (Some(Extension::Variables), Self::comparison),
            "hasflag" => (Some(Extension::Flags), Self::comparison),
            "date" | "currentdate" => (Some(Extension::Date), Self::comparison),
            "spamtest" => (Some(Extension::SpamTest), Self::comparison),
            "virustest" => (Some(Extension::VirusTest), Self::comparison),
            "environment" => (Some(Extension::Environment), Self::comparison),
            "notify_method_capability" => (Some(Extension::Notify), Self::comparison),
            "valid_notify_method" => (Some(Extension::Notify), |compiler, arguments| {
                compiler.strings(arguments, "URIs").map(Test::ValidNotifyMethod)
            }),
            "body" => (Some(Extension::Body), Self::body),
            "duplicate" => (Some(Extension::Duplicate), Self::duplicate),
            "mailboxexists" => (Some(Extension::Mailbox), Self::mailbox_exists),
            "specialuse_exists" => (Some(Extension::SpecialUse), Self::special_use_exists),
            "ihave" => (Some(Extension::Ihave), Self::ihave),
            name => return Err(arguments.error(format!("unknown test {}", quoted(name)))),
        };
        extension.map_or(Ok(()), |extension| self.require(extension, &arguments))?;
        let test = compile(self, &mut arguments)?;
        arguments.end()?;
        match node.tests.first() {
            Some(next) => Err(next
                .position
                .error(format!("expected '{{' or ',' before {}", quoted(&next.name)))),
            None => Ok(test),
        }
    }

    pub(super) fn tags(&mut self, arguments: &mut Arguments) -> Result<Tags, Error> {
        let mut tags = Tags {
            method: Method {
                match_type: MatchType::Value(Relation::EQUAL),
                comparator: Comparator::AsciiCasemap,
                is_legacy: self.language.is_legacy(),
                sets_variables: self.extensions.contains(Extension::Variables) && arguments.name != "body",
            },
            address_part: AddressPart::All,
            index: None,
            counts_from_last: false,
            zone: Zone::Local,
            scope: BodyScope::Text,
            is_percent: false,
            mime: MimeTags::default(),
        };
        while let Some(tag) = arguments.tag() {
            match tag.as_str() {
                "is" | "contains" | "matches" | "regex" | "value" | "count" => {
                    tags.method.match_type = self.match_type(&tag, arguments)?;
                }
                "comparator" => tags.method.comparator = self.comparator(arguments)?,
                _ => self.tag_of_test(&tag, &mut tags, arguments)?,
            }
        }
        let is_ordering = matches!(tags.method.match_type, MatchType::Value(_) | MatchType::Count(_));
        if tags.method.comparator == Comparator::AsciiNumeric && !is_ordering {
            return Err(arguments.error("i;ascii-numeric works only with :is, :value and :count"));
        }
        if tags.counts_from_last && tags.index.is_none() {
            return Err(arguments.error(":last needs :index"));
        }
        Ok(tags)
    }

    /// Reads a tag that only some tests have.
    fn tag_of_test(&mut self, tag: &str, tags: &mut Tags, arguments: &mut Arguments) -> Result<(), Error> {
        let index_extension = match arguments.name.as_str() {
            "deleteheader" => Extension::EditHeader,
            _ => Extension::Index,
        };
        match (arguments.name.as_str(), tag) {
            ("address" | "envelope", "all" | "localpart" | "domain" | "user" | "detail") => {
                arguments.once("address part")?;
                tags.address_part = match tag {
                    "all" => AddressPart::All,
                    "localpart" => AddressPart::LocalPart,
                    "domain" => AddressPart::Domain,
                    "user" => self
                        .require(Extension::Subaddress, arguments)
                        .map(|()| AddressPart::User)?,
                    _ => self
                        .require(Extension::Subaddress, arguments)
                        .map(|()| AddressPart::Detail)?,
                };
            }
            ("header" | "address" | "date" | "deleteheader", "index") => {
                self.extension_tag(index_extension, ":index", arguments)?;
                let index = usize::try_from(arguments.number("an index")?)
                    .ok()
                    .filter(|index| *index > 0);
                tags.index = Some(index.ok_or_else(|| arguments.error(":index starts at 1"))?);
            }
            ("header" | "address" | "date" | "deleteheader", "last") => {
                self.extension_tag(index_extension, ":last", arguments)?;
                tags.counts_from_last = true;
            }
            ("date" | "currentdate", "zone") => {
                arguments.once("zone")?;
                tags.zone = Zone::Given(self.tolerated_string(arguments, "a time zone", parse_zone)?);
            }
            ("date", "originalzone") => tags.zone = arguments.once("zone").map(|()| Zone::Original)?,
            ("body", "raw" | "text" | "content") => {
                arguments.once("of :raw, :text and :content")?;
                tags.scope = match tag {
                    "raw" => BodyScope::Raw,
                    "text" => BodyScope::Text,
                    _ => BodyScope::Content(self.strings(arguments, "content types")?),
                };
            }
            ("spamtest", "percent") => {
                self.extension_tag(Extension::SpamTestPlus, ":percent", arguments)?;
                tags.is_percent = true;
            }
            _ => self.mime_tag(tag, &mut tags.mime, arguments)?,
        }
        Ok(())
    }

    fn match_type(&self, tag: &str, arguments: &mut Arguments) -> Result<MatchType, Error> {
        arguments.once("match type")?;
        Ok(match tag {
            "is" => MatchType::Value(Relation::EQUAL),
            "contains" => MatchType::Contains,
            "matches" => MatchType::Matches,
            "regex" => self.require(Extension::Regex, arguments).map(|()| MatchType::Regex)?,
            _ => {
                self.require(Extension::Relational, arguments)?;
                let relation = Relation::parse(&arguments.string("a relation")?);
                let relation =
                    relation.ok_or_else(|| arguments.error("the relations are gt, ge, lt, le, eq and ne"))?;
                match tag {
                    "value" => MatchType::Value(relation),
                    _ => MatchType::Count(relation),
                }
            }
        })
    }

    fn comparator(&self, arguments: &mut Arguments) -> Result<Comparator, Error> {
        arguments.once(":comparator")?;
        let name = arguments.string("a comparator")?;
        match name.to_ascii_lowercase().as_str() {
            "i;octet" => Ok(Comparator::Octet),
            "i;ascii-casemap" => Ok(Comparator::AsciiCasemap),
            // Dovecot does not ask for a `require` either.
            "i;unicode-casemap" if self.language.has(Extension::UnicodeCasemap) => Ok(Comparator::UnicodeCasemap),
            "i;ascii-numeric" => self
                .require(Extension::AsciiNumeric, arguments)
                .map(|()| Comparator::AsciiNumeric),
            _ => Err(arguments.error(format!("the comparator {} is not supported", quoted(&name)))),
        }
    }

    fn comparison(&mut self, arguments: &mut Arguments) -> Result<Test, Error> {
        let tags = self.tags(arguments)?;
        let scope = self.part_scope(&tags.mime, arguments)?;
        let fields = |names| Fields {
            names,
            index: tags.index,
            counts_from_last: tags.counts_from_last,
        };
        let names = "the names of header fields";
        let name = arguments.name.clone();
        let values = match name.as_str() {
            "header" => Values::Header(fields(self.strings(arguments, names)?)),
            "address" => Values::Address(fields(self.strings(arguments, names)?), tags.address_part),
            "envelope" => Values::Envelope(self.envelope_parts(arguments)?, tags.address_part),
            "string" => Values::Strings(self.strings(arguments, "the strings to test")?),
            "hasflag" if arguments.len() > 1 => {
                let names = arguments.strings("the names of variables")?;
                let variables = names.iter().map(|name| self.named_variable(name, arguments));
                Values::Flags(variables.collect::<Result<_, _>>()?)
            }
            "hasflag" => Values::Flags(Vec::new()),
            "spamtest" => Values::Spam {
                is_percent: tags.is_percent,
            },
            "virustest" => Values::Virus,
            "environment" => {
                self.needs.own_addresses = true;
                Values::Environment(self.string(arguments, "the name of an item")?)
            }
            "notify_method_capability" => Values::NotifyCapability {
                uri: self.string(arguments, "a URI")?,
                name: self.string(arguments, "the name of a capability")?,
            },
            _ => {
                let field = (name == "date").then(|| self.string(arguments, "the name of a header field"));
                Values::Date {
                    field: field.transpose()?.map(|name| fields(vec![name])),
                    part: self.tolerated_string(arguments, "a date part", DatePart::parse)?,
                    zone: tags.zone,
                }
            }
        };
        let matcher = self.matcher(tags.method, &values, arguments)?;
        let (scope, fields, value) = match (scope, values) {
            (Some(scope), Values::Header(fields)) => (scope, fields, tags.mime.value.unwrap_or(FieldValue::Text)),
            (Some(scope), Values::Address(fields, part)) => (scope, fields, FieldValue::Addresses(part)),
            (_, values) => return Ok(Test::Compare(values, matcher)),
        };
        Ok(Test::CompareInParts(Box::new(PartComparison {
            scope,
            fields,
            value,
            matcher,
        })))
    }

    fn envelope_parts(&mut self, arguments: &mut Arguments) -> Result<Vec<Template>, Error> {
        let parse = if self.language.is_legacy() {
            values::legacy_envelope_part
        } else {
            values::envelope_part
        };
        let parts = self.checked_strings(arguments, "\"from\" or \"to\"", parse)?;
        let may_be_auth = |part: &Template| part.constant().is_none_or(|name| name.eq_ignore_ascii_case("auth"));
        self.needs.own_addresses |= parts.iter().any(may_be_auth);
        Ok(parts)
    }

    /// Takes the keys that `values` are compared with.
    pub(super) fn matcher(
        &mut self,
        method: Method,
        values: &Values,
        arguments: &mut Arguments,
    ) -> Result<Matcher, Error> {
        let mut keys = Vec::new();
        for template in self.strings(arguments, "the keys")? {
            let Some(text) = template.constant_octets() else {
                keys.push(Key::Variable(template));
                continue;
            };
            if matches!(method.match_type, MatchType::Regex)
                && text.windows(2).any(|pair| pair == b"*?" || pair == b"+?")
            {
                self.note_legacy_meaning(arguments, "*? and +? match as little as they can");
            }
            for text in values.split_key(text) {
                let pattern = method.compile(text).map_err(|cause| arguments.error(cause))?;
                self.add_pattern_bytes(pattern.extra_bytes(), arguments)?;
                keys.push(Key::Constant(pattern));
            }
        }
        Ok(Matcher { method, keys })
    }

    fn body(&mut self, arguments: &mut Arguments) -> Result<Test, Error> {
        let Tags { method, scope, .. } = self.tags(arguments)?;
        let keys = self.strings(arguments, "the keys")?;
        self.needs.body = true;
        let Some(constants) = keys.iter().map(Template::constant_octets).collect::<Option<Vec<_>>>() else {
            return Ok(Test::Body(scope, BodyMatcher::Variable(method, keys)));
        };
        let pattern = BodyPattern::new(method, &constants).map_err(|cause| arguments.error(cause))?;
        self.add_pattern_bytes(pattern.bytes(), arguments)?;
        Ok(Test::Body(scope, BodyMatcher::Constant(Box::new(pattern))))
    }

    fn duplicate(&mut self, arguments: &mut Arguments) -> Result<Test, Error> {
        let mut test = DuplicateTest {
            handle: None,
            id: DuplicateSource::Header(Template::Constant(b"Message-ID".to_vec())),
            seconds: DUPLICATE_SECONDS_DEFAULT,
            renews: false,
        };
        while let Some(tag) = arguments.tag() {
            match tag.as_str() {
                "handle" => {
                    arguments.once(":handle")?;
                    test.handle = Some(self.string(arguments, "a handle")?);
                }
                "header" | "uniqueid" => {
                    arguments.once("of :header and :uniqueid")?;
                    let source = if tag == "header" {
                        DuplicateSource::Header
                    } else {
                        DuplicateSource::Value
                    };
                    test.id = source(self.string(arguments, "a value")?);
                }
                "seconds" => {
                    arguments.once(":seconds")?;
                    test.seconds = arguments.number("the seconds")?.min(DUPLICATE_SECONDS_MAX);
                }
                "last" => test.renews = arguments.once(":last").map(|()| true)?,
                _ => return Err(arguments.unknown_tag(&tag)),
            }
        }
        Ok(Test::Duplicate(Box::new(test)))
    }

    fn mailbox_exists(&mut self, arguments: &mut Arguments) -> Result<Test, Error> {
        self.needs.mailboxes = true;
        self.strings(arguments, "folders").map(Test::MailboxExists)
    }

    fn special_use_exists(&mut self, arguments: &mut Arguments) -> Result<Test, Error> {
        self.needs.mailboxes = true;
        let mailbox = (arguments.len() > 1).then(|| self.string(arguments, "a folder"));
        Ok(Test::SpecialUseExists {
            mailbox: mailbox.transpose()?,
            uses: self.checked_strings(arguments, "special uses", values::special_use)?,
        })
    }

    /// Extensions that change how strings are read cannot be enabled this way (RFC 5463 4).
    fn ihave(&mut self, arguments: &mut Arguments) -> Result<Test, Error> {
        let language = self.language;
        let may_enable = |extension: &Extension| {
            language.has(*extension) && ![Extension::Variables, Extension::EncodedCharacter].contains(extension)
        };
        let names = arguments.strings("the extensions")?;
        let is_missing = |name: &String| Extension::by_name(name).is_some_and(|extension| !language.has(extension));
        if names.iter().any(is_missing) {
            self.note_legacy_meaning(arguments, "ihave does not find the newer extensions");
        }
        let extensions = names.iter().map(|name| Extension::by_name(name).filter(may_enable));
        let extensions: Option<Vec<_>> = extensions.collect();
        self.defers_errors |= extensions.is_none();
        extensions
            .iter()
            .flatten()
            .for_each(|extension| self.extensions.insert(*extension));
        Ok(Test::Constant(extensions.is_some()))
    }
}

fn size(arguments: &mut Arguments) -> Result<Test, Error> {
    let is_over = match arguments.tag().as_deref() {
        Some("over") => true,
        Some("under") => false,
        _ => return Err(arguments.error("size needs :over or :under")),
    };
    let bytes = arguments.number("a size")?;
    Ok(Test::Size { is_over, bytes })
}
