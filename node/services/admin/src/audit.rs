//! Writes each change that an administrator asks for into the journal, with the name in the certificate.
//!
//! Invariant: only a call that certainly changed nothing is left out. A caller who hangs up is noted all the same.

use cluster_config::admin::{Call, FailureKind};
use node_base::events::{EventKind, Journal};
use serde_json::Value;

/// A change under way. It is noted when this is dropped.
pub(super) struct Audit {
    journal: Journal,
    administrator: String,
    call: String,
    /// `None` after a success.
    failure: Option<FailureKind>,
}

impl Audit {
    /// `None` for a call that only asks.
    pub(super) fn begin<C: Call>(journal: &Journal, administrator: &str, call: &C) -> Option<Self> {
        C::IS_CHANGE.then(|| Self {
            journal: journal.clone(),
            administrator: administrator.to_owned(),
            call: described(call),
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
        let text = format!("administrator {} made changes", self.administrator);
        self.journal.note_in_series(EventKind::AdminChange, text, line);
    }
}

/// The name of a call and its fields. Values are written as JSON, so that none can pass for another line.
fn described<C: Call>(call: &C) -> String {
    let mut words = vec![C::PATH.trim_start_matches("/v1/").replace('/', " ")];
    if let Ok(Value::Object(fields)) = serde_json::to_value(call) {
        let shown = fields
            .iter()
            .filter(|(name, _)| !name.contains("password") && !name.contains("secret"));
        words.extend(shown.map(|(name, value)| format!("{name}={value}")));
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use cluster_config::admin::{GetNode, Password, SetPassword};
    use mail_model::NodeId;
    use node_base::limits::EVENTS_SERIES_WITHIN;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn changes_are_noted_by_name_without_passwords_even_if_the_caller_hangs_up() {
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
        tokio::time::sleep(2 * EVENTS_SERIES_WITHIN).await;
        let line = r#"account password address="bob@a.org\n""#.to_owned();
        let event = |name, lines| (format!("administrator {name} made changes"), lines);
        let expected = [
            event("ann", vec![line.clone(); 20]),
            event("ann", vec![line.clone()]),
            event("eve", vec![format!("outcome unknown: {line}")]),
        ];
        let noted = journal.untold().into_iter().map(|event| (event.text, event.evidence));
        assert_eq!(noted.collect::<Vec<_>>(), expected);
    }
}
