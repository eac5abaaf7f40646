//! The sections of a tree. A section is a range of entry ids whose entries have the same parent and the same object classes.
//!
//! Invariant: the ids follow the order of [`Kind`], so every subtree is a range, and a parent precedes its children.

use std::ops::Range;

use ldap_wire::oid;

use crate::fold::Place;
use crate::schema::{self, Attribute};
use crate::{Dn, Layout};

const SCHEMA_DN: &str = "cn=Subschema";
/// `+` (RFC 3673), and the filters `(&)` and `(|)` (RFC 4526).
const FEATURES: [&str; 2] = ["1.3.6.1.4.1.4203.1.5.1", "1.3.6.1.4.1.4203.1.5.3"];

/// The kind of a section. The discriminant is its index, and is part of paging cookies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Root,
    Schema,
    Base,
    PeopleOu,
    Persons,
    TeamsOu,
    Teams,
    /// Further children of the teams' `ou`: the primary groups that are named and numbered like their only person.
    PrivateGroups,
    ApplicationsOu,
    Applications,
}

impl Kind {
    /// Each `ou` entry with the section of its children.
    pub(crate) const BRANCHES: [(Self, Self); 3] = [
        (Self::PeopleOu, Self::Persons),
        (Self::TeamsOu, Self::Teams),
        (Self::ApplicationsOu, Self::Applications),
    ];

    /// The attribute in the RDN of each entry; `None` for a section that is a single entry.
    pub(crate) fn naming_attribute(self) -> Option<&'static str> {
        match self {
            Self::Persons => Some("uid"),
            Self::Teams | Self::PrivateGroups | Self::Applications => Some("cn"),
            _ => None,
        }
    }
}

/// A value that all entries of a section have.
pub(crate) struct FixedValue {
    pub(crate) attribute: &'static Attribute,
    pub(crate) written: String,
    pub(crate) folded: String,
}

/// A section.
pub(crate) struct Section {
    pub(crate) kind: Kind,
    pub(crate) ids: Range<u32>,
    /// The DN of the entries' parent if they have a naming attribute, else of the single entry.
    pub(crate) dn: Dn,
    pub(crate) written_dn: String,
    pub(crate) values: Vec<FixedValue>,
}

impl Section {
    /// All sections, for these numbers of persons, teams and applications, and of private groups.
    pub(crate) fn all(layout: &Layout, counts: [usize; 3], private_groups: usize) -> Vec<Self> {
        let mut sections = vec![Self::root(layout), Self::schema(), Self::base(layout)];
        let branches: [(&str, &[&str]); 3] = [
            (
                &layout.people_ou,
                &["top", "person", "organizationalPerson", "inetOrgPerson"],
            ),
            (&layout.teams_ou, &["top", "groupOfNames"]),
            (&layout.applications_ou, &["top", "applicationProcess"]),
        ];
        let mut next = sections.len() as u32;
        for (((parent, children), (ou, classes)), count) in Kind::BRANCHES.into_iter().zip(branches).zip(counts) {
            let (dn, end) = (layout.base.child("ou", ou), next + 1 + count as u32);
            let section = Self::new(parent, next..next + 1, dn.clone());
            sections.push(
                section
                    .classified(&["top", "organizationalUnit"], true)
                    .with("ou", [ou]),
            );
            sections.push(Self::new(children, next + 1..end, dn.clone()).classified(classes, false));
            next = end;
            if children == Kind::Teams {
                next += private_groups as u32;
                sections.push(Self::new(Kind::PrivateGroups, end..next, dn).classified(&["top", "posixGroup"], false));
            }
        }
        sections
    }

    fn root(layout: &Layout) -> Self {
        Self::new(Kind::Root, 0..1, Dn::default())
            .with("objectClass", ["top"])
            .with("namingContexts", [layout.base.to_string()])
            .with(
                "supportedControl",
                [oid::PAGING, oid::SORT, oid::LIST_VIEW, oid::MANAGE_DSA_IT],
            )
            .with(
                "supportedExtension",
                [oid::START_TLS, oid::PASSWORD_MODIFY, oid::WHO_AM_I],
            )
            .with("supportedFeatures", FEATURES)
            .with("supportedLDAPVersion", ["3"])
            .with("vendorName", ["Holdfast"])
    }

    fn schema() -> Self {
        let section = Self::new(Kind::Schema, 1..2, Dn::default().child("cn", "Subschema"));
        let section = section
            .with("objectClass", ["top", "subschema"])
            .with("cn", ["Subschema"]);
        schema::definitions()
            .into_iter()
            .fold(section, |section, (name, values)| section.with(name, values))
    }

    fn base(layout: &Layout) -> Self {
        let section = Self::new(Kind::Base, 2..3, layout.base.clone());
        let (attribute, value) = layout.base.first().unwrap_or_default();
        let section = match attribute {
            "ou" => section.classified(&["top", "organizationalUnit"], true),
            "o" => section.classified(&["top", "organization"], true),
            "dc" => section
                .classified(&["top", "dcObject", "organization"], true)
                .with("o", [value]),
            _ => section
                .classified(&["top", "extensibleObject", "organization"], true)
                .with("o", [value]),
        };
        section.with(attribute, [value])
    }

    fn new(kind: Kind, ids: Range<u32>, dn: Dn) -> Self {
        let written_dn = dn.to_string();
        Self {
            kind,
            ids,
            dn,
            written_dn,
            values: Vec::new(),
        }
        .with("subschemaSubentry", [SCHEMA_DN])
    }

    /// Adds the object classes, the structural one last.
    fn classified(self, classes: &[&str], has_subordinates: bool) -> Self {
        self.with("objectClass", classes)
            .with("structuralObjectClass", classes.last())
            .with("hasSubordinates", [if has_subordinates { "TRUE" } else { "FALSE" }])
    }

    /// Adds values, unless the schema lacks the attribute.
    fn with(mut self, name: &str, values: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        let Some(attribute) = Attribute::named(name) else {
            return self;
        };
        self.values.extend(values.into_iter().map(|value| FixedValue {
            attribute,
            written: value.as_ref().to_owned(),
            folded: attribute.syntax.fold(value.as_ref(), Place::Whole).unwrap_or_default(),
        }));
        self
    }

    pub(crate) fn values_of(&self, attribute: &'static Attribute) -> impl Iterator<Item = &FixedValue> {
        self.values
            .iter()
            .filter(move |value| std::ptr::eq(value.attribute, attribute))
    }
}
