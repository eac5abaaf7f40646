//! The object classes (RFC 4512, 4519, 2798, 2307, and OpenSSH-LPK), with only those attributes that this schema has.

use super::Field;

/// An object class.
pub(crate) struct Class {
    pub(super) oid: &'static str,
    pub(super) name: &'static str,
    /// The rest of its definition.
    pub(super) terms: &'static str,
}

const fn class(oid: &'static str, name: &'static str, terms: &'static str) -> Class {
    Class { oid, name, terms }
}

/// The classes that only some entries of a section have: the name, whether persons or else teams have it, and the field whose
/// value gives it to an entry.
pub(crate) const AUXILIARY_CLASSES: [(&str, bool, Field); 4] = [
    ("posixAccount", true, Field::UidNumber),
    ("shadowAccount", true, Field::UidNumber),
    ("ldapPublicKey", true, Field::SshKey),
    ("posixGroup", false, Field::GidNumber),
];

pub(crate) static CLASSES: &[Class] = &[
    class("2.5.6.0", "top", "ABSTRACT MUST objectClass"),
    class(
        "2.5.6.6",
        "person",
        "SUP top STRUCTURAL MUST ( sn $ cn ) MAY ( telephoneNumber $ seeAlso $ description )",
    ),
    class(
        "2.5.6.7",
        "organizationalPerson",
        "SUP person STRUCTURAL MAY ( title $ street $ postalCode $ physicalDeliveryOfficeName $ ou $ st $ l )",
    ),
    class(
        "2.16.840.1.113730.3.2.2",
        "inetOrgPerson",
        "SUP organizationalPerson STRUCTURAL MAY ( businessCategory $ departmentNumber $ displayName $ employeeNumber $ \
         employeeType $ givenName $ homePhone $ initials $ mail $ manager $ mobile $ o $ pager $ roomNumber $ uid $ \
         preferredLanguage )",
    ),
    // Unlike in RFC 4519, a team may be empty and may have addresses.
    class(
        "2.5.6.9",
        "groupOfNames",
        "SUP top STRUCTURAL MUST cn MAY ( member $ uniqueMember $ mail $ owner $ ou $ o $ description )",
    ),
    class(
        "1.3.6.1.1.1.2.0",
        "posixAccount",
        "SUP top AUXILIARY MUST ( cn $ uid $ uidNumber $ gidNumber $ homeDirectory ) MAY ( loginShell $ gecos $ description )",
    ),
    class(
        "1.3.6.1.1.1.2.1",
        "shadowAccount",
        "SUP top AUXILIARY MUST uid MAY ( shadowExpire $ description )",
    ),
    // Auxiliary as in RFC 2307bis, so that a team can be both kinds of group.
    class(
        "1.3.6.1.1.1.2.2",
        "posixGroup",
        "SUP top AUXILIARY MUST gidNumber MAY ( cn $ memberUid $ description )",
    ),
    class(
        "1.3.6.1.4.1.24552.500.1.1.2.0",
        "ldapPublicKey",
        "SUP top AUXILIARY MAY ( sshPublicKey $ uid )",
    ),
    class(
        "2.5.6.11",
        "applicationProcess",
        "SUP top STRUCTURAL MUST cn MAY ( ou $ l $ description )",
    ),
    class(
        "2.5.6.5",
        "organizationalUnit",
        "SUP top STRUCTURAL MUST ou MAY description",
    ),
    class("2.5.6.4", "organization", "SUP top STRUCTURAL MUST o MAY description"),
    class("1.3.6.1.4.1.1466.344", "dcObject", "SUP top AUXILIARY MUST dc"),
    class("1.3.6.1.4.1.1466.101.120.111", "extensibleObject", "SUP top AUXILIARY"),
    class(
        "2.5.20.1",
        "subschema",
        "AUXILIARY MAY ( objectClasses $ attributeTypes $ matchingRules )",
    ),
    // No entry has the following classes, but clients exclude them in filters.
    class("2.5.6.8", "organizationalRole", "SUP top STRUCTURAL MUST cn"),
    class("2.5.6.14", "device", "SUP top STRUCTURAL MUST cn"),
    class("2.5.6.17", "groupOfUniqueNames", "SUP top STRUCTURAL MUST cn"),
    class("0.9.2342.19200300.100.4.5", "account", "SUP top STRUCTURAL MUST uid"),
];
