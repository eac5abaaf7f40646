//! The POSIX attributes (RFC 2307) and the SSH keys of an entry.

use super::{Attributes, text};
use crate::ssh_key::{self, PublicKey};

/// In Active Directory, `homeDirectory` is the home on Windows.
const HOME: &[&str] = &["unixHomeDirectory", "homeDirectory"];
/// The names in OpenSSH-LPK, FreeIPA and 389 Directory Server, and the one that sites add to Active Directory.
const SSH_KEYS: &[&str] = &["sshPublicKey", "ipaSshPubKey", "nsSshPublicKey", "sshPublicKeys"];

/// The fields of passwd in an entry that has a `uidNumber`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct PosixAccount {
    pub uid_number: u32,
    pub gid_number: Option<u32>,
    pub home: Option<String>,
    pub shell: Option<String>,
    pub gecos: Option<String>,
}

impl PosixAccount {
    /// The attributes to ask a server for, with those of [`ssh_keys`].
    #[must_use]
    pub fn attributes() -> Vec<&'static str> {
        [&["uidNumber", "gidNumber", "loginShell", "gecos"][..], HOME, SSH_KEYS].concat()
    }

    /// Reads them from an entry; `None` if it has no `uidNumber`.
    ///
    /// # Errors
    /// When a number is not valid, or a text is not UTF-8.
    pub fn read(entry: &impl Attributes) -> Result<Option<Self>, String> {
        let Some(uid_number) = number(entry, "uidNumber")? else {
            return Ok(None);
        };
        Ok(Some(Self {
            uid_number,
            gid_number: gid_number(entry)?,
            home: text(entry, HOME)?.filter(|path| !is_windows_path(path)),
            shell: text(entry, &["loginShell"])?,
            gecos: text(entry, &["gecos"])?,
        }))
    }

    /// Whether an entry has some of the attributes, which are of no use without a `uidNumber`.
    pub fn is_incomplete(entry: &impl Attributes) -> bool {
        let has = |name: &str| !entry.all(name).is_empty();
        !has("uidNumber") && ["gidNumber", "loginShell", "unixHomeDirectory"].into_iter().any(has)
    }
}

/// The `gidNumber` of a person or a group.
///
/// # Errors
/// When it is not valid.
pub fn gid_number(entry: &impl Attributes) -> Result<Option<u32>, String> {
    number(entry, "gidNumber")
}

fn number(entry: &impl Attributes, attribute: &str) -> Result<Option<u32>, String> {
    let number = text(entry, &[attribute])?.map(|text| text.parse()).transpose();
    number.map_err(|_| format!("its {attribute} is not a number from 0 to {}", u32::MAX))
}

/// Whether a home is a share, or on a drive.
#[must_use]
pub fn is_windows_path(path: &str) -> bool {
    matches!(path.as_bytes(), [b'\\', b'\\', ..] | [b'A'..=b'Z' | b'a'..=b'z', b':', ..])
}

/// The SSH keys of an entry, each once. Some tools store several in one value.
pub fn ssh_keys(entry: &impl Attributes) -> Vec<Result<PublicKey, String>> {
    let mut seen = std::collections::HashSet::new();
    let values = SSH_KEYS.iter().flat_map(|name| entry.all(name));
    let keys = values.flat_map(|value| ssh_key::parse_all(&String::from_utf8_lossy(value)));
    keys.filter(|key| key.as_ref().map_or(true, |key| seen.insert(key.fingerprint.clone())))
        .map(|key| key.map_err(|error| error.to_string()))
        .collect()
}
