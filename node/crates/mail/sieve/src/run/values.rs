//! Parses the values of arguments. The compiler checks constant values with these functions, and a run those with variables.

use mail_message::AutoReply;
use mail_message::limits::OUTPUT_LINE_BYTES_MAX;
use mail_model::{Address, Mailbox, MailboxName, ScriptName, SpecialUse, TypedAddress, is_atom_byte};

use crate::error::quoted;
use crate::limits::REPLY_BYTES_MAX;
use crate::message::parse_addresses;
use crate::octets;

#[derive(Clone, Copy, Debug)]
pub(crate) enum EnvelopePart {
    From,
    To,
    /// The account that gets the message. Dovecot has this part, and no RFC.
    Auth,
}

pub(crate) fn envelope_part(name: &str) -> Result<EnvelopePart, String> {
    if name.eq_ignore_ascii_case("auth") {
        Ok(EnvelopePart::Auth)
    } else {
        legacy_envelope_part(name)
    }
}

pub(crate) fn legacy_envelope_part(name: &str) -> Result<EnvelopePart, String> {
    match name.to_ascii_lowercase().as_str() {
        "from" => Ok(EnvelopePart::From),
        "to" => Ok(EnvelopePart::To),
        _ => Err(format!("the envelope has \"from\" and \"to\", but no {}", quoted(name))),
    }
}

pub(crate) fn mailbox_name(name: &[u8]) -> Result<MailboxName, String> {
    let name = octets::utf8(name, "the name of a folder")?;
    MailboxName::new(name).map_err(|error| format!("{} is not a folder name: {error}", quoted(name)))
}

pub(crate) fn script_name(name: &[u8]) -> Result<ScriptName, String> {
    ScriptName::new(octets::utf8(name, "the name of a script")?).map_err(|error| error.to_string())
}

/// Returns `None` for a valid use that no mailbox can have here.
pub(crate) fn special_use(attribute: &str) -> Result<Option<SpecialUse>, String> {
    match attribute.strip_prefix('\\') {
        Some(name) if !name.is_empty() && name.bytes().all(is_atom_byte) => Ok(SpecialUse::by_attribute(attribute)),
        _ => Err(format!(
            "{} is not a special use such as \"\\\\Junk\"",
            quoted(attribute)
        )),
    }
}

/// Parses one address, with or without a display name (RFC 5228 2.4.2.3).
pub(crate) fn mailbox(text: &str) -> Result<Mailbox, String> {
    let typed = TypedAddress::parse(text).map(|typed| typed.mailbox);
    typed.map_err(|cause| format!("{} is not a mail address: {cause}", quoted(text)))
}

/// Refuses the legal forms that earlier releases misread. Their nodes run scripts too, until an upgrade is finished.
pub(crate) fn check_legacy_address(text: &str) -> Result<(), String> {
    let bracketed = text.trim().strip_suffix('>').and_then(|rest| rest.rsplit_once('<'));
    let address = bracketed.map_or(text, |(_, address)| address).trim();
    if address.is_empty() || TypedAddress::parse_bare(address).is_ok() {
        return Ok(());
    }
    Err(format!(
        "until holdfast upgrade finish, write {} without comments and blanks",
        quoted(text)
    ))
}

/// Parses the display name and the address of `:from`. Mail clients write an empty string for the default.
pub(crate) fn author(text: &str) -> Result<Option<(String, Address)>, String> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    let name = parse_addresses(text.as_bytes()).pop().map(|listed| listed.name);
    Ok(mailbox(text)?
        .address()
        .map(|address| (name.unwrap_or_default(), address)))
}

pub(crate) fn reply_text(text: &[u8]) -> Result<String, String> {
    if text.len() > REPLY_BYTES_MAX {
        Err(format!("the text is longer than {} KiB", REPLY_BYTES_MAX >> 10))
    } else {
        Ok(octets::text(text).into_owned())
    }
}

/// Checks the text of `vacation :mime` (RFC 5230 4.4, 5), and repairs its encoding.
pub(crate) fn mime_entity(entity: &[u8]) -> Result<String, String> {
    let text = reply_text(entity)?;
    let header = || text.lines().take_while(|line| !line.is_empty());
    let is_field = |line: &str| line.starts_with([' ', '\t']) || line.contains(':');
    if !header().all(is_field) || header().count() == text.lines().count() {
        return Err("with :mime, the text needs header fields, an empty line, and a body".to_owned());
    }
    let repaired = AutoReply::repaired_entity(entity);
    check_line_lengths(&repaired).map(|()| repaired)
}

/// The legacy language takes only an entity that needs no repair.
pub(crate) fn legacy_mime_entity(text: &str) -> Result<(), String> {
    mime_entity(text.as_bytes())?;
    if text.lines().take_while(|line| !line.is_empty()).all(str::is_ascii) {
        check_line_lengths(text)
    } else {
        Err("with :mime, the header fields must be in ASCII".to_owned())
    }
}

fn check_line_lengths(entity: &str) -> Result<(), String> {
    if entity.lines().any(|line| line.len() > OUTPUT_LINE_BYTES_MAX) {
        Err(format!(
            "with :mime, no line may be longer than {OUTPUT_LINE_BYTES_MAX} bytes"
        ))
    } else {
        Ok(())
    }
}
