//! The state that the SMTP and LMTP sessions of a node share.

use std::sync::Arc;

use delivery::DeliveryContext;
use mail_session::SessionContext;
use net::budget::Budgets;
/// The services that SMTP and LMTP sessions use.
pub struct SmtpContext {
    /// The context that the sessions of all protocols share.
    pub session: Arc<SessionContext>,
    /// Delivers and queues mail.
    pub delivery: Arc<DeliveryContext>,
    /// The resource budgets of networks and accounts.
    pub budgets: Arc<Budgets>,
}
