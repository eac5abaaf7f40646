//! Assigns each call of `admin-api` to its handler.

use admin_api::{GetNode, NodeReport, SUPERSEDED_TRANSFER_PATH};
use cluster_config::limits::{CALL_BYTES_MAX, FILTER_TEST_BYTES_MAX};
use mail_transfer::limits::TRANSFER_CALL_BYTES_MAX;

use crate::failure::ApiError;
use crate::limits::{CARD_CALL_BYTES_MAX, TEAM_CALL_BYTES_MAX};
use crate::registry::Handlers;
use crate::{
    CallContext, account_items, account_moves, accounts, aliases, announcements, applications, authority, backup,
    capacity, certificates, check, config, contacts, default_quota, deleted, deleted_cards, dkim, dns, domain_limits,
    domains, drain, events, filter_test, groups, grow, help_desk, identities, import, index, inventory, ldap_source,
    lists, mailing_lists, messages, migrate, moved, outbound, passwords, patterns, personal_data, persons, plan,
    policy, posix, purge, queue, removed, resize, restore, roles, scripts, search, send_as, sessions, shares, shelves,
    shrink, special_use, statistics, team_members, teams, trace, transfer, upgrade, usage,
};

pub(super) fn all() -> Handlers {
    Handlers::default()
        .call(status)
        .call(config::get)
        .call(config::check)
        .call(authority::get)
        .call(accounts::list)
        .call(patterns::list)
        .call(search::addresses)
        .call(accounts::add)
        .call(accounts::set_enabled)
        .call(account_items::calls::list)
        .call(account_items::calls::rename)
        .call(account_items::calls::preview_rename)
        .call(account_items::calls::leave)
        .call(account_items::calls::preview_leave)
        .call(account_items::calls::secure)
        .call(account_items::calls::preview_secure)
        .call(account_items::calls::remove)
        .call(account_items::calls::preview_remove)
        .call(account_items::calls::remove_list)
        .call(accounts::set_password)
        .call(accounts::set_quota)
        .call(help_desk::unlock)
        .call(help_desk::reset_password)
        .call(help_desk::sign_out)
        .call(roles::assign)
        .call(roles::revoke)
        .call(roles::list)
        .call(domain_limits::set)
        .call(domain_limits::list)
        .call(accounts::add_address)
        .call(accounts::remove_address)
        .call(account_moves::start)
        .call(account_moves::stop)
        .call(account_moves::get)
        .call(account_moves::list)
        .call(account_moves::superseded::list)
        .call(persons::change)
        .call(personal_data::read)
        .call(personal_data::read_deleted_mail)
        .call(personal_data::read_deleted_cards)
        .call(identities::clear)
        .call(import::check)
        .call(import::import)
        .call(migrate::set_importing)
        .call(migrate::renew_import)
        .call(migrate::import_rights)
        .call(migrate::set_server)
        .call(migrate::forget_server)
        .call(migrate::get_server)
        .call(migrate::step)
        .call(migrate::get)
        .call(migrate::list)
        .call(migrate::verify)
        .call(moved::set)
        .call(moved::list)
        .call(passwords::list)
        .call(passwords::revoke)
        .call(passwords::remove_second_factor)
        .call(passwords::reset_openid_subjects)
        .call(passwords::without_scram)
        .call(policy::get)
        .call(policy::set)
        .call(default_quota::apply)
        .call(policy::set_detail)
        .call(shares::add)
        .call(shares::list)
        .call(shares::convert)
        .call(shares::rows::show)
        .call(shares::access::grant)
        .call(shares::access::revoke)
        .call(account_items::calls::remove_shared)
        .call(teams::list)
        .call(teams::get)
        .call(teams::add)
        .call(teams::change)
        .call(teams::remove)
        .call(posix::get)
        .call(posix::set)
        .call(posix::assign)
        .call(mailing_lists::list)
        .call(mailing_lists::get)
        .call(mailing_lists::create)
        .call(mailing_lists::change)
        .call(mailing_lists::held)
        .call(mailing_lists::moderate)
        .call(mailing_lists::send_digest)
        .call(mailing_lists::remove_post)
        .call(mailing_lists::settle_restored)
        .call(mailing_lists::members::list)
        .call(mailing_lists::members::add)
        .call(mailing_lists::members::remove)
        .call(mailing_lists::members::change)
        .call(mailing_lists::import::mark)
        .call(mailing_lists::import::find_marked)
        .call(mailing_lists::import::set_old_urls)
        .call(applications::list)
        .call(applications::set)
        .call(applications::remove)
        .call(ldap_source::start)
        .call(ldap_source::preview)
        .call(ldap_source::progress)
        .call(ldap_source::unlink)
        .call(scripts::list)
        .call(scripts::get)
        .call(scripts::check)
        .call(scripts::put)
        .call(scripts::activate)
        .call(scripts::delete)
        .call(scripts::set_vacation)
        .call(scripts::list_forwarding)
        .call(scripts::stop_forwarding)
        .call(send_as::set)
        .call(send_as::list)
        .call(send_as::missing)
        .call(outbound::forward)
        .call(outbound::set_allowance)
        .call(outbound::trust)
        .call(outbound::list)
        .call(outbound::get)
        .call(removed::list)
        .call(removed::find)
        .call(removed::restore)
        .call(removed::erase)
        .call(domains::list)
        .call(domains::add)
        .call(domains::remove)
        .call(aliases::list)
        .call(aliases::find)
        .call(aliases::add)
        .call(aliases::remove)
        .call(aliases::set_catch_all)
        .call(trace::trace)
        .call(trace::cluster)
        .call(check::check)
        .call(check::check_group)
        .call(queue::list)
        .call(queue::scheduled::list)
        .call(events::list)
        .call(check::check_mail)
        .call(shelves::get)
        .call(shelves::examine)
        .call(shelves::scrub)
        .call(purge::start)
        .call(purge::get)
        .call(shelves::replace)
        .call(shelves::probe)
        .call(check::compare_group)
        .call(shelves::trust)
        .call(groups::recover)
        .call(drain::drain)
        .call(events::list_pending)
        .call(upgrade::get)
        .call(upgrade::raise)
        .call(upgrade::restart)
        .call(usage::find)
        .call(usage::get)
        .call(usage::mailboxes)
        .call(special_use::choose)
        .call(index::rebuild)
        .call(resize::resize)
        .call(capacity::get)
        .call(capacity::recorded)
        .call(statistics::get)
        .call(capacity::list_classes)
        .call(capacity::set_class)
        .call(plan::get)
        .call(plan::control_rebalance)
        .call(grow::add_node)
        .call(grow::check_node)
        .call(grow::add_shelf)
        .call(shrink::remove_node)
        .call(shrink::remove_shelf)
        .call(queue::sum)
        .call(queue::all_groups::find)
        .call(queue::all_groups::change)
        .call(deleted::list)
        .call(deleted::undelete)
        .call(deleted::forget)
        .call(messages::find)
        .call(messages::check_removal)
        .call(messages::remove)
        .call(contacts::books)
        .call(contacts::add_book)
        .call(contacts::read_deleted_entries)
        .call(contacts::read)
        .call(deleted_cards::list)
        .call(deleted_cards::undelete)
        .call(deleted_cards::forget)
        .call(restore::label)
        .call(restore::start)
        .call(restore::start_contacts)
        .call(restore::report)
        .call(dkim::get)
        .call(dkim::rotate)
        .call(backup::get)
        .call(backup::status)
        .call(backup::probe)
        .call(backup::create_archive)
        .call(backup::set_destination)
        .call(backup::run)
        .call(backup::schedule)
        .call(backup::stop)
        .call(lists::set)
        .call(lists::remove)
        .call(lists::rules)
        .call(lists::subscriptions)
        .call(certificates::list)
        .call(certificates::renew)
        .call(inventory::get)
        .call(drain::drain_node)
        .call(dns::public)
        .call(dns::records)
        .call(sessions::list)
        .call(sessions::end)
        .call(sessions::end_web)
        .call(queue::change)
        .call(queue::scheduled::change)
        .call(announcements::add)
        .call(announcements::list)
        .call(announcements::withdraw)
        .large_call(filter_test::try_message, CALL_BYTES_MAX + FILTER_TEST_BYTES_MAX / 3 * 4)
        .large_call(team_members::add, TEAM_CALL_BYTES_MAX)
        .large_call(team_members::remove, TEAM_CALL_BYTES_MAX)
        .large_call(contacts::change, CARD_CALL_BYTES_MAX)
        .binary_call(mail_transfer::protocol::PATH, transfer::parse, TRANSFER_CALL_BYTES_MAX)
        .binary_call(
            SUPERSEDED_TRANSFER_PATH,
            account_moves::superseded::parse,
            TRANSFER_CALL_BYTES_MAX,
        )
}

async fn status(node: CallContext, _: GetNode) -> Result<NodeReport, ApiError> {
    Ok((node.report)())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use admin_api::CALLS;

    use super::*;

    #[test]
    fn every_call_has_one_handler() {
        let binary_paths = [mail_transfer::protocol::PATH, SUPERSEDED_TRANSFER_PATH];
        let declared = BTreeSet::from_iter(CALLS.iter().map(|call| call.path).chain(binary_paths));
        assert_eq!(
            declared.len(),
            CALLS.len() + binary_paths.len(),
            "two calls share a path"
        );
        let handled = BTreeSet::from_iter(all().paths().map(|(path, _)| path));
        let unmatched = Vec::from_iter(declared.symmetric_difference(&handled));
        assert!(unmatched.is_empty(), "{unmatched:?}");
    }

    #[test]
    #[should_panic(expected = "/v1/node has two handlers")]
    fn second_handler_for_a_call_is_refused() {
        drop(all().call(status));
    }
}
