//! Turns the access control lists of a source into grants.
//!
//! Here a person has the rights of all grants that match. Other servers also have negative entries, and in Dovecot a more specific
//! entry replaces the others.
//!
//! Invariants
//! - Nobody gets a right that they lacked on the old server, whoever is in a group now or later.
//! - A right that is dropped for that reason is reported as missing.

use std::collections::BTreeMap;

use mail_files::GlobalAcl;
use mail_model::{AclEntry, AclGrantee, AclIdentifier, AclScope, FolderGrants, ImportedRights, NamedGrant, Rights};

use crate::error::Error;
use crate::names::{FolderMap, name_folders};
use crate::report::{Report, listing};
use crate::source::{Acl, Problem, Source};

/// The rights of each grantee on one folder.
pub type Grants = BTreeMap<AclGrantee, Rights>;

/// How the note of a migration begins that names rights which were left behind.
pub const MISSING_RIGHTS: &str = "left behind: ";

/// Reads the grants of each folder that is copied, and records what cannot be mapped. A folder whose list is unknown is left out.
/// `global` is the global file of Dovecot, with the prefix under which other users saw the folders.
///
/// # Errors
/// If the source cannot be used.
pub async fn read_rights(
    source: &mut dyn Source,
    map: &FolderMap,
    global: Option<(&GlobalAcl, &str)>,
    report: &mut Report,
) -> Result<Vec<FolderGrants>, Error> {
    let catalog = source.catalog().await?;
    let mut folders = BTreeMap::<String, Vec<Option<Grants>>>::new();
    let mut findings = Findings::default();
    for folder in name_folders(&catalog.folders, map) {
        let mut acl = match source.acl(folder.index).await {
            Err(Error::UnreadableFolder(cause)) => {
                findings.add(
                    true,
                    format!("the rights cannot be read ({cause})"),
                    folder.name.as_str(),
                );
                None
            }
            acl => acl?,
        };
        if let Some((acl, (global, prefix))) = acl.as_mut().zip(global) {
            acl.entries.retain(|entry| entry.scope != AclScope::Global);
            acl.entries
                .extend(global.entries(prefix, &catalog.folders[folder.index].name));
            acl.is_owners_view = false;
        }
        let grants = acl.map(|acl| grants_of(&acl, folder.name.as_str(), &mut findings));
        folders.entry(folder.name.to_string()).or_default().push(grants);
    }
    let merged = folders.into_iter().filter_map(|(folder, sources)| {
        let grants = common_grants(sources, &folder, &mut findings)?.into_iter();
        let grants = grants.map(|(grantee, rights)| NamedGrant { grantee, rights }).collect();
        Some(FolderGrants {
            folder,
            grants,
            has_other_mail: false,
        })
    });
    let merged = merged.collect();
    findings.record_in(report);
    Ok(merged)
}

/// Joins what [`read_rights`] could not map with the answer of a node, which is `None` if the cluster has no sharing.
#[must_use]
pub fn rights_outcome(folders: &[FolderGrants], unmapped: Report, imported: Option<ImportedRights>) -> ImportedRights {
    let Some(imported) = imported else {
        let shared = folders.iter().filter(|folder| !folder.grants.is_empty());
        let names = Vec::from_iter(shared.map(|folder| folder.folder.clone()));
        let note = listing(
            "shared folders whose rights need holdfast upgrade finish, and a further import",
            &names,
        );
        return ImportedRights {
            notes: Vec::from_iter(note),
            ..ImportedRights::default()
        };
    };
    ImportedRights {
        changed: imported.changed,
        notes: [unmapped.notes, imported.notes].concat(),
        missing: [unmapped.missing, imported.missing].concat(),
    }
}

/// Texts for a report, each with the folders that it is about, so that a thousand folders give one line.
#[derive(Default)]
pub struct Findings(BTreeMap<(bool, String), Vec<String>>);

impl Findings {
    /// `is_missing` says that somebody lacks a right here.
    pub fn add(&mut self, is_missing: bool, text: String, folder: &str) {
        self.0.entry((is_missing, text)).or_default().push(folder.to_owned());
    }

    /// Adds one line for each text.
    pub fn record_in(self, report: &mut Report) {
        for ((is_missing, text), folders) in self.0 {
            let line = listing(&format!("{text}; folders"), &folders).unwrap_or_default();
            report.record(if is_missing {
                Problem::Missing(line)
            } else {
                Problem::Note(line)
            });
        }
    }
}

/// A folder into which several go gets only the rights that all of them give.
pub fn common_grants(sources: Vec<Option<Grants>>, folder: &str, findings: &mut Findings) -> Option<Grants> {
    let first = sources.iter().flatten().next()?.clone();
    if sources.iter().all(|other| other.as_ref() == Some(&first)) {
        return Some(first);
    }
    let text = "--map joins folders that have different rights, so only the common ones are given";
    findings.add(true, text.to_owned(), folder);
    let mut common = first;
    for other in sources.into_iter().map(Option::unwrap_or_default) {
        for (grantee, rights) in &mut common {
            *rights = *rights & other.get(grantee).copied().unwrap_or_default();
        }
    }
    common.retain(|_, rights| !rights.is_empty());
    Some(common)
}

/// Converts the ACL of a folder to grants, and adds what cannot be converted to `findings`.
pub fn grants_of(acl: &Acl, folder: &str, findings: &mut Findings) -> Grants {
    if let Some(gap) = &acl.gap {
        findings.add(true, gap.clone(), folder);
    }
    let entries = merged(&acl.entries);
    let (mut safe, mut intended) = (Grants::new(), Grants::new());
    for entry in entries.iter().filter(|entry| !entry.is_negative) {
        let Some(grantee) = grantee(entry) else {
            if !entry.rights.contains(Rights::ALL - Rights::ADMINISTER) {
                let text = format!("the owner had only the rights {}, and has all here", entry.rights);
                findings.add(false, text, folder);
            }
            continue;
        };
        if acl.is_owners_view && entry.scope == AclScope::Global {
            let text = format!("the global rights of {grantee}, which only holdfast import --global-acl can check");
            findings.add(true, text, folder);
            continue;
        }
        let related = |relation: fn(&AclGrantee, &AclGrantee) -> bool| {
            let applies = |other: &&AclEntry| self::grantee(other).is_some_and(|other| relation(&other, &grantee));
            Vec::from_iter(entries.iter().filter(applies))
        };
        let remaining = |others: &[&AclEntry]| {
            let left = others.iter().map(|other| left_by(other, entry, acl.is_additive));
            left.fold(entry.rights, |rights, left| rights & left)
        };
        let (possible, mut certain) = (related(may_overlap), related(includes));
        // In Dovecot, an entry of a higher rank may lift a negative one.
        let is_outranked = |entry: &AclEntry| possible.iter().any(|other| rank(other) > rank(entry));
        certain.retain(|other| acl.is_additive || !other.is_negative || !is_outranked(other));
        *safe.entry(grantee.clone()).or_default() |= remaining(&possible);
        *intended.entry(grantee.clone()).or_default() |= remaining(&certain);
        if !entry.unsupported.is_empty() {
            let text = format!("{grantee} had rights that do not exist here: {:?}", entry.unsupported);
            findings.add(false, text, folder);
        }
    }
    for (grantee, rights) in intended {
        let dropped = rights - safe[&grantee];
        if !dropped.is_empty() {
            let text = format!(
                "the rights {dropped} of {grantee}, because other entries take them from some people, which no grant can do here"
            );
            findings.add(true, text, folder);
        }
    }
    safe.retain(|_, rights| !rights.is_empty());
    safe
}

/// Joins the entries that differ only in their rights.
fn merged(entries: &[AclEntry]) -> Vec<AclEntry> {
    let mut merged = BTreeMap::<_, AclEntry>::new();
    for entry in entries {
        let joined = merged.entry((rank(entry), grantee(entry), entry.is_negative));
        joined.or_insert_with(|| entry.clone()).rights |= entry.rights;
    }
    merged.into_values().collect()
}

/// `None` for the owner.
pub fn grantee(entry: &AclEntry) -> Option<AclGrantee> {
    match &entry.identifier {
        AclIdentifier::Anyone | AclIdentifier::Authenticated => Some(AclGrantee::Everyone),
        AclIdentifier::Group(name) | AclIdentifier::GroupOverride(name) => Some(AclGrantee::Group(name.clone())),
        AclIdentifier::User(name) => Some(AclGrantee::User(name.clone())),
        AclIdentifier::Owner => None,
    }
}

/// In Dovecot, an entry replaces those of a lower rank.
pub fn rank(entry: &AclEntry) -> (AclScope, u8) {
    let kind = match entry.identifier {
        AclIdentifier::Anyone => 0,
        AclIdentifier::Authenticated => 1,
        AclIdentifier::Group(_) => 2,
        AclIdentifier::Owner => 3,
        AclIdentifier::User(_) => 4,
        AclIdentifier::GroupOverride(_) => 5,
    };
    (entry.scope, kind)
}

/// The rights of `entry` that a person keeps whom `other` matches too.
fn left_by(other: &AclEntry, entry: &AclEntry, is_additive: bool) -> Rights {
    let is_default = |entry: &AclEntry| entry.scope == AclScope::Default;
    match other.is_negative {
        true if is_default(entry) && !is_default(other) => Rights::NONE,
        true if is_default(other) && !is_default(entry) => Rights::ALL,
        true => Rights::ALL - other.rights,
        false if !is_additive && rank(other) > rank(entry) => other.rights,
        false => Rights::ALL,
    }
}

/// Whether one person may be matched by both. `bob` and `Bob@example.org` may be one account here.
fn may_overlap(left: &AclGrantee, right: &AclGrantee) -> bool {
    let (AclGrantee::User(left), AclGrantee::User(right)) = (left, right) else {
        return true;
    };
    let (left, right) = (left.to_lowercase(), right.to_lowercase());
    let is_local_part = |name: &str, address: &str| address.rsplit_once('@').is_some_and(|(local, _)| local == name);
    left == right || is_local_part(&left, &right) || is_local_part(&right, &left)
}

/// Whether `outer` matches everybody whom `inner` matches.
fn includes(outer: &AclGrantee, inner: &AclGrantee) -> bool {
    *outer == AclGrantee::Everyone || outer == inner
}
