//! Resets a forgotten password by a link to the account's recovery address.
//!
//! Invariants
//! - The answer to a request for a link, and its time, are the same whether or not the account exists or has such an address.
//! - A link names the service's own host, never the one in the request.
//! - Opening a link changes nothing, since mail scanners do that.
//! - An account with a second factor needs a code of it, too.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::Context;
use askama::Template;
use auth::second_factor::{CodeError, generate_recovery_code, recovery_hash};
use auth::{AcceptedPassword, LoggedIn};
use axum::extract::Query;
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse, Response, Result};
use cluster_config::text::trimmed;
use cluster_directory::{Account, AccountRecovery, ChangeAccountRecovery, Read, RecoveryStep, Unavailable};
use delivery::security_notice::SecurityChange;
use delivery::{MailReader, RecoveryMail, RecoveryRecipient};
use localization::Language;
use mail_model::{AccountId, Mailbox, SASL_TEXT_BYTES_MAX, Secret};
use metrics::counter;
use net::budget::Client;
use node_base::clock::now_ms;
use parking_lot::Mutex;
use serde::Deserialize;
use tokio::time::timeout;

use super::form::Fields;
use super::notice::{Notice, Outcome};
use super::owner::Owner;
use super::passwords::weakness_advice;
use super::sign_in::code_notice;
use super::state::AccountPageState;
use crate::branding::Branding;
use crate::language::Picker;
use crate::limits::ACCOUNT_CHANGE_TIMEOUT;
use crate::translation::{Text, Translator};
use crate::visitor::Visitor;
use crate::{WebContext, render};

const METRIC: &str = "holdfast_password_resets_total";

/// The query of a link.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Link {
    account: u64,
    key: String,
}

#[derive(Template)]
#[template(path = "account/password_reset.html")]
struct Page {
    t: Translator,
    picker: Picker,
    branding: Arc<Branding>,
    notice: Option<Notice>,
    form: Form,
}

enum Form {
    None,
    Address,
    Password(PasswordForm),
}

struct PasswordForm {
    link: Link,
    address: String,
    needs_code: bool,
}

impl AccountPageState {
    fn reset_page(&self, form: Form, notice: Option<Notice>) -> Response {
        let status = notice.as_ref().map_or(StatusCode::OK, |notice| notice.status);
        let own_path = match &form {
            Form::Password(PasswordForm { link, .. }) => {
                format!("/account/reset?account={}&key={}", link.account, link.key)
            }
            Form::None | Form::Address => "/account/forgot".to_owned(),
        };
        let page = Page {
            t: Translator::new(self.language),
            picker: Picker::for_visitor(self.language, own_path),
            branding: self.branding.clone(),
            notice,
            form,
        };
        (status, Html(render(&page))).into_response()
    }

    async fn require_reset_policy(&self) -> Result<()> {
        let policy = self.context.directory.policy(Read::Local).await;
        if policy.map_err(|_| self.try_later())?.allows_password_reset {
            return Ok(());
        }
        let notice = Notice::new(StatusCode::OK, "account-reset-off");
        Err(self.reset_page(Form::None, Some(notice)).into())
    }

    /// The account that `link` opens.
    async fn open_link(&self, link: &Link) -> Result<(LoggedIn, Account)> {
        self.require_reset_policy().await?;
        let id = AccountId(link.account);
        let account = account_of_link(&self.context, id, &link.key).await;
        let opened = account.map_err(|_| self.try_later())?.and_then(|account| {
            let user = self.context.auth.resume(id, &account, account.credential_version);
            Some((user.ok()?, account))
        });
        let text = "account-reset-invalid-link";
        opened.ok_or_else(|| {
            self.reset_page(Form::Address, Some(Notice::new(StatusCode::NOT_FOUND, text)))
                .into()
        })
    }
}

async fn account_of_link(context: &WebContext, id: AccountId, key: &str) -> Result<Option<Account>, Unavailable> {
    let directory = &context.directory;
    let Some(account) = directory.account(id, Read::Fresh).await? else {
        return Ok(None);
    };
    let (policy, time_ms) = (directory.policy(Read::Local).await?, now_ms());
    let link = directory.account_recovery(id, Read::Local).await?.reset;
    let is_valid = link.is_some_and(|link| link.is_valid(&recovery_hash(key), &account, time_ms));
    Ok((is_valid && AccountRecovery::is_allowed(&account, &policy, time_ms)).then_some(account))
}

pub(super) async fn address_form(state: AccountPageState) -> Result<Response> {
    state.require_reset_policy().await?;
    Ok(state.reset_page(Form::Address, None))
}

pub(super) async fn request_link(state: AccountPageState, visitor: Visitor, fields: Fields) -> Result<Response> {
    state.require_reset_policy().await?;
    if !admit_request(&state, &visitor) {
        let text = "account-reset-too-many";
        return Ok(state.reset_page(Form::Address, Some(Notice::new(StatusCode::TOO_MANY_REQUESTS, text))));
    }
    let (context, name, client) = (
        state.context.clone(),
        trimmed(&fields.address).to_owned(),
        visitor.client,
    );
    if name.len() <= SASL_TEXT_BYTES_MAX {
        let pending = state.pending_resets.clone();
        let requested = crate::language::requested(&visitor.headers);
        state.context.clients.sessions.spawn(async move {
            let sending = Box::pin(send_link(&context, &pending, &name, requested));
            let outcome = timeout(ACCOUNT_CHANGE_TIMEOUT, sending).await;
            if let Err(error) = outcome.unwrap_or_else(|elapsed| Err(elapsed.into())) {
                counter!(METRIC, "step" => "not-sent").increment(1);
                tracing::info!(%client, ?name, error = format!("{error:#}"), "sent no link to reset a password");
            } else {
                counter!(METRIC, "step" => "sent").increment(1);
                tracing::info!(%client, ?name, "sent a link to reset a password");
            }
        });
    }
    let text = "account-reset-sent";
    Ok(state.reset_page(Form::None, Some(Notice::done(text))))
}

fn admit_request(state: &AccountPageState, visitor: &Visitor) -> bool {
    let mut limiter = state.reset_requests.lock();
    let client = Client::Unauthenticated(visitor.client);
    let is_admitted = limiter.wait_time(client).is_zero();
    if is_admitted {
        limiter.charge(client, 1);
    }
    is_admitted
}

/// Keeps an account in the set of pending resets until it is dropped. Two requests that overlap could queue their mails in the
/// opposite order of their links, so the second one sends nothing.
struct PendingReset<'a> {
    pending: &'a Mutex<BTreeSet<AccountId>>,
    account: AccountId,
}

impl<'a> PendingReset<'a> {
    fn begin(pending: &'a Mutex<BTreeSet<AccountId>>, account: AccountId) -> Option<Self> {
        let is_first = pending.lock().insert(account);
        if is_first {
            Some(Self { pending, account })
        } else {
            None
        }
    }
}

impl Drop for PendingReset<'_> {
    fn drop(&mut self) {
        let mut pending = self.pending.lock();
        pending.remove(&self.account);
    }
}

/// The mail is in the `requested` language of the page, or else in that of the account.
async fn send_link(
    context: &WebContext,
    pending: &Mutex<BTreeSet<AccountId>>,
    name: &str,
    requested: Option<Language>,
) -> anyhow::Result<()> {
    let (directory, origin) = (&context.directory, context.origin.as_ref().context("HTTPS is off")?);
    let login = directory
        .login_record(name, Read::Fresh)
        .await?
        .context("no such account")?;
    let (id, owner) = (login.account, login.address);
    let _pending = PendingReset::begin(pending, id).context("a link is being sent already")?;
    let account = directory.account(id, Read::Local).await?.context("no such account")?;
    let verified = directory.account_recovery(id, Read::Local).await?.verified;
    let (address, _) = verified.context("the account has no recovery address")?;
    let mailbox = Mailbox::parse(&address).context("the recovery address is invalid")?;
    let recipient = RecoveryRecipient::resolve(&context.delivery, mailbox).await?;
    let recipient = recipient.context("the recovery address is in a domain of this cluster")?;
    let (key, hash) = generate_recovery_code();
    let step = RecoveryStep::BeginReset { address, hash };
    directory.change(ChangeAccountRecovery { account: id, step }).await?;
    let language = match requested {
        Some(language) => language,
        None => context.delivery.mail_language(MailReader::Account(id)).await,
    };
    let url = format!("{origin}/account/reset?account={}&key={}", id.0, key.expose());
    let mail = RecoveryMail::ResetLink(&url);
    let sending = recipient.send(&context.delivery, (&owner, &account), mail, language);
    Ok(sending.await?)
}

fn password_form(link: Link, user: &LoggedIn, account: &Account) -> Form {
    Form::Password(PasswordForm {
        link,
        address: user.address.to_string(),
        needs_code: account.second_factor.is_some(),
    })
}

pub(super) async fn show_link(state: AccountPageState, Query(link): Query<Link>) -> Result<Response> {
    let (user, account) = state.open_link(&link).await?;
    Ok(state.reset_page(password_form(link, &user, &account), None))
}

/// Returns the future that sets the password. It should run to its end even if the client disconnects.
pub(super) async fn use_link(
    state: AccountPageState,
    visitor: &Visitor,
    fields: Fields,
) -> Result<impl Future<Output = Response> + Send + use<>> {
    let link = Link {
        account: fields.id,
        key: fields.key.clone(),
    };
    let (user, account) = state.open_link(&link).await?;
    let owner = state.owner(user, account, None, visitor).await?;
    Ok(async move {
        let outcome = Box::pin(owner.reset_password(&fields)).await;
        match outcome {
            Ok(notice) => state
                .sign_in_page(&owner.user.address.to_string(), Some(notice))
                .into_response(),
            Err(notice) => state.reset_page(password_form(link, &owner.user, &owner.account), Some(notice)),
        }
    })
}

impl Owner {
    async fn reset_password(&self, fields: &Fields) -> Outcome {
        if fields.new != fields.again {
            return Err(Notice::refused("account-password-differs"));
        }
        let (auth, refuses_weak) = (&self.state.context.auth, self.state.refuses_weak_passwords);
        let (old, new) = (Secret::new(String::new()), Secret::new(fields.new.clone()));
        let accepting = auth.accept_new_password(&self.user, &self.account, &old, &new, refuses_weak);
        let AcceptedPassword { credentials, weakness } = accepting.await?;
        // A code works once, so it is used last.
        if let Some(factor) = &self.account.second_factor {
            auth.use_code(&self.user, factor, &fields.code)
                .await
                .map_err(|error| match error {
                    CodeError::Wait(_) => Notice::new(StatusCode::TOO_MANY_REQUESTS, "account-code-too-many"),
                    error => code_notice(error),
                })?;
        }
        let (account, hash) = (self.user.account, recovery_hash(&fields.key));
        let step = RecoveryStep::Reset { hash, credentials };
        self.commit(
            ChangeAccountRecovery { account, step },
            "password reset by a link",
            None,
        )
        .await?;
        counter!(METRIC, "step" => "done").increment(1);
        self.report(SecurityChange::PasswordReset).await;
        let text = Text::new("account-password-changed").then(weakness.map(weakness_advice));
        let has_passkeys = !self.account.passkeys().is_empty();
        let text = text.then(has_passkeys.then(|| Text::new("account-passkeys-stay")));
        Ok(Notice::done(text.then(Text::new("account-reset-done"))))
    }
}
