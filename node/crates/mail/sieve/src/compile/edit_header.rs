//! Checks `addheader` and `deleteheader` (RFC 5293).

use super::{Arguments, Compiler};
use crate::ast::{CommandKind, DeleteHeader, Values};
use crate::error::Error;
use crate::extension::Extension;
use crate::field_names;
use crate::matching::MatchType;
use crate::template::Template;

impl Compiler {
    pub(super) fn add_header(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let mut is_last = false;
        while let Some(tag) = arguments.tag() {
            match tag.as_str() {
                "last" => is_last = arguments.once(":last").map(|()| true)?,
                _ => return Err(arguments.unknown_tag(&tag)),
            }
        }
        Ok(CommandKind::AddHeader {
            name: self.edited_field(arguments)?,
            value: self.string(arguments, "a value")?,
            is_last,
        })
    }

    pub(super) fn delete_header(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let tags = self.tags(arguments)?;
        if matches!(tags.method.match_type, MatchType::Count(_)) {
            return Err(arguments.unknown_tag("count"));
        }
        let name = self.edited_field(arguments)?;
        let matcher = match arguments.len() {
            0 => None,
            _ => Some(self.matcher(tags.method, &Values::Strings(Vec::new()), arguments)?),
        };
        Ok(CommandKind::DeleteHeader(Box::new(DeleteHeader {
            name,
            index: tags.index,
            counts_from_last: tags.counts_from_last,
            matcher,
        })))
    }

    fn edited_field(&mut self, arguments: &mut Arguments) -> Result<Template, Error> {
        // An edited message is rewritten, with its body.
        self.needs.body |= self.language.has(Extension::EditHeader);
        self.checked_string(arguments, "the name of a header field", field_names::check)
    }
}
