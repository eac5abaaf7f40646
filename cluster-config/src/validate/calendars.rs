//! Reads the key `calendars` of `[service]`, and checks `[calendar_subscriptions]`.

use super::Report;
use crate::config::ServiceConfig;
use crate::dav::CalendarSubscriptionsConfig;
use crate::demo;
use crate::file::{CalendarSubscriptionsTable, ServiceTable};
use crate::network::Networks;

pub(super) fn are_on(report: &Report<'_>, table: &ServiceTable) -> bool {
    match &table.calendars {
        Some(value) => *value.get_ref(),
        None => report.text.contains(demo::CALENDARS_LINE),
    }
}

pub(super) fn check_subscriptions(
    report: &mut Report<'_>,
    table: &CalendarSubscriptionsTable,
    service: &ServiceConfig,
) -> CalendarSubscriptionsConfig {
    if !service.calendars {
        let advice = "write web = true and calendars = true into [service], or remove [calendar_subscriptions]";
        report.add(None, "calendar_subscriptions", "calendars are off", advice);
    }
    let (key, allowed) = (
        "calendar_subscriptions: allowed_networks",
        table.allowed_networks.as_ref(),
    );
    CalendarSubscriptionsConfig {
        allowed_networks: report.networks(key, allowed, Networks::default()),
        extra_root: table.extra_root.as_ref().map(|root| report.path(root.get_ref())),
    }
}
