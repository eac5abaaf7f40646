//! Writes one folder of a Maildir++, with Dovecot's lists of UIDs and keywords.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{self, BufWriter, Read, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use mail_model::{FlagSet, InternalDate, Keyword, Uid, UidValidity};

use super::lines::{BARE_LF_NOTE, Lines};
use super::{Attributes, count_note, create_directory, create_file};
use crate::flags;
use crate::limits::FILE_CHUNK_BYTES;
use crate::maildir::{KEYWORD_LIST, UID_LIST};

const KEYWORD_LETTERS: &str = "abcdefghijklmnopqrstuvwxyz";

pub(super) fn create_directories(path: &Path) -> io::Result<()> {
    let mut names = ["cur", "new", "tmp"].into_iter();
    names.try_for_each(|name| create_directory(&path.join(name)))
}

pub(super) struct MaildirWriter {
    path: PathBuf,
    uid_validity: UidValidity,
    uid_list: BufWriter<File>,
    /// In the order of their letters.
    keywords: Vec<Keyword>,
    dropped_keywords: BTreeSet<String>,
    bare_lf_count: u64,
    wrong_date_count: u64,
}

impl MaildirWriter {
    pub(super) fn create(
        path: PathBuf,
        uid_validity: UidValidity,
        uid_next: Uid,
        keywords: &[Keyword],
    ) -> io::Result<Self> {
        let is_subfolder = !path.exists();
        create_directories(&path)?;
        if is_subfolder {
            create_file(&path.join("maildirfolder"))?;
        }
        let mut uid_list = BufWriter::new(create_file(&path.join(UID_LIST))?);
        writeln!(uid_list, "3 V{uid_validity} N{uid_next}")?;
        Ok(Self {
            path,
            uid_validity,
            uid_list,
            keywords: keywords.iter().take(KEYWORD_LETTERS.len()).cloned().collect(),
            dropped_keywords: BTreeSet::new(),
            bare_lf_count: 0,
            wrong_date_count: 0,
        })
    }

    pub(super) fn add(&mut self, message: &Attributes<'_>, content: &mut dyn Read) -> io::Result<()> {
        let (uid, seconds) = (message.uid, message.date.utc_seconds.max(0));
        let unique = format!("{seconds}.V{}U{uid}.holdfast", self.uid_validity);
        let temporary = self.path.join("tmp").join(&unique);
        let size = self.write_file(&temporary, message.date, content)?;
        let base = format!("{unique},S={size}");
        let name = format!("{base}:2,{}", self.letters(message.flags));
        fs::rename(temporary, self.path.join("cur").join(name))?;
        match message.uidl {
            Some(uidl) => writeln!(self.uid_list, "{uid} P{uidl} :{base}"),
            None => writeln!(self.uid_list, "{uid} :{base}"),
        }
    }

    /// Returns the size of the file.
    fn write_file(&mut self, path: &Path, date: InternalDate, content: &mut dyn Read) -> io::Result<u64> {
        let mut output = BufWriter::with_capacity(FILE_CHUNK_BYTES, create_file(path)?);
        let mut lines = Lines::new(content);
        while let Some(piece) = lines.next()? {
            output.write_all(piece.bytes)?;
        }
        let (file, time) = (output.into_inner()?, system_time(date));
        file.set_modified(time.unwrap_or(SystemTime::UNIX_EPOCH))?;
        let metadata = file.metadata()?;
        self.bare_lf_count += u64::from(lines.has_bare_lf);
        self.wrong_date_count += u64::from(metadata.modified().ok() != time);
        Ok(metadata.len())
    }

    fn letters(&mut self, flags: &FlagSet) -> String {
        for keyword in &flags.keywords {
            if self.keywords.contains(keyword) {
                continue;
            } else if self.keywords.len() < KEYWORD_LETTERS.len() {
                self.keywords.push(keyword.clone());
            } else {
                self.dropped_keywords.insert(keyword.to_string());
            }
        }
        let lettered = self.keywords.iter().zip(KEYWORD_LETTERS.chars());
        let present = lettered.filter(|(keyword, _)| flags.keywords.contains(keyword));
        let mut letters = flags::to_letters(flags::MAILDIR, flags.system);
        letters.extend(present.map(|(_, letter)| letter));
        letters
    }

    pub(super) fn finish(mut self) -> io::Result<Vec<String>> {
        self.uid_list.flush()?;
        if !self.keywords.is_empty() {
            let numbered = self.keywords.iter().enumerate();
            let list: String = numbered
                .map(|(index, keyword)| format!("{index} {keyword}\n"))
                .collect();
            create_file(&self.path.join(KEYWORD_LIST))?.write_all(list.as_bytes())?;
        }
        let dropped = Vec::from_iter(self.dropped_keywords).join(" ");
        let notes = [
            (!dropped.is_empty()).then(|| format!("a Maildir folder holds 26 keywords; these are left out: {dropped}")),
            count_note(self.bare_lf_count, BARE_LF_NOTE),
            count_note(
                self.wrong_date_count,
                "messages whose date the file system cannot store",
            ),
        ];
        Ok(notes.into_iter().flatten().collect())
    }
}

fn system_time(date: InternalDate) -> Option<SystemTime> {
    let distance = Duration::from_secs(date.utc_seconds.unsigned_abs());
    match date.utc_seconds {
        0.. => SystemTime::UNIX_EPOCH.checked_add(distance),
        _ => SystemTime::UNIX_EPOCH.checked_sub(distance),
    }
}
