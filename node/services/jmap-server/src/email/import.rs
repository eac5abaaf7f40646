//! `Email/import` (RFC 8621 4.8). The message is stored byte for byte, like one from APPEND (DESIGN M10).

use std::collections::BTreeMap;

use jmap_wire::limits::JMAP_SET_OBJECTS_MAX;
use jmap_wire::{Arguments, MethodError, Object, SetError, UtcDate, into_object};
use mailstore::record::DataKind;
use serde_json::Value;

use super::both;
use super::create::{Placement, write};
use crate::call::Call;
use crate::error::{Refused, Result, for_object};
use crate::limits::JMAP_IMPORT_HEADER_BYTES;
use crate::set_call::SetCall;

pub(crate) async fn import(call: &mut Call<'_>, mut arguments: Arguments) -> Result {
    let if_in_state: Option<String> = arguments.optional("ifInState")?;
    let emails: BTreeMap<String, Object> = arguments.required("emails")?;
    arguments.finish()?;
    MethodError::check_count(emails.len(), JMAP_SET_OBJECTS_MAX)?;
    let mut run = SetCall::begin(call, DataKind::Email, if_in_state.as_deref()).await?;
    for (creation_id, properties) in emails {
        let created = for_object(import_one(call, &mut run, Arguments::new(properties)).await)?;
        call.record_creation(&mut run.response, creation_id, created);
    }
    let mut response = into_object(run.finish());
    response.retain(|name, _| ["oldState", "newState", "created", "notCreated"].contains(&name.as_str()));
    Ok(response.into())
}

async fn import_one(call: &mut Call<'_>, run: &mut SetCall, mut properties: Arguments) -> Result<Value, Refused> {
    let blob_id = properties.required_property::<String>("blobId");
    let known = both(blob_id, Placement::take(call, &mut properties));
    let ((blob_id, mut placement), ()) = both(known, properties.finish_properties())?;
    let blob = call
        .blob(&blob_id)
        .await?
        .ok_or_else(|| SetError::invalid(["blobId"], "there is no such blob"))?;
    let (mut reader, mut start) = (blob.reader(&call.account).await?, Vec::new());
    while start.len() < JMAP_IMPORT_HEADER_BYTES
        && let Some(bytes) = reader.next().await?
    {
        start.extend_from_slice(&bytes);
    }
    if !begins_with_header(&start) {
        return Err(SetError::new("invalidEmail", "the blob does not begin with a header field").into());
    }
    placement.received = placement
        .received
        .or_else(|| jmap_email::received_time(&start).map(UtcDate));
    let mut writer = write(call.account.body_writer().with_utf8(has_utf8_header(&start)), &start).await?;
    while let Some(bytes) = reader.next().await? {
        writer = write(writer, &bytes).await?;
    }
    placement.store(call, run, writer).await
}

/// Whether the bytes begin like a message: with a header field, or with the `From` line of an mbox file.
pub(super) fn begins_with_header(bytes: &[u8]) -> bool {
    let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(bytes);
    let name = bytes
        .iter()
        .take_while(|byte| byte.is_ascii_graphic() && **byte != b':')
        .count();
    let mut rest = bytes[name..].iter().skip_while(|byte| matches!(byte, b' ' | b'\t'));
    name > 0 && rest.next() == Some(&b':') || bytes.starts_with(b"From ")
}

/// Whether the header is UTF-8 beyond ASCII (RFC 6532). Older IMAP and POP3 clients then get a downgraded form.
pub(crate) fn has_utf8_header(message: &[u8]) -> bool {
    let header = message
        .split(|byte| *byte == b'\n')
        .take_while(|line| !line.is_empty() && *line != b"\r");
    let mut other_lines = header.filter(|line| !line.is_ascii()).peekable();
    other_lines.peek().is_some() && other_lines.all(|line| std::str::from_utf8(line).is_ok())
}
