//! The forms of the language picker.

use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response, Result};
use localization::Language;
use mailstore::front::ErrorClass;
use tokio::time::timeout;

use super::form::Fields;
use super::notice::Notice;
use super::owner::Owner;
use super::sign_in::is_local_path;
use crate::ErrorPage;
use crate::language::cookie_for;
use crate::limits::ACCOUNT_CHANGE_TIMEOUT;
use crate::translation::Text;
use crate::visitor::Visitor;

impl Fields {
    /// The language that was picked, or `None` for that of the browser.
    fn choice(&self) -> Result<Option<Language>, Text> {
        let choice = Language::from_tag(&self.language);
        if choice.is_none() && !self.language.is_empty() {
            return Err(Text::new("common-error-unreadable-form"));
        }
        Ok(choice)
    }

    fn redirect_back(&self) -> Redirect {
        let back = Some(self.back.as_str()).filter(|path| is_local_path(path));
        Redirect::to(back.unwrap_or("/account"))
    }
}

/// Keeps the choice of a visitor who is not signed in. Extracting the visitor refuses a form from another site.
pub(super) async fn pick(_: Visitor, fields: Fields) -> Result<Response> {
    let refuse = |text| ErrorPage::translated(StatusCode::UNPROCESSABLE_ENTITY, text);
    let choice = fields.choice().map_err(refuse)?;
    Ok(([cookie_for(choice)], fields.redirect_back()).into_response())
}

/// The answer after [`Owner::set_language`]. The browser keeps the choice, too, for pages that read no account.
pub(super) fn show_in_new_language(fields: &Fields) -> Response {
    let cookie = fields.choice().ok().map(|choice| [cookie_for(choice)]);
    (cookie, fields.redirect_back()).into_response()
}

impl Owner {
    /// Stores the choice with the account, if the cluster's level allows that.
    pub(super) async fn set_language(&self, fields: &Fields) -> Result<(), Notice> {
        let (tag, account) = (
            fields.choice().map_err(Notice::refused)?.map(Language::tag),
            self.mail_account(),
        );
        if !account.supports_metadata() {
            return Ok(());
        }
        match timeout(ACCOUNT_CHANGE_TIMEOUT, Box::pin(account.set_language(tag))).await {
            Ok(Ok(())) => Ok(()),
            Ok(Err(error)) if error.class() != ErrorClass::Uncertain => Err(Notice::busy()),
            Ok(Err(_)) | Err(_) => Err(Notice::uncertain()),
        }
    }
}
