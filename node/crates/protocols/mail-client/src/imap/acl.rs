//! Reads the rights on a folder (RFC 4314), with the identifiers of Dovecot, Cyrus and Courier.

use mail_model::{AclEntry, AclIdentifier, AclScope, Rights};
use tokio::io::{AsyncRead, AsyncWrite};

use super::command::Command;
use super::{ImapClient, RemoteFolder};
use crate::error::{ClientError, Result, unless_refused};

impl<S: AsyncRead + AsyncWrite + Unpin + Send> ImapClient<S> {
    /// Whether the server has GETACL and MYRIGHTS.
    pub fn offers_acl(&self) -> bool {
        self.offers("ACL")
    }

    /// Whether the server is known to add up all entries that match a user. Dovecot, which announces `RIGHTS=texk`, does not.
    pub fn adds_up_rights(&self) -> bool {
        self.offers("ACL2=UNION") || self.has_rfc_4314_rights() && !self.offers("RIGHTS=texk")
    }

    /// The access control list of a folder.
    ///
    /// # Errors
    /// [`ClientError::Refused`] if the login lacks the right `a`.
    pub async fn acl(&mut self, folder: &RemoteFolder) -> Result<Vec<AclEntry>> {
        let (is_rfc_4314, mut entries) = (self.has_rfc_4314_rights(), Vec::new());
        self.run_for("ACL", Command::new("GETACL").string(&folder.wire_name), |data| {
            let values = data.values()?;
            entries.clear();
            for pair in values.get(1..).unwrap_or_default().chunks(2) {
                let texts = pair[0].text().zip(pair.get(1).and_then(|letters| letters.text()));
                let (name, letters) = texts.ok_or_else(|| ClientError::protocol("malformed list of rights"))?;
                entries.push(entry(&String::from_utf8_lossy(name), letters, is_rfc_4314));
            }
            Ok(())
        })
        .await?;
        // Courier lists its administrators in every folder.
        if self.offers("ACL2=UNION") {
            entries.retain(|entry| !matches!(&entry.identifier, AclIdentifier::User(name) if name == "administrators"));
        }
        Ok(entries)
    }

    /// The rights of the login on a folder.
    ///
    /// # Errors
    /// [`ClientError::Refused`] if it has none.
    pub async fn my_rights(&mut self, folder: &RemoteFolder) -> Result<Rights> {
        let (is_rfc_4314, mut rights) = (self.has_rfc_4314_rights(), Rights::NONE);
        self.run_for("MYRIGHTS", Command::new("MYRIGHTS").string(&folder.wire_name), |data| {
            let values = data.values()?;
            let letters = values.get(1).and_then(|letters| letters.text());
            rights = entry("owner", letters.unwrap_or_default(), is_rfc_4314).rights;
            Ok(())
        })
        .await?;
        Ok(rights)
    }

    /// Whether the login of `master` as `user` has the rights of `user`. By default Dovecot gives it those of the master, and then
    /// does not list `user` as the owner of INBOX.
    ///
    /// # Errors
    /// If the connection fails.
    pub async fn has_rights_of(&mut self, user: &str, master: &str) -> Result<bool> {
        let inbox = RemoteFolder::inbox();
        let entries = unless_refused(self.acl(&inbox).await)?.unwrap_or_default();
        Ok(lists_user(&entries, user) && (user == master || !lists_user(&entries, master)))
    }

    /// The rights of the login, which is that of `reader`, on each of the folders of the user `owner`.
    ///
    /// # Errors
    /// If the connection fails.
    pub async fn rights_on_foreign(
        &mut self,
        reader: &str,
        owner: &str,
        folders: &[RemoteFolder],
    ) -> Result<Vec<Rights>> {
        let (namespaces, mut all) = (self.namespaces().await?, Vec::new());
        for folder in folders {
            let mut rights = None;
            for wire_name in namespaces.names_of_foreign(reader, owner, &folder.name) {
                let foreign = RemoteFolder {
                    wire_name,
                    ..folder.clone()
                };
                rights = unless_refused(self.my_rights(&foreign).await)?;
                if rights.is_some() {
                    break;
                }
            }
            all.push(rights.unwrap_or_default());
        }
        Ok(all)
    }

    fn has_rfc_4314_rights(&self) -> bool {
        let mut offered = self.capabilities.iter();
        offered.any(|capability| capability.to_ascii_uppercase().starts_with("RIGHTS="))
    }
}

/// Whether the folder's own list has an entry for `user`. The server may add or remove the domain of a login name.
fn lists_user(entries: &[AclEntry], user: &str) -> bool {
    let local_part = |name: &str| name.split('@').next().unwrap_or(name).to_lowercase();
    entries.iter().any(|entry| {
        entry.scope == AclScope::Folder
            && matches!(&entry.identifier, AclIdentifier::User(name) if local_part(name) == local_part(user))
    })
}

fn entry(name: &str, letters: &[u8], is_rfc_4314: bool) -> AclEntry {
    let (is_negative, name) = name.strip_prefix('-').map_or((false, name), |rest| (true, rest));
    let (scope, name) = (name.strip_prefix('#')).map_or((AclScope::Folder, name), |rest| (AclScope::Global, rest));
    let mut entry = AclEntry {
        scope,
        identifier: identifier(name),
        is_negative,
        rights: Rights::NONE,
        unsupported: Vec::new(),
    };
    for letter in letters.iter().copied().map(char::from) {
        match (letter, Rights::from_letter(letter)) {
            (_, Some(right)) => entry.rights |= right,
            ('c', None) if !is_rfc_4314 => entry.rights |= Rights::CREATE,
            ('d', None) if !is_rfc_4314 => entry.rights |= Rights::REMOVE,
            // A newer server adds c and d as soon as a part of them is given.
            ('c' | 'd' | 'p', None) => {}
            _ => entry.unsupported.push(letter.to_string()),
        }
    }
    // In RFC 2086 either of the two may include deleting the folder.
    let old_letters = b"cd".iter().filter(|letter| letters.contains(letter)).count();
    if !is_rfc_4314 && (old_letters == 2 || is_negative && old_letters == 1) {
        entry.rights |= Rights::DELETE_MAILBOX;
    }
    entry
}

fn identifier(name: &str) -> AclIdentifier {
    let after = |prefixes: &[&str]| {
        let rest = prefixes.iter().find_map(|prefix| name.strip_prefix(*prefix));
        rest.map(str::to_owned)
    };
    match name {
        "anyone" => AclIdentifier::Anyone,
        "authenticated" => AclIdentifier::Authenticated,
        "owner" => AclIdentifier::Owner,
        _ => (after(&["!$", "group-override="]).map(AclIdentifier::GroupOverride))
            .or_else(|| after(&["$", "group:", "group="]).map(AclIdentifier::Group))
            .unwrap_or_else(|| AclIdentifier::User(name.strip_prefix("user=").unwrap_or(name).to_owned())),
    }
}
