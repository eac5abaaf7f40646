//! Finds the folders and subscriptions at a path.

mod apple;
mod file;
pub(crate) mod helpers;
mod home;
mod stray;
pub(crate) mod subscriptions;
mod walk;

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};

use self::file::{Kind, has_extension, leaf_without};
use self::home::Home;
use self::walk::Walk;
use crate::folder::{Folder, Layout};
use crate::maildir::{self, is_maildir};
use crate::mbox::{MboxOptions, Vocabulary};
use crate::mix;
use crate::names::{INBOX, normalize_inbox};
use crate::problem::Problem;
use crate::tree::Tree;

/// What the files do not say themselves.
#[derive(Clone, Debug, Default)]
pub struct ReadOptions {
    /// The INBOX, if it is kept apart from the other folders: a spool file, or a single folder of any other format.
    pub inbox: Option<PathBuf>,
    /// Whether to remove one `>` from the lines of mbox files that match `>+From `.
    pub mboxrd: bool,
    /// Pairs of a label of Google Takeout and its English name, or the name of its folder.
    pub labels: Vec<(String, String)>,
    /// Files and directories that are neither imported nor searched: absolute, or relative to the directory that is read.
    pub excluded_paths: Vec<PathBuf>,
}

/// One person's mail.
#[derive(Clone, Debug, Default)]
pub struct Store {
    /// The INBOX first, and the others by name. No two have the same name.
    pub folders: Vec<Folder>,
    /// The names of the subscribed folders. `None` if the source has no such list.
    pub subscriptions: Option<Vec<Vec<String>>>,
    /// What could not be searched or opened, and which folders were renamed.
    pub problems: Vec<Problem>,
    /// What was searched for mail in vain, and is no known helper file. A hidden directory stands for everything in it.
    pub ignored: Vec<PathBuf>,
}

/// A path that cannot be imported at all.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// It is missing, unreadable, compressed, or in a format or language that is not read.
    #[error("open {}: {error}", path.display())]
    Unreadable {
        /// The path as it was given.
        path: PathBuf,
        /// The cause.
        error: io::Error,
    },
    /// It is a file of no known format.
    #[error("open {}: not an mbox, MBX or .eml file", path.display())]
    UnknownFormat {
        /// The path as it was given.
        path: PathBuf,
    },
}

/// Lists the folders at `path`, which is a home directory, a mail directory or a single file.
///
/// Reads only the start of each file. The exception is a Takeout file, whose labels are its folders.
///
/// # Errors
/// Fails if `path` or the INBOX of the options cannot be opened, or is a file of no known format.
pub fn open(path: &Path, options: &ReadOptions) -> Result<Store, OpenError> {
    let (mut tree, real) = Tree::around(path).map_err(unreadable(path))?;
    let mut store = Store::default();
    let mut mbox_options = MboxOptions {
        is_mboxrd: options.mboxrd,
        vocabulary: Vocabulary::with_translations(&options.labels),
        ..MboxOptions::default()
    };
    if real.is_dir() {
        tree.list(&real).map_err(unreadable(path))?;
        for path in &options.excluded_paths {
            store.problems.push(match tree.exclude(path) {
                Some(excluded) => Problem::note(&excluded, "--exclude-path leaves it out"),
                None => Problem::note(path, "--exclude-path names it, but the source does not have it"),
            });
        }
        let home = Home::inspect(&tree, &real);
        mbox_options.is_dovecot_tree = home.is_dovecot;
        Walk::run(&tree, &home, &mbox_options, &mut store);
        store.read_subscriptions(&tree, &home);
    } else {
        let folders = single_file(&tree, &real, &mbox_options).map_err(unreadable(path))?;
        store.folders = folders.ok_or_else(|| OpenError::UnknownFormat { path: path.to_owned() })?;
        let export = real.parent().filter(|directory| apple::is_folder(directory));
        store.problems.extend(export.and_then(apple::incompleteness));
    }
    if let Some(path) = &options.inbox {
        let inbox = inbox(path, &mbox_options).map_err(unreadable(path))?;
        store.folders.retain(|folder| folder.path != inbox.path);
        store.ignored.retain(|ignored| *ignored != inbox.path);
        // A link from the home directory to the spool file is common, and nothing is missing for it.
        let leads_to_inbox = |path: &Path| path.canonicalize().is_ok_and(|target| target == inbox.path);
        store.problems.retain(|problem| !leads_to_inbox(&problem.path));
        store.folders.insert(0, inbox);
    }
    store.arrange();
    Ok(store)
}

fn unreadable(path: &Path) -> impl FnOnce(io::Error) -> OpenError {
    let path = path.to_owned();
    |error| OpenError::Unreadable { path, error }
}

/// `None` if the format is unknown.
fn single_file(tree: &Tree, path: &Path, options: &MboxOptions) -> io::Result<Option<Vec<Folder>>> {
    let source = tree.open(path)?;
    let kind = file::probe(&source)?;
    if has_extension(path, "eml") {
        let layout = Layout::Eml([path.file_name().unwrap_or_default().to_owned()].into());
        let (directory, name) = (
            path.parent().unwrap_or(path).to_owned(),
            vec![leaf_without(path, "eml")],
        );
        return Ok(Some(vec![Folder::new(tree, directory, name, layout, source.size)]));
    }
    if let Kind::Unsupported(format) = kind {
        return Err(io::Error::other(format.advice()));
    }
    if kind == Kind::Other && !has_extension(path, "mbox") {
        return Ok(None);
    }
    let named = path
        .parent()
        .filter(|parent| path == parent.join(apple::MESSAGES) && apple::is_folder(parent));
    let name = vec![leaf_without(named.unwrap_or(path), "mbox")];
    file::folders(tree, &source, kind, name, options).map(Some)
}

fn inbox(path: &Path, options: &MboxOptions) -> io::Result<Folder> {
    let (tree, path) = Tree::around(path)?;
    let name = vec![INBOX.to_owned()];
    if is_maildir(&path) {
        let bytes = maildir::estimate_bytes(&tree, &path);
        return Ok(Folder::new(&tree, path, name, Layout::Maildir, bytes));
    }
    if path.join(mix::META).exists() {
        let bytes = mix::estimate_bytes(&tree, &path);
        return Ok(Folder::new(&tree, path, name, Layout::Mix, bytes));
    }
    let source = tree.open(&path)?;
    let (kind, mut options) = (file::probe(&source)?, options.clone());
    if let Some(takeout) = file::takeout(&source, kind, &options)? {
        options.vocabulary = takeout.vocabulary;
    }
    Ok(file::folder(&tree, &source, kind, name, &options))
}

impl Store {
    fn read_subscriptions(&mut self, tree: &Tree, home: &Home) {
        for directory in home.mail_directories.iter().chain([&home.path]) {
            match subscriptions::read(tree, directory) {
                Ok(None) => {}
                Ok(names) => {
                    self.subscriptions = names;
                    return;
                }
                Err(error) => {
                    let detail = format!("read the subscriptions: {error}");
                    self.problems.push(Problem::note(directory, detail));
                }
            }
        }
    }

    /// Gives each folder a name of its own, and sorts the lists. Of several folders with one name, the first keeps it.
    fn arrange(&mut self) {
        let subscriptions = self.subscriptions.iter_mut().flatten();
        subscriptions.for_each(|name| normalize_inbox(name));
        self.folders
            .iter_mut()
            .for_each(|folder| normalize_inbox(&mut folder.name));
        let mut taken: HashSet<_> = self.folders.iter().map(|folder| folder.name.clone()).collect();
        let mut seen = HashSet::new();
        for folder in self
            .folders
            .iter_mut()
            .filter(|folder| !seen.insert(folder.name.clone()))
        {
            let leaf = folder.name.pop().unwrap_or_default();
            let mut numbered =
                (2..).map(|number: u64| [folder.name.clone(), vec![format!("{leaf} ({number})")]].concat());
            folder.name = numbered.find(|name| taken.insert(name.clone())).unwrap_or_default();
            folder.special_use = None;
            let detail = format!(
                "another folder has the same name; this one is called {:?}",
                folder.name.join("/")
            );
            self.problems.push(Problem::note(&folder.path, detail));
        }
        self.folders
            .sort_by_cached_key(|folder| (folder.name != [INBOX], folder.name.clone()));
        self.ignored.sort_unstable();
    }
}
