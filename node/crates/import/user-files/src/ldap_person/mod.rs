//! What the attributes of a person mean at OpenLDAP, 389 Directory Server and Active Directory. The LDIF import and the copy from
//! an LDAP source both read them here.
//!
//! Invariant: each value is read on its own, so one that cannot be used hides no other. An error never quotes a value.

mod login;
mod posix;

use ldap_tree::Dn;

pub use self::login::{LoginState, PasswordChange};
pub use self::posix::{PosixAccount, gid_number, is_windows_path, ssh_keys};
use crate::ldif::Record;

// Of each list, the first attribute that an entry has counts.
const NAME: &[&str] = &["displayName", "cn"];
const GIVEN_NAME: &[&str] = &["givenName"];
const SURNAME: &[&str] = &["sn"];
const PHONE: &[&str] = &["telephoneNumber"];
const ROOM: &[&str] = &["roomNumber", "physicalDeliveryOfficeName"];
const DEPARTMENT: &[&str] = &["department", "departmentNumber", "ou"];

/// An entry, from a file or from a server.
pub trait Attributes {
    /// The values of an attribute. The case of its name does not matter.
    fn all(&self, name: &str) -> Vec<&[u8]>;

    /// The entry's DN.
    fn dn(&self) -> &str;
}

impl Attributes for Record {
    fn all(&self, name: &str) -> Vec<&[u8]> {
        let matching = self.attributes().filter(|(other, _)| other.eq_ignore_ascii_case(name));
        matching.map(|(_, value)| value).collect()
    }

    fn dn(&self) -> &str {
        let dn = self.values("dn").next().unwrap_or_default();
        str::from_utf8(dn).unwrap_or_default()
    }
}

/// A value that may be absent, or why it cannot be used.
pub type Text = Result<Option<String>, String>;

/// The names and contact details of a person.
#[derive(Debug)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Names {
    pub name: Text,
    pub given_name: Text,
    pub surname: Text,
    pub phone: Text,
    pub room: Text,
    pub department: Text,
    /// The flag that hides the person from address lists, as it is written.
    pub hidden: Text,
}

impl Names {
    /// The attributes to ask a server for, apart from its flag for hiding.
    #[must_use]
    pub fn attributes() -> Vec<&'static str> {
        [NAME, GIVEN_NAME, SURNAME, PHONE, ROOM, DEPARTMENT].concat()
    }

    /// Reads them from an entry.
    pub fn read(entry: &impl Attributes) -> Self {
        Self {
            name: text(entry, NAME),
            given_name: text(entry, GIVEN_NAME),
            surname: text(entry, SURNAME),
            phone: text(entry, PHONE),
            room: text(entry, ROOM),
            department: text(entry, DEPARTMENT),
            hidden: text(entry, &["holdfastHidden", "msExchHideFromAddressLists"]),
        }
    }
}

/// The trimmed value of the first of these attributes that has one. Of several values it is the one in the DN, or else the first.
///
/// # Errors
/// When that value is not UTF-8.
pub fn text(entry: &impl Attributes, attributes: &[&str]) -> Text {
    for attribute in attributes {
        let mut values = entry.all(attribute);
        values.retain(|value| !value.trim_ascii().is_empty());
        let Some(first) = values.first() else { continue };
        let dn = (values.len() > 1).then(|| Dn::parse(entry.dn()).unwrap_or_default());
        let rdn = dn.as_ref().and_then(Dn::first).map(|(_, value)| value.as_bytes());
        let in_dn = rdn.and_then(|rdn| values.iter().find(|value| value.eq_ignore_ascii_case(rdn)));
        return utf8(attribute, in_dn.unwrap_or(first)).map(Some);
    }
    Ok(None)
}

/// A mail address as an entry has it. Its syntax is not checked.
#[derive(Debug, PartialEq, Eq)]
pub struct MailAddress {
    /// The address, without a prefix.
    pub text: String,
    /// Whether `proxyAddresses` marks it as the primary one, by `SMTP:` in capitals.
    pub is_marked_primary: bool,
}

/// The addresses in these attributes, in their order. Values of `proxyAddresses` for other protocols are left out.
pub fn addresses(entry: &impl Attributes, attributes: &[impl AsRef<str>]) -> Vec<Result<MailAddress, String>> {
    let mut addresses = Vec::new();
    for attribute in attributes {
        let attribute: &str = attribute.as_ref();
        let address = |value: String| {
            let (prefix, text) = if attribute.eq_ignore_ascii_case("proxyAddresses") {
                value.split_once(':')?
            } else {
                ("smtp", value.as_str())
            };
            (prefix.eq_ignore_ascii_case("smtp") && !text.is_empty()).then(|| MailAddress {
                text: text.trim().to_owned(),
                is_marked_primary: prefix == "SMTP",
            })
        };
        for value in entry.all(attribute) {
            addresses.extend(utf8(attribute, value).map(address).transpose());
        }
    }
    addresses
}

/// The `objectGUID` of an entry, in the byte order of its text form.
pub fn guid(entry: &impl Attributes) -> Option<[u8; 16]> {
    guid_in_text_order(entry.all("objectGUID").first()?)
}

/// The same for the value of that attribute.
#[must_use]
pub fn guid_in_text_order(value: &[u8]) -> Option<[u8; 16]> {
    // Active Directory stores the first three fields with their lowest byte first.
    const ORDER: [usize; 16] = [3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15];
    let stored = <[u8; 16]>::try_from(value).ok()?;
    Some(ORDER.map(|index| stored[index]))
}

fn utf8(attribute: &str, value: &[u8]) -> Result<String, String> {
    let text = str::from_utf8(value).map_err(|_| format!("its {attribute} is not text in UTF-8"))?;
    Ok(text.trim().to_owned())
}
