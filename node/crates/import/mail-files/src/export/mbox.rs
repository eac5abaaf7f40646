//! Writes one folder as an mbox file in Dovecot's dialect.
//!
//! A first message that servers do not show holds the folder's numbers. `Content-Length` delimits each body, so `From ` lines in it
//! stay unquoted. Numbers that are known only later are written with ten digits, and overwritten in place.

use std::fs::File;
use std::io::{self, BufWriter, Read, Seek, Write};
use std::os::unix::fs::FileExt;
use std::path::Path;

use mail_model::{InternalDate, Keyword, Uid, UidValidity};

use super::lines::{BARE_LF_NOTE, Lines};
use super::{Attributes, count_note, create_file};
use crate::limits::FILE_CHUNK_BYTES;
use crate::mbox::{Dialect, Field, is_mbox};
use crate::text::{header_field, is_continuation};
use crate::{date, flags};

pub(super) struct MboxWriter {
    output: BufWriter<File>,
    last_uid: u32,
    last_uid_offset: u64,
    changed_header_count: u64,
    unquoted_count: u64,
    bare_lf_count: u64,
}

impl MboxWriter {
    pub(super) fn create(path: &Path, validity: UidValidity, uid_next: Uid, keywords: &[Keyword]) -> io::Result<Self> {
        let mut output = BufWriter::with_capacity(FILE_CHUNK_BYTES, create_file(path)?);
        write_separator(&mut output, InternalDate::default())?;
        writeln!(output, "From: Mail System Internal Data <MAILER-DAEMON@localhost>")?;
        writeln!(output, "Subject: DON'T DELETE THIS MESSAGE -- FOLDER INTERNAL DATA")?;
        write!(output, "X-Holdfast-Export: 1\nX-IMAP: {validity} ")?;
        let last_uid_offset = reserve_number(&mut output)?;
        writeln!(output, "{}\nStatus: RO\n", keyword_list(keywords))?;
        writeln!(
            output,
            "This message holds the UIDs and keywords of the folder. Mail servers do not show it.\n"
        )?;
        Ok(Self {
            output,
            last_uid: uid_next.get() - 1,
            last_uid_offset,
            changed_header_count: 0,
            unquoted_count: 0,
            bare_lf_count: 0,
        })
    }

    pub(super) fn add(&mut self, message: &Attributes<'_>, content: &mut dyn Read) -> io::Result<()> {
        self.last_uid = self.last_uid.max(message.uid.get());
        let length_offset = self.write_own_fields(message)?;
        let mut lines = Lines::new(content);
        self.copy_header(&mut lines)?;
        let length = self.copy_body(&mut lines)?;
        self.bare_lf_count += u64::from(lines.has_bare_lf);
        self.output.write_all(b"\n")?;
        self.fill_in_number(length_offset, length)
    }

    /// Returns the offset of the value of `Content-Length`.
    fn write_own_fields(&mut self, message: &Attributes<'_>) -> io::Result<u64> {
        let (output, system) = (&mut self.output, message.flags.system);
        write_separator(output, message.date)?;
        writeln!(output, "X-UID: {}", message.uid)?;
        if let Some(uidl) = message.uidl {
            writeln!(output, "X-UIDL: {uidl}")?;
        }
        writeln!(output, "Status: {}O", flags::to_letters(flags::STATUS, system))?;
        writeln!(output, "X-Status: {}", flags::to_letters(flags::X_STATUS, system))?;
        writeln!(output, "X-Keywords:{}", keyword_list(&message.flags.keywords))?;
        write!(output, "Content-Length: ")?;
        let offset = reserve_number(output)?;
        writeln!(output)?;
        Ok(offset)
    }

    /// Copies the header with its empty line. Leaves out what a reader would take for the format's own fields.
    fn copy_header(&mut self, lines: &mut Lines<'_>) -> io::Result<()> {
        // A continuation at the very start would extend `Content-Length`.
        let (mut is_left_out, mut is_changed) = (true, false);
        while let Some(piece) = lines.next()? {
            if piece.starts_line && !is_continuation(piece.bytes) {
                let field = header_field(piece.bytes).and_then(|(name, _)| Field::by_name(name));
                is_left_out = field.is_some_and(|field| Dialect::Export.hides(field));
                if piece.bytes.starts_with(b"From ") && is_mbox(piece.bytes) {
                    self.output.write_all(b">")?;
                    is_changed = true;
                }
            }
            is_changed |= is_left_out;
            if !is_left_out {
                self.output.write_all(piece.bytes)?;
            }
            if piece.starts_line && piece.bytes == b"\n" {
                break;
            }
        }
        self.changed_header_count += u64::from(is_changed);
        Ok(())
    }

    /// Returns the number of bytes written.
    fn copy_body(&mut self, lines: &mut Lines<'_>) -> io::Result<u64> {
        let (mut length, mut has_from_line) = (0, false);
        while let Some(piece) = lines.next()? {
            has_from_line |= piece.starts_line && piece.bytes.starts_with(b"From ");
            length += piece.bytes.len() as u64;
            self.output.write_all(piece.bytes)?;
        }
        self.unquoted_count += u64::from(has_from_line);
        Ok(length)
    }

    fn fill_in_number(&mut self, offset: u64, number: u64) -> io::Result<()> {
        let number = u32::try_from(number).map_err(|_| io::Error::from(io::ErrorKind::FileTooLarge))?;
        self.output.flush()?;
        self.output
            .get_ref()
            .write_all_at(format!("{number:010}").as_bytes(), offset)
    }

    pub(super) fn finish(mut self) -> io::Result<Vec<String>> {
        self.fill_in_number(self.last_uid_offset, self.last_uid.into())?;
        let changed =
            "messages whose header had lines that mbox uses itself, such as Status, which are left out or quoted";
        let unquoted =
            "messages with a line that starts with \"From \", which a reader that ignores Content-Length may split";
        let notes = [
            count_note(self.changed_header_count, changed),
            count_note(self.unquoted_count, unquoted),
            count_note(self.bare_lf_count, BARE_LF_NOTE),
        ];
        Ok(notes.into_iter().flatten().collect())
    }
}

fn write_separator(output: &mut impl Write, date: InternalDate) -> io::Result<()> {
    writeln!(output, "From MAILER-DAEMON {}", date::for_separator(date))
}

/// Writes ten zeros, and returns their offset.
fn reserve_number(output: &mut BufWriter<File>) -> io::Result<u64> {
    let offset = output.get_mut().stream_position()? + output.buffer().len() as u64;
    write!(output, "{:010}", 0)?;
    Ok(offset)
}

/// Each keyword with a space before it.
fn keyword_list(keywords: &[Keyword]) -> String {
    keywords.iter().map(|keyword| format!(" {keyword}")).collect()
}
