//! The forms for the account's password and its app passwords.

use auth::{AcceptedPassword, Purpose, report_denial};
use cluster_config::PasswordWeakness;
use cluster_config::limits::PASSWORD_LENGTH_MIN;
use cluster_config::text::trimmed;
use cluster_directory::limits::APP_PASSWORD_NAME_BYTES_MAX;
use cluster_directory::{
    AddAppPassword, AppPassword, ChangePassword, DirectoryCommand, Read, Rejection, RemoveAppPasswords, Scope,
    SetCredentials,
};
use delivery::security_notice::SecurityChange;
use mail_model::{Level, Secret};
use node_base::clock::now_ms;

use super::form::Fields;
use super::notice::{Notice, Outcome};
use super::owner::Owner;
use super::state::PROTOCOL;
use crate::translation::Text;

/// The sentence that follows the acceptance of a weak password.
pub(super) fn weakness_advice(weakness: PasswordWeakness) -> Text {
    match weakness {
        PasswordWeakness::Short => Text::new("account-password-short-advice").count("length", PASSWORD_LENGTH_MIN),
        PasswordWeakness::Guessable => Text::new("account-password-guessable-advice"),
    }
}

/// One app password on the page.
pub(super) struct AppPasswordRow {
    pub(super) id: u64,
    pub(super) name: String,
    pub(super) scopes: String,
    pub(super) created: String,
    pub(super) used: String,
    /// The last day, and whether it has passed.
    pub(super) end: Option<(String, bool)>,
}

impl Owner {
    pub(super) fn app_password_row(&self, app: &AppPassword) -> AppPasswordRow {
        let (state, language, is_expired) = (&self.state, self.state.language, app.is_expired(now_ms()));
        let scope_name = |scope: &Scope| match scope {
            Scope::Mail => language.text("account-apps-scope-mail"),
            Scope::Contacts => language.text("account-apps-scope-contacts"),
            Scope::Calendars => language.text("account-apps-scope-calendars"),
            Scope::Ldap => "LDAP".to_owned(),
        };
        AppPasswordRow {
            id: app.id,
            name: app.name.clone(),
            scopes: Vec::from_iter(app.scopes().iter().map(scope_name)).join(language.list_separator()),
            created: state.day(app.created_ms),
            used: app.last_used_ms.map_or_else(
                || language.text("account-apps-never-used"),
                |used_ms| state.day(used_ms),
            ),
            end: app
                .expires_ms
                .map(|end_ms| (state.day(end_ms.saturating_sub(1)), is_expired)),
        }
    }

    pub(super) async fn change_password(&mut self, fields: &Fields) -> Outcome {
        if fields.new != fields.again {
            return Err(Notice::refused("account-password-differs"));
        }
        let (old, new) = (Secret::new(fields.password.clone()), Secret::new(fields.new.clone()));
        if self.session.is_some() {
            self.check_current_password(&old).await?;
        }
        let (auth, refuses_weak) = (&self.state.context.auth, self.state.refuses_weak_passwords);
        let accepting = auth.accept_new_password(&self.user, &self.account, &old, &new, refuses_weak);
        let AcceptedPassword { credentials, weakness } = accepting.await?;
        let (account, version, stored) = (self.user.account, self.user.credential_version, credentials.clone());
        let command: DirectoryCommand = if self.level >= Level::APP_PASSWORDS {
            ChangePassword {
                account,
                version,
                credentials,
            }
            .into()
        } else {
            // `SetCredentials` would overwrite a password reset that happened while the password was being hashed, so confirm the
            // login again.
            let confirmed = auth.confirm(&self.user, Read::Fresh).await;
            confirmed.map_err(|error| Notice::from(&error))?;
            SetCredentials { account, credentials }.into()
        };
        self.commit(command, "password set by its owner", None).await?;
        let key = self.account.second_factor.as_ref().map(|factor| factor.key);
        self.renew_session(|account| {
            account.credentials == stored && account.second_factor.as_ref().map(|factor| factor.key) == key
        })
        .await;
        let has_app_passwords = !self.account.app_passwords.is_empty();
        let has_passkeys = !self.account.passkeys().is_empty();
        // Whoever knew the old password could have set it.
        let recovery_address = self.recovery_section().await.and_then(|section| section.verified);
        let recovery_note = |address: String| Text::new("account-password-changed-recovery").with("address", address);
        let text = Text::new("account-password-changed")
            .then(weakness.map(weakness_advice))
            .then(Text::new("account-password-changed-clients"))
            .then(has_app_passwords.then(|| Text::new("account-password-changed-apps")))
            .then(has_passkeys.then(|| Text::new("account-passkeys-stay")))
            .then(recovery_address.map(recovery_note));
        Ok(Notice::done(text))
    }

    async fn check_current_password(&self, password: &Secret) -> Result<(), Notice> {
        let (context, name) = (&self.state.context, self.user.address.to_string());
        let login = context
            .auth
            .log_in_for(Purpose::WebSignIn, &name, password, self.client);
        Box::pin(login).await.map(drop).map_err(|error| {
            report_denial(&context.refusals, PROTOCOL, self.client, &name, &error);
            if error.is_permanent() {
                Notice::refused("account-password-wrong")
            } else {
                Notice::from(&error)
            }
        })
    }

    pub(super) async fn create_app_password(&self, fields: &Fields) -> Outcome {
        self.require_level(Level::APP_PASSWORDS)?;
        let name = trimmed(&fields.name);
        if name.is_empty() || name.contains(char::is_control) {
            return Err(Notice::refused("account-apps-needs-name"));
        }
        if name.len() > APP_PASSWORD_NAME_BYTES_MAX {
            return Err(Notice::refused("account-apps-long-name"));
        }
        let (scopes, expires_ms) = (scopes(fields)?, self.end_of(trimmed(&fields.last_day))?);
        let (password, credentials) = self.state.context.auth.make_app_password(&self.account).await?;
        let command = DirectoryCommand::from(AddAppPassword {
            account: self.user.account,
            version: self.user.credential_version,
            name: name.to_owned(),
            credentials,
            scopes,
            expires_ms,
        });
        self.require_level(command.level())?;
        self.commit(command, "app password made by its owner", Some(name))
            .await?;
        self.report(SecurityChange::AppPassword(name.to_owned())).await;
        Ok(Notice {
            secrets: vec![password],
            advice: "account-apps-made-advice",
            ..Notice::done(Text::new("account-apps-made").with("name", name))
        })
    }

    pub(super) fn end_of(&self, last_day: &str) -> Result<Option<u64>, Notice> {
        match self.state.context.zone.end_of_day_ms(last_day) {
            _ if last_day.is_empty() => Ok(None),
            Some(end_ms) if end_ms > now_ms() => Ok(Some(end_ms)),
            Some(_) => Err(Notice::refused("account-last-day-passed")),
            None => Err(Notice::refused("account-last-day-invalid")),
        }
    }

    pub(super) async fn revoke_app_password(&self, id: u64) -> Outcome {
        self.require_level(Level::APP_PASSWORDS)?;
        let app = self.account.app_passwords.iter().find(|app| app.id == id);
        let name = &app.ok_or(Rejection::NoSuchAppPassword)?.name;
        let (account, id) = (self.user.account, Some(id));
        let command = RemoveAppPasswords { account, id };
        self.commit(command, "app password taken back by its owner", Some(name))
            .await?;
        Ok(Notice::done(Text::new("account-apps-revoked").with("name", name)))
    }
}

/// The scopes that a form asks for; `None` for mail alone, which every level can store.
fn scopes(fields: &Fields) -> Result<Option<Vec<Scope>>, Notice> {
    let boxes = [
        (&fields.mail, Scope::Mail),
        (&fields.contacts, Scope::Contacts),
        (&fields.calendars, Scope::Calendars),
        (&fields.ldap, Scope::Ldap),
    ];
    let checked = Vec::from_iter(boxes.iter().filter_map(|(field, scope)| field.as_ref().map(|_| *scope)));
    match checked[..] {
        [] if fields.has_scopes.is_some() => Err(Notice::refused("account-apps-needs-scope")),
        [] | [Scope::Mail] => Ok(None),
        _ => Ok(Some(checked)),
    }
}
