//! The argument `sanitizeHtml`: replaces HTML body values by safe HTML, or by plain text if the sanitiser refuses.

use std::panic::catch_unwind;
use std::sync::Arc;

use jmap_wire::{JsonBudget, MethodError, Object};
use serde_json::Value;
use tokio::sync::Semaphore;

use crate::error::Result;
use crate::limits::JMAP_SANITIZER_THREADS;

/// Runs the sanitiser outside the async threads. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Sanitizer(Arc<Semaphore>);

impl Default for Sanitizer {
    fn default() -> Self {
        Self(Arc::new(Semaphore::new(JMAP_SANITIZER_THREADS)))
    }
}

impl Sanitizer {
    /// Sanitises the body values that `isHtml` marks. Their sources count against `budget`, since the cost does not depend on
    /// the size of the result.
    pub(super) async fn sanitize_values(&self, email: &mut Object, budget: &mut JsonBudget<'_>) -> Result<()> {
        let Some(Value::Object(values)) = email.get_mut("bodyValues") else {
            return Ok(());
        };
        for value in values.values_mut().filter(|value| value["isHtml"] == true) {
            if let Value::String(html) = value["value"].take() {
                budget.charge_bytes(html.len())?;
                let (text, is_html) = self.run(html).await?;
                (value["value"], value["isHtml"]) = (text.into(), is_html.into());
            }
        }
        Ok(())
    }

    async fn run(&self, html: String) -> Result<(String, bool), MethodError> {
        let failed = || MethodError::new("serverFail", "failed to sanitise the HTML");
        let permit = self.0.clone().acquire_owned().await.map_err(|_| failed())?;
        // The task holds the permit, because it goes on when its request is cancelled.
        let task = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            safe_value(&html)
        });
        task.await.map_err(|_| failed())
    }
}

/// The value, and whether it is HTML.
fn safe_value(html: &str) -> (String, bool) {
    let (result, value) = match catch_unwind(|| mail_html::sanitize(html)) {
        Ok(Ok(safe)) => ("ok", (safe, true)),
        Ok(Err(_)) => ("refused", (jmap_email::readable_text(html), false)),
        Err(_) => ("failed", (jmap_email::readable_text(html), false)),
    };
    metrics::counter!("holdfast_jmap_sanitized_html_total", "result" => result).increment(1);
    value
}
