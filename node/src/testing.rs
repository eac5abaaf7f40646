//! The mail servers of an in-memory node, for tests that need all protocols.

use std::sync::Arc;

use imap_server::ImapContext;
use mailbox::{Index, MailLayer};
use managesieve_server::ManageSieveContext;
use node_testing::TestServices;
use pop3_server::Pop3Context;
use smtp_server::SmtpContext;

use crate::listener::MailServers;

pub(crate) fn mail_servers(services: &TestServices) -> MailServers {
    MailServers {
        imap: Arc::new(ImapContext {
            session: services.session.clone(),
            store: services.store.clone(),
            directory: services.directory.clone(),
            share_reporter: Some(services.delivery.clone()),
            mail: MailLayer {
                zone: services.delivery.zone.clone(),
                screening: services.screening.clone(),
                budgets: services.budgets.clone(),
                index: Index::default(),
            },
            shared_root: Default::default(),
            last_lists: Default::default(),
        }),
        pop3: Arc::new(Pop3Context {
            session: services.session.clone(),
            store: services.store.clone(),
        }),
        managesieve: Arc::new(ManageSieveContext {
            session: services.session.clone(),
            delivery: services.delivery.clone(),
        }),
        ldap: None,
        smtp: Arc::new(SmtpContext {
            session: services.session.clone(),
            delivery: services.delivery.clone(),
            budgets: services.budgets.clone(),
        }),
    }
}
