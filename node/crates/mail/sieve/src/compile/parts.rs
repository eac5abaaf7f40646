//! Checks the loop over MIME parts, the commands that belong into it, and the tags for the headers of parts (RFC 5703).

use super::{Arguments, Compiler};
use crate::ast::{CommandKind, ExtractText, FieldValue, PartScope, Test};
use crate::error::{Error, quoted};
use crate::extension::Extension;
use crate::syntax::Node;

/// The tags of `mime` in one test.
#[derive(Default)]
pub(super) struct MimeTags {
    has_mime: bool,
    has_any_child: bool,
    pub(super) value: Option<FieldValue>,
}

impl Compiler {
    pub(super) fn for_every_part(&mut self, node: Node) -> Result<CommandKind, Error> {
        let mut arguments = Arguments::new(node.name, node.position, node.arguments);
        self.require(Extension::ForEveryPart, &arguments)?;
        let name = loop_name(&mut arguments)?;
        arguments.end()?;
        let block = node.block.filter(|_| node.tests.is_empty());
        let block = block.ok_or_else(|| node.position.error("foreverypart needs a block in { }"))?;
        self.needs.body = true;
        self.loops.push(name);
        let commands = self.block(block.into_iter());
        self.loops.pop();
        commands.map(CommandKind::ForEveryPart)
    }

    pub(super) fn break_loop(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let name = loop_name(arguments)?;
        let mut loops = self.loops.iter().rev();
        match (loops.position(|other| name.is_none() || *other == name), name) {
            (Some(outer_loops), _) => Ok(CommandKind::Break(outer_loops)),
            (None, None) => Err(arguments.error("break must stand in a foreverypart loop")),
            (None, Some(name)) => Err(arguments.error(format!("no loop around this has the name {}", quoted(&name)))),
        }
    }

    pub(super) fn extract_text(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        if self.loops.is_empty() {
            return Err(arguments.error("extracttext must stand in a foreverypart loop"));
        }
        let (mut modifiers, mut characters_max) = (Vec::new(), usize::MAX);
        while let Some(tag) = arguments.tag() {
            if tag == "first" {
                arguments.once(":first")?;
                characters_max = usize::try_from(arguments.number("the number of characters")?).unwrap_or(usize::MAX);
            } else {
                modifiers.push(self.modifier(&tag, arguments)?);
            }
        }
        modifiers.sort_by_key(|modifier| *modifier as u8);
        let variable = self.named_variable(&arguments.string("the name of a variable")?, arguments)?;
        self.assign(&variable, arguments)?;
        Ok(CommandKind::ExtractText(ExtractText {
            variable,
            modifiers,
            characters_max,
        }))
    }

    pub(super) fn exists(&mut self, arguments: &mut Arguments) -> Result<Test, Error> {
        let mut tags = MimeTags::default();
        while let Some(tag) = arguments.tag() {
            self.mime_tag(&tag, &mut tags, arguments)?;
        }
        let scope = self.part_scope(&tags, arguments)?;
        let names = self.strings(arguments, "the names of header fields")?;
        Ok(match scope {
            Some(scope) => Test::ExistsInParts(scope, names),
            None => Test::Exists(names),
        })
    }

    /// Fails for any other tag.
    pub(super) fn mime_tag(&self, tag: &str, tags: &mut MimeTags, arguments: &mut Arguments) -> Result<(), Error> {
        match (arguments.name.as_str(), tag) {
            ("header" | "address" | "exists", "mime") => {
                self.extension_tag(Extension::Mime, ":mime", arguments)?;
                tags.has_mime = true;
            }
            ("header" | "address" | "exists", "anychild") => {
                self.extension_tag(Extension::Mime, ":anychild", arguments)?;
                tags.has_any_child = true;
            }
            ("header", "type" | "subtype" | "contenttype" | "param") => {
                self.extension_tag(
                    Extension::Mime,
                    "of :type, :subtype, :contenttype and :param",
                    arguments,
                )?;
                tags.value = Some(match tag {
                    "type" => FieldValue::Type,
                    "subtype" => FieldValue::Subtype,
                    "contenttype" => FieldValue::ContentType,
                    _ => FieldValue::Parameters(self.strings(arguments, "the names of parameters")?),
                });
            }
            _ => return Err(arguments.unknown_tag(tag)),
        }
        Ok(())
    }

    /// Returns `None` for a test without `:mime`.
    pub(super) fn part_scope(&mut self, tags: &MimeTags, arguments: &Arguments) -> Result<Option<PartScope>, Error> {
        self.needs.body |= tags.has_any_child;
        match (tags.has_mime, tags.has_any_child) {
            (true, true) => Ok(Some(PartScope::AnyChild)),
            (true, false) => Ok(Some(PartScope::Current)),
            (false, false) if tags.value.is_none() => Ok(None),
            (false, _) => Err(arguments.error(":anychild, :type, :subtype, :contenttype and :param need :mime")),
        }
    }
}

fn loop_name(arguments: &mut Arguments) -> Result<Option<String>, Error> {
    match arguments.tag().as_deref() {
        None => Ok(None),
        Some("name") => arguments.string("the name of a loop").map(Some),
        Some(tag) => Err(arguments.unknown_tag(tag)),
    }
}
