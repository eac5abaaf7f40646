//! Gives the folders of an account the grants that they had on the old server.
//!
//! The account remembers what the last import read. So a further one can tell a change in the source from a change here.
//!
//! Invariants
//! - A grant that was set, changed or revoked here gains no right by an import. It loses those that the source has revoked.
//! - A name keeps the grantee that it had at its first import, so a new account under an old address inherits nothing.
//! - A migration adds only those rights that the old server confirms for the grantee, unless its lists are known to be complete.
//! - A grant is set before it is recorded. After a crash between the two, the next import finds it as it should be.

mod effective;
mod names;

use std::collections::{BTreeMap, BTreeSet};

use cluster_directory::{Directory, Read};
use mail_model::{AclGrantee, FolderGrants, Grantee, ImportedRights, MailboxId, MailboxName, Rights};
use mail_transfer::source::Source;
use mail_transfer::{Error, Findings, FolderMap, Report, read_rights};
use mailbox::{Access, Grant, GrantError};
use mailstore::Account;
use mailstore::command::{GrantChange, GrantUpdate};
use mailstore::front::Freshness;
use mailstore::limits::IMPORTED_GRANTS_MAX;
use mailstore::record::{Collection, ImportedGrant, ImportedGrants};

use self::effective::EffectiveRights;
use self::names::Names;
use crate::old_server::temporary;

/// Imports the grants of some folders. Returns `None` if the cluster's level has no sharing.
///
/// # Errors
/// If the directory or the account cannot be used. The import can be repeated.
pub async fn import_rights(
    directory: &Directory,
    account: &Account,
    folders: &[FolderGrants],
    is_dry_run: bool,
) -> Result<Option<ImportedRights>, Error> {
    Box::pin(import_checked(directory, account, folders, is_dry_run, None)).await
}

async fn import_checked<'i>(
    directory: &'i Directory,
    account: &'i Account,
    folders: &[FolderGrants],
    is_dry_run: bool,
    effective: Option<EffectiveRights<'i>>,
) -> Result<Option<ImportedRights>, Error> {
    if !directory.has_sharing() || !account.supports_sharing() {
        return Ok(None);
    }
    let records = account.imported_grants().await.map_err(temporary)?;
    let is_affected = |folder: &&FolderGrants| !folder.grants.is_empty() || records.contains_key(&folder.folder);
    let folders = Vec::from_iter(folders.iter().filter(is_affected));
    if folders.is_empty() {
        return Ok(Some(ImportedRights::default()));
    }
    let mut import = Import::begin(directory, account, is_dry_run, effective).await?;
    for folder in folders {
        import.folder(folder, records.get(&folder.folder)).await?;
    }
    let mut report = Report::default();
    import.findings.record_in(&mut report);
    Ok(Some(ImportedRights {
        changed: import.changed,
        notes: report.notes,
        missing: report.missing,
    }))
}

/// Reads the rights from the old server of a migration, and imports them.
pub(crate) async fn migrate_rights(
    directory: &Directory,
    account: &Account,
    source: &mut dyn Source,
    is_dry_run: bool,
) -> Result<ImportedRights, Error> {
    let mut unmapped = Report::default();
    let folders = match read_rights(source, &FolderMap::default(), None, &mut unmapped).await {
        // They could only have been named.
        Err(_) if !directory.has_sharing() => Vec::new(),
        folders => folders?,
    };
    let effective = EffectiveRights::of(directory, &mut *source, account.id(), &folders).await?;
    let imported = Box::pin(import_checked(directory, account, &folders, is_dry_run, effective)).await?;
    Ok(mail_transfer::rights_outcome(&folders, unmapped, imported))
}

/// The rights that a grantee gets, from those that the source has now, those that it had at the last import, and those here.
fn merged(source: Rights, before: Rights, here: Rights) -> Rights {
    if here == before {
        source
    } else {
        here - (before - source)
    }
}

fn hash_of(name: &AclGrantee) -> u64 {
    let hash = blake3::hash(name.to_string().to_lowercase().as_bytes());
    u64::from_be_bytes(*hash.as_bytes().first_chunk().expect("a hash has 32 bytes"))
}

/// Two names of one grantee give only the rights that both have.
fn by_grantee(grants: &[ImportedGrant]) -> BTreeMap<Grantee, Rights> {
    let mut all = BTreeMap::new();
    for grant in grants {
        let rights = all.entry(grant.grantee).or_insert(grant.rights);
        *rights = *rights & grant.rights;
    }
    all
}

struct Import<'i> {
    access: Access,
    account: &'i Account,
    is_dry_run: bool,
    names: Names<'i>,
    /// `None` if the grants need no check at the old server.
    effective: Option<EffectiveRights<'i>>,
    mailboxes: BTreeMap<String, MailboxId>,
    /// The grants before this import.
    grants: BTreeMap<(Collection, Grantee), Rights>,
    changed: u64,
    findings: Findings,
}

impl<'i> Import<'i> {
    async fn begin(
        directory: &'i Directory,
        account: &'i Account,
        is_dry_run: bool,
        effective: Option<EffectiveRights<'i>>,
    ) -> Result<Self, Error> {
        let owner = directory.account(account.id(), Read::Fresh).await.map_err(temporary)?;
        let domain = owner.as_ref().and_then(|owner| Some(owner.primary()?.domain().clone()));
        let domain = domain.ok_or_else(|| Error::Permanent("the account was removed".to_owned()))?;
        let list = account.list(Freshness::Latest).await.map_err(temporary)?;
        let selectable = list.ordinary().filter(|info| !info.no_select);
        let mailboxes = selectable.map(|info| (info.name.clone(), info.id)).collect();
        let access = Access::new(account.store().clone(), directory.clone());
        let all = access.all_grants(account, Freshness::Latest).await.map_err(temporary)?;
        let grants = all.into_iter().flat_map(|(collection, grants)| {
            let keyed = move |grant: Grant| ((collection, grant.grantee), grant.rights);
            grants.into_iter().map(keyed)
        });
        Ok(Self {
            access,
            account,
            is_dry_run,
            names: Names::new(directory, domain),
            effective,
            mailboxes,
            grants: grants.collect(),
            changed: 0,
            findings: Findings::default(),
        })
    }

    async fn folder(&mut self, folder: &FolderGrants, record: Option<&ImportedGrants>) -> Result<(), Error> {
        let name = MailboxName::new(&folder.folder).map_err(|error| Error::Permanent(error.to_string()))?;
        let before = record.map_or(&[][..], |record| &record.grants[..]);
        let (mut grants, names) = self.resolve(folder, before).await?;
        let mailbox = match (record, self.mailboxes.get(name.as_str())) {
            // The owner may have renamed it since, and given its name to another folder.
            (Some(record), _) if self.mailboxes.values().any(|id| *id == record.mailbox) => record.mailbox,
            (None, Some(id)) => *id,
            (Some(_), _) => {
                let text = "the folder was deleted here, so its rights are not given again";
                self.findings.add(false, text.to_owned(), name.as_str());
                return Ok(());
            }
            (None, None) if self.is_dry_run => {
                self.changed += by_grantee(&grants).len() as u64;
                return Ok(());
            }
            (None, None) => {
                let text = "the rights of a folder that was renamed or deleted here";
                self.findings.add(true, text.to_owned(), name.as_str());
                return Ok(());
            }
        };
        let (wanted, earlier) = (by_grantee(&grants), by_grantee(before));
        for grantee in BTreeSet::from_iter(wanted.keys().chain(earlier.keys()).copied()) {
            let [source, earlier] = [&wanted, &earlier].map(|all| all.get(&grantee).copied().unwrap_or_default());
            let here = self.grants.get(&(mailbox.into(), grantee)).copied().unwrap_or_default();
            let who = names
                .get(&grantee)
                .map_or_else(|| "a former grantee".to_owned(), ToString::to_string);
            let mut rights = merged(source, earlier, here);
            if rights != source {
                let text = format!("the rights of {who} were changed here, and stay so");
                self.findings.add(false, text, name.as_str());
            }
            if let Some(named) = names.get(&grantee).copied() {
                let withheld = self.unconfirmed(&folder.folder, named, rights - here).await;
                rights = rights - withheld;
                // The record lacks them too, so the next import tries them again.
                for grant in grants.iter_mut().filter(|grant| grant.grantee == grantee) {
                    grant.rights = grant.rights - withheld;
                }
            }
            let outcome = if rights == here {
                Ok(())
            } else if folder.has_other_mail && here.is_empty() {
                Err("the folder has other mail here too, so only holdfast shared grant gives them".to_owned())
            } else {
                self.set(mailbox, grantee, rights).await?
            };
            if let Err(cause) = outcome {
                self.findings
                    .add(true, format!("the rights of {who}: {cause}"), name.as_str());
                grants.retain(|grant| grant.grantee != grantee);
                grants.extend(before.iter().filter(|grant| grant.grantee == grantee));
            }
        }
        let new = ImportedGrants { mailbox, grants };
        if !self.is_dry_run && record != Some(&new) {
            self.account
                .record_imported_grants(name, new)
                .await
                .map_err(temporary)?;
        }
        Ok(())
    }

    /// Returns and reports the part of `added` that the old server does not confirm.
    async fn unconfirmed(&mut self, folder: &str, grantee: &AclGrantee, added: Rights) -> Rights {
        let common = match &mut self.effective {
            Some(effective) if !added.is_empty() => Box::pin(effective.common(folder, grantee)).await,
            _ => return Rights::NONE,
        };
        let (withheld, cause) = match common {
            Ok(common) => (
                added - common,
                "the old server lists them, but does not give them".to_owned(),
            ),
            Err(cause) => (added, cause),
        };
        if !withheld.is_empty() {
            let text = format!("the rights {withheld} of {grantee}, which holdfast shared grant can give: {cause}");
            self.findings.add(true, text, folder);
        } else if matches!(grantee, AclGrantee::Group(_)) {
            let text = format!("the rights of {grantee} were checked only for the present members of the team");
            self.findings.add(false, text, folder);
        }
        withheld
    }

    /// The grants whose grantees are known, and the names of those.
    async fn resolve<'f>(
        &mut self,
        folder: &'f FolderGrants,
        before: &[ImportedGrant],
    ) -> Result<(Vec<ImportedGrant>, BTreeMap<Grantee, &'f AclGrantee>), Error> {
        let (mut grants, mut names) = (Vec::new(), BTreeMap::new());
        for named in &folder.grants {
            let name_hash = hash_of(&named.grantee);
            let resolved = match before.iter().find(|grant| grant.name_hash == name_hash) {
                _ if grants.len() >= IMPORTED_GRANTS_MAX / 2 => Err("the folder has too many grantees".to_owned()),
                Some(earlier) => Ok(earlier.grantee),
                None => self.names.resolve(&named.grantee).await.map_err(temporary)?,
            };
            match resolved {
                Ok(grantee) if grantee == Grantee::Account(self.account.id()) => {}
                Ok(grantee) => {
                    names.insert(grantee, &named.grantee);
                    grants.push(ImportedGrant {
                        name_hash,
                        grantee,
                        rights: named.rights,
                    });
                }
                Err(cause) => {
                    let text = format!("the rights of {}: {cause}", named.grantee);
                    self.findings.add(true, text, &folder.folder);
                }
            }
        }
        Ok((grants, names))
    }

    /// The inner error says why the grant is refused.
    async fn set(&mut self, mailbox: MailboxId, grantee: Grantee, rights: Rights) -> Result<Result<(), String>, Error> {
        if !self.is_dry_run {
            let update = GrantUpdate::of(grantee, GrantChange::Replace(rights));
            match (self
                .access
                .change_grants_as_administrator(self.account, mailbox.into(), update))
            .await
            {
                Ok(_) => {}
                Err(GrantError::Store(error)) if error.rejection().is_none() => return Err(temporary(error)),
                Err(refusal) => return Ok(Err(refusal.to_string())),
            }
        }
        self.changed += 1;
        Ok(Ok(()))
    }
}
