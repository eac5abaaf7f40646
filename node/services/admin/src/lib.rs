//! The admin API: the queries and changes that `admin_api` defines.
//!
//! `server` authenticates the caller, `dispatch` runs the call, and `handlers` assigns each call to its function. Most other files
//! have the handlers of one subject.
//!
//! Invariants
//! - `authorize` checks each call against its declaration. Other nodes may make only the calls in `from_nodes`.
//! - A failure says whether the change may still take effect (DESIGN P6).
//! - The audit log records who changed what, and who read private data.
//!
//! Must not know: how the command-line tool formats its output.

// Without `internals`, nothing exports the items that are public for the tests.
#![cfg_attr(not(feature = "testing"), allow(unreachable_pub))]

mod account_items;
mod account_moves;
mod account_state;
mod accounts;
mod acting_person;
mod alias_members;
mod aliases;
mod announcements;
mod applications;
mod audit;
mod audit_calls;
mod audit_log;
mod authority;
mod authorize;
mod backup;
mod calendars;
mod caller;
mod capacity;
mod cases;
mod certificates;
mod check;
mod checked;
mod collections;
mod config;
mod contacts;
mod context;
mod default_quota;
mod deleted;
mod deleted_items;
mod dependents;
mod dispatch;
mod dkim;
mod dns;
mod domain_limits;
mod domains;
mod drain;
mod entrances;
mod events;
mod failing_disks;
mod failure;
mod filter_test;
mod filter_training;
mod forward;
mod from_nodes;
mod groups;
mod grow;
mod handlers;
mod help_desk;
mod holds;
mod identities;
mod import;
mod incoming_reports;
mod index;
#[cfg(feature = "testing")]
pub mod internals;
mod inventory;
mod job_access;
mod joined_holds;
mod ldap_source;
mod level;
pub mod limits;
mod lists;
mod mailing_lists;
mod merge;
mod messages;
mod migrate;
mod move_audit;
mod moved;
mod outbound;
mod outgoing_reports;
mod owner_notice;
mod passkeys;
mod passwords;
mod patterns;
mod personal_data;
mod persons;
mod plan;
mod policy;
mod posix;
mod privileges;
mod promotion;
mod purge;
mod queue;
mod recovery;
mod recovery_backup;
mod recovery_review;
mod refused_logins;
mod registry;
mod removed;
mod resize;
mod restore;
mod roles;
mod rooms;
mod script_outline;
mod scripts;
mod search;
mod send_as;
mod server;
mod sessions;
mod shared_domains;
mod shares;
mod shelves;
mod shrink;
mod sites;
mod special_use;
mod statistics;
mod team_members;
mod teams;
#[cfg(feature = "testing")]
pub mod testing;
mod tokens;
mod trace;
mod transfer;
mod upgrade;
mod usage;
mod view;
mod weak_passwords;

use std::ops::Deref;
use std::sync::Arc;

use admin_api::Privileges;

pub use self::audit_log::{AuditLog, rate_limit_key};
pub use self::caller::{Caller, Identity, Nodes};
pub use self::cases::CaseWorker;
use self::checked::Checked;
pub use self::config::Startup;
pub use self::context::AdminContext;
pub use self::dispatch::Dispatcher;
pub use self::failing_disks::FailingDiskDrainer;
pub use self::lists::rule_rows;
pub use self::move_audit::MoveAudit;
pub use self::passkeys::main_name_outside;
pub use self::purge::PurgeJob;
pub use self::queue::{HeldMail, HeldMailMonitor, groups_with_mail, sums as queue_sums};
pub use self::recovery::GroupCopies;
use self::registry::Handlers;
pub use self::registry::Reply;
pub use self::server::AdminApi;
pub use self::transfer::TransferAudits;
use self::view::View;

/// The context of one call. Only the dispatcher hands one out.
#[derive(Clone)]
pub struct CallContext {
    context: Arc<AdminContext>,
    /// The handlers of all calls.
    pub handlers: Arc<Handlers>,
    /// Held while an account is created in a domain that limits their number.
    account_creation: Arc<tokio::sync::Mutex<()>>,
    caller: Arc<Caller>,
    /// All that the caller may do.
    privileges: Arc<Privileges>,
    /// Where the call's own permission applies.
    pub view: Arc<View>,
    checked: Arc<Checked>,
    hidden_cases: Arc<cases::secrecy::HiddenCases>,
}

impl CallContext {
    /// A context for a call of `caller`. It allows nothing until the call is authorized.
    pub fn for_caller(&self, caller: Caller) -> Self {
        Self {
            caller: Arc::new(caller),
            privileges: Arc::default(),
            view: Arc::new(View::nothing()),
            checked: Arc::default(),
            hidden_cases: Arc::default(),
            ..self.clone()
        }
    }

    /// A context for a worker of the node, which may act on every account.
    pub fn for_worker(&self, name: &str) -> Self {
        Self {
            caller: Arc::new(Caller::certificate(name.to_owned())),
            privileges: Arc::new(Privileges::all()),
            view: Arc::new(View::Cluster),
            checked: Arc::new(Checked::any_account()),
            ..self.clone()
        }
    }
}

impl Deref for CallContext {
    type Target = AdminContext;

    fn deref(&self) -> &AdminContext {
        &self.context
    }
}
