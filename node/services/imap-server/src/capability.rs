//! CAPABILITY (RFC 3501, section 6.1.1). Passwords are accepted over TLS, and in cleartext from the networks that the operator
//! configured (DESIGN D22). Capabilities that cannot succeed are not advertised.

use imap_wire::limits::AppendLimit;
use imap_wire::response::{Capabilities, write_capability};
use mail_session::login;

use super::outcome::{CommandResult, Done};
use super::session::Session;

impl Session {
    /// The current capabilities of this connection.
    pub(super) fn capabilities(&self) -> Capabilities {
        Capabilities {
            authenticated: self.account.is_some(),
            starttls: self.channel.connection.can_start_tls(),
            mechanisms: if self.accepts_passwords() {
                self.login_client().mechanisms()
            } else {
                &[]
            },
            create_special_use: self.account().is_ok_and(mailstore::Account::supports_account_rules),
            condstore: self.offers_condstore(),
            metadata: self.offers_metadata(),
            sharing: self.offers_sharing(),
            append_limit: AppendLimit(self.context.session.settings.message_bytes_max),
        }
    }

    /// Whether a password may be sent on this connection.
    pub(super) fn accepts_passwords(&self) -> bool {
        login::accepts_passwords(&self.channel.connection, &self.context.session)
    }

    pub(super) fn capability(&mut self) -> CommandResult {
        let capabilities = self.capabilities();
        write_capability(&mut self.channel.out, &capabilities);
        Ok(Done::new("that is all"))
    }
}
