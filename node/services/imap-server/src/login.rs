//! LOGIN (RFC 3501, section 6.2.3), and the steps that it shares with AUTHENTICATE. The response codes follow RFC 5530.

use auth::{LoginError, MailProtocol};
use imap_wire::SessionState;
use imap_wire::command::Login;
use imap_wire::response::Code;
use mail_model::PlainCredentials;
use mail_session::login::{Admitted, IMAP, LoginClient};

use super::error::{End, Failure};
use super::limits::LOGIN_FAILURES_MAX;
use super::outcome::{CommandResult, Done, DoneCode};
use super::session::Session;

impl Session {
    pub(super) async fn login(&mut self, command: Login) -> CommandResult {
        self.check_privacy()?;
        let credentials = PlainCredentials {
            authzid: String::new(),
            authcid: command.name,
            password: command.password,
        };
        let login_result = self.login_client().log_in(&credentials).await;
        self.finish_login(login_result).await
    }

    pub(super) fn login_client(&self) -> LoginClient<'_> {
        LoginClient {
            context: &self.context.session,
            protocol: IMAP,
            connection: &self.channel.connection,
        }
    }

    /// Refuses passwords on a connection that could be eavesdropped.
    pub(super) fn check_privacy(&self) -> Result<(), Failure> {
        if self.accepts_passwords() {
            return Ok(());
        }
        let text = "passwords are taken over TLS only";
        Err(Failure::no(Code::PrivacyRequired, text))
    }

    /// Enters the authenticated state, or returns the reason for the refusal.
    pub(super) async fn finish_login(&mut self, login_result: Result<Admitted, LoginError>) -> CommandResult {
        let admitted = login_result.map_err(|error| self.login_failed(&error))?;
        let located = Box::pin(self.login_client().locate_mail(&admitted, MailProtocol::Imap)).await;
        let (upstream, (user, access_pass)) = (located.map_err(|error| self.login_failed(&error))?, admitted);
        self.channel.admit(access_pass);
        if let Some(session) = upstream {
            let names = proxied_capabilities(&session.upstream.capabilities);
            self.upstream = Some(Box::new(session));
            return Ok(Done::with_code(DoneCode::ProxiedCapability(names), "logged in"));
        }
        let access = self.context.access();
        let own = access.own(user.account, user.group);
        self.account = Some(match user.shared {
            Some(login) => access.open_standing(&own, login.standing).account,
            None => own,
        });
        self.machine.set_state(SessionState::Authenticated);
        Ok(Done::with_code(DoneCode::Capability(self.capabilities()), "logged in"))
    }

    fn login_failed(&mut self, error: &LoginError) -> Failure {
        let code = match error {
            LoginError::TooManyConnections | LoginError::NoIssuerKeys => Code::Unavailable,
            LoginError::Denied | LoginError::BadToken(_) | LoginError::BadBinding => Code::AuthenticationFailed,
            // Returned only if the password is correct.
            LoginError::Disabled => Code::ContactAdmin,
            LoginError::MustChangePassword => Code::Expired,
            LoginError::NeedsAppPassword => Code::AuthenticationFailed,
            LoginError::NotReady | LoginError::Busy | LoginError::Stopped | LoginError::Unavailable(_) => {
                Code::Unavailable
            }
        };
        self.login_failures += u32::from(error.is_permanent());
        if self.login_failures >= LOGIN_FAILURES_MAX {
            return End::Bye(Some(code), "too many failed attempts to log in".into()).into();
        }
        match error {
            LoginError::Unavailable(_) => Failure::no(code, "log-in is not possible at the moment, try again later"),
            _ => Failure::no(code, error.to_string()),
        }
    }
}

/// Omits the capabilities for logging in, and anything that could end the response code.
fn proxied_capabilities(capabilities: &[String]) -> String {
    let is_shown = |name: &&str| {
        let upper = name.to_ascii_uppercase();
        let is_for_login =
            upper.starts_with("AUTH=") || ["STARTTLS", "LOGINDISABLED", "UNAUTHENTICATE"].contains(&&*upper);
        !is_for_login && name.bytes().all(|byte| byte.is_ascii_graphic() && byte != b']')
    };
    Vec::from_iter(capabilities.iter().map(String::as_str).filter(is_shown)).join(" ")
}
