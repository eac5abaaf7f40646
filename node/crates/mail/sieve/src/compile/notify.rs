//! Checks `notify` (RFC 5435 3).

use super::{Arguments, Compiler};
use crate::ast::{CommandKind, NotifyCommand};
use crate::error::{Error, quoted};
use crate::mailto::Recipients;
use crate::run::values;

impl Compiler {
    pub(super) fn notify(&mut self, arguments: &mut Arguments) -> Result<CommandKind, Error> {
        let (mut from, mut message, mut importance) = (None, None, 2);
        while let Some(tag) = arguments.tag() {
            match tag.as_str() {
                "from" => {
                    arguments.once(":from")?;
                    from = Some(self.checked_string(arguments, "an address", values::author)?);
                }
                "importance" => {
                    arguments.once(":importance")?;
                    importance = match arguments.string("the importance")?.as_str() {
                        "1" => 1,
                        "2" => 2,
                        "3" => 3,
                        _ => return Err(arguments.error("the importance is \"1\" (high), \"2\" or \"3\" (low)")),
                    };
                }
                // The method mailto has none (RFC 5436 2.5).
                "options" => {
                    arguments.once(":options")?;
                    self.checked_strings(arguments, "options", check_option)?;
                }
                "message" => {
                    arguments.once(":message")?;
                    message = Some(self.string(arguments, "a subject")?);
                }
                _ => return Err(arguments.unknown_tag(&tag)),
            }
        }
        let uri = self.string(arguments, "a mailto URI")?;
        let recipients = Recipients::written_in(&uri).map_err(|cause| arguments.error(cause))?;
        Ok(CommandKind::Notify(Box::new(NotifyCommand {
            uri,
            recipients,
            from,
            importance,
            message,
        })))
    }
}

/// Mail clients write an empty string for no option.
fn check_option(option: &str) -> Result<(), String> {
    if option.is_empty() || option.contains('=') {
        return Ok(());
    }
    Err(format!("{} is not an option of the form name=value", quoted(option)))
}
