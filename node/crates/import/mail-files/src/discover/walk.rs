//! Searches a directory tree for folders.
//!
//! Each directory is visited once. Links to directories are followed last, so that a folder keeps its own name if it has one.
//!
//! Invariant: each file belongs to a folder, is a helper file, is excluded, is reported as a problem, or was searched for mail in vain.

use std::collections::{BTreeMap, HashSet, VecDeque};
use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::{fs, io};

use super::file::{self, Kind, has_extension, leaf_without};
use super::helpers::{is_helper, is_helper_directory};
use super::home::Home;
use super::stray::{self, Search};
use super::{Store, apple};
use crate::folder::{Folder, Layout};
use crate::limits::DIRECTORY_DEPTH_MAX;
use crate::maildir::{self, is_maildir};
use crate::mbox::MboxOptions;
use crate::mix;
use crate::names::{self, INBOX};
use crate::problem::Problem;
use crate::tree::{Tree, identity, total_size};
use crate::unsupported::Unsupported;

/// A directory to visit.
struct Place {
    path: PathBuf,
    /// The name of the folder that it is, and the start of the names of those in it.
    name: Vec<String>,
    /// Whether it is meant for mail. Elsewhere in a home directory, only what is clearly mail counts.
    is_for_mail: bool,
}

pub(super) struct Walk<'a> {
    tree: &'a Tree,
    home: &'a Home,
    options: &'a MboxOptions,
    store: &'a mut Store,
    pending: VecDeque<Place>,
    visited: HashSet<(u64, u64)>,
    /// For each format that is not read: the first of its files, and their number.
    unsupported: BTreeMap<Unsupported, (PathBuf, u64)>,
}

impl<'a> Walk<'a> {
    pub(super) fn run(tree: &'a Tree, home: &'a Home, options: &'a MboxOptions, store: &'a mut Store) {
        let root = Place {
            path: home.path.clone(),
            name: home.own_name(),
            is_for_mail: home.mail_directories.is_empty(),
        };
        let mut walk = Self {
            tree,
            home,
            options,
            store,
            pending: VecDeque::from([root]),
            visited: HashSet::new(),
            unsupported: BTreeMap::new(),
        };
        while let Some(place) = walk.pending.pop_front() {
            if let Err(error) = walk.directory(&place) {
                walk.store.problems.push(Problem::loss(&place.path, error));
            }
        }
        for (format, (first, count)) in walk.unsupported {
            let others = (count > 1).then(|| format!("this is one of {count} such files; "));
            let detail = others.unwrap_or_default() + &format.advice();
            walk.store.problems.push(Problem::loss(&first, detail));
        }
    }

    fn count_unsupported(&mut self, format: Unsupported, path: &Path) {
        self.unsupported.entry(format).or_insert_with(|| (path.to_owned(), 0)).1 += 1;
    }

    /// A server shows a directory `NAME.mbox` and its file `mbox` under these very names.
    fn is_apple_folder(&self, directory: &Path) -> bool {
        !self.home.is_served && apple::is_folder(directory)
    }

    fn directory(&mut self, place: &Place) -> io::Result<()> {
        if !self.visited.insert(identity(&fs::metadata(&place.path)?)) {
            let detail = "the link is not followed, because its target is read under another name";
            self.store.problems.push(Problem::note(&place.path, detail));
            return Ok(());
        }
        if place.name.len() > DIRECTORY_DEPTH_MAX {
            return Err(io::Error::other("the directory is nested too deeply"));
        }
        let names = self.tree.list(&place.path)?;
        let is_maildir = is_maildir(&place.path);
        if is_maildir {
            let bytes = maildir::estimate_bytes(self.tree, &place.path);
            self.add(place, INBOX.to_owned(), Layout::Maildir, bytes);
        } else if names.iter().any(|name| name == mix::META || name == mix::INDEX) {
            let bytes = mix::estimate_bytes(self.tree, &place.path);
            self.add(place, leaf_without(&place.path, "mix"), Layout::Mix, bytes);
        }
        self.entries(place, names, is_maildir);
        Ok(())
    }

    fn entries(&mut self, place: &Place, names: Vec<OsString>, is_maildir: bool) {
        let mut eml_files = Vec::new();
        for name in names {
            let path = place.path.join(&name);
            let is_hidden = name.as_bytes().starts_with(b".");
            if is_maildir && ["cur", "new", "tmp"].iter().any(|own| name == *own) && path.is_dir() {
                self.check_maildir_part(&path);
            } else if has_extension(&path, "eml") && !is_hidden && path.is_file() {
                eml_files.push(name);
            } else if let Err(error) = self.entry(place, &path) {
                self.report(place, &path, &error);
            }
        }
        if !eml_files.is_empty() {
            let bytes = total_size(&place.path, &eml_files);
            self.add(
                place,
                leaf_without(&place.path, "eml"),
                Layout::Eml(eml_files.into()),
                bytes,
            );
        }
    }

    /// Accounts for the files that the reader of a Maildir skips: all in `tmp`, and the hidden ones in `cur` and `new`.
    fn check_maildir_part(&mut self, directory: &Path) {
        // The reader reports it if `cur` or `new` cannot be listed.
        let names = self.tree.list(directory).unwrap_or_default();
        let (hidden, visible): (Vec<_>, Vec<_>) = names.iter().partition(|name| name.as_bytes().starts_with(b"."));
        if directory.ends_with("tmp") && !visible.is_empty() {
            let detail = format!("unfinished deliveries, which are not imported: {}", visible.len());
            self.store.problems.push(Problem::note(directory, detail));
        }
        for name in hidden {
            let path = directory.join(name);
            let found = stray::search(self.tree, &path);
            self.report_hidden(&path, found);
        }
    }

    fn report_hidden(&mut self, path: &Path, found: Search) {
        match found {
            Search::Mail(file) => {
                let detail = format!(
                    "this seems to be mail, but {:?} is hidden and is not imported; rename it, or import it by itself",
                    file_name(path)
                );
                self.store.problems.push(Problem::loss(&file, detail));
            }
            Search::Incomplete => self.store.problems.push(Problem {
                is_loss: path.ancestors().take(3).any(is_maildir),
                ..Problem::note(path, "not all of it could be searched for mail")
            }),
            Search::NoMail if is_helper(&file_name(path)) => {}
            Search::NoMail => self.store.ignored.push(path.to_owned()),
        }
    }

    /// Dovecot serves the folders in a hidden directory of its mail directory. Elsewhere, such a directory belongs to some program,
    /// and its mail may be just a cache.
    fn serves_hidden(&self, directory: &Place) -> bool {
        directory.is_for_mail && (self.home.is_dovecot || !self.home.mail_directories.is_empty())
    }

    fn hidden_directory(&mut self, parent: &Place, path: &Path) {
        let is_served = self.serves_hidden(parent);
        match stray::search(self.tree, path) {
            Search::Mail(_) | Search::Incomplete if is_served => self.pending.push_front(Place {
                path: path.to_owned(),
                name: [parent.name.clone(), vec![leaf_without(path, "sbd")]].concat(),
                is_for_mail: true,
            }),
            found => self.report_hidden(path, found),
        }
    }

    /// Adds the folder that a directory is. `top_name` is its name if the directory is the top of the hierarchy.
    fn add(&mut self, place: &Place, top_name: String, layout: Layout, bytes: u64) {
        let name = if place.name.is_empty() {
            vec![top_name]
        } else {
            place.name.clone()
        };
        let folder = Folder::new(self.tree, place.path.clone(), name, layout, bytes);
        self.store.folders.push(folder);
    }

    fn report(&mut self, parent: &Place, path: &Path, error: &io::Error) {
        let name = file_name(path);
        let is_unrelated = !parent.is_for_mail && !self.home.may_hold_mail(path);
        let is_lock = error.kind() == io::ErrorKind::NotFound && (is_helper(&name) || name == "lock");
        if is_unrelated && error.kind() == io::ErrorKind::InvalidData && !name.to_lowercase().contains("mbox") {
            self.store.ignored.push(path.to_owned());
        } else if !is_lock {
            // A compressed file gives `InvalidData`, and was searched for mail.
            let is_unread = error.kind() != io::ErrorKind::InvalidData && !is_helper(&name);
            let may_be_folder = is_maildir(&parent.path) || is_unread && self.serves_hidden(parent);
            let is_setting = name.starts_with('.') && !may_be_folder && !self.home.may_hold_mail(path);
            self.store.problems.push(Problem {
                is_loss: !is_unrelated && !is_setting,
                ..Problem::loss(path, error)
            });
        }
    }

    fn entry(&mut self, parent: &Place, path: &Path) -> io::Result<()> {
        let mut metadata = fs::symlink_metadata(path)?;
        let is_link = metadata.is_symlink();
        if is_link {
            metadata = fs::metadata(self.tree.resolve(path)?)?;
        }
        if metadata.is_file() {
            return self.file(parent, path);
        }
        match metadata.is_dir().then(|| self.place(parent, path)).flatten() {
            Some(place) if is_link => self.pending.push_back(place),
            Some(place) => self.pending.push_front(place),
            None if is_helper_directory(&file_name(path)) => {}
            None => match Unsupported::of_directory(path) {
                Some(format) => self.count_unsupported(format, path),
                None if metadata.is_dir() => self.hidden_directory(parent, path),
                None => self.store.ignored.push(path.to_owned()),
            },
        }
        Ok(())
    }

    /// `None` for a directory of helper files, and for a hidden one that is no Maildir.
    fn place(&self, parent: &Place, path: &Path) -> Option<Place> {
        let is_mail_directory = self.home.mail_directories.iter().any(|directory| directory == path);
        let levels = match path.file_name()?.as_bytes() {
            _ if is_mail_directory && !self.home.keeps_prefix(path) => Vec::new(),
            [b'.', dotted @ ..] if is_maildir(path) => names::decode_levels(dotted, b'.'),
            [b'.', dotted @ ..] if is_maildir(&parent.path) && path.join("new").is_dir() => {
                names::decode_levels(dotted, b'.')
            }
            [b'.', ..] => return None,
            _ if is_helper_directory(&file_name(path)) => return None,
            _ if self.is_apple_folder(path) => vec![leaf_without(path, "mbox")],
            _ => vec![leaf_without(path, "sbd")],
        };
        Some(Place {
            path: path.to_owned(),
            name: [parent.name.clone(), levels].concat(),
            is_for_mail: parent.is_for_mail || is_mail_directory,
        })
    }

    fn file(&mut self, parent: &Place, path: &Path) -> io::Result<()> {
        let (source, name) = (self.tree.open(path)?, file_name(path));
        let is_expected = (parent.is_for_mail || self.home.may_hold_mail(path)) && !name.starts_with('.');
        let kind = match file::probe(&source) {
            Ok(kind) => kind,
            Err(error) if stray::advice(&source)?.is_some() => {
                self.store.problems.push(Problem::loss(path, error));
                return Ok(());
            }
            Err(error) => return Err(error),
        };
        let is_apple = name == apple::MESSAGES && self.is_apple_folder(&parent.path);
        let is_folder = match kind {
            Kind::Unsupported(format) => {
                self.count_unsupported(format, path);
                return Ok(());
            }
            _ if is_apple => true,
            Kind::Mbox | Kind::Mbx => !mix::is_data_file(name.as_bytes()),
            Kind::Empty | Kind::DamagedMbox => is_expected && !is_helper(&name) && !is_maildir(&parent.path),
            Kind::Other => {
                has_extension(path, "mbox") || name.eq_ignore_ascii_case(INBOX) || has_thunderbird_index(path)
            }
        };
        if is_folder {
            let name = if is_apple {
                self.apple_name(parent)
            } else {
                [parent.name.clone(), vec![self.leaf(path)]].concat()
            };
            match file::folders(self.tree, &source, kind, name, self.options) {
                Ok(folders) => self.store.folders.extend(folders),
                // It is mail, wherever it is.
                Err(error) => self.store.problems.push(Problem::loss(path, error)),
            }
        } else if !is_part_of_mix_folder(path)
            && let Some(advice) = stray::advice(&source)?
        {
            self.store.problems.push(Problem::loss(path, advice));
        } else if !is_helper(&name) {
            self.store.ignored.push(path.to_owned());
        }
        Ok(())
    }

    /// The name of the folder that Apple Mail has exported to `directory`.
    fn apple_name(&mut self, directory: &Place) -> Vec<String> {
        self.store.problems.extend(apple::incompleteness(&directory.path));
        if directory.name.is_empty() {
            return vec![leaf_without(&directory.path, "mbox")];
        }
        directory.name.clone()
    }

    /// Servers show `.mbox` as part of a name. An export appends it to a folder whose name the directory of its children has.
    fn leaf(&self, path: &Path) -> String {
        if self.home.is_served && !path.with_extension("").is_dir() {
            return names::decode(path.file_name().unwrap_or_default().as_bytes());
        }
        leaf_without(path, "mbox")
    }
}

fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn is_part_of_mix_folder(path: &Path) -> bool {
    file_name(path).starts_with(".mix")
        && [mix::META, mix::INDEX]
            .iter()
            .any(|name| path.with_file_name(name).exists())
}

fn has_thunderbird_index(path: &Path) -> bool {
    path.with_added_extension("msf").exists()
}
