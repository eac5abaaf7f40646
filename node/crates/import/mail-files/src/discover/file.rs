//! Recognises the format of a single file, and makes its folders.

use std::io;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use mail_model::SpecialUse;

use crate::compression::Compression;
use crate::folder::{Folder, Layout};
use crate::limits::FORMAT_PROBE_BYTES;
use crate::mbox::{self, Mbox, MboxOptions, Takeout};
use crate::source::Source;
use crate::tree::Tree;
use crate::unsupported::Unsupported;
use crate::{mbx, names};

/// What the start of a file shows.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Empty,
    Mbox,
    /// Something else comes before the first message.
    DamagedMbox,
    Mbx,
    Unsupported(Unsupported),
    Other,
}

/// Fails for a compressed file.
pub(super) fn probe(source: &Source) -> io::Result<Kind> {
    let head = source.read(0, FORMAT_PROBE_BYTES)?;
    if let Some(compression) = Compression::of(&head) {
        return Err(compression.refusal());
    }
    Ok(match &head[..] {
        [] => Kind::Empty,
        head if mbox::is_mbox(head) => Kind::Mbox,
        head if mbx::is_mbx(head) => Kind::Mbx,
        head => match Unsupported::of_file(&source.path, head) {
            Some(format) => Kind::Unsupported(format),
            None if mbox::contains_message(head) => Kind::DamagedMbox,
            None => Kind::Other,
        },
    })
}

pub(super) fn has_extension(path: &Path, extension: &str) -> bool {
    path.extension().is_some_and(|own| own.eq_ignore_ascii_case(extension))
}

/// The last level of the name of the folder at `path`, without `extension`.
pub(super) fn leaf_without(path: &Path, extension: &str) -> String {
    let stem = path.file_stem().filter(|_| has_extension(path, extension));
    names::decode(stem.or(path.file_name()).unwrap_or_default().as_bytes())
}

/// The folder for a whole file. Any kind but MBX is read as mbox.
pub(super) fn folder(tree: &Tree, source: &Source, kind: Kind, name: Vec<String>, options: &MboxOptions) -> Folder {
    let layout = match kind {
        Kind::Mbx => Layout::Mbx,
        _ => Layout::Mbox(options.clone()),
    };
    Folder::new(tree, source.path.to_path_buf(), name, layout, source.size)
}

/// The labels of a Takeout file. `None` for any other file.
pub(super) fn takeout(source: &Source, kind: Kind, options: &MboxOptions) -> io::Result<Option<Takeout>> {
    match kind {
        Kind::Mbox | Kind::DamagedMbox => Mbox::open(source.clone(), options.clone())?.takeout(),
        _ => Ok(None),
    }
}

/// The folders in a file: one for each label of a Takeout file, and otherwise one that is called `name`.
pub(super) fn folders(
    tree: &Tree,
    source: &Source,
    kind: Kind,
    name: Vec<String>,
    options: &MboxOptions,
) -> io::Result<Vec<Folder>> {
    let Some(takeout) = takeout(source, kind, options)? else {
        return Ok(vec![folder(tree, source, kind, name, options)]);
    };
    let folders = takeout.folders.into_iter().map(|(name, label)| {
        let layout = Layout::Mbox(MboxOptions {
            selection: Some(label.offsets.into()),
            vocabulary: takeout.vocabulary.clone(),
            ..options.clone()
        });
        let levels = name.split('/').map(str::to_owned).collect();
        let mut folder = Folder::new(tree, source.path.to_path_buf(), levels, layout, label.bytes);
        folder.special_use = SpecialUse::DEFAULTS
            .into_iter()
            .find(|special| special.mailbox() == name);
        folder
    });
    Ok(folders.collect())
}
