//! Turns text/enriched (RFC 1896) and its predecessor text/richtext (RFC 1341 7.1.3) into plain text, as a stream.
//!
//! Invariant: at most one command is buffered.

use crate::limits::ENRICHED_COMMAND_BYTES_MAX;

/// The commands that begin and end on a line of their own.
const BLOCKS: &str = "center excerpt flushboth flushleft flushright nofill paragraph paraindent";

/// A streaming decoder of enriched text.
#[derive(Debug, Default)]
pub(crate) struct EnrichedText {
    /// In text/richtext, only a command ends a line.
    is_richtext: bool,
    /// What has followed an open `<`.
    command: Option<String>,
    /// The numbers of open commands whose content is hidden, is quoted, and keeps its line ends.
    hidden: usize,
    excerpts: usize,
    unfilled: usize,
    is_after_line_end: bool,
    is_space_pending: bool,
    /// Whether the current line of the output has text.
    has_text: bool,
}

impl EnrichedText {
    pub(crate) fn new(is_richtext: bool) -> Self {
        Self {
            is_richtext,
            ..Self::default()
        }
    }

    /// Decodes `source` and appends the completed text to `out`.
    pub(crate) fn push(&mut self, source: &str, out: &mut String) {
        for letter in source.chars().filter(|letter| *letter != '\r') {
            let is_in_name = letter.is_ascii_alphanumeric() || matches!(letter, '-' | '/');
            match self.command.take() {
                None => self.read_text(letter, out),
                Some(command) if letter == '<' && command.is_empty() => self.write('<', out),
                Some(command) if letter == '>' && !command.is_empty() => self.run(&command.to_ascii_lowercase(), out),
                Some(mut command) if is_in_name && command.len() < ENRICHED_COMMAND_BYTES_MAX => {
                    command.push(letter);
                    self.command = Some(command);
                }
                Some(command) => {
                    self.write_unclosed(&command, out);
                    self.read_text(letter, out);
                }
            }
        }
    }

    /// Flushes the remaining text.
    pub(crate) fn finish(&mut self, out: &mut String) {
        if let Some(command) = self.command.take() {
            self.write_unclosed(&command, out);
        }
    }

    /// One line end is a space. Each further one ends a line.
    fn read_text(&mut self, letter: char, out: &mut String) {
        let is_after_line_end = std::mem::replace(&mut self.is_after_line_end, letter == '\n');
        match letter {
            '<' => self.command = Some(String::new()),
            '\n' if self.unfilled > 0 || (is_after_line_end && !self.is_richtext) => self.end_line(out),
            '\n' => self.is_space_pending |= self.has_text && self.hidden == 0,
            _ => self.write(letter, out),
        }
    }

    fn run(&mut self, command: &str, out: &mut String) {
        let name = command.trim_start_matches('/');
        let change = if name == command { 1 } else { -1 };
        if self.has_text && BLOCKS.split(' ').any(|block| block == name) {
            self.end_line(out);
        }
        match name {
            "param" | "comment" => self.hidden = self.hidden.saturating_add_signed(change),
            "excerpt" => self.excerpts = self.excerpts.saturating_add_signed(change),
            "nofill" => self.unfilled = self.unfilled.saturating_add_signed(change),
            "lt" => self.write('<', out),
            "nl" | "np" => self.end_line(out),
            _ => {}
        }
    }

    /// Senders do not always double the `<` of an address.
    fn write_unclosed(&mut self, command: &str, out: &mut String) {
        self.write('<', out);
        command.chars().for_each(|letter| self.write(letter, out));
    }

    fn write(&mut self, letter: char, out: &mut String) {
        if self.hidden > 0 {
            return;
        }
        // One mark for any depth keeps the size of the output linear.
        if !self.has_text && self.excerpts > 0 {
            out.push_str("> ");
        }
        if std::mem::take(&mut self.is_space_pending) {
            out.push(' ');
        }
        out.push(letter);
        self.has_text = true;
    }

    fn end_line(&mut self, out: &mut String) {
        if self.hidden == 0 {
            out.push('\n');
            (self.has_text, self.is_space_pending) = (false, false);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_and_line_ends_become_plain_text_in_chunks_of_any_size() {
        for (is_richtext, source, expected) in [
            (false, "a\r\nb\r\n\r\nc\n\n\nd\n", "a b\nc\n\nd"),
            (
                false,
                "<Bold><color><param>red\n\n</param>a</color></BOLD> <<b>",
                "a <b>",
            ),
            (false, "a<nofill>b\nc</nofill>d\ne", "a\nb\nc\nd e"),
            (false, "a<excerpt>b\n\nc</excerpt></excerpt>d", "a\n> b\n> c\nd"),
            (false, "<a@b.test> 1 < 2 <> <end", "<a@b.test> 1 < 2 <> <end"),
            (true, "a\n\nb<nl>\nc<lt><comment>d</comment>", "a b\nc<"),
        ] {
            for chunk_size in [1, 3, 1_000] {
                let (mut reader, mut text) = (EnrichedText::new(is_richtext), String::new());
                for chunk in source.as_bytes().chunks(chunk_size) {
                    reader.push(str::from_utf8(chunk).unwrap(), &mut text);
                }
                reader.finish(&mut text);
                assert_eq!(text, expected, "{source:?}");
            }
        }
    }
}
