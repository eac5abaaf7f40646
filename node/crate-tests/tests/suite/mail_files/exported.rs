//! Exports folders of messages that a test describes.

use std::path::Path;

use mail_files::{ExportFormat, Exporter};
use mail_model::{FlagSet, InternalDate, MailboxName, Uid, UidValidity};

pub(crate) const FORMATS: [ExportFormat; 2] = [ExportFormat::Maildir, ExportFormat::Mbox];

pub(crate) const UID_VALIDITY: u32 = 1_234;

pub(crate) const UID_NEXT: u32 = 50;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Mail {
    pub(crate) uid: u32,
    pub(crate) flags: FlagSet,
    pub(crate) date: InternalDate,
    pub(crate) uidl: Option<String>,
    pub(crate) text: String,
}

impl Mail {
    pub(crate) fn new(uid: u32, text: &str) -> Self {
        Self {
            uid,
            flags: FlagSet::default(),
            date: InternalDate::default(),
            uidl: None,
            text: text.to_owned(),
        }
    }
}

/// Exports and subscribes the folders, and returns all notes.
pub(crate) fn export(path: &Path, format: ExportFormat, folders: &[(String, Vec<Mail>)]) -> Vec<String> {
    let (mut exporter, mut notes) = (Exporter::create(path, format).unwrap(), Vec::new());
    let names: Vec<_> = folders
        .iter()
        .map(|(name, _)| MailboxName::new(name).unwrap())
        .collect();
    for (name, (_, mails)) in names.iter().zip(folders) {
        let mut all = FlagSet::default();
        let keywords = mails.iter().flat_map(|mail| mail.flags.keywords.clone());
        keywords.for_each(|keyword| all.add_keyword(keyword));
        let (validity, next) = (UidValidity::new(UID_VALIDITY).unwrap(), Uid::new(UID_NEXT).unwrap());
        let mut writer = exporter.folder(name, validity, next, &all.keywords).unwrap();
        for mail in mails {
            let (uid, text) = (Uid::new(mail.uid).unwrap(), &mut mail.text.as_bytes());
            writer
                .add(uid, &mail.flags, mail.date, mail.uidl.as_deref(), text)
                .unwrap();
        }
        notes.extend(writer.finish().unwrap());
    }
    notes.extend(exporter.finish(&names).unwrap());
    notes
}
