//! Sanitises the HTML of a message for display in a browser.
//!
//! Invariants
//! - The output runs no script and causes no request, even in a page without a sandbox or a content security policy.
//! - The URL of an image is `cid:…`, `data:image/…` of a raster format, or `remote:https://…`. No browser knows the last scheme.
//!   A client removes that prefix when its user asks for remote images.
//! - Time and memory are linear in the input. Input that would need more is refused: see [`limits`].
//!
//! This crate has no I/O and no clock. It knows nothing of MIME.

mod attribute_count;
mod body;
mod css;
pub mod limits;
mod markup;
mod survey;
mod tree_cost;
mod urls;

/// The HTML exceeds one of the [`limits`], or cannot be sanitised without losing text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the HTML is too large or too complex")]
pub struct TooComplex;

/// Turns a document or a fragment into safe content for a `<body>`. All its style sheets become one `<style>` at the start.
///
/// # Errors
/// When `html` exceeds a limit.
pub fn sanitize(html: &str) -> Result<String, TooComplex> {
    Ok(Surveyed::new(html)?.sanitize())
}

/// HTML within the limits, for a caller that has to reserve memory. The first pass builds no tree, and takes little.
pub struct Surveyed<S> {
    html: S,
    survey: survey::Survey,
}

impl<S: AsRef<str>> Surveyed<S> {
    /// Checks the limits.
    ///
    /// # Errors
    /// When `html` exceeds one.
    pub fn new(html: S) -> Result<Self, TooComplex> {
        let survey = survey::survey(html.as_ref())?;
        Ok(Self { html, survey })
    }

    /// An estimate of the memory that [`Self::sanitize`] takes.
    #[must_use]
    pub fn memory_bytes(&self) -> usize {
        self.survey.memory_bytes
    }

    /// See [`sanitize`].
    #[must_use]
    pub fn sanitize(&self) -> String {
        let Self { html, survey } = self;
        let mut sheet = body::rules(&survey.body_attributes);
        sheet.extend(survey.sheets.iter().map(|it| css::sheet(&it.text, &it.media)));
        let content = body::wrap(&survey.body_attributes, markup::clean(html.as_ref()));
        if sheet.is_empty() {
            content
        } else {
            format!("<style>{sheet}</style>{content}")
        }
    }
}
