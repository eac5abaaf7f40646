//! Lists the account's folders and subscriptions (RFC 3501 sections 6.3.8 and 6.3.9, RFC 6154).

use std::collections::{BTreeMap, BTreeSet};

use mail_model::SpecialUse;
use tokio::io::{AsyncRead, AsyncWrite};

use super::ImapClient;
use super::command::Command;
use super::namespace::{INBOX, Namespaces, decode_name, is_inbox, parse_separator};
use super::response::Data;
use super::value::Value;
use crate::error::{ClientError, Result, ensure_at_most, unless_refused};
use crate::limits::{OLD_SERVER_FOLDERS_MAX, OLD_SERVER_NAME_BYTES_MAX};

/// The folders of an account.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Listing {
    /// The personal folders that can hold messages. INBOX is first, and a parent precedes its children.
    pub folders: Vec<RemoteFolder>,
    /// The subscribed names, in the form of [`RemoteFolder::name`]. Their folders need not exist.
    pub subscriptions: Vec<Vec<String>>,
    /// The names of the shared folders and those of other users, as the server shows them.
    pub foreign: Vec<String>,
    /// The prefix that was removed from the names, such as `INBOX.`.
    pub stripped_prefix: Option<String>,
    /// The server's separator between levels.
    pub separator: Option<char>,
}

/// A folder on the old server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RemoteFolder {
    /// The levels of the name in Unicode. The inbox is `["INBOX"]`.
    pub name: Vec<String>,
    /// What the server says that the folder is for.
    pub special_use: Option<SpecialUse>,
    /// Whether it has the attribute `\All`, `\Flagged` or `\Important`, and so shows messages of other folders.
    pub is_virtual: bool,
    /// Whether that attribute is `\All`.
    pub shows_all: bool,
    pub(super) wire_name: Vec<u8>,
}

/// One LIST or LSUB response.
struct Entry {
    folder: RemoteFolder,
    separator: Option<u8>,
    is_selectable: bool,
}

/// Entries by their wire names. A server may list a name twice.
type Entries = BTreeMap<Vec<u8>, Entry>;

impl<S: AsyncRead + AsyncWrite + Unpin + Send> ImapClient<S> {
    /// Lists the personal folders and subscriptions.
    ///
    /// # Errors
    /// Fails if the server refuses one of the lists.
    pub async fn folders(&mut self) -> Result<Listing> {
        let namespaces = self.namespaces().await?;
        let mut foreign = BTreeSet::new();
        let entries = self.list_personal("LIST", &namespaces, &mut foreign).await?;
        // A namespace that LIST hides still shows its subscribed folders.
        let subscribed = self.list_personal("LSUB", &namespaces, &mut foreign).await?;
        let separator = namespaces
            .separator()
            .or_else(|| entries.values().find_map(|entry| entry.separator));

        let selectable = entries.into_values().filter(|entry| entry.is_selectable);
        let mut folders: Vec<_> = selectable.map(|entry| entry.folder).collect();
        folders.retain(|folder| !is_inbox(&folder.wire_name));
        folders.sort_by(|left, right| left.name.cmp(&right.name));
        // Every account has an inbox, but not every server lists it.
        folders.insert(0, RemoteFolder::inbox());

        let subscribed = subscribed.into_values().filter(|entry| entry.is_selectable);
        Ok(Listing {
            folders,
            subscriptions: subscribed.map(|entry| entry.folder.name).collect(),
            foreign: foreign.into_iter().collect(),
            stripped_prefix: Some(decode_name(namespaces.prefix())).filter(|prefix| !prefix.is_empty()),
            separator: separator.map(char::from),
        })
    }

    /// Lists the folders of the shared namespaces that the login can see, as if they were an account without an inbox.
    ///
    /// # Errors
    /// Fails if the server refuses the list.
    pub async fn public_folders(&mut self) -> Result<Listing> {
        let namespaces = self.namespaces().await?.into_public();
        let entries = self.list_personal("LIST", &namespaces, &mut BTreeSet::new()).await?;
        let selectable = entries.into_values().filter(|entry| entry.is_selectable);
        let mut folders = Vec::from_iter(selectable.map(|entry| entry.folder));
        folders.sort_by(|left, right| left.name.cmp(&right.name));
        Ok(Listing {
            subscriptions: folders.iter().map(|folder| folder.name.clone()).collect(),
            folders,
            foreign: Vec::new(),
            stripped_prefix: Some(decode_name(namespaces.prefix())).filter(|prefix| !prefix.is_empty()),
            separator: namespaces.separator().map(char::from),
        })
    }

    pub(super) async fn namespaces(&mut self) -> Result<Namespaces> {
        let mut namespaces = Namespaces::default();
        if self.offers("NAMESPACE") {
            self.run_for("NAMESPACE", Command::new("NAMESPACE"), |data| {
                namespaces = Namespaces::parse(&data.values()?);
                Ok(())
            })
            .await?;
        }
        if self.is_holdfast {
            namespaces.use_holdfast_paths();
        }
        Ok(namespaces)
    }

    /// Runs LIST or LSUB for all personal folders, and adds the names of the others to `foreign`.
    async fn list_personal(
        &mut self,
        name: &'static str,
        namespaces: &Namespaces,
        foreign: &mut BTreeSet<String>,
    ) -> Result<Entries> {
        let mut entries = self.list(name, b"*", namespaces, foreign).await?;
        // A server may show a namespace only to a client that names its prefix.
        for prefix in namespaces.prefixes_to_list() {
            if entries.keys().any(|name| name.starts_with(prefix)) {
                continue;
            }
            let below_prefix = self.list(name, &[prefix, b"*"].concat(), namespaces, foreign).await;
            entries.extend(unless_refused(below_prefix)?.unwrap_or_default());
        }
        Ok(entries)
    }

    async fn list(
        &mut self,
        name: &'static str,
        pattern: &[u8],
        namespaces: &Namespaces,
        foreign: &mut BTreeSet<String>,
    ) -> Result<Entries> {
        let mut command = Command::new(name).string(b"").string(pattern);
        if name == "LIST" && self.offers("SPECIAL-USE") && self.offers("LIST-EXTENDED") {
            command = command.syntax("RETURN (SPECIAL-USE)");
        }
        let mut entries = Entries::new();
        self.run_for(name, command, |data| {
            let entry = Entry::parse(&data, namespaces)?;
            let wire_name = &entry.folder.wire_name;
            if !wire_name.is_empty() && namespaces.is_personal(wire_name) {
                // A folder can be listed once with its messages, and once as a mere parent.
                if entry.is_selectable || !entries.contains_key(wire_name) {
                    entries.insert(wire_name.clone(), entry);
                }
            } else if !wire_name.is_empty() && entry.is_selectable && foreign.len() < OLD_SERVER_FOLDERS_MAX {
                foreign.insert(decode_name(wire_name));
            }
            ensure_at_most(entries.len(), OLD_SERVER_FOLDERS_MAX, "folders")
        })
        .await?;
        Ok(entries)
    }
}

impl RemoteFolder {
    pub(super) fn inbox() -> Self {
        Self {
            name: vec![INBOX.to_owned()],
            special_use: None,
            is_virtual: false,
            shows_all: false,
            wire_name: INBOX.into(),
        }
    }
}

impl Entry {
    fn parse(data: &Data, namespaces: &Namespaces) -> Result<Self> {
        let values = data.values()?;
        let [
            Value::List(attributes),
            separator,
            Value::Atom(name) | Value::String(name),
            ..,
        ] = values.as_slice()
        else {
            return Err(ClientError::protocol("malformed entry in the list of folders"));
        };
        ensure_at_most(name.len(), OLD_SERVER_NAME_BYTES_MAX, "bytes in a folder name")?;
        let separator = parse_separator(separator);
        let has_any = |names: &[&str]| {
            attributes
                .iter()
                .any(|attribute| names.iter().any(|name| attribute.is(name)))
        };
        let folder = RemoteFolder {
            name: namespaces.levels(name, separator),
            special_use: SpecialUse::DEFAULTS
                .into_iter()
                .find(|special| has_any(&[special.attribute()])),
            is_virtual: has_any(&["\\All", "\\Flagged", "\\Important"]),
            shows_all: has_any(&["\\All"]),
            wire_name: name.clone(),
        };
        Ok(Self {
            folder,
            separator,
            is_selectable: !has_any(&["\\Noselect", "\\NonExistent"]),
        })
    }
}
