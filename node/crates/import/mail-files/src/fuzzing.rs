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

#[cfg(test)]
mod tests {
    use rand::rngs::StdRng;
    use rand::{RngExt, SeedableRng};

    const SEEDS: [&str; 8] = [
        "# a\nowner lrwa\n\"-group=a \\\"b\" lr :admin, x\n",
        "* anyone lr\n\"shared/?nn/*b\" -user=bob w:read\n",
        "From a Mon Jan  5 10:00:00 2015 +0100\nX-IMAPbase: 7 0000000009\nX-UID: 3\nContent-Length: 8\n\n>From x\n\n\
         From b Tue Jan  6 10:00 PST 2015\nX-Keywords: a\n b\nX-UID: 4294967295\nStatus: RO\n\ntext\n",
        "From \r\nX-Mozilla-Status: 1001\r\nDate: 5 Jan 2015 10:00 +0100\r\n\r\na\r\nFrom - \r\nX-Mozilla-Status: 0008\r\n\r\n",
        "From 1@xxx Mon Jan 05 10:00:00 +0000 2015\nX-Gmail-Labels: =?UTF-8?Q?=C3=A4,\"b,c\"?= =?UTF-8?B?w6Q=?=,Sent\n\na\n",
        "*mbx*\r\n0000000700000009\r\nwork\r\n                                  5-Jan-2015 10:00:00 +0100,3;000000010001-00000002\r\n\
         abc 6-Jan-2015 10:00:00 +0100,2;000000000000-00000000\r\n\r\n",
        "V7\r\nL9\r\nKa b\r\n\x0c:2:20150105100000+0100:3:1:0:1f:0:\r\n\x0c:2:3:1:1:\r\n\x0c:msg:2:20150105100000+0100:3:\r\nabc",
        "3 V7 N9\n2 Pabc :1.x,S=3\n\n0 work\n1.x:0 1\n1.x 3 2:7\n",
    ];

    /// Dovecot's LZ4, gzip and zstd, as Dovecot wrote them.
    const COMPRESSED_SEEDS: [&[u8]; 3] = [
        b"Dovecot-LZ4\x0d\x2a\x9b\xc5\0\x01\0\0\0\0\0\x14\xf0\x03Subject: hi\n\ntext\n",
        b"\x1f\x8b\x08\0\0\0\0\0\0\x03\x0b\x2e\x4d\xca\x4a\x4d\x2e\xb1\x52\xc8\xc8\xe4\xe2\x2a\x49\xad\x28\xe1\x02\0\x90\xb8\xd0\xd7\x12\0\0\0",
        b"\x28\xb5\x2f\xfd\0\x58\x90\0\0Subject: hi\n\ntext\n\x01\0\0",
    ];

    #[test]
    fn mutated_files_are_read_without_a_panic() {
        let mut random = StdRng::seed_from_u64(45);
        let seeds = SEEDS.map(str::as_bytes).into_iter().chain(COMPRESSED_SEEDS);
        for seed in seeds.cycle().take(4_500) {
            let mut input = seed.to_vec();
            for _ in 0..random.random_range(0..4) {
                let start = random.random_range(0..=input.len());
                let end = input.len().min(start + random.random_range(0..4));
                let other = SEEDS[random.random_range(0..SEEDS.len())].as_bytes();
                let other = &other[random.random_range(0..other.len())..];
                let insert = match random.random_range(0..3) {
                    0 => vec![random.random()],
                    1 => other[..other.len().min(random.random_range(0..60))].to_vec(),
                    _ => Vec::new(),
                };
                input.splice(start..end, insert);
            }
            super::read_as_every_format(&input);
        }
    }
}
