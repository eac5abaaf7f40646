//! The schema: syntaxes, matching rules, and the lookup of attribute types and object classes (RFC 4512, RFC 4517).

mod attributes;
mod classes;

use std::collections::{BTreeSet, HashMap};
use std::sync::LazyLock;

pub(crate) use self::attributes::{ATTRIBUTES, Attribute, Field, Source, Usage};
pub(crate) use self::classes::{AUXILIARY_CLASSES, CLASSES};
use crate::fold::{self, Place};

/// The syntax of an attribute. Each has one equality rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Syntax {
    /// Directory String.
    Text,
    /// IA5 String, with rules that ignore case.
    Ia5,
    /// IA5 String, with rules that respect case.
    ExactIa5,
    /// Octet String.
    Octets,
    /// Telephone Number.
    Telephone,
    /// A distinguished name.
    Dn,
    /// An object identifier.
    Oid,
    /// A UUID.
    Uuid,
    /// Generalized Time.
    Time,
    /// `TRUE` or `FALSE`.
    Boolean,
    /// A decimal integer.
    Integer,
    /// The definition of an attribute type in the schema.
    AttributeTypeDescription,
    /// The definition of a matching rule in the schema.
    MatchingRuleDescription,
    /// The definition of an object class in the schema.
    ObjectClassDescription,
    /// The definition of a syntax in the schema.
    LdapSyntaxDescription,
}

/// Each syntax with its OID and its description.
pub(crate) const SYNTAXES: &[(Syntax, &str, &str)] = &[
    (Syntax::Text, "1.3.6.1.4.1.1466.115.121.1.15", "Directory String"),
    (Syntax::Ia5, "1.3.6.1.4.1.1466.115.121.1.26", "IA5 String"),
    (Syntax::Octets, "1.3.6.1.4.1.1466.115.121.1.40", "Octet String"),
    (Syntax::Telephone, "1.3.6.1.4.1.1466.115.121.1.50", "Telephone Number"),
    (Syntax::Dn, "1.3.6.1.4.1.1466.115.121.1.12", "DN"),
    (Syntax::Oid, "1.3.6.1.4.1.1466.115.121.1.38", "OID"),
    (Syntax::Uuid, "1.3.6.1.1.16.1", "UUID"),
    (Syntax::Time, "1.3.6.1.4.1.1466.115.121.1.24", "Generalized Time"),
    (Syntax::Boolean, "1.3.6.1.4.1.1466.115.121.1.7", "Boolean"),
    (Syntax::Integer, "1.3.6.1.4.1.1466.115.121.1.27", "INTEGER"),
    (
        Syntax::AttributeTypeDescription,
        "1.3.6.1.4.1.1466.115.121.1.3",
        "Attribute Type Description",
    ),
    (
        Syntax::MatchingRuleDescription,
        "1.3.6.1.4.1.1466.115.121.1.30",
        "Matching Rule Description",
    ),
    (
        Syntax::ObjectClassDescription,
        "1.3.6.1.4.1.1466.115.121.1.37",
        "Object Class Description",
    ),
    (
        Syntax::LdapSyntaxDescription,
        "1.3.6.1.4.1.1466.115.121.1.54",
        "LDAP Syntax Description",
    ),
];
const SUBSTRING_ASSERTION: &str = "1.3.6.1.4.1.1466.115.121.1.58";

impl Syntax {
    fn oid(self) -> &'static str {
        let syntax = if self == Self::ExactIa5 { Self::Ia5 } else { self };
        SYNTAXES.iter().find(|row| row.0 == syntax).map_or("", |row| row.1)
    }

    /// The rule of this kind that attributes of this syntax have. Text has no order unless a client names a rule.
    pub(crate) fn rule(self, kind: RuleKind) -> Option<&'static Rule> {
        let is_unordered = kind == RuleKind::Ordering && self == Self::Text;
        RULES
            .iter()
            .find(|rule| rule.syntax == self && rule.kind == kind && !is_unordered)
    }

    /// Folds a value or a substring. Returns `None` if no value of this syntax can match it.
    pub(crate) fn fold(self, text: &str, place: Place) -> Option<String> {
        match self {
            Self::Text => Some(fold::case_ignore_at(text, place)),
            Self::Ia5 => Some(fold::case_ignore(text)),
            Self::ExactIa5 => Some(fold::case_exact(text)),
            Self::Octets => Some(text.to_owned()),
            Self::Telephone => Some(fold::telephone(text)),
            Self::Dn => Some(fold::case_ignore(&crate::Dn::parse(text).ok()?.to_string())),
            Self::Oid => fold_oid(text),
            Self::Uuid => fold::uuid(text),
            Self::Time => fold::time(text),
            Self::Boolean => matches!(text, "TRUE" | "FALSE").then(|| text.to_owned()),
            Self::Integer => fold::integer(text),
            _ => None,
        }
    }

    /// Whether slapd would accept `text` as an asserted value. Stored addresses, telephone numbers and the OIDs of the root DSE
    /// may be ones that it would not.
    pub(crate) fn allows(self, text: &[u8]) -> bool {
        match self {
            Self::Ia5 | Self::ExactIa5 => text.is_ascii(),
            Self::Telephone => text
                .iter()
                .all(|byte| byte.is_ascii_alphanumeric() || b" '()+,-./:=?".contains(byte)),
            Self::Oid => {
                let is_named = |name: &str| name.as_bytes().eq_ignore_ascii_case(text);
                text.is_empty() || CLASSES.iter().any(|class| is_named(class.name) || is_named(class.oid))
            }
            _ => true,
        }
    }
}

fn fold_oid(text: &str) -> Option<String> {
    let class = CLASSES.iter().find(|class| class.name.eq_ignore_ascii_case(text));
    let is_numeric = || text.split('.').all(|number| number.parse::<u64>().is_ok());
    class
        .map(|class| class.oid)
        .or_else(|| is_numeric().then_some(text))
        .map(str::to_owned)
}

/// What a matching rule decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RuleKind {
    Equality,
    /// Equality that respects case.
    Exact,
    Ordering,
    Substrings,
}

/// A matching rule.
pub(crate) struct Rule {
    oid: &'static str,
    name: &'static str,
    pub(crate) syntax: Syntax,
    pub(crate) kind: RuleKind,
}

const fn rule(oid: &'static str, name: &'static str, syntax: Syntax, kind: RuleKind) -> Rule {
    Rule {
        oid,
        name,
        syntax,
        kind,
    }
}

#[rustfmt::skip]
static RULES: &[Rule] = &[
    rule("2.5.13.2", "caseIgnoreMatch", Syntax::Text, RuleKind::Equality),
    rule("2.5.13.3", "caseIgnoreOrderingMatch", Syntax::Text, RuleKind::Ordering),
    rule("2.5.13.4", "caseIgnoreSubstringsMatch", Syntax::Text, RuleKind::Substrings),
    rule("2.5.13.5", "caseExactMatch", Syntax::Text, RuleKind::Exact),
    rule("1.3.6.1.4.1.1466.109.114.1", "caseExactIA5Match", Syntax::Ia5, RuleKind::Exact),
    rule("1.3.6.1.4.1.1466.109.114.2", "caseIgnoreIA5Match", Syntax::Ia5, RuleKind::Equality),
    rule("1.3.6.1.4.1.1466.109.114.3", "caseIgnoreIA5SubstringsMatch", Syntax::Ia5, RuleKind::Substrings),
    rule("1.3.6.1.4.1.1466.109.114.1", "caseExactIA5Match", Syntax::ExactIa5, RuleKind::Equality),
    rule("1.3.6.1.4.1.4203.1.2.1", "caseExactIA5SubstringsMatch", Syntax::ExactIa5, RuleKind::Substrings),
    rule("2.5.13.17", "octetStringMatch", Syntax::Octets, RuleKind::Equality),
    rule("2.5.13.20", "telephoneNumberMatch", Syntax::Telephone, RuleKind::Equality),
    rule("2.5.13.21", "telephoneNumberSubstringsMatch", Syntax::Telephone, RuleKind::Substrings),
    rule("2.5.13.1", "distinguishedNameMatch", Syntax::Dn, RuleKind::Equality),
    rule("2.5.13.0", "objectIdentifierMatch", Syntax::Oid, RuleKind::Equality),
    rule("1.3.6.1.1.16.2", "uuidMatch", Syntax::Uuid, RuleKind::Equality),
    rule("1.3.6.1.1.16.3", "uuidOrderingMatch", Syntax::Uuid, RuleKind::Ordering),
    rule("2.5.13.27", "generalizedTimeMatch", Syntax::Time, RuleKind::Equality),
    rule("2.5.13.28", "generalizedTimeOrderingMatch", Syntax::Time, RuleKind::Ordering),
    rule("2.5.13.13", "booleanMatch", Syntax::Boolean, RuleKind::Equality),
    rule("2.5.13.14", "integerMatch", Syntax::Integer, RuleKind::Equality),
    rule("2.5.13.15", "integerOrderingMatch", Syntax::Integer, RuleKind::Ordering),
];

impl Rule {
    /// Finds a rule by its name or its OID, and if `syntax` is given, only one for that.
    pub(crate) fn named(name: &str, syntax: Option<Syntax>) -> Option<&'static Self> {
        let mut rules = RULES
            .iter()
            .filter(|rule| syntax.is_none_or(|syntax| rule.syntax == syntax));
        rules.find(|rule| rule.oid == name || rule.name.eq_ignore_ascii_case(name))
    }
}

impl Attribute {
    /// Finds an attribute type by one of its names or its OID.
    pub(crate) fn named(name: &str) -> Option<&'static Self> {
        static BY_NAME: LazyLock<HashMap<String, &'static Attribute>> = LazyLock::new(|| {
            let keys = |attribute: &'static Attribute| {
                let names = attribute.names.iter().chain([&attribute.oid]);
                names.map(move |name| (name.to_ascii_lowercase(), attribute))
            };
            ATTRIBUTES.iter().flat_map(keys).collect()
        });
        BY_NAME.get(&name.to_ascii_lowercase()).copied()
    }

    pub(crate) fn name(&self) -> &'static str {
        self.names[0]
    }

    fn definition(&self) -> String {
        let names = Vec::from_iter(self.names.iter().map(|name| format!("'{name}'")));
        let mut text = match names.as_slice() {
            [name] => format!("( {} NAME {name}", self.oid),
            _ => format!("( {} NAME ( {} )", self.oid, names.join(" ")),
        };
        text.extend(self.supertype.map(|name| format!(" SUP {name}")));
        for (word, kind) in [
            ("EQUALITY", RuleKind::Equality),
            ("ORDERING", RuleKind::Ordering),
            ("SUBSTR", RuleKind::Substrings),
        ] {
            text.extend(self.syntax.rule(kind).map(|rule| format!(" {word} {}", rule.name)));
        }
        let usage = match self.usage {
            Usage::User | Usage::UserByName => "",
            Usage::Directory => " NO-USER-MODIFICATION USAGE directoryOperation",
            Usage::Server => " NO-USER-MODIFICATION USAGE dSAOperation",
        };
        format!("{text} SYNTAX {}{usage} )", self.syntax.oid())
    }
}

/// An attribute description whose type is known (RFC 4512 section 2.5).
#[derive(Clone, Copy)]
pub(crate) struct Description {
    pub(crate) attribute: &'static Attribute,
    /// Whether it has a language tag. No stored value has one.
    is_tagged: bool,
}

impl Description {
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let mut words = text.split(';');
        let attribute = Attribute::named(words.next()?)?;
        let is_language = |option: &str| option.get(..5).is_some_and(|start| start.eq_ignore_ascii_case("lang-"));
        words.all(is_language).then_some(Self {
            attribute,
            is_tagged: text.contains(';'),
        })
    }

    /// Whether it refers to the values of `other`, which is the same type or a subtype.
    pub(crate) fn covers(self, other: &Attribute) -> bool {
        let is_subtype = other.supertype.is_some_and(|name| name == self.attribute.name());
        !self.is_tagged && (std::ptr::eq(self.attribute, other) || is_subtype)
    }
}

/// The attributes of the subschema entry, with their values.
pub(crate) fn definitions() -> [(&'static str, Vec<String>); 4] {
    let syntaxes = SYNTAXES
        .iter()
        .map(|&(_, oid, name)| (oid, name))
        .chain([(SUBSTRING_ASSERTION, "Substring Assertion")]);
    let rule = |rule: &Rule| {
        let syntax = if rule.kind == RuleKind::Substrings {
            SUBSTRING_ASSERTION
        } else {
            rule.syntax.oid()
        };
        format!("( {} NAME '{}' SYNTAX {syntax} )", rule.oid, rule.name)
    };
    // One rule serves two syntaxes.
    let rules = BTreeSet::from_iter(RULES.iter().map(rule));
    let class = |class: &classes::Class| format!("( {} NAME '{}' {} )", class.oid, class.name, class.terms);
    [
        (
            "ldapSyntaxes",
            syntaxes.map(|(oid, name)| format!("( {oid} DESC '{name}' )")).collect(),
        ),
        ("matchingRules", rules.into_iter().collect()),
        ("attributeTypes", ATTRIBUTES.iter().map(Attribute::definition).collect()),
        ("objectClasses", CLASSES.iter().map(class).collect()),
    ]
}
