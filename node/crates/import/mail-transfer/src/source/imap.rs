//! An IMAP server as a source. The UIDLs of its INBOX come from its POP3 server.
//!
//! Invariants
//! - Whoever reads or lists a folder learns if the server counts more messages in it than it lists.
//! - A message that the server cannot read costs only itself, even if the server closes the connection because of it.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::sync::Arc;

use futures::future::BoxFuture;
use mail_client::{
    ClientError, FolderState, ImapClient, Listing, Login, MessageList, QuotaUsage, RemoteFolder, RemoteMessage,
    match_uidls,
};
use mail_model::{AclEntry, AclIdentifier, AclScope, Rights, SEPARATOR, Uid};

use super::sizes::{ESTIMATED_SIZES, Sizes, is_smaller};
use super::{Acl, Catalog, EntryList, Item, LiveSource, Problem, Selection, Source, SourceFolder, View, special_use};
use crate::error::Error;
use crate::limits::{BATCH_BYTES, FETCH_MESSAGES};
use crate::protocol::{Entry, Message, Numbers};
use crate::report;
use crate::scripts::FetchedScripts;
use crate::server::{Server, TlsStream};

/// One user's mail at an IMAP server.
pub struct ImapSource {
    server: Arc<Server>,
    login: Login,
    /// Whether it reads the public folders instead of the user's own.
    is_public: bool,
    client: Option<ImapClient<TlsStream>>,
    folders: Vec<RemoteFolder>,
    /// The names of the folders that the server is known to have had.
    known: BTreeSet<Vec<String>>,
    /// The folder that was examined last.
    examined: Option<(usize, FolderState)>,
    /// The selected messages that were not fetched yet.
    pending: VecDeque<RemoteMessage>,
    uidls: HashMap<Uid, String>,
    fetched: VecDeque<Item>,
    sizes: Sizes,
    has_noted_estimates: bool,
}

impl ImapSource {
    /// Does not connect yet.
    #[must_use]
    pub fn new(server: Arc<Server>, login: Login) -> Self {
        Self {
            server,
            login,
            is_public: false,
            client: None,
            folders: Vec::new(),
            known: BTreeSet::new(),
            examined: None,
            pending: VecDeque::new(),
            uidls: HashMap::new(),
            fetched: VecDeque::new(),
            sizes: Sizes::default(),
            has_noted_estimates: false,
        }
    }

    /// With `is_public`, reads the public folders that the user can see, and none of the user's own.
    #[must_use]
    pub fn of_public_folders(self, is_public: bool) -> Self {
        Self { is_public, ..self }
    }

    /// Logs out.
    pub async fn close(self) {
        if let Some(client) = self.client {
            client.logout().await;
        }
    }

    async fn client(&mut self) -> Result<&mut ImapClient<TlsStream>, Error> {
        let client = match self.client.take() {
            Some(client) => client,
            None => {
                let mut client = self.server.imap(&self.login).await?;
                client.enable_whole_folders().await?;
                client
            }
        };
        Ok(self.client.insert(client))
    }

    async fn examine(&mut self, index: usize) -> Result<FolderState, Error> {
        let folder = self.folders[index].clone();
        let state = self.client().await?.examine(&folder).await;
        let state = state.map_err(|error| self.folder_error(index, error))?;
        self.examined = Some((index, state));
        Ok(state)
    }

    async fn list_folder(&mut self, index: usize) -> Result<(FolderState, MessageList), Error> {
        let folder = self.folders[index].clone();
        let listed = Box::pin(self.client().await?.list_folder(&folder)).await;
        let (state, list) = listed.map_err(|error| self.folder_error(index, error))?;
        self.examined = Some((index, state));
        Ok((state, list))
    }

    /// Lists a folder for a caller that relies on the UIDVALIDITY with which it was last examined.
    async fn list_again(&mut self, index: usize) -> Result<MessageList, Error> {
        let earlier = self.examined.filter(|(examined, _)| *examined == index);
        let (state, list) = self.list_folder(index).await?;
        // UW-IMAP gives an empty folder a new UIDVALIDITY every second.
        if earlier.is_some_and(|(_, earlier)| earlier.exists > 0 && earlier.uid_validity != state.uid_validity) {
            return Err(renumbered());
        }
        Ok(list)
    }

    fn gap(&self, index: usize, list: &MessageList) -> Option<String> {
        let name = self.folders[index].name.join("/");
        let listed = list.messages.len();
        let counted = listed + list.unlisted as usize;
        (counted > listed).then(|| format!("{name}: the old server lists only {listed} of its {counted} messages"))
    }

    fn folder_error(&mut self, index: usize, error: ClientError) -> Error {
        if matches!(error, ClientError::Refused { .. }) {
            return Error::UnreadableFolder(format!("{}: {error}", self.folders[index].name.join("/")));
        }
        self.client = None;
        error.into()
    }

    async fn select(
        &mut self,
        folder: usize,
        selection: Selection,
        needs_uidls: bool,
    ) -> Result<Option<Numbers>, Error> {
        let (state, list) = self.list_folder(folder).await?;
        // Mail that arrives from now on belongs to the next run, which starts at this UIDNEXT.
        let is_wanted = |message: &&RemoteMessage| message.uid < state.uid_next && selection.contains(message.uid);
        self.pending = list.messages.iter().filter(is_wanted).cloned().collect();
        (self.fetched, self.uidls) = Default::default();
        if let Some(gap) = self.gap(folder, &list) {
            self.fetched.push_back(Item::Problem(Problem::Missing(gap)));
        }
        if needs_uidls && !self.pending.is_empty() {
            self.uidls = self
                .read_uidls(&list.messages)
                .await
                .inspect_err(|_| self.client = None)?;
        }
        Ok(Some(numbers(state)))
    }

    async fn read_uidls(&mut self, inbox: &[RemoteMessage]) -> Result<HashMap<Uid, String>, Error> {
        let Some(mut pop3) = self.server.pop3(&self.login).await? else {
            return Ok(HashMap::new());
        };
        let uidls = match_uidls(self.client().await?, &mut pop3, inbox).await?;
        pop3.quit().await;
        let lacking = self
            .pending
            .iter()
            .filter(|message| !uidls.contains_key(&message.uid))
            .count();
        if lacking > 0 {
            let text = format!("INBOX: messages whose UIDL the POP3 server does not tell: {lacking}");
            self.fetched.push_back(Item::Problem(Problem::Note(text)));
        }
        Ok(uidls)
    }

    /// Returns the bodies that arrived. After a failure the folder is open again, on a new connection if necessary.
    async fn fetch(&mut self, uids: &[Uid], folder: (usize, FolderState)) -> Result<HashMap<Uid, Vec<u8>>, Error> {
        let (client, mut bodies) = (self.client().await?, HashMap::new());
        let fetching = async {
            client.start_fetch(uids).await?;
            let mut bytes = Vec::new();
            while let Some(uid) = client.next_body(&mut bytes).await? {
                bodies.insert(uid, std::mem::take(&mut bytes));
            }
            Ok::<(), ClientError>(())
        };
        match fetching.await {
            Ok(()) | Err(ClientError::Refused { .. }) => {}
            Err(_) => {
                self.client = None;
                if self.examine(folder.0).await?.uid_validity != folder.1.uid_validity {
                    return Err(renumbered());
                }
            }
        }
        Ok(bodies)
    }

    async fn fetch_batch(&mut self, folder: (usize, FolderState)) -> Result<(), Error> {
        let (mut batch, mut bytes) = (Vec::new(), 0);
        while batch.len() < FETCH_MESSAGES
            && bytes < BATCH_BYTES as u64
            && let Some(message) = self.pending.pop_front()
        {
            bytes += message.size;
            batch.push(message);
        }
        let uids = Vec::from_iter(batch.iter().map(|message| message.uid));
        let mut bodies = self.fetch(&uids, folder).await?;
        for uid in &uids {
            if !bodies.contains_key(uid) {
                bodies.extend(self.fetch(&[*uid], folder).await?);
            }
        }
        // A server may send an empty text for a message that it cannot read any more (RFC 2180 section 4.1.3).
        for message in &batch {
            if message.size > 0 && bodies.get(&message.uid).is_some_and(Vec::is_empty) {
                bodies.remove(&message.uid);
            }
            if let Some(body) = bodies.get(&message.uid) {
                self.sizes.record(message.size, body);
            }
        }
        // A message without a body was expunged meanwhile, if a complete list no longer has it.
        let list = if bodies.len() < uids.len() {
            self.list_again(folder.0).await?
        } else {
            MessageList::default()
        };
        let listed = BTreeSet::from_iter(list.messages.iter().map(|message| message.uid));
        for message in batch {
            let body = bodies.remove(&message.uid);
            if body.is_some() || list.unlisted > 0 || listed.contains(&message.uid) {
                self.emit(folder.0, message, body);
            }
        }
        Ok(())
    }

    fn emit(&mut self, folder: usize, message: RemoteMessage, body: Option<Vec<u8>>) {
        let (name, uid) = (self.folders[folder].name.join("/"), message.uid);
        if !message.invalid_flags.is_empty() {
            let text = format!(
                "{name}: UID {uid} loses the flags {:?}, which are not valid here",
                message.invalid_flags
            );
            self.fetched.push_back(Item::Problem(Problem::Note(text)));
        }
        if let Some(bytes) = &body
            && is_smaller(bytes, message.size)
        {
            let (sent, size) = (bytes.len(), message.size);
            let text = format!("{name}: the old server sends only {sent} of the {size} bytes of UID {uid}");
            if self.sizes.is_shortened(bytes, size) {
                self.fetched.push_back(Item::Problem(Problem::Shortened(uid, text)));
            } else if !std::mem::replace(&mut self.has_noted_estimates, true) {
                let text = format!("{text}; {ESTIMATED_SIZES}");
                self.fetched.push_back(Item::Problem(Problem::Note(text)));
            }
        }
        self.fetched.push_back(match body {
            Some(bytes) => Item::Message(Message {
                entry: entry(message),
                uidl: self.uidls.remove(&uid),
                bytes,
            }),
            None => Item::Problem(Problem::Missing(format!(
                "{name}: the old server fails to send UID {uid}"
            ))),
        });
    }
}

fn renumbered() -> Error {
    Error::Temporary("the old server has renumbered a folder meanwhile".to_owned())
}

async fn read_acl(
    client: &mut ImapClient<TlsStream>,
    folder: &RemoteFolder,
    login: &Login,
    is_public: bool,
) -> Result<Acl, ClientError> {
    let (user, master) = match login {
        Login::Password { user, .. } => (user, None),
        Login::Master { user, master, .. } => (user, Some(master)),
    };
    let names = |entry: &AclEntry, wanted: &String| matches!(&entry.identifier, AclIdentifier::User(name) if name.eq_ignore_ascii_case(wanted));
    let mut acl = Acl {
        is_additive: client.adds_up_rights(),
        is_owners_view: !is_public,
        ..Acl::default()
    };
    // The rights of a master login may be those of the master.
    let shows_own_rights = is_public && master.is_none();
    match client.acl(folder).await {
        Ok(entries) => acl.entries = entries,
        Err(ClientError::Refused { .. }) if shows_own_rights => {
            acl.gap = Some(format!(
                "the rights of all but {user:?}, who lacks the right a to read them"
            ));
            acl.entries.push(AclEntry {
                scope: AclScope::Folder,
                identifier: AclIdentifier::User(user.clone()),
                is_negative: false,
                rights: Rights::ALL,
                unsupported: Vec::new(),
            });
        }
        Err(error) => return Err(error),
    }
    acl.entries
        .retain(|entry| master.is_none_or(|master| master == user || !names(entry, master)));
    // Dovecot shows the entry `owner` under the name of the login, even in a folder that has no owner.
    let own_rights = if shows_own_rights {
        client.my_rights(folder).await?
    } else {
        Rights::ALL
    };
    for entry in acl.entries.iter_mut().filter(|entry| names(entry, user)) {
        if !is_public {
            entry.identifier = AclIdentifier::Owner;
        } else if !entry.is_negative {
            entry.rights = entry.rights & own_rights;
        }
    }
    Ok(acl)
}

fn source_folder(folder: &RemoteFolder) -> SourceFolder {
    let view = if folder.shows_all { View::All } else { View::Subset };
    SourceFolder {
        name: folder.name.clone(),
        special_use: folder.special_use,
        view: folder.is_virtual.then_some(view),
    }
}

/// Says how the folders differ here.
fn notes_on(listing: &Listing) -> Vec<String> {
    let prefix = listing.stripped_prefix.as_ref();
    let has_levels = listing.folders.iter().any(|folder| folder.name.len() > 1);
    let separator = listing.separator.filter(|old| *old != SEPARATOR && has_levels);
    let views = listing.folders.iter().filter(|folder| folder.is_virtual);
    let views = Vec::from_iter(views.map(|folder| folder.name.join("/")));
    let notes = [
        prefix.map(|prefix| format!("folder names lose their prefix {prefix:?}")),
        separator.map(|old| format!("the levels of folder names are separated by {SEPARATOR:?} instead of {old:?}")),
        report::listing(
            "views, of which only the messages in no other folder are copied",
            &views,
        ),
        report::listing(
            "shared folders and those of other people, which are not copied",
            &listing.foreign,
        )
        .map(|note| format!("{note}; each comes with its owner's account, or by holdfast import --public")),
    ];
    notes.into_iter().flatten().collect()
}

fn entry(RemoteMessage { uid, flags, date, .. }: RemoteMessage) -> Entry {
    Entry { uid, flags, date }
}

fn numbers(state: FolderState) -> Numbers {
    Numbers {
        uid_validity: state.uid_validity,
        uid_next: state.uid_next,
        highest_modseq: state.highest_modseq,
    }
}

impl Source for ImapSource {
    fn catalog(&mut self) -> BoxFuture<'_, Result<Catalog, Error>> {
        Box::pin(async move {
            let listing = if self.is_public {
                self.client().await?.public_folders().await
            } else {
                let known = Vec::from_iter(self.known.iter().cloned());
                self.client().await?.folders(&known).await
            };
            let listing = listing.inspect_err(|_| self.client = None)?;
            let mut folders = Vec::from_iter(listing.folders.iter().map(source_folder));
            let mut problems = Vec::from_iter(notes_on(&listing).into_iter().map(Problem::Note));
            problems.extend(special_use::infer(&mut folders));
            let refused = report::listing(
                "prefixes whose folders the old server refuses to list",
                &listing.refused,
            );
            problems.extend(refused.map(Problem::Missing));
            let ordinary = listing.folders.iter().filter(|folder| !folder.is_virtual);
            self.known.extend(ordinary.map(|folder| folder.name.clone()));
            (self.folders, self.examined) = (listing.folders, None);
            Ok(Catalog {
                folders,
                subscriptions: Some(listing.subscriptions),
                problems,
                is_live: true,
            })
        })
    }

    fn bytes(&mut self, folder: usize) -> BoxFuture<'_, Result<u64, Error>> {
        Box::pin(async move {
            let (_, list) = self.list_folder(folder).await?;
            Ok(list.messages.iter().map(|message| message.size).sum())
        })
    }

    fn open(&mut self, folder: usize, selection: Selection) -> BoxFuture<'_, Result<Option<Numbers>, Error>> {
        Box::pin(async move {
            let is_inbox = !self.is_public && self.folders[folder].name == ["INBOX"];
            self.select(folder, selection, is_inbox).await
        })
    }

    fn open_without_uidls(
        &mut self,
        folder: usize,
        selection: Selection,
    ) -> BoxFuture<'_, Result<Option<Numbers>, Error>> {
        Box::pin(async move { self.select(folder, selection, false).await })
    }

    fn next(&mut self) -> BoxFuture<'_, Result<Item, Error>> {
        Box::pin(async move {
            let folder = self
                .examined
                .ok_or_else(|| Error::Permanent("no folder is open".to_owned()))?;
            while self.fetched.is_empty() && !self.pending.is_empty() {
                self.fetch_batch(folder).await?;
            }
            // Reconnecting has examined the folder again.
            self.examined = Some(folder);
            Ok(self.fetched.pop_front().unwrap_or(Item::End(folder.1.uid_next)))
        })
    }

    fn quota_usage(&mut self) -> BoxFuture<'_, Result<Option<QuotaUsage>, Error>> {
        Box::pin(async move {
            if self.is_public {
                return Ok(Some(QuotaUsage::default()));
            }
            let usage = self.client().await?.quota_usage().await;
            Ok(Some(usage.inspect_err(|_| self.client = None)?))
        })
    }

    fn acl(&mut self, index: usize) -> BoxFuture<'_, Result<Option<Acl>, Error>> {
        Box::pin(async move {
            let (folder, login, is_public) = (self.folders[index].clone(), self.login.clone(), self.is_public);
            let client = self.client().await?;
            if !client.offers_acl() {
                let unknown = || Error::UnreadableFolder("the old server does not offer GETACL".to_owned());
                return if is_public { Err(unknown()) } else { Ok(None) };
            }
            match read_acl(client, &folder, &login, is_public).await {
                Ok(acl) => Ok(Some(acl)),
                Err(ClientError::Refused { command, .. }) => {
                    Err(Error::UnreadableFolder(format!("the old server refuses {command}")))
                }
                Err(error) => {
                    self.client = None;
                    Err(error.into())
                }
            }
        })
    }

    fn may_hide_entries(&mut self) -> BoxFuture<'_, Result<bool, Error>> {
        Box::pin(async move { Ok(!self.client().await?.adds_up_rights()) })
    }

    fn rights_of<'a>(&'a mut self, reader: &'a str, folders: &'a [usize]) -> BoxFuture<'a, Result<Vec<Rights>, Error>> {
        Box::pin(async move {
            let Login::Master { user, master, password } = self.login.clone() else {
                return Err(Error::Permanent("only a master user can log in as others".to_owned()));
            };
            let folders = Vec::from_iter(folders.iter().map(|index| self.folders[*index].clone()));
            let login = Login::Master {
                user: reader.to_owned(),
                master: master.clone(),
                password,
            };
            let mut client = self.server.imap(&login).await?;
            let rights = if client.has_rights_of(reader, &master).await? {
                Ok(client.rights_on_foreign(reader, &user, &folders).await?)
            } else {
                let cause = "a master login does not have the user's rights; set acl_user = %u in Dovecot";
                Err(Error::Permanent(cause.to_owned()))
            };
            client.logout().await;
            rights
        })
    }
}

impl LiveSource for ImapSource {
    fn status(&mut self, folder: usize) -> BoxFuture<'_, Result<(Numbers, u32), Error>> {
        Box::pin(async move {
            let state = self.examine(folder).await?;
            Ok((numbers(state), state.exists))
        })
    }

    fn list(&mut self, folder: usize) -> BoxFuture<'_, Result<EntryList, Error>> {
        Box::pin(async move {
            let list = self.list_again(folder).await?;
            Ok(EntryList {
                gap: self.gap(folder, &list),
                entries: list.messages.into_iter().map(entry).collect(),
            })
        })
    }

    fn expect_folders(&mut self, names: Vec<Vec<String>>) {
        self.known.extend(names);
    }

    fn scripts(&mut self) -> BoxFuture<'_, Result<FetchedScripts, Error>> {
        Box::pin(async move { self.server.scripts(&self.login).await })
    }
}
