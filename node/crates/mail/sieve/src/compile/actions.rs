//! Checks the commands that have no block.

use super::{Arguments, Compiler, check, simple_command};
use crate::ast::{CommandKind, FileInto, FlagChange, Include, Modifier, VacationCommand};
use crate::date::DAY_SECONDS;
use crate::error::{Error, quoted};
use crate::extension::Extension;
use crate::limits::{VACATION_SECONDS_DEFAULT, VACATION_SECONDS_MAX};
use crate::octets;
use crate::run::values;
use crate::syntax::Node;
use crate::template::Template;

impl Compiler {
    pub(super) fn command(&mut self, node: Node) -> Result<CommandKind, Error> {
        type Compile = fn(&mut Compiler, &mut Arguments) -> Result<CommandKind, Error>;
        let (extension, compile): (_, Compile) = match node.name.as_str() {
            "stop" => (None, |_, _| Ok(CommandKind::Stop)),
            "discard" => (None, |_, _| Ok(CommandKind::Discard)),
            "foreverypart" => return self.for_every_part(node),
            "break" => (Some(Extension::ForEveryPart), Self::break_loop),
            "extracttext" => (Some(Extension::ExtractText), Self::extract_text),
            "keep" => (None, Self::keep),
            "redirect" => (None, Self::redirect),
            "fileinto" => (Some(Extension::FileInto), Self::file_into),
            "reject" => (Some(Extension::Reject), Self::reject),
            "ereject" => (Some(Extension::Ereject), Self::reject),
            "vacation" => (Some(Extension::Vacation), Self::vacation),
            "notify" => (Some(Extension::Notify), Self::notify),
            "addheader" => (Some(Extension::EditHeader), Self::add_header),
            "deleteheader" => (Some(Extension::EditHeader), Self::delete_header),
            "set" => (Some(Extension::Variables), Self::set),
            "setflag" | "addflag" | "removeflag" => (Some(Extension::Flags), Self::change_flags),
            "include" => (Some(Extension::Include), Self::include),
            "return" => (Some(Extension::Include), |_, _| Ok(CommandKind::Return)),
            "error" => (Some(Extension::Ihave), |compiler, arguments| {
                compiler.string(arguments, "a message").map(CommandKind::Fail)
            }),
            name => return Err(node.position.error(format!("unknown command {}", quoted(name)))),
        };
        let mut arguments = simple_command(node)?;
        extension.map_or(Ok(()), |extension| self.require(extension, &arguments))?;
        let kind = compile(self, &mut arguments)?;
        arguments.end().map(|()| kind)
    }

    fn flags_tag(&self, arguments: &mut Arguments) -> Result<Option<Vec<Template>>, Error> {
        self.extension_tag(Extension::Flags, ":flags", arguments)?;
        self.strings(arguments, "the flags").map(Some)
    }

    fn keep(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let mut flags = None;
        while let Some(tag) = arguments.tag() {
            match tag.as_str() {
                "flags" => flags = self.flags_tag(arguments)?,
                _ => return Err(arguments.unknown_tag(&tag)),
            }
        }
        self.note_legacy_meaning(arguments, "keep stores spam in INBOX");
        let is_legacy = self.language.is_legacy();
        Ok(CommandKind::Keep { flags, is_legacy })
    }

    fn file_into(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let (mut special_use, mut flags, mut is_copy, mut creates) = (None, None, false, false);
        while let Some(tag) = arguments.tag() {
            match tag.as_str() {
                "flags" => flags = self.flags_tag(arguments)?,
                "copy" => is_copy = self.extension_tag(Extension::Copy, ":copy", arguments).map(|()| true)?,
                "create" => {
                    creates = self
                        .extension_tag(Extension::Mailbox, ":create", arguments)
                        .map(|()| true)?
                }
                "specialuse" => {
                    self.extension_tag(Extension::SpecialUse, ":specialuse", arguments)?;
                    special_use = Some(self.checked_string(arguments, "a special use", values::special_use)?);
                }
                _ => return Err(arguments.unknown_tag(&tag)),
            }
        }
        let mailbox = self.checked_octets(arguments, "a folder", |name| {
            octets::utf8(name, "the name of a folder").map(drop)
        })?;
        self.tolerate(check(&mailbox, |name| values::mailbox_name(name.as_bytes()), arguments))?;
        Ok(CommandKind::FileInto(FileInto {
            mailbox,
            special_use,
            flags,
            is_copy,
            creates,
        }))
    }

    fn redirect(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let mut is_copy = false;
        while let Some(tag) = arguments.tag() {
            match tag.as_str() {
                "copy" => is_copy = self.extension_tag(Extension::Copy, ":copy", arguments).map(|()| true)?,
                _ => return Err(arguments.unknown_tag(&tag)),
            }
        }
        let address = self.address(arguments, values::mailbox)?;
        Ok(CommandKind::Redirect { address, is_copy })
    }

    fn reject(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        Ok(CommandKind::Reject {
            is_extended: arguments.name == "ereject",
            reason: self.checked_octets(arguments, "a reason", values::reply_text)?,
        })
    }

    fn vacation(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let (mut period_seconds, mut addresses, mut is_mime) = (VACATION_SECONDS_DEFAULT, Vec::new(), false);
        let (mut subject, mut from, mut handle) = (None, None, None);
        while let Some(tag) = arguments.tag() {
            match tag.as_str() {
                "days" => {
                    arguments.once("of :days and :seconds")?;
                    period_seconds = arguments.number("the days")?.max(1).saturating_mul(DAY_SECONDS);
                }
                "seconds" => {
                    self.extension_tag(Extension::VacationSeconds, "of :days and :seconds", arguments)?;
                    period_seconds = arguments.number("the seconds")?;
                }
                "subject" => {
                    arguments.once(":subject")?;
                    subject = Some(self.string(arguments, "a subject")?);
                }
                "from" => {
                    arguments.once(":from")?;
                    from = Some(self.address(arguments, values::author)?);
                }
                "addresses" => {
                    arguments.once(":addresses")?;
                    addresses = self.strings(arguments, "addresses")?;
                }
                "mime" => is_mime = arguments.once(":mime").map(|()| true)?,
                "handle" => {
                    arguments.once(":handle")?;
                    handle = Some(self.string(arguments, "a handle")?);
                }
                _ => return Err(arguments.unknown_tag(&tag)),
            }
        }
        let reason = self.checked_octets(arguments, "a text", values::reply_text)?;
        if is_mime && self.language.is_legacy() {
            check(&reason, values::legacy_mime_entity, arguments)?;
        } else if is_mime {
            self.tolerate(check(&reason, |text| values::mime_entity(text.as_bytes()), arguments))?;
        }
        // Without a handle, a reply is known by its arguments before variables are expanded (RFC 5230 4.2).
        let [subject_text, from_text] = [&subject, &from].map(|text| text.as_ref().map(Template::to_string));
        let texts = [subject_text.unwrap_or_default(), from_text.unwrap_or_default()].join("\0");
        self.needs.own_addresses = true;
        Ok(CommandKind::Vacation(Box::new(VacationCommand {
            handle: handle.unwrap_or_else(|| Template::Constant(format!("{texts}\0{is_mime}\0{reason}").into())),
            period_seconds: period_seconds.min(VACATION_SECONDS_MAX),
            subject,
            from,
            addresses,
            is_mime,
            reason,
        })))
    }

    pub(super) fn modifier(&self, tag: &str, arguments: &mut Arguments) -> Result<Modifier, Error> {
        let (modifier, group) = match tag {
            "lower" => (Modifier::Lower, "of :lower and :upper"),
            "upper" => (Modifier::Upper, "of :lower and :upper"),
            "lowerfirst" => (Modifier::LowerFirst, "of :lowerfirst and :upperfirst"),
            "upperfirst" => (Modifier::UpperFirst, "of :lowerfirst and :upperfirst"),
            "quotewildcard" => (Modifier::QuoteWildcard, "way of quoting"),
            "quoteregex" => {
                self.require(Extension::Regex, arguments)?;
                (Modifier::QuoteRegex, "way of quoting")
            }
            "encodeurl" => {
                self.require(Extension::Notify, arguments)?;
                (Modifier::EncodeUrl, ":encodeurl")
            }
            "length" => (Modifier::Length, ":length"),
            _ => return Err(arguments.unknown_tag(tag)),
        };
        arguments.once(group).map(|()| modifier)
    }

    fn set(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let mut modifiers = Vec::new();
        while let Some(tag) = arguments.tag() {
            modifiers.push(self.modifier(&tag, arguments)?);
        }
        modifiers.sort_by_key(|modifier| *modifier as u8);
        let variable = self.named_variable(&arguments.string("the name of a variable")?, arguments)?;
        self.assign(&variable, arguments)?;
        Ok(CommandKind::Set {
            variable,
            modifiers,
            value: self.string(arguments, "a value")?,
        })
    }

    fn change_flags(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let change = match arguments.name.as_str() {
            "setflag" => FlagChange::Set,
            "addflag" => FlagChange::Add,
            _ => FlagChange::Remove,
        };
        let mut variable = None;
        if arguments.len() > 1 {
            let named = self.named_variable(&arguments.string("the name of a variable")?, arguments)?;
            self.assign(variable.insert(named), arguments)?;
        }
        Ok(CommandKind::ChangeFlags {
            change,
            variable,
            flags: self.strings(arguments, "the flags")?,
        })
    }

    fn include(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let (mut is_global, mut is_once, mut is_optional) = (false, false, false);
        while let Some(tag) = arguments.tag() {
            match tag.as_str() {
                "personal" | "global" => is_global = arguments.once("location").map(|()| tag == "global")?,
                "once" => is_once = arguments.once(":once").map(|()| true)?,
                "optional" => is_optional = arguments.once(":optional").map(|()| true)?,
                _ => return Err(arguments.unknown_tag(&tag)),
            }
        }
        let name = self.checked_octets(arguments, "the name of a script", values::script_name)?;
        let name = name
            .constant()
            .ok_or_else(|| arguments.error("the name of a script takes no variables"))?;
        let script = Include {
            name: name.into_owned(),
            is_global,
        };
        self.includes.push(script.clone());
        Ok(CommandKind::Include {
            script,
            is_once,
            is_optional,
        })
    }
}
