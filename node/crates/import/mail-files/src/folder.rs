//! A folder that was found, and the choice of its parser.

use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::Arc;
use std::{fmt, io};

use mail_model::{AclEntry, AclScope, SpecialUse};

use crate::acl;
use crate::eml::EmlFiles;
use crate::maildir::{Maildir, is_maildir};
use crate::mbox::{Mbox, MboxOptions};
use crate::mbx::Mbx;
use crate::mix::Mix;
use crate::names::INBOX;
use crate::problem::{Problem, Problems};
use crate::reader::{FolderReader, Records};
use crate::tree::Tree;

/// How a folder is stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// One file, with a `From ` line before each message.
    Mbox,
    /// UW's single file with a size before each message.
    Mbx,
    /// UW's directory of index and data files.
    Mix,
    /// One file for each message, in `cur` and `new`.
    Maildir,
    /// One `.eml` file for each message.
    Eml,
}

impl fmt::Display for Format {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Self::Mbox => "mbox",
            Self::Mbx => "MBX",
            Self::Mix => "MIX",
            Self::Maildir => "Maildir",
            Self::Eml => "eml",
        })
    }
}

/// A format with what its parser needs.
#[derive(Clone, Debug)]
pub(crate) enum Layout {
    Mbox(MboxOptions),
    Mbx,
    Mix,
    Maildir,
    /// The names of the files in the folder's directory.
    Eml(Arc<[OsString]>),
}

/// A folder of the old server. Holds no open files.
#[derive(Clone, Debug)]
pub struct Folder {
    /// The levels of the name as the old server showed them, not yet validated. The INBOX is `["INBOX"]`.
    pub name: Vec<String>,
    /// How it is stored.
    pub format: Format,
    /// Its file or directory.
    pub path: PathBuf,
    /// Only where the format says so.
    pub special_use: Option<SpecialUse>,
    /// An estimate of the size of its messages.
    pub bytes: u64,
    layout: Layout,
    tree: Tree,
}

impl Folder {
    pub(crate) fn new(tree: &Tree, path: PathBuf, name: Vec<String>, layout: Layout, bytes: u64) -> Self {
        let format = match layout {
            Layout::Mbox(_) => Format::Mbox,
            Layout::Mbx => Format::Mbx,
            Layout::Mix => Format::Mix,
            Layout::Maildir => Format::Maildir,
            Layout::Eml(_) => Format::Eml,
        };
        Self {
            name,
            format,
            path,
            special_use: None,
            bytes,
            layout,
            tree: tree.clone(),
        }
    }

    /// Starts to read the messages. The same files always give the same result.
    ///
    /// # Errors
    /// Fails if nothing of the folder can be read.
    pub fn read(&self) -> Result<FolderReader, Problem> {
        let mut problems = Problems::new();
        let records = self.records(&mut problems);
        let records = records.map_err(|error| Problem::loss(&self.path, error))?;
        Ok(FolderReader::new(
            records,
            self.path.clone(),
            self.name == [INBOX],
            problems,
        ))
    }

    /// Reads Dovecot's access control list. `None` if Dovecot does not serve the format.
    ///
    /// # Errors
    /// Fails if the file is unreadable or invalid.
    pub fn acl(&self) -> io::Result<Option<Vec<AclEntry>>> {
        let (tree, root) = (&self.tree, self.tree.root());
        match (self.format, self.path.parent().zip(self.path.file_name())) {
            // The top of a public namespace is no folder, and has the default.
            (Format::Maildir, _) if !is_maildir(root) && self.path != root => {
                let own = acl::read(tree, &self.path, AclScope::Folder)?;
                Ok(Some([own, acl::read(tree, root, AclScope::Default)?].concat()))
            }
            (Format::Maildir, _) => acl::read(tree, &self.path, AclScope::Folder).map(Some),
            (Format::Mbox, Some((parent, name))) => {
                let directory = parent.join(".imap").join(name);
                if directory.is_dir() {
                    acl::read(tree, &directory, AclScope::Folder).map(Some)
                } else {
                    Ok(Some(Vec::new()))
                }
            }
            _ => Ok(None),
        }
    }

    fn records(&self, problems: &mut Problems) -> io::Result<Box<dyn Records>> {
        let (tree, path) = (self.tree.clone(), self.path.clone());
        Ok(match &self.layout {
            Layout::Mbox(options) => Box::new(Mbox::open(tree.open(&path)?, options.clone())?),
            Layout::Mbx => Box::new(Mbx::open(tree.open(&path)?, problems)?),
            Layout::Mix => {
                let open = move |name: &str| tree.open(&path.join(name));
                Box::new(Mix::open(&self.path, Box::new(open), problems)?)
            }
            Layout::Maildir => Box::new(Maildir::open(tree, path, problems)),
            Layout::Eml(names) => Box::new(EmlFiles::new(tree, &path, names)),
        })
    }
}
