//! Runs all parsers on arbitrary bytes in memory. The fuzz target and a mutation test share it.

use std::io::Read;
use std::path::{Path, PathBuf};

use mail_model::AclScope;

use crate::limits::IN_MEMORY_BYTES_MAX;
use crate::maildir::lists::Lists;
use crate::mbox::{Mbox, MboxOptions, Vocabulary};
use crate::mbx::Mbx;
use crate::mix::{self, Mix};
use crate::problem::Problems;
use crate::reader::{FolderReader, Records};
use crate::source::Source;
use crate::unsupported::Unsupported;
use crate::{acl, eml, message_file, names};

/// Reads `input` as each format.
///
/// # Panics
/// Panics if UIDs do not ascend, or if the size of a message differs from what can be read of it.
pub fn read_as_every_format(input: &[u8]) {
    let source = Source::from_bytes(input);
    read_as_mbox(&source, input.len().is_multiple_of(2));
    // The header of MBX is mostly padding, which a fuzzer should not have to find.
    let (header, records) = input.split_at(input.len().min(64));
    let padded = [header, &[0; 2048][header.len()..], records].concat();
    check(Mbx::open(Source::from_bytes(&padded), &mut Problems::new()).expect("memory is readable"));
    read_as_mix(input);
    read_as_maildir_lists(&source);
    read_as_message_file(&source);
    Unsupported::of_file(Path::new("1."), input);
    drop(eml::record(source));
    names::decode_levels(input, b'.');
    read_as_acl(&String::from_utf8_lossy(input));
}

fn read_as_acl(text: &str) {
    drop(acl::parse(text, AclScope::Folder));
    if let Ok(global) = acl::GlobalAcl::parse(text) {
        for name in [names::INBOX, "a*b"] {
            drop(global.entries("shared/ann/", &[name.to_owned()]));
        }
    }
}

fn read_as_mbox(source: &Source, is_mboxrd: bool) {
    let open = |selection, vocabulary| {
        let options = MboxOptions {
            is_mboxrd,
            is_dovecot_tree: false,
            selection,
            vocabulary,
        };
        Mbox::open(source.clone(), options).expect("memory is readable")
    };
    check(open(None, Vocabulary::default()));
    if let Ok(Some(takeout)) = open(None, Vocabulary::default()).takeout() {
        for label in takeout.folders.into_values() {
            check(open(Some(label.offsets.into()), takeout.vocabulary.clone()));
        }
    }
}

/// A small limit keeps the rounds short.
fn read_as_message_file(source: &Source) {
    if let Ok(text) = message_file::decode(source.clone(), IN_MEMORY_BYTES_MAX) {
        assert!(text.size <= IN_MEMORY_BYTES_MAX.max(source.size));
    }
}

/// Form feeds separate the meta file, the index, the status file and the data.
fn read_as_mix(input: &[u8]) {
    let files: Vec<_> = input.splitn(4, |byte| *byte == 0x0c).map(Source::from_bytes).collect();
    let open = move |name: &str| {
        let position = [mix::META, mix::INDEX, mix::STATUS]
            .iter()
            .position(|known| *known == name);
        Ok(files[position.unwrap_or(3).min(files.len() - 1)].clone())
    };
    check(Mix::open(Path::new(""), Box::new(open), &mut Problems::new()).expect("memory is readable"));
}

fn read_as_maildir_lists(source: &Source) {
    let parsers = [
        Lists::read_dovecot_uids,
        Lists::read_dovecot_keywords,
        Lists::read_courier_keywords,
        Lists::read_courier_uidls,
    ];
    for parse in parsers {
        drop(parse(&mut Lists::default(), source.clone()));
    }
}

fn check(records: impl Records + 'static) {
    let mut reader = FolderReader::new(Box::new(records), PathBuf::new(), true, Problems::new());
    let mut previous = None;
    while let Some(item) = reader.next() {
        let Ok(message) = item else { continue };
        assert!(previous < Some(message.uid) && message.uid < reader.uid_next());
        previous = Some(message.uid);
        let mut bytes = Vec::new();
        let count = message
            .content
            .reader()
            .and_then(|mut content| content.read_to_end(&mut bytes));
        assert_eq!(count.expect("memory is readable") as u64, message.content.size());
    }
}
