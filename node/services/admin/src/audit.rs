//! Audit log: records each change that an administrator requests in the journal, with the name from the certificate.
//!
//! Invariant: a call is omitted from the log only if it certainly changed nothing. A call is recorded even if the caller
//! disconnects.

use admin_api::{Call, FailureKind};
use node_base::events::{EventKind, Journal};
use serde_json::Value;

use crate::limits::AUDIT_ADDRESSES_MAX;

/// A change in progress. It is recorded on drop.
pub(super) struct Audit {
    journal: Journal,
    administrator: String,
    call: String,
    /// `None` after a success.
    failure: Option<FailureKind>,
}

impl Audit {
    /// Returns `None` for a read-only call.
    pub(super) fn begin<C: Call>(journal: &Journal, administrator: &str, call: &C) -> Option<Self> {
        C::IS_CHANGE.then(|| Self {
            journal: journal.clone(),
            administrator: administrator.to_owned(),
            call: describe_call(call),
            failure: Some(FailureKind::Uncertain),
        })
    }

    pub(super) fn end(mut self, failure: Option<FailureKind>) {
        self.failure = failure;
    }
}

impl Drop for Audit {
    fn drop(&mut self) {
        let line = match self.failure {
            None => self.call.clone(),
            Some(FailureKind::Uncertain) => format!("outcome unknown: {}", self.call),
            Some(FailureKind::Refused | FailureKind::Unavailable) => return,
        };
        record_change(&self.journal, &self.administrator, line);
    }
}

pub(super) fn record_change(journal: &Journal, administrator: &str, line: String) {
    let text = format!("administrator {administrator} made changes");
    journal.record_in_series(EventKind::AdminChange, text, line);
}

/// Formats the name and fields of a call. Values are JSON-encoded, so that they cannot forge another line.
fn describe_call<C: Call>(call: &C) -> String {
    let mut parts = vec![C::PATH.trim_start_matches("/v1/").replace('/', " ")];
    if let Ok(Value::Object(fields)) = serde_json::to_value(call).map(without_secrets) {
        parts.extend(fields.iter().map(|(name, value)| format!("{name}={value}")));
    }
    parts.join(" ")
}

/// Removes the fields that hold passwords, secrets, scripts and cards, at any depth. Shortens long lists.
fn without_secrets(value: Value) -> Value {
    match value {
        Value::Array(rows) if rows.len() > 1 && rows[0].get("address").is_some() => {
            let [first, last] = [0, rows.len() - 1].map(|index| rows[index]["address"].as_str().unwrap_or_default());
            format!("{}, from {first} to {last}", rows.len()).into()
        }
        Value::Array(items) => items.into_iter().map(without_secrets).collect(),
        Value::Object(fields) => fields
            .into_iter()
            .filter(|(name, _)| !name.contains("password") && !name.contains("secret") && name != "script_base64")
            .map(|(name, value)| match value {
                Value::Array(rows) if matches!(&*name, "import_keys" | "old_urls" | "card_changes") => {
                    (name, Value::from(rows.len()))
                }
                Value::Array(items) if name == "addresses" && items.len() > AUDIT_ADDRESSES_MAX => {
                    (name, Value::from(items.len()))
                }
                value => (name, without_secrets(value)),
            })
            .collect(),
        scalar => scalar,
    }
}

#[cfg(test)]
mod tests {
    use admin_api::{GetNode, ImportAccounts, ImportRow, Password, SetPassword};
    use mail_model::NodeId;
    use node_base::limits::EVENTS_SERIES_WINDOW;

    use super::*;

    #[test]
    fn nested_passwords_are_omitted() {
        let rows = vec![ImportRow {
            address: "bob@a.org".to_owned(),
            password: Some(Password("sesame".to_owned())),
            ..ImportRow::default()
        }];
        let line = describe_call(&ImportAccounts { rows });
        assert!(line.contains("bob@a.org") && !line.contains("sesame"), "{line}");
    }

    #[test]
    fn long_lists_of_addresses_are_counted() {
        let members = |count| serde_json::json!({"addresses": vec!["bob@a.org"; count]});
        assert_eq!(without_secrets(members(2)), members(2));
        let counted = without_secrets(members(AUDIT_ADDRESSES_MAX + 1));
        assert_eq!(counted["addresses"], AUDIT_ADDRESSES_MAX + 1);
    }

    #[tokio::test(start_paused = true)]
    async fn changes_are_audited_without_passwords_even_after_disconnect() {
        let dir = tempfile::tempdir().unwrap();
        let journal = Journal::open(dir.path(), NodeId([1; 16]));
        let call = SetPassword {
            address: "bob@a.org\n".to_owned(),
            password: Password("sesame".to_owned()),
        };
        let begin = |name| Audit::begin(&journal, name, &call).unwrap();
        assert!(Audit::begin(&journal, "ann", &GetNode {}).is_none());
        begin("ann").end(Some(FailureKind::Refused));
        (0..21).for_each(|_| begin("ann").end(None));
        drop(begin("eve"));
        tokio::time::sleep(2 * EVENTS_SERIES_WINDOW).await;
        let line = r#"account password address="bob@a.org\n""#.to_owned();
        let event = |name, lines| (format!("administrator {name} made changes"), lines);
        let expected = [
            event("ann", vec![line.clone(); 20]),
            event("ann", vec![line.clone()]),
            event("eve", vec![format!("outcome unknown: {line}")]),
        ];
        let recorded = journal.pending().into_iter().map(|event| (event.text, event.evidence));
        assert_eq!(recorded.collect::<Vec<_>>(), expected);
    }
}
