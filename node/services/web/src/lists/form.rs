//! The fields of a form or a query. A name may occur several times, and a check box is absent unless it is checked.

use axum::Form;
use axum::extract::{FromRequest, Query, Request};
use axum::http::Uri;

use super::failure::{Notice, Result};
use crate::translation::Text;

#[derive(Default)]
pub(super) struct Fields(Vec<(String, String)>);

impl Fields {
    pub(super) async fn of_body(request: Request) -> Result<Self> {
        match Form::<Vec<(String, String)>>::from_request(request, &()).await {
            Ok(Form(fields)) => Ok(Self(fields)),
            Err(error) => Err(Notice::new(error.status(), Text::new("lists-form-too-large")).into()),
        }
    }

    pub(super) fn of_query(uri: &Uri) -> Self {
        Query::<Vec<(String, String)>>::try_from_uri(uri).map_or_else(|_| Self::default(), |query| Self(query.0))
    }

    pub(super) fn find(&self, name: &str) -> Option<&str> {
        self.0
            .iter()
            .find(|(key, _)| key == name)
            .map(|(_, value)| value.trim())
    }

    /// Empty if the field is absent.
    pub(super) fn get(&self, name: &str) -> &str {
        self.find(name).unwrap_or_default()
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.find(name).is_some()
    }

    pub(super) fn all(&self, name: &str) -> Vec<String> {
        let fields = self.0.iter().filter(|(key, _)| key == name);
        fields.map(|(_, value)| value.clone()).collect()
    }
}

/// Percent-encodes a value for a query, in which `+` would stand for a space.
pub fn query_value(text: &str) -> String {
    mailing_list::path_segment(text).replace('+', "%2B")
}
