//! Exports the public items of private modules to this crate's tests.
//!
//! Many of these items bypass the dispatcher, and with it authorization and the audit log. So this module needs the feature
//! `testing`, which the released programs do not have.

macro_rules! export {
    ($($module:ident),*) => {$(
        #[doc = concat!("The public items of `", stringify!($module), "`.")]
        pub mod $module {
            pub use crate::$module::*;
        }
    )*};
}

export! {
    account_items, account_moves, accounts, audit, audit_log, authorize, calendars, cases, check, collections, config,
    default_quota, drain, failure, forward, handlers, incoming_reports, job_access, messages, outgoing_reports, passkeys,
    patterns, personal_data, persons, plan, posix, promotion, purge, queue, recovery_review, resize, script_outline,
    shared_domains, statistics, team_members, teams, tokens, trace, usage, view, weak_passwords
}
