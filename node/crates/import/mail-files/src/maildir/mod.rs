//! Reads one folder of a Maildir.
//!
//! Messages with a listed UID come first. The others follow in the order of delivery, which the number at the start of a file
//! name gives.

pub(crate) mod lists;

use std::ffi::OsString;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::{fs, io};

use mail_model::limits::MESSAGE_BYTES_MAX;
use memchr::memmem;

use self::lists::{Listed, Lists, split_name};
use crate::content::Extent;
use crate::flags::{self, StoredFlags};
use crate::message_file;
use crate::problem::{Problem, Problems};
use crate::reader::{Numbers, Record, Records, Step};
use crate::source::Source;
use crate::text::{decimal, split_once};
use crate::tree::Tree;

pub(crate) const UID_LIST: &str = "dovecot-uidlist";
pub(crate) const KEYWORD_LIST: &str = "dovecot-keywords";
const COURIER_KEYWORDS: &str = "courierimapkeywords";
/// `new` is listed first, so that a file that a server moves meanwhile is not missed.
const MESSAGE_DIRECTORIES: [&str; 2] = ["new", "cur"];

/// Archives and version control drop empty directories, so some of the three may be missing.
pub(crate) fn is_maildir(path: &Path) -> bool {
    let has = |name| path.join(name).is_dir();
    has("cur") || has("new") && has("tmp") || path.join(UID_LIST).is_file()
}

/// Adds up the sizes of the messages. Takes them from the file names where possible.
pub(crate) fn estimate_bytes(tree: &Tree, path: &Path) -> u64 {
    let size = |file: &MessageFile| {
        let name = file.name.as_bytes();
        let stated = memmem::find(name, b",S=").and_then(|index| leading_number(&name[index + 3..]));
        stated.or_else(|| Some(fs::symlink_metadata(file.path(path)).ok()?.len()))
    };
    let files = list_files(tree, path, &mut Problems::new());
    files
        .iter()
        .filter_map(size)
        .map(|size| size.min(u32::MAX.into()))
        .sum()
}

fn leading_number(text: &[u8]) -> Option<u64> {
    decimal(text.split(|byte| !byte.is_ascii_digit()).next()?)
}

struct MessageFile {
    directory: &'static str,
    name: OsString,
    listed: Listed,
}

impl MessageFile {
    fn path(&self, folder: &Path) -> PathBuf {
        folder.join(self.directory).join(&self.name)
    }
}

fn list_files(tree: &Tree, path: &Path, problems: &mut Problems) -> Vec<MessageFile> {
    let mut files = Vec::new();
    for directory in MESSAGE_DIRECTORIES {
        match tree.list(&path.join(directory)) {
            Ok(names) => {
                let visible = names.into_iter().filter(|name| !name.as_bytes().starts_with(b"."));
                files.extend(visible.map(|name| MessageFile {
                    directory,
                    name,
                    listed: Listed::default(),
                }));
            }
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => problems.push_back(Problem::loss(&path.join(directory), error)),
        }
    }
    files
}

fn read_lists(tree: &Tree, path: &Path, problems: &mut Problems) -> Lists {
    let mut lists = Lists::default();
    let mut read = |path: PathBuf, parse: &dyn Fn(&mut Lists, Source) -> io::Result<()>| {
        let source = tree.open_optional(&path).transpose();
        if let Some(Err(error)) = source.map(|source| parse(&mut lists, source?)) {
            problems.push_back(Problem::note(&path, error));
        }
    };
    if path.join(UID_LIST).exists() {
        read(path.join(UID_LIST), &Lists::read_dovecot_uids);
    } else {
        read(path.join("courierimapuiddb"), &Lists::read_uids);
        read(path.join("courierpop3dsizelist"), &Lists::read_courier_uidls);
        let directory = path.join(COURIER_KEYWORDS);
        read(directory.join(":list"), &Lists::read_courier_keywords);
        for file in tree.list(&directory).unwrap_or_default() {
            // An update is named after its message, with `.number.` in front if it is an older one. Those sort first.
            let older = file
                .as_bytes()
                .strip_prefix(b".")
                .and_then(|rest| split_once(rest, b'.'));
            let name = older.map_or(file.as_bytes(), |(_, name)| name);
            if name != b":list" {
                read(directory.join(&file), &|lists, source| {
                    lists.read_courier_update(name, source)
                });
            }
        }
    }
    read(path.join(KEYWORD_LIST), &Lists::read_dovecot_keywords);
    lists
}

pub(crate) struct Maildir {
    tree: Tree,
    path: PathBuf,
    lists: Lists,
    files: std::vec::IntoIter<MessageFile>,
}

impl Maildir {
    pub(crate) fn open(tree: Tree, path: PathBuf, problems: &mut Problems) -> Self {
        let mut files = list_files(&tree, &path, problems);
        let mut lists = read_lists(&tree, &path, problems);
        // Of two files with one base, the one in `cur` gets the UID.
        for file in files.iter_mut().rev() {
            let (base, _) = split_name(file.name.as_bytes());
            file.listed = lists.messages.remove(base).unwrap_or_default();
        }
        files.sort_by_cached_key(|file| {
            let (base, _) = split_name(file.name.as_bytes());
            let delivery = file.listed.uid.is_none().then(|| (leading_number(base), base.to_vec()));
            (delivery, file.listed.uid)
        });
        Self {
            tree,
            path,
            lists,
            files: files.into_iter(),
        }
    }

    fn record(&self, file: MessageFile, path: &Path) -> io::Result<Record> {
        let source = message_file::decode(self.tree.open(path)?, MESSAGE_BYTES_MAX)?;
        let (_, letters) = split_name(file.name.as_bytes());
        let letters = split_once(letters, b',').map_or(letters, |(letters, _)| letters);
        let mut keywords = file.listed.keywords;
        keywords.extend(
            letters
                .iter()
                .filter_map(|letter| self.lists.letters.get(letter))
                .cloned(),
        );
        if letters.contains(&b'P') {
            keywords.push(b"$Forwarded".to_vec());
        }
        let system = flags::from_letters(flags::MAILDIR, letters);
        Ok(Record {
            uid: file.listed.uid,
            flags: StoredFlags { system, keywords },
            date: source.modified,
            uidl: file.listed.uidl,
            extent: Extent::rest_of_file(source, 0),
        })
    }
}

impl Records for Maildir {
    fn numbers(&self) -> Numbers {
        self.lists.numbers
    }

    fn step(&mut self, _: &mut Problems) -> io::Result<Step> {
        let Some(file) = self.files.next() else {
            return Ok(Step::End);
        };
        let (path, uid) = (file.path(&self.path), file.listed.uid);
        Ok(match self.record(file, &path) {
            Ok(record) => Step::Record(record),
            Err(error) => Step::Unreadable(uid, Problem::loss(&path, error)),
        })
    }
}
