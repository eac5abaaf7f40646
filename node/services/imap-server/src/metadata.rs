//! GETMETADATA and SETMETADATA (RFC 5464). Each account has its own server entries, also below `/shared`.
//!
//! | an entry that is not stored | of | value | SETMETADATA |
//! |---|---|---|---|
//! | `/shared/admin` | the server | the postmaster of the account's domain | refused |
//! | `/shared/comment` | the server | NIL | refused |
//! | `/private/specialuse` | a personal mailbox | its special uses (RFC 6154, section 4) | chooses them |

use std::collections::{BTreeSet, HashSet};

use cluster_directory::Read;
use imap_wire::MailboxPath;
use imap_wire::command::{EntryRequest, GetMetadata, SetMetadata};
use imap_wire::response::{Code, write_metadata};
use mail_model::{EntryName, SpecialUse};
use mailstore::front::Freshness;
use mailstore::query::MailboxInfo;
use mailstore::record::EntryValue;
use mailstore::{Account, StoreError};

use super::error::Failure;
use super::outcome::{CommandResult, Done, DoneCode};
use super::session::Session;

impl Session {
    pub(super) fn offers_metadata(&self) -> bool {
        self.account().is_ok_and(Account::supports_metadata)
    }

    pub(super) fn check_metadata(&self) -> Result<(), Failure> {
        if self.offers_metadata() {
            return Ok(());
        }
        let text = "METADATA needs an upgrade of the server: holdfast upgrade finish";
        Err(Failure::no(Code::Cannot, text))
    }

    pub(super) async fn set_metadata(&mut self, SetMetadata { mailbox, mut entries }: SetMetadata) -> CommandResult {
        self.check_metadata()?;
        let is_read_only = |name: &EntryName| *name == EntryName::admin() || name.as_str() == "/shared/comment";
        let uses = match mailbox {
            Some(_) => entries.remove(&EntryName::special_use()),
            None if entries.keys().any(is_read_only) => {
                let text = "/shared/admin and /shared/comment of the server are read-only";
                return Err(Failure::no(Code::NoPerm, text));
            }
            None => None,
        };
        let uses = uses.map(|value| read_uses(&value.unwrap_or_default())).transpose()?;
        let entries = entries.into_iter().map(|(name, value)| (name, value.map(EntryValue)));
        let entries = entries.collect();
        let (account, mailbox) = match &mailbox {
            Some(path) => self.resolve(path).await.map(|(account, name)| (account, Some(name)))?,
            None => (self.account()?.clone(), None),
        };
        account.set_metadata(mailbox, entries, uses).await?;
        Ok(Done::new("stored"))
    }

    pub(super) async fn get_metadata(&mut self, GetMetadata { mailbox, request }: GetMetadata) -> CommandResult {
        self.check_metadata()?;
        // Either read brings this node up to date, so the later reads see all acknowledged changes (DESIGN D6).
        let (account, info) = match &mailbox {
            Some(path) => self
                .find_mailbox(path)
                .await
                .map(|found| (found.account, Some(found.info)))?,
            None => {
                self.account()?.quota(Freshness::Latest).await?;
                (self.account()?.clone(), None)
            }
        };
        let owner = mailbox.as_ref().zip(info.as_ref());
        let stored = match request.depth {
            0 => Vec::new(),
            _ => {
                account
                    .entry_names(info.as_ref().map(|info| info.id), Freshness::Seen)
                    .await?
            }
        };
        Ok(match self.report_entries(&account, owner, &request, &stored).await? {
            Some(octets) => Done::with_code(DoneCode::LongEntries(octets), "that is all"),
            None => Done::new("that is all"),
        })
    }

    /// Sends the entries of a mailbox, or of the server. DEPTH is matched against `stored`. Returns the size of the largest
    /// omitted value.
    pub(super) async fn report_entries(
        &mut self,
        account: &Account,
        owner: Option<(&MailboxPath, &MailboxInfo)>,
        request: &EntryRequest,
        stored: &[EntryName],
    ) -> Result<Option<usize>, Failure> {
        let (mailbox, id) = owner.map(|(path, info)| (path, info.id)).unzip();
        let computed = mailbox.map_or_else(EntryName::admin, |_| EntryName::special_use());
        let names = expand_names(request, stored.iter().chain([&computed]));
        let (mut remaining, mut largest_omitted) = (names.as_slice(), None);
        while !remaining.is_empty() {
            let values = account.entry_values(id, remaining).await?;
            let page;
            (page, remaining) = remaining.split_at(values.len().clamp(1, remaining.len()));
            let mut entries = Vec::new();
            for (name, value) in page.iter().zip(values) {
                let value = if *name == computed {
                    computed_value(account, &self.context.directory, mailbox).await?
                } else {
                    value.map(|value| value.0)
                };
                let octets = value.as_ref().map(Vec::len);
                if request
                    .value_bytes_max
                    .is_some_and(|limit| octets > Some(limit as usize))
                {
                    largest_omitted = largest_omitted.max(octets);
                } else if value.is_some() || request.depth == 0 {
                    entries.push((name, value));
                }
            }
            write_metadata(&mut self.channel.out, mailbox, &entries, self.machine.encoding());
            self.channel.flush_if_full().await?;
        }
        Ok(largest_omitted)
    }
}

/// Returns the requested names, followed by those of `candidates` that are within the request's DEPTH.
fn expand_names<'a>(request: &EntryRequest, candidates: impl Iterator<Item = &'a EntryName>) -> Vec<EntryName> {
    let requested: HashSet<&str> = request.names.iter().map(EntryName::as_str).collect();
    let descendants = candidates.filter(|name| {
        !requested.contains(name.as_str())
            && name
                .ancestors()
                .take(request.depth)
                .any(|ancestor| requested.contains(ancestor))
    });
    let mut names = request.names.clone();
    names.extend(descendants.cloned());
    names
}

/// `/private/specialuse` of a mailbox, or `/shared/admin` of the server.
async fn computed_value(
    account: &Account,
    directory: &cluster_directory::Directory,
    mailbox: Option<&MailboxPath>,
) -> Result<Option<Vec<u8>>, StoreError> {
    if let Some(path) = mailbox {
        let Some(name) = path.name().filter(|_| path.is_personal()) else {
            return Ok(None);
        };
        let uses = account.listing(name).await?.uses;
        let names: Vec<_> = uses.into_iter().map(SpecialUse::attribute).collect();
        return Ok((!names.is_empty()).then(|| names.join(" ").into_bytes()));
    }
    let record = directory.account(account.id(), Read::Local).await;
    let record = record.map_err(|error| StoreError::Unavailable(error.to_string()))?;
    let address = record.as_ref().and_then(|record| record.addresses.first());
    Ok(address.map(|address| format!("mailto:postmaster@{}", address.domain()).into_bytes()))
}

fn read_uses(value: &[u8]) -> Result<BTreeSet<SpecialUse>, Failure> {
    let text = String::from_utf8_lossy(value);
    let uses: Option<_> = text.split_ascii_whitespace().map(SpecialUse::by_attribute).collect();
    uses.ok_or_else(|| {
        let supported = SpecialUse::DEFAULTS.map(SpecialUse::attribute).join(" ");
        Failure::no(Code::UseAttr, format!("the special uses here are {supported}"))
    })
}
