//! What surrounds every page of a list, and the two pages that have little else.

use askama::Template;
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse, Response};
use list_server::{List, Role};
use localization::Language;

use super::failure::Notice;
use super::state::{Identity, ListsState};
use crate::language::Picker;
use crate::render;
use crate::translation::{Text, Translator};

pub(super) struct Frame {
    pub(super) t: Translator,
    pub(super) site: String,
    pub(super) list: String,
    /// The path of the list's first page.
    pub(super) base: String,
    pub(super) title: String,
    pub(super) status: StatusCode,
    /// The lines of the notice at the top.
    pub(super) notice: Vec<Text>,
    pub(super) tabs: Vec<Tab>,
    /// The visitor's first proven address.
    pub(super) signed_in_as: Option<String>,
    /// Empty unless the visitor is signed in.
    pub(super) token: String,
    pub(super) sign_out_path: String,
    pub(super) has_feed: bool,
    pub(super) picker: Picker,
}

pub(super) struct Tab {
    pub(super) path: &'static str,
    pub(super) title_id: &'static str,
    pub(super) is_current: bool,
}

impl Frame {
    pub(super) fn new(
        state: &ListsState,
        list: &List,
        (identity, role): (&Identity, Role),
        language: Language,
        title: String,
    ) -> Self {
        // To a stranger, the archive of members offers the sign-in.
        let has_archive = list.may_read_archive(role.max(Role::Member));
        let tabs = [
            ("", "lists-about", true),
            ("/archive", "lists-archive", has_archive),
            ("/moderate", "lists-moderation", role >= Role::Moderator),
            ("/members", "lists-members", role == Role::Owner),
            ("/settings", "lists-settings", role == Role::Owner),
        ];
        let tabs = tabs.into_iter().filter(|(.., is_shown)| *is_shown);
        Self {
            t: Translator::new(language),
            site: state.branding.name.clone(),
            list: list.address().to_string(),
            base: list.links.path(""),
            title,
            status: StatusCode::OK,
            notice: Vec::new(),
            tabs: tabs
                .map(|(path, title_id, _)| Tab {
                    path,
                    title_id,
                    is_current: false,
                })
                .collect(),
            signed_in_as: identity.person.addresses.first().map(ToString::to_string),
            token: identity.form_token.clone().unwrap_or_default(),
            sign_out_path: if identity.has_list_cookie {
                list.links.path("/sign-out")
            } else {
                "/account".to_owned()
            },
            has_feed: list.may_read_archive(role),
            picker: identity.picker(language, &list.links.path("")),
        }
    }

    /// Makes the picker lead back to this path, and not to the list's first page.
    pub(super) fn at(mut self, path: &str) -> Self {
        self.picker = self.picker.returning_to(path);
        self
    }

    /// Marks the tab with this path.
    pub(super) fn in_tab(mut self, path: &str) -> Self {
        for tab in &mut self.tabs {
            tab.is_current = tab.path == path;
        }
        self
    }

    pub(super) fn with(mut self, notice: Option<Notice>) -> Self {
        if let Some(notice) = notice {
            self.status = notice.status;
            self.notice = notice.texts(self.t.language);
        }
        self
    }

    /// Renders the page that has this frame, with the status of its notice.
    pub(super) fn respond(&self, page: &impl Template) -> Response {
        (self.status, Html(render(page))).into_response()
    }

    /// A page that has only a notice. Its URL may have been used up, so its picker leads to the list's first page.
    pub(super) fn tell(self, notice: Notice) -> Response {
        let base = self.base.clone();
        let frame = self.at(&base).with(Some(notice));
        frame.respond(&QuestionPage {
            t: frame.t,
            frame: &frame,
            question: None,
        })
    }

    /// A page with a button that posts to the page's own URL.
    pub(super) fn ask(&self, text: Text, button_id: &'static str) -> Response {
        self.respond(&QuestionPage {
            t: self.t,
            frame: self,
            question: Some(Question { text, button_id }),
        })
    }

    pub(super) fn offer_sign_in(&self, account_url: &str) -> Response {
        self.respond(&SignInPage {
            t: self.t,
            frame: self,
            account_url,
        })
    }
}

#[derive(Template)]
#[template(path = "lists/question.html")]
struct QuestionPage<'a> {
    t: Translator,
    frame: &'a Frame,
    question: Option<Question>,
}

struct Question {
    text: Text,
    button_id: &'static str,
}

#[derive(Template)]
#[template(path = "lists/sign_in.html")]
struct SignInPage<'a> {
    t: Translator,
    frame: &'a Frame,
    account_url: &'a str,
}
