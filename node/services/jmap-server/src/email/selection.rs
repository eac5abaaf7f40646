//! What a call of `Email/get` or `Email/parse` asks for, with the extensions of Holdfast.

use jmap_email::{Projection, ProjectionArgs};
use jmap_wire::{Arguments, MethodError, UnsignedInt};

use super::snooze::SNOOZED;
use crate::call::Call;
use crate::capability::{EXTENSIONS, SNOOZE};
use crate::error::Result;

/// The property that says what the node has recorded about the author.
pub(super) const SENDER_CHECK: &str = "holdfast.invalid:senderCheck";
/// The property that comes with it if it is true. Clients do not name it, because a node of an older release would refuse that.
pub(super) const ONE_CLICK_SIGNED: &str = "holdfast.invalid:isOneClickSigned";

pub(super) struct Selection {
    /// With `sanitizeHtml`, it marks the body values that the sanitiser has to replace.
    pub(super) projection: Projection,
    pub(super) has_sender_check: bool,
    pub(super) has_snoozed: bool,
}

impl Selection {
    /// Takes the remaining arguments of the call.
    pub(super) fn take(
        call: &Call<'_>,
        mut properties: Option<Vec<String>>,
        mut arguments: Arguments,
        for_parse: bool,
    ) -> Result<Self> {
        let (mut sanitizes_html, mut has_sender_check) = (false, false);
        if call.using.contains(EXTENSIONS) {
            sanitizes_html = arguments.or_default("sanitizeHtml")?;
            if let Some(names) = &mut properties {
                has_sender_check = names.iter().any(|name| name == SENDER_CHECK);
                names.retain(|name| name != SENDER_CHECK);
            }
        }
        let mut has_snoozed = false;
        if let Some(names) = properties
            .as_mut()
            .filter(|_| !for_parse && call.using.contains(SNOOZE))
        {
            has_snoozed = names.iter().any(|name| name == SNOOZED);
            names.retain(|name| name != SNOOZED);
        }
        let projection = ProjectionArgs {
            properties,
            body_properties: arguments.optional("bodyProperties")?,
            fetch_text_body_values: arguments.or_default("fetchTextBodyValues")?,
            fetch_html_body_values: arguments.or_default("fetchHTMLBodyValues")?,
            fetch_all_body_values: arguments.or_default("fetchAllBodyValues")?,
            max_body_value_bytes: arguments.or_default::<UnsignedInt>("maxBodyValueBytes")?.0,
        };
        arguments.finish()?;
        let projection = Projection::new(&projection, for_parse).map_err(MethodError::invalid)?;
        Ok(Self {
            projection: projection.for_display(sanitizes_html),
            has_sender_check,
            has_snoozed,
        })
    }
}
