//! Writes an MDN (RFC 8098 3).
//!
//! Invariant: no value of the client or of the original message can add a field to the report.

use std::collections::{BTreeMap, HashMap};

use jiff::Timestamp;
use mail_model::Mailbox;
use serde_json::{Map, Value, json};

use super::{MdnDisposition, MdnRequest, fits_report, is_standard_field};
use crate::limits::MDN_PART_BYTES_MAX;
use crate::{Draft, InvalidProperties};

/// An MDN to send.
#[derive(Clone, Debug)]
pub struct MdnDraft {
    /// The address for which it is issued. That is its author, and its final recipient.
    pub from: Mailbox,
    /// The name of the author. May be empty.
    pub name: String,
    /// `subject`.
    pub subject: String,
    /// `textBody`.
    pub text: String,
    /// `reportingUA`.
    pub reporting_ua: Option<String>,
    /// `disposition`.
    pub disposition: MdnDisposition,
    /// `extensionFields`.
    pub extension_fields: BTreeMap<String, String>,
}

impl MdnDraft {
    /// `finalRecipient`. An address that is not ASCII has the type of RFC 6533 3.
    #[must_use]
    pub fn final_recipient(&self) -> String {
        let address = self.from.to_string();
        format!("{}; {address}", if address.is_ascii() { "rfc822" } else { "utf-8" })
    }

    /// Writes the answer to `request`, with `original` as its third part. `message_id` is its own id.
    ///
    /// # Errors
    /// Names a property that cannot be written.
    pub fn write(
        &self,
        request: &MdnRequest,
        original: Option<Vec<u8>>,
        now: Timestamp,
        message_id: &str,
    ) -> Result<Vec<u8>, InvalidProperties> {
        let report = self.report(request)?;
        let subtype = if report.is_ascii() {
            "disposition-notification"
        } else {
            "global-disposition-notification"
        };
        let mut parts = vec![
            json!({"partId": "text"}),
            json!({"blobId": "report", "type": format!("message/{subtype}")}),
        ];
        let mut blobs = HashMap::from([("report".to_owned(), report.into_bytes())]);
        if let Some(original) = original {
            parts.push(json!({"blobId": "original", "type": "message/rfc822"}));
            blobs.insert("original".to_owned(), original);
        }
        let recipients = request.recipients.iter().map(|to| json!({"email": to.to_string()}));
        let thread = Vec::from_iter(&request.message_id);
        let media_type = format!(" multipart/report; report-type={subtype}");
        let automatic = self.disposition.is_sent_automatically().then_some(" auto-replied");
        let properties = [
            ("from", json!([{"name": self.name, "email": self.from.to_string()}])),
            ("to", Value::from_iter(recipients)),
            ("subject", json!(self.subject)),
            ("inReplyTo", json!(thread)),
            ("references", json!(thread)),
            ("header:Auto-Submitted", json!(automatic)),
            ("bodyValues", json!({"text": {"value": self.text}})),
            (
                "bodyStructure",
                json!({"header:Content-Type": media_type, "subParts": parts}),
            ),
        ];
        let email = Map::from_iter(properties.map(|(name, value)| (name.to_owned(), value)));
        Ok(Draft::parse(&email)?.write(&blobs, now, message_id))
    }

    /// The content of the second part.
    fn report(&self, request: &MdnRequest) -> Result<String, InvalidProperties> {
        let mut report = String::new();
        if let Some(value) = &self.reporting_ua {
            if !fits_report("Reporting-UA", value) {
                return Err(invalid("reportingUA", "it has to be one line of ASCII"));
            }
            report += &format!("Reporting-UA: {value}\r\n");
        }
        if let Some(value) = &request.original_recipient {
            report += &format!("Original-Recipient: {value}\r\n");
        }
        report += &format!("Final-Recipient: {}\r\n", self.final_recipient());
        if let Some(id) = &request.message_id {
            report += &format!("Original-Message-ID: <{id}>\r\n");
        }
        let MdnDisposition {
            action_mode,
            sending_mode,
            kind,
        } = self.disposition;
        let sending_mode = sending_mode.replace("mdn", "MDN");
        report += &format!("Disposition: {action_mode}/{sending_mode}; {kind}\r\n");
        for (name, value) in &self.extension_fields {
            let is_name = !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_graphic() && byte != b':');
            if !is_name || is_standard_field(name) || !fits_report(name, value) {
                let reason = "each has to be one line of ASCII, with a name that RFC 8098 does not use";
                return Err(invalid("extensionFields", reason));
            }
            report += &format!("{name}: {value}\r\n");
            if report.len() > MDN_PART_BYTES_MAX {
                return Err(invalid("extensionFields", "there are too many"));
            }
        }
        Ok(report)
    }
}

fn invalid(property: &str, reason: &str) -> InvalidProperties {
    InvalidProperties {
        properties: vec![property.to_owned()],
        description: format!("{property}: {reason}"),
    }
}
