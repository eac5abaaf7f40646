//! The rights on folders in an import: its options, the old user names of grantees, and sending the grants to a node.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::path::PathBuf;

use admin_api::ImportRights;
use anyhow::Context;
use cluster_config::text;
use mail_model::{AclGrantee, Address, FolderGrants, ImportedRights};
use mail_transfer::source::Problem;
use mail_transfer::{CopyOptions, Error, Findings, FolderReport, GlobalAcl, Report, read_rights, rights_outcome};

use super::accounts::Person;
use super::endpoint::from_call_error;
use super::source::Sources;
use crate::admin_client::{AdminClient, if_known};
use crate::limits::IMPORT_RIGHTS_PER_CALL;

const HEADING: &str = "Options for shared folders";

/// Which rights an import brings along.
#[derive(clap::Args)]
pub(in crate::command) struct RightsOptions {
    /// The source has public folders, for one shared account. From a server, those that the URL's user sees are read
    #[arg(long, help_heading = HEADING)]
    pub(in crate::command) public: bool,
    /// Leave out the rights that other people had on the folders
    #[arg(long, help_heading = HEADING)]
    no_rights: bool,
    /// Dovecot's global file of rights. GETACL does not show what it gives other users in a person's folders, or takes from them
    #[arg(long, value_name = "FILE", requires = "acl_prefix", conflicts_with = "no_rights", help_heading = HEADING)]
    global_acl: Option<PathBuf>,
    /// What other users saw before the folder names, which its patterns match: 'shared/{user}/' or 'Public.'
    #[arg(long, value_name = "PREFIX", requires = "global_acl", value_parser = parse_prefix, help_heading = HEADING)]
    acl_prefix: Option<String>,
}

fn parse_prefix(prefix: &str) -> Result<String, &'static str> {
    if prefix.ends_with(|last: char| last.is_ascii_punctuation() && last != '}') {
        Ok(prefix.to_owned())
    } else {
        Err("end it with the old server's separator, as in 'shared/{user}/'")
    }
}

/// Imports the rights of each account of one command.
pub(in crate::command) struct RightsImport<'i> {
    client: &'i AdminClient,
    sources: &'i Sources<'i>,
    options: &'i RightsOptions,
    global_acl: Option<GlobalAcl>,
    old_names: OldNames,
}

impl<'i> RightsImport<'i> {
    pub(in crate::command) fn new(
        client: &'i AdminClient,
        sources: &'i Sources<'i>,
        options: &'i RightsOptions,
        people: &[Person],
    ) -> anyhow::Result<Self> {
        let read = |path: &PathBuf| {
            let parsed = File::open(path)
                .and_then(text::read)
                .and_then(|text| GlobalAcl::parse(&text));
            parsed.with_context(|| format!("read {}", path.display()))
        };
        let logins = people.iter().filter(|_| !options.public);
        Ok(Self {
            client,
            sources,
            options,
            global_acl: options.global_acl.as_ref().map(read).transpose()?,
            old_names: OldNames::new(logins.filter_map(|person| Some((sources.old_name(person)?, person)))),
        })
    }

    /// Fails unless the account can take public folders, if those are imported.
    pub(in crate::command) async fn check_target(&self, person: &Person) -> Result<(), Error> {
        if self.options.public && self.send(person, &[], true).await?.is_none() {
            let text = "--public needs shared accounts: upgrade the nodes, and run holdfast upgrade finish";
            return Err(Error::Permanent(text.to_owned()));
        }
        Ok(())
    }

    /// Runs after the mail is copied, and adds its outcome to the report.
    pub(in crate::command) async fn run(&self, person: &Person, copy: &CopyOptions, report: &mut Report) {
        if self.options.no_rights {
            return;
        }
        let outcome = Box::pin(self.import(person, copy, &report.folders)).await;
        let outcome = outcome.unwrap_or_else(|error| ImportedRights {
            missing: vec![format!(
                "the rights on folders ({error}); repeat the import, or add --no-rights"
            )],
            ..ImportedRights::default()
        });
        if outcome.changed > 0 {
            let tense = if copy.is_dry_run { "to set" } else { "set" };
            report.record(Problem::Note(format!("grants on folders {tense}: {}", outcome.changed)));
        }
        let notes = outcome.notes.into_iter().map(Problem::Note);
        for problem in notes.chain(outcome.missing.into_iter().map(Problem::Missing)) {
            report.record(problem);
        }
    }

    async fn import(
        &self,
        person: &Person,
        copy: &CopyOptions,
        copied: &[FolderReport],
    ) -> Result<ImportedRights, Error> {
        let (mut unmapped, map) = (Report::default(), &copy.map);
        let prefix = self.options.acl_prefix.as_ref().map(|prefix| person.fill(prefix));
        let prefix = prefix
            .transpose()
            .map_err(|error| Error::Permanent(error.to_string()))?;
        let global = self.global_acl.as_ref().zip(prefix.as_deref());
        let mut folders = if let Some(mut source) = self.sources.imap(person)? {
            let folders = read_rights(&mut source, map, global, &mut unmapped).await?;
            source.close().await;
            folders
        } else if let Some(mut source) = self.sources.files(person)? {
            read_rights(&mut source, map, global, &mut unmapped).await?
        } else {
            Vec::new()
        };
        // The mail is somebody else's, who has shared it from another account.
        if map.into.is_some() && !self.options.public {
            let is_shared = folders.iter().any(|folder| !folder.grants.is_empty());
            return Ok(ImportedRights {
                notes: Vec::from_iter(is_shared.then(|| "--into leaves out the rights on folders".to_owned())),
                ..ImportedRights::default()
            });
        }
        // Only a folder that has had mail of its own does not take the numbers of its source.
        let merged = copied
            .iter()
            .filter(|folder| folder.uid_validity.is_some() && !folder.has_source_numbers);
        let merged = BTreeSet::from_iter(merged.map(|folder| &folder.name));
        for folder in &mut folders {
            folder.has_other_mail = merged.contains(&folder.folder);
        }
        self.old_names.translate(&mut folders, &person.address, &mut unmapped);
        let mut imported = Some(ImportedRights::default());
        for chunk in chunks(&folders) {
            let reply = self.send(person, chunk, copy.is_dry_run).await?;
            imported = imported.zip(reply).map(|(mut all, reply)| {
                all.changed += reply.changed;
                all.notes.extend(reply.notes);
                all.missing.extend(reply.missing);
                all
            });
        }
        Ok(rights_outcome(&folders, unmapped, imported))
    }

    /// `None` if the cluster has no sharing.
    async fn send(
        &self,
        person: &Person,
        folders: &[FolderGrants],
        is_dry_run: bool,
    ) -> Result<Option<ImportedRights>, Error> {
        let call = ImportRights {
            address: person.address.to_string(),
            folders: folders.to_vec(),
            is_public: self.options.public,
            is_dry_run,
        };
        let reply = if_known(self.client.call_with_retries(&call).await);
        Ok(reply.map_err(|error| from_call_error(&error))?.flatten())
    }
}

/// Splits the folders so that a node answers each call in time.
fn chunks(mut folders: &[FolderGrants]) -> Vec<&[FolderGrants]> {
    let mut chunks = Vec::new();
    while !folders.is_empty() {
        let mut weight = 0;
        let fitting = folders.iter().take_while(|folder| {
            weight += 1 + folder.grants.len();
            weight <= IMPORT_RIGHTS_PER_CALL
        });
        let (chunk, rest) = folders.split_at(fitting.count().max(1));
        chunks.push(chunk);
        folders = rest;
    }
    chunks
}

/// What the selected people were called on the old server.
struct OldNames {
    addresses: BTreeMap<String, Address>,
    /// The addresses of those whom a list gives another name. On the old server, such an address was somebody else's.
    renamed: BTreeSet<Address>,
}

impl OldNames {
    fn new<'p>(people: impl Iterator<Item = (String, &'p Person)>) -> Self {
        let (mut addresses, mut renamed) = (BTreeMap::new(), BTreeSet::new());
        for (name, Person { address, .. }) in people {
            let name = name.to_lowercase();
            if name != address.local() && name != address.to_string() {
                renamed.insert(address.clone());
            }
            addresses.insert(name, address.clone());
        }
        Self { addresses, renamed }
    }

    /// Replaces the names that a node would take for another person, or for nobody.
    fn translate(&self, folders: &mut [FolderGrants], owner: &Address, report: &mut Report) {
        let mut findings = Findings::default();
        for FolderGrants { folder, grants, .. } in folders {
            grants.retain_mut(|grant| {
                let AclGrantee::User(name) = &grant.grantee else {
                    return true;
                };
                let assumed = Address::new(name)
                    .or_else(|_| Address::of(name, owner.domain().clone()))
                    .ok();
                match (self.addresses.get(&name.to_lowercase()), assumed) {
                    (Some(address), assumed) if assumed.as_ref() != Some(address) => {
                        grant.grantee = AclGrantee::User(address.to_string());
                    }
                    (None, Some(address)) if self.renamed.contains(&address) => {
                        let text = format!(
                            "the rights of {}: the list gives {address} another old name",
                            grant.grantee
                        );
                        findings.add(true, text, folder);
                        return false;
                    }
                    _ => {}
                }
                true
            });
        }
        findings.record_in(report);
    }
}

#[cfg(test)]
mod tests {
    use mail_model::{NamedGrant, Rights};

    use super::*;

    fn folder(users: &[&str]) -> FolderGrants {
        let grant = |name: &&str| NamedGrant {
            grantee: AclGrantee::User((*name).to_owned()),
            rights: Rights::PRESET_READ,
        };
        FolderGrants {
            folder: "Work".to_owned(),
            grants: users.iter().map(grant).collect(),
            has_other_mail: false,
        }
    }

    #[test]
    fn an_old_name_never_gives_rights_to_the_new_holder_of_that_address() {
        let person = |address| Person::from(Address::new(address).unwrap());
        let people = [
            ("Robert", person("bob@a.org")),
            ("cy", person("cy@a.org")),
            ("dora", person("dora@b.org")),
        ];
        let old_names = OldNames::new(people.iter().map(|(name, person)| ((*name).to_owned(), person)));
        let (mut folders, mut report) = ([folder(&["robert", "bob", "cy", "dora", "eve"])], Report::default());
        old_names.translate(&mut folders, &Address::new("ann@a.org").unwrap(), &mut report);
        assert_eq!(folders, [folder(&["bob@a.org", "cy", "dora@b.org", "eve"])]);
        assert_eq!(report.missing_count, 1);
    }

    #[test]
    fn every_folder_is_in_one_call() {
        let folders = [
            folder(&[]),
            folder(&["a"; IMPORT_RIGHTS_PER_CALL]),
            folder(&["a"]),
            folder(&[]),
        ];
        let sizes = Vec::from_iter(chunks(&folders).iter().map(|chunk| chunk.len()));
        assert_eq!(sizes, [1, 1, 2]);
    }
}
