//! Reads and writes the mailbox files of other mail servers: mbox, MBX, MIX, Maildir and `.eml` files.
//!
//! [`open`] lists the folders below a path, and [`Folder::read`] iterates over the messages of one. [`Exporter`] writes Maildir or
//! mbox. All I/O is blocking.
//!
//! Invariants
//! - The content of a message is what the old server showed: CRLF line ends, and none of the format's own header fields.
//! - The UIDs of a folder are strictly ascending.
//! - Whatever cannot be read is reported as a [`Problem`], and reading goes on behind it. So is mail in a format that is only
//!   recognised, such as mdbox or encrypted files.
//! - Readers open only regular files below the path they were given, and never write to them.
//!
//! Must not know: the cluster.

pub mod acl;
pub mod compression;
mod content;
pub mod convert;
mod date;
mod discover;
mod eml;
mod export;
mod flags;
mod folder;
#[cfg(feature = "fuzzing")]
pub mod fuzzing;
pub mod limits;
mod maildir;
pub mod mbox;
mod mbx;
mod message_file;
mod mix;
mod names;
mod problem;
mod reader;
mod scanner;
pub mod source;
mod text;
mod tree;
mod unsupported;

pub use acl::GlobalAcl;
pub use content::Content;
pub use discover::{OpenError, ReadOptions, Store, open};
pub use export::{ExportFormat, Exporter, FolderWriter, write_maildir_acl};
pub use folder::{Folder, Format};
pub use problem::Problem;
pub use reader::{FolderReader, Message};
