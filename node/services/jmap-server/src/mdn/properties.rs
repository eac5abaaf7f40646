//! The MDN object that a client sends, and the values that the server gives to the properties that it lacks (RFC 9007 2).

use std::collections::BTreeMap;

use jmap_email::{MdnDisposition, MdnDraft, MdnRequest};
use jmap_wire::{Arguments, Object, SetError, into_object};
use localization::Language;
use mail_model::{EmailId, Mailbox};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::call::Call;
use crate::identity::Identity;

const SET_BY_SERVER: [&str; 4] = ["mdnGateway", "originalRecipient", "originalMessageId", "error"];

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct DispositionObject {
    action_mode: String,
    sending_mode: String,
    #[serde(rename = "type")]
    kind: String,
}

/// What a client has set.
pub(super) struct Properties {
    pub(super) email: EmailId,
    pub(super) includes_original: bool,
    /// `finalRecipient`, or else the address of the identity.
    pub(super) from: Mailbox,
    pub(super) disposition: MdnDisposition,
    subject: Option<String>,
    text: Option<String>,
    reporting_ua: Option<String>,
    extension_fields: BTreeMap<String, String>,
}

impl Properties {
    pub(super) fn parse(call: &Call<'_>, identity: &Identity, sent: Object) -> Result<Self, SetError> {
        let mut sent = Arguments::new(sent);
        for name in SET_BY_SERVER {
            if sent.property::<Value>(name)?.is_some() {
                return Err(SetError::invalid([name], "the server sets this"));
            }
        }
        let email = call.resolve(sent.required_property("forEmailId")?);
        let given: DispositionObject = sent.required_property("disposition")?;
        let disposition = MdnDisposition::new(&given.action_mode, &given.sending_mode, &given.kind)
            .ok_or_else(|| SetError::invalid(["disposition"], "it has a value that RFC 9007 does not define"))?;
        let final_recipient: Option<String> = sent.property("finalRecipient")?;
        let properties = Self {
            email: EmailId::parse(&email).ok_or_else(SetError::not_found)?,
            includes_original: sent.property("includeOriginalMessage")?.unwrap_or(false),
            from: author(final_recipient.as_deref(), identity)?,
            disposition,
            subject: sent.property("subject")?,
            text: sent.property("textBody")?,
            reporting_ua: sent.property("reportingUA")?,
            extension_fields: sent.property("extensionFields")?.unwrap_or_default(),
        };
        sent.finish_properties()?;
        Ok(properties)
    }

    /// Completes the MDN with texts in `language`. Also returns its object, without the properties that a client has to set.
    pub(super) fn complete(self, request: &MdnRequest, name: &str, language: Language) -> (MdnDraft, Object) {
        let original_subject = format!("{:.200}", request.subject);
        let default_subject = || language.format("mail-receipt-subject", &[("subject", original_subject.into())]);
        let text_id = match self.disposition.kind() {
            "displayed" => "mail-receipt-displayed",
            "deleted" => "mail-receipt-deleted",
            "dispatched" => "mail-receipt-dispatched",
            _ => "mail-receipt-processed",
        };
        let address = self.from.to_string();
        let default_text = || language.format(text_id, &[("address", address.into())]);
        let draft = MdnDraft {
            from: self.from,
            name: name.to_owned(),
            subject: self.subject.unwrap_or_else(default_subject),
            text: self.text.unwrap_or_else(default_text),
            reporting_ua: self.reporting_ua,
            disposition: self.disposition,
            extension_fields: self.extension_fields,
        };
        let object = json!({
            "subject": draft.subject,
            "textBody": draft.text,
            "includeOriginalMessage": self.includes_original,
            "reportingUA": draft.reporting_ua,
            "mdnGateway": null,
            "originalRecipient": request.original_recipient,
            "finalRecipient": draft.final_recipient(),
            "originalMessageId": request.message_id.as_ref().map(|id| format!("<{id}>")),
            "error": null,
            "extensionFields": (!draft.extension_fields.is_empty()).then_some(&draft.extension_fields),
        });
        (draft, into_object(object))
    }
}

/// The address in `finalRecipient`, which may begin with its type, or else that of the identity.
fn author(final_recipient: Option<&str>, identity: &Identity) -> Result<Mailbox, SetError> {
    let is_type = |text: &str| ["rfc822", "utf-8"].contains(&text.trim().to_ascii_lowercase().as_str());
    let address = match final_recipient {
        Some(text) => match text.split_once(';') {
            Some((kind, address)) if is_type(kind) => address,
            _ => text,
        },
        None if identity.settings.email.starts_with("*@") => {
            let reason = "an identity for a whole domain needs it";
            return Err(SetError::invalid(["finalRecipient"], reason));
        }
        None => identity.settings.email.as_str(),
    };
    Mailbox::parse(address.trim()).ok_or_else(|| SetError::invalid(["finalRecipient"], "it is not an address"))
}
