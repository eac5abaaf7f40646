//! Tests that use only the public interface of a service, mostly on the node in memory. Each service has one module.
//!
//! Unit tests would compile the service a second time, together with the async code of all layers below it. Only tests of private
//! items stay in a service, and only if it has many. IMAP, `admin` and `web` have test targets of their own.

mod account_move;
mod alerts;
mod dav_server;
mod dkim;
mod indexer;
mod jmap_server;
mod ldap_server;
mod list_server;
mod mail_reports;
mod mail_session;
mod mailbox;
mod managesieve_server;
mod node_base;
mod people_book;
mod pop3_server;
mod scheduling;
mod smtp_server;
