//! The attribute types (RFC 4512, 4519, 4524, 2798, 2307, 4530, 5020, and OpenSSH-LPK).
//!
//! Some have no values in any entry. They are listed because clients use them in filters: the negation of a comparison is true
//! for an absent attribute, but Undefined for an unknown one.

use self::Source::{Column, Fixed};
use super::Syntax::{self, Boolean, Dn, ExactIa5, Ia5, Integer, Octets, Oid, Telephone, Text, Time, Uuid};

/// An attribute type.
pub(crate) struct Attribute {
    pub(super) oid: &'static str,
    /// Responses use the first.
    pub(super) names: &'static [&'static str],
    pub(super) supertype: Option<&'static str>,
    pub(crate) syntax: Syntax,
    pub(crate) usage: Usage,
    pub(crate) source: Source,
}

/// Whether an attribute is a user attribute, or which kind of operational attribute it is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Usage {
    User,
    /// A user attribute that repeats another one, and that `*` therefore does not select.
    UserByName,
    Directory,
    Server,
}

/// Where the values of an attribute come from, in addition to the fixed values of a section.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Source {
    /// Nowhere else.
    Fixed,
    Column(Field),
    EntryDn,
    Member,
    MemberOf,
    /// The names of the persons in a POSIX group, and in its nested teams.
    MemberUid,
    /// The [`AUXILIARY_CLASSES`](super::AUXILIARY_CLASSES) of the entry.
    AuxiliaryClass,
}

/// A column of the tree. The discriminant is its index.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Field {
    Uid,
    CommonName,
    Surname,
    GivenName,
    DisplayName,
    Mail,
    Phone,
    Room,
    Department,
    Description,
    Uuid,
    Created,
    Modified,
    UidNumber,
    GidNumber,
    Home,
    Shell,
    Gecos,
    ShadowExpire,
    SshKey,
    /// The uids of a person as values of `memberUid`.
    MemberName,
}

impl Field {
    /// Every field with its syntax, in the order of declaration.
    pub(crate) const ALL: [(Self, Syntax); 21] = [
        (Self::Uid, Text),
        (Self::CommonName, Text),
        (Self::Surname, Text),
        (Self::GivenName, Text),
        (Self::DisplayName, Text),
        (Self::Mail, Ia5),
        (Self::Phone, Telephone),
        (Self::Room, Text),
        (Self::Department, Text),
        (Self::Description, Text),
        (Self::Uuid, Uuid),
        (Self::Created, Time),
        (Self::Modified, Time),
        (Self::UidNumber, Integer),
        (Self::GidNumber, Integer),
        (Self::Home, ExactIa5),
        (Self::Shell, ExactIa5),
        (Self::Gecos, Ia5),
        (Self::ShadowExpire, Integer),
        (Self::SshKey, Octets),
        (Self::MemberName, ExactIa5),
    ];
}

type Names = &'static [&'static str];

const fn user(oid: &'static str, names: Names, syntax: Syntax, source: Source) -> Attribute {
    Attribute {
        oid,
        names,
        supertype: None,
        syntax,
        usage: Usage::User,
        source,
    }
}

const fn name(oid: &'static str, names: Names, source: Source) -> Attribute {
    Attribute {
        supertype: Some("name"),
        ..user(oid, names, Text, source)
    }
}

const fn reference(oid: &'static str, names: Names, source: Source) -> Attribute {
    Attribute {
        supertype: Some("distinguishedName"),
        ..user(oid, names, Dn, source)
    }
}

const fn operational(oid: &'static str, names: Names, syntax: Syntax, source: Source) -> Attribute {
    Attribute {
        usage: Usage::Directory,
        ..user(oid, names, syntax, source)
    }
}

const fn server(oid: &'static str, names: Names, syntax: Syntax) -> Attribute {
    Attribute {
        usage: Usage::Server,
        ..user(oid, names, syntax, Fixed)
    }
}

/// All attribute types, in the order in which an entry lists them.
#[rustfmt::skip]
pub(crate) static ATTRIBUTES: &[Attribute] = &[
    user("2.5.4.0", &["objectClass"], Oid, Source::AuxiliaryClass),
    user("2.5.4.41", &["name"], Text, Fixed),
    user("2.5.4.49", &["distinguishedName"], Dn, Fixed),
    user("0.9.2342.19200300.100.1.1", &["uid", "userid"], Text, Column(Field::Uid)),
    name("2.5.4.3", &["cn", "commonName"], Column(Field::CommonName)),
    name("2.5.4.4", &["sn", "surname"], Column(Field::Surname)),
    name("2.5.4.42", &["givenName", "gn"], Column(Field::GivenName)),
    user("2.16.840.1.113730.3.1.241", &["displayName"], Text, Column(Field::DisplayName)),
    user("0.9.2342.19200300.100.1.3", &["mail", "rfc822Mailbox"], Ia5, Column(Field::Mail)),
    user("2.5.4.20", &["telephoneNumber"], Telephone, Column(Field::Phone)),
    user("0.9.2342.19200300.100.1.6", &["roomNumber"], Text, Column(Field::Room)),
    name("2.5.4.11", &["ou", "organizationalUnitName"], Column(Field::Department)),
    user("2.16.840.1.113730.3.1.2", &["departmentNumber"], Text, Column(Field::Department)),
    user("2.5.4.13", &["description"], Text, Column(Field::Description)),
    reference("2.5.4.31", &["member"], Source::Member),
    Attribute { usage: Usage::UserByName, ..user("2.5.4.50", &["uniqueMember"], Dn, Source::Member) },
    user("1.3.6.1.1.1.1.0", &["uidNumber"], Integer, Column(Field::UidNumber)),
    user("1.3.6.1.1.1.1.1", &["gidNumber"], Integer, Column(Field::GidNumber)),
    user("1.3.6.1.1.1.1.2", &["gecos"], Ia5, Column(Field::Gecos)),
    user("1.3.6.1.1.1.1.3", &["homeDirectory"], ExactIa5, Column(Field::Home)),
    user("1.3.6.1.1.1.1.4", &["loginShell"], ExactIa5, Column(Field::Shell)),
    user("1.3.6.1.1.1.1.10", &["shadowExpire"], Integer, Column(Field::ShadowExpire)),
    user("1.3.6.1.1.1.1.12", &["memberUid"], ExactIa5, Source::MemberUid),
    user("1.3.6.1.4.1.24552.500.1.1.1.13", &["sshPublicKey"], Octets, Column(Field::SshKey)),
    user("0.9.2342.19200300.100.1.25", &["dc", "domainComponent"], Ia5, Fixed),
    name("2.5.4.10", &["o", "organizationName"], Fixed),
    name("2.5.4.6", &["c", "countryName"], Fixed),
    name("2.5.4.7", &["l", "localityName"], Fixed),
    name("2.5.4.8", &["st", "stateOrProvinceName"], Fixed),
    name("2.5.4.12", &["title"], Fixed),
    name("2.5.4.43", &["initials"], Fixed),
    user("2.5.4.9", &["street", "streetAddress"], Text, Fixed),
    user("2.5.4.15", &["businessCategory"], Text, Fixed),
    user("2.5.4.17", &["postalCode"], Text, Fixed),
    user("2.5.4.19", &["physicalDeliveryOfficeName"], Text, Fixed),
    user("2.16.840.1.113730.3.1.3", &["employeeNumber"], Text, Fixed),
    user("2.16.840.1.113730.3.1.4", &["employeeType"], Text, Fixed),
    user("2.16.840.1.113730.3.1.39", &["preferredLanguage"], Text, Fixed),
    user("0.9.2342.19200300.100.1.20", &["homePhone", "homeTelephoneNumber"], Telephone, Fixed),
    user("0.9.2342.19200300.100.1.41", &["mobile", "mobileTelephoneNumber"], Telephone, Fixed),
    user("0.9.2342.19200300.100.1.42", &["pager", "pagerTelephoneNumber"], Telephone, Fixed),
    user("0.9.2342.19200300.100.1.10", &["manager"], Dn, Fixed),
    reference("2.5.4.32", &["owner"], Fixed),
    reference("2.5.4.34", &["seeAlso"], Fixed),
    operational("1.2.840.113556.1.2.102", &["memberOf"], Dn, Source::MemberOf),
    operational("1.3.6.1.1.16.4", &["entryUUID"], Uuid, Column(Field::Uuid)),
    operational("1.3.6.1.1.20", &["entryDN"], Dn, Source::EntryDn),
    operational("2.5.18.1", &["createTimestamp"], Time, Column(Field::Created)),
    operational("2.5.18.2", &["modifyTimestamp"], Time, Column(Field::Modified)),
    operational("2.5.18.9", &["hasSubordinates"], Boolean, Fixed),
    operational("2.5.18.10", &["subschemaSubentry"], Dn, Fixed),
    operational("2.5.21.9", &["structuralObjectClass"], Oid, Fixed),
    operational("2.5.21.4", &["matchingRules"], Syntax::MatchingRuleDescription, Fixed),
    operational("2.5.21.5", &["attributeTypes"], Syntax::AttributeTypeDescription, Fixed),
    operational("2.5.21.6", &["objectClasses"], Syntax::ObjectClassDescription, Fixed),
    operational("1.3.6.1.4.1.1466.101.120.16", &["ldapSyntaxes"], Syntax::LdapSyntaxDescription, Fixed),
    server("1.3.6.1.4.1.1466.101.120.5", &["namingContexts"], Dn),
    server("1.3.6.1.4.1.1466.101.120.7", &["supportedExtension"], Oid),
    server("1.3.6.1.4.1.1466.101.120.13", &["supportedControl"], Oid),
    server("1.3.6.1.4.1.1466.101.120.15", &["supportedLDAPVersion"], Integer),
    server("1.3.6.1.4.1.4203.1.3.5", &["supportedFeatures"], Oid),
    server("1.3.6.1.1.4", &["vendorName"], Text),
];
