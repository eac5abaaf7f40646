//! Gives each folder of a source a name that is valid here.
//!
//! Invariants
//! - Two folders get one name only if the administrator's map says so.
//! - A folder whose name is valid keeps it, and the same source always gives the same names.

use std::collections::BTreeSet;

use mail_model::{DEPTH_MAX, MailboxName, NAME_BYTES_MAX, SEPARATOR};

use crate::report::listing;
use crate::source::SourceFolder;

/// The administrator's rules for folder names. A rule also applies to the folders below its name.
#[derive(Clone, Debug, Default)]
pub struct FolderMap {
    /// Pairs of a name in the source and the name here. An empty new name moves the folders below the old one to the top.
    pub renamed: Vec<(String, String)>,
    /// The names in the source that are not copied.
    pub excluded: Vec<String>,
    /// The folder below which all others go, after renaming. Messages that the account has outside it count as absent.
    pub into: Option<MailboxName>,
}

/// A folder that is copied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedFolder {
    /// Its index in the source's catalog.
    pub index: usize,
    /// Its name in the source, with `/` between the levels.
    pub source_name: String,
    /// Its name here.
    pub name: MailboxName,
}

/// The levels of `name` below `ancestor`, if it is that folder or below it. Both are compared in their valid form.
fn levels_below<'n>(name: &'n [String], ancestor: &str) -> Option<&'n [String]> {
    let ancestor = levels_of(ancestor);
    let (head, rest) = name.split_at_checked(ancestor.len())?;
    (valid_name(head) == valid_name(&ancestor)).then_some(rest)
}

fn levels_of(name: &str) -> Vec<String> {
    let levels = name.split(SEPARATOR).filter(|level| !level.is_empty());
    levels.map(str::to_owned).collect()
}

impl FolderMap {
    /// The name here of a folder or a subscription of the source; `None` if it is excluded.
    pub(crate) fn name_of(&self, name: &[String]) -> Option<MailboxName> {
        let is_excluded = self
            .excluded
            .iter()
            .any(|excluded| levels_below(name, excluded).is_some());
        let renamed = self.rename(name).unwrap_or_else(|| name.to_vec());
        (!is_excluded).then(|| valid_name(&self.below_target(&renamed)))
    }

    fn below_target(&self, name: &[String]) -> Vec<String> {
        let target = self.into.iter().flat_map(MailboxName::leaves).map(str::to_owned);
        target.chain(name.iter().cloned()).collect()
    }

    /// Whether the messages in this folder of the account count as present.
    pub(crate) fn covers(&self, folder: &MailboxName) -> bool {
        self.into.as_ref().is_none_or(|into| folder.is_below(into))
    }

    /// Counts and names the folders that are excluded, if there are any.
    pub(crate) fn note_on_excluded(&self, folders: &[SourceFolder]) -> Option<String> {
        let excluded = folders.iter().filter(|folder| self.name_of(&folder.name).is_none());
        let names = Vec::from_iter(excluded.map(|folder| folder.name.join("/")));
        listing("folders that --exclude leaves out", &names)
    }

    /// Applies the rule with the longest old name.
    fn rename(&self, name: &[String]) -> Option<Vec<String>> {
        let rules = self
            .renamed
            .iter()
            .filter_map(|(old, new)| Some((levels_below(name, old)?, new)));
        let (rest, new) = rules.min_by_key(|(rest, _)| rest.len())?;
        Some([&levels_of(new)[..], rest].concat()).filter(|levels| !levels.is_empty())
    }

    /// The old names of the rules that apply to none of these folders.
    pub(crate) fn unused<'m>(&'m self, folders: &'m [SourceFolder]) -> impl Iterator<Item = &'m String> {
        let names = self.renamed.iter().map(|(old, _)| old).chain(&self.excluded);
        names.filter(|old| !folders.iter().any(|folder| levels_below(&folder.name, old).is_some()))
    }
}

/// Names the folders that are not excluded. INBOX comes first, and the rest in the order of their names.
#[must_use]
pub fn name_folders(folders: &[SourceFolder], map: &FolderMap) -> Vec<NamedFolder> {
    let named = folders.iter().enumerate().filter_map(|(index, folder)| {
        Some(NamedFolder {
            index,
            source_name: folder.name.join("/"),
            name: map.name_of(&folder.name)?,
        })
    });
    let mut named: Vec<_> = named.collect();
    let keeps_name = |folder: &NamedFolder| folder.name.leaves().eq(&map.below_target(&folders[folder.index].name));
    named.sort_by_key(|folder| (!keeps_name(folder), folder.source_name.clone()));
    let (mut taken, wanted) = (
        BTreeSet::new(),
        BTreeSet::from_iter(named.iter().map(|folder| folder.name.clone())),
    );
    for folder in named
        .iter_mut()
        .filter(|folder| map.rename(&folders[folder.index].name).is_none())
    {
        if !taken.insert(folder.name.clone()) {
            let mut numbered = (2..).map(|number| valid_name(&levels_of(&format!("{} ({number})", folder.name))));
            let free = numbered.find(|name| !wanted.contains(name) && taken.insert(name.clone()));
            folder.name = free.expect("the numbers do not end");
        }
    }
    named.sort_by_key(|folder| (!folder.name.is_inbox(), folder.name.clone(), !keeps_name(folder)));
    named
}

/// Replaces what a name must not contain by `_`, and shortens a name that is too deep or too long.
fn valid_name(levels: &[String]) -> MailboxName {
    let is_forbidden =
        |letter: char| letter == SEPARATOR || letter.is_control() || matches!(letter, '\u{2028}' | '\u{2029}');
    let mut name = String::new();
    for (depth, level) in levels.iter().enumerate() {
        match depth {
            0 if level.starts_with('#') => name.push('_'),
            0 => {}
            1..DEPTH_MAX => name.push(SEPARATOR),
            _ => name.push('_'),
        }
        name += &if level.is_empty() {
            "_".to_owned()
        } else {
            level.replace(is_forbidden, "_")
        };
    }
    MailboxName::new(&name).unwrap_or_else(|_| {
        // Normalization can triple the length. The hash keeps long names with one beginning apart.
        let start = &name[..name.floor_char_boundary(NAME_BYTES_MAX / 4)];
        let short = format!("{start}_{}", &blake3::hash(name.as_bytes()).to_hex()[..8]);
        MailboxName::new(&short).expect("it is short, and has no forbidden character")
    })
}
