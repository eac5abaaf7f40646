//! The test `body` (RFC 5173). It reads the message part by part, and sets no match variables.

use std::ops::{ControlFlow, Range};

use mail_message::{BodyText, MimeFields, Part, PartKind, Structure};

use super::{Run, Stop};
use crate::ast::BodyScope;
use crate::matching::{BodyMatcher, BodyPattern, MatchType, Search};

/// The steps that it costs to decode one byte of a part.
pub(super) const DECODING_STEPS: usize = 8;

/// One text to compare.
struct Text {
    range: Range<u64>,
    decoder: Option<BodyText>,
}

impl Run<'_> {
    pub(super) fn body(&mut self, scope: &BodyScope, matcher: &BodyMatcher) -> Result<bool, Stop> {
        let compiled;
        let pattern = match matcher {
            BodyMatcher::Constant(pattern) => pattern,
            BodyMatcher::Variable(method, keys) => {
                let keys = self.expand_all_octets(keys)?;
                self.budget
                    .spend(500 * keys.iter().map(|key| key.len()).sum::<usize>())?;
                compiled = BodyPattern::new(*method, &Vec::from_iter(keys.iter().map(AsRef::as_ref)))?;
                self.budget.spend(100 * compiled.bytes())?;
                &compiled
            }
        };
        if !self.has_body()? {
            return Ok(false);
        }
        let texts = self.texts(scope)?;
        if matches!(pattern.method.match_type, MatchType::Count(_)) {
            let count = texts.len().to_string();
            return Ok(pattern
                .method
                .find(count.as_bytes(), &pattern.keys, &mut self.budget)?
                .is_some());
        }
        let mut search = Search::new(pattern, &mut self.budget)?;
        for text in texts {
            self.search(text, &mut search)?;
            if search.is_found {
                break;
            }
        }
        Ok(search.is_found)
    }

    /// Without an empty line after the header, every test is false (RFC 5173 4).
    fn has_body(&mut self) -> Result<bool, Stop> {
        let (content, size) = (self.message.content, self.message.content.size());
        // The first test parses the message, but the cost must not depend on who comes first.
        self.budget.spend(size as usize / 4)?;
        let root = content.structure()?.parts.first();
        if root.is_some_and(|root| root.body_start < size) {
            return Ok(true);
        }
        let end = self.tail(0..size)?;
        Ok(end.ends_with(b"\n\r\n") || end.ends_with(b"\n\n"))
    }

    fn texts(&mut self, scope: &BodyScope) -> Result<Vec<Text>, Stop> {
        let structure = self.message.content.structure()?;
        let types = match scope {
            BodyScope::Content(types) => self.expand_all(types)?,
            BodyScope::Raw | BodyScope::Text => Vec::new(),
        };
        self.budget.spend(structure.parts.len() * (1_000 + 20 * types.len()))?;
        let mut texts = Vec::new();
        for (index, part) in structure.parts.iter().enumerate() {
            let (range, decoder) = match scope {
                BodyScope::Raw if index == 0 => (part.body_start..structure.size, None),
                BodyScope::Text if part.kind == PartKind::Text => {
                    (part.body_start..part.body_end, Some(BodyText::readable(&part.mime)))
                }
                BodyScope::Text if is_xhtml(&part.mime) => {
                    (part.body_start..part.body_end, Some(html_decoder(&part.mime)))
                }
                BodyScope::Content(_) if types.iter().any(|wanted| has_type(part, wanted)) => {
                    texts.extend(self.content_of(structure, index, part)?);
                    continue;
                }
                _ => continue,
            };
            texts.push(Text { range, decoder });
        }
        Ok(texts)
    }

    fn search(&mut self, Text { range, mut decoder }: Text, search: &mut Search<'_>) -> Result<(), Stop> {
        let (budget, mut decoded, mut result) = (&mut self.budget, String::new(), Ok(()));
        self.message.content.read(range, &mut |chunk| {
            result = match &mut decoder {
                None => budget.spend(chunk.len()).and_then(|()| search.push(chunk, budget)),
                Some(decoder) => {
                    decoded.clear();
                    decoder.push(chunk, &mut decoded);
                    let spent = budget.spend(DECODING_STEPS * chunk.len());
                    spent.and_then(|()| search.push(decoded.as_bytes(), budget))
                }
            };
            if result.is_err() || search.is_found {
                ControlFlow::Break(())
            } else {
                ControlFlow::Continue(())
            }
        })?;
        result?;
        decoded.clear();
        decoder.into_iter().for_each(|decoder| decoder.finish(&mut decoded));
        search.push(decoded.as_bytes(), budget)?;
        Ok(search.end_text(budget)?)
    }

    /// A multipart has its prologue and epilogue as content, and an enclosed message its header (RFC 5173 5.2).
    fn content_of(&mut self, structure: &Structure, index: usize, part: &Part) -> Result<Vec<Text>, Stop> {
        let raw = |range| Text { range, decoder: None };
        let children = Vec::from_iter(structure.children(index).map(|child| &structure.parts[child]));
        Ok(match (part.kind, children.first().zip(children.last())) {
            (PartKind::Multipart, Some((first, last))) => {
                let prologue = self.prologue(part.body_start..first.header_start)?;
                let epilogue = self.epilogue(last.body_end..part.body_end)?;
                [prologue].into_iter().chain(epilogue).map(raw).collect()
            }
            (PartKind::Message, Some((root, _))) => {
                let (start, end) = (root.header_start, root.body_start);
                let tail = self.tail(start..end)?;
                let empty_line = [&b"\n\r\n"[..], b"\n\n"].into_iter().find(|it| tail.ends_with(it));
                vec![raw(start..end - empty_line.map_or(0, |it| it.len() as u64 - 1))]
            }
            _ => vec![Text {
                range: part.body_start..part.body_end,
                decoder: Some(BodyText::with_markup(&part.mime)),
            }],
        })
    }

    /// Removes the boundary line from the end of `range`, and the line end before it, which belongs to it (RFC 2046 5.1.1).
    fn prologue(&mut self, range: Range<u64>) -> Result<Range<u64>, Stop> {
        self.budget.spend((range.end - range.start) as usize)?;
        let (mut offset, mut last_line_feed) = (range.start, None);
        let without_line_feed = range.start..range.end.saturating_sub(1).max(range.start);
        self.message.content.read(without_line_feed, &mut |chunk| {
            last_line_feed = memchr::memrchr(b'\n', chunk)
                .map(|at| offset + at as u64)
                .or(last_line_feed);
            offset += chunk.len() as u64;
            ControlFlow::Continue(())
        })?;
        let end = last_line_feed.unwrap_or(range.start);
        Ok(range.start..end - u64::from(self.tail(range.start..end)?.ends_with(b"\r")))
    }

    /// Removes the closing boundary line from the start of `range`. Returns `None` if nothing is left.
    fn epilogue(&mut self, range: Range<u64>) -> Result<Option<Range<u64>>, Stop> {
        let (mut start, mut is_in_boundary) = (range.start, false);
        self.message.content.read(range.clone(), &mut |chunk| {
            chunk.iter().try_for_each(|byte| {
                start += 1;
                is_in_boundary |= *byte == b'-';
                if is_in_boundary && *byte == b'\n' {
                    ControlFlow::Break(())
                } else {
                    ControlFlow::Continue(())
                }
            })
        })?;
        self.budget.spend(2 * (start - range.start) as usize)?;
        Ok((start < range.end).then_some(start..range.end))
    }

    /// The last three bytes of `range`. A line feed stands for what precedes the range, which begins a line.
    fn tail(&self, range: Range<u64>) -> Result<Vec<u8>, Stop> {
        let mut tail = vec![b'\n'];
        let start = range.end.saturating_sub(3).max(range.start);
        self.message.content.read(start..range.end, &mut |chunk| {
            tail.extend_from_slice(chunk);
            ControlFlow::Continue(())
        })?;
        Ok(tail)
    }
}

/// An empty string stands for all types, and a type without a slash for all its subtypes.
fn has_type(part: &Part, wanted: &str) -> bool {
    let is_same = |actual: &[u8], wanted: &str| actual.eq_ignore_ascii_case(wanted.as_bytes());
    match wanted.split_once('/') {
        Some((media_type, subtype)) => {
            is_same(&part.mime.media_type, media_type) && is_same(&part.mime.subtype, subtype)
        }
        None => wanted.is_empty() || is_same(&part.mime.media_type, wanted),
    }
}

pub(super) fn is_xhtml(mime: &MimeFields) -> bool {
    mime.media_type.eq_ignore_ascii_case(b"application") && mime.subtype.eq_ignore_ascii_case(b"xhtml+xml")
}

/// Reads a part as HTML.
pub(super) fn html_decoder(mime: &MimeFields) -> BodyText {
    BodyText::readable(&MimeFields {
        subtype: b"html"[..].into(),
        ..mime.clone()
    })
}
