//! The time zone of the cluster, in which this node dates new mail.
//!
//! Invariant: a message gets its UTC offset once, when it arrives, and the offset is stored with the timestamp. Hence FETCH and
//! SEARCH need no zone data, all nodes report the same calendar day, and no INTERNALDATE ever changes (RFC 3501 2.3.1.1).

pub mod limits;

use cluster_directory::{Directory, Read, Subject};
use futures::future::BoxFuture;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ZonedDateTime};
use mail_model::{InternalDate, NodeId};
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use crate::events::{EventKind, Journal};
use crate::poll::next_poll;
use crate::time_zone::limits::{TIME_ZONE_POLL_INTERVAL, TIME_ZONE_STARTUP_POLL_INTERVAL};
use crate::worker::Worker;

/// A cheap handle to the cluster's time zone. The zone is UTC until the node has read the policy.
#[derive(Clone)]
pub struct ClusterZone(watch::Sender<TimeZone>);

impl Default for ClusterZone {
    fn default() -> Self {
        Self(watch::Sender::new(TimeZone::UTC))
    }
}

impl ClusterZone {
    /// Returns the date for a message that arrives now.
    pub fn now(&self) -> InternalDate {
        self.date_at(Timestamp::now())
    }

    /// Converts a time in milliseconds since 1970 to a date and time in this zone.
    pub fn zoned_datetime(&self, time_ms: u64) -> ZonedDateTime {
        timestamp_from_ms(time_ms).to_zoned_datetime(self.0.borrow().clone())
    }

    /// The end of the day `date`, such as `2026-03-31`, in milliseconds since 1970. `None` if that is not a date from 1970 on.
    pub fn end_of_day_ms(&self, date: &str) -> Option<u64> {
        let next_day = date.parse::<jiff::civil::Date>().ok()?.tomorrow().ok()?;
        let start = next_day.to_zoned_datetime(self.0.borrow().clone()).ok()?;
        u64::try_from(start.timestamp().as_millisecond()).ok()
    }

    /// The start of the day `date`, like [`Self::end_of_day_ms`].
    pub fn start_of_day_ms(&self, date: &str) -> Option<u64> {
        self.end_of_day_ms(&date.parse::<jiff::civil::Date>().ok()?.yesterday().ok()?.to_string())
    }

    /// A time such as `2026-03-31T14:30`, or the start of a day, in milliseconds since 1970.
    pub fn parse_ms(&self, text: &str) -> Option<u64> {
        let time = text
            .parse::<jiff::civil::DateTime>()
            .ok()?
            .to_zoned_datetime(self.0.borrow().clone())
            .ok()?;
        u64::try_from(time.timestamp().as_millisecond()).ok()
    }

    /// The inverse of [`Self::end_of_day_ms`]. It uses the day's noon, so that a later change of the zone does not shift the date.
    pub fn day_ending_at(&self, end_ms: u64) -> String {
        self.zoned_datetime(end_ms.saturating_sub(12 * 3_600_000))
            .date()
            .to_string()
    }

    /// Like [`Self::zoned_datetime`], but returns an IMAP date.
    pub fn internal_date(&self, time_ms: u64) -> InternalDate {
        self.date_at(timestamp_from_ms(time_ms))
    }

    /// The date of `instant`, with the offset that the zone has at that time.
    pub fn date_at(&self, instant: Timestamp) -> InternalDate {
        let offset = self.0.borrow().to_offset(instant);
        InternalDate {
            utc_seconds: instant.as_second(),
            offset_minutes: i16::try_from(offset.seconds() / 60).unwrap_or_default(),
        }
    }
}

fn timestamp_from_ms(time_ms: u64) -> Timestamp {
    let instant = i64::try_from(time_ms)
        .ok()
        .and_then(|ms| Timestamp::from_millisecond(ms).ok());
    instant.unwrap_or_default()
}

/// Finds a zone in the zone data of this machine.
pub async fn look_up(name: &str) -> Option<TimeZone> {
    let name = name.to_owned();
    let zone = spawn_blocking(move || TimeZone::get(&name)).await.ok()?.ok()?;
    (!zone.is_unknown()).then_some(zone)
}

/// The worker that keeps the time zone in step with the policy and with updates of the machine's zone data.
pub struct ZoneFollower {
    /// The shared time zone that this worker keeps current.
    pub zone: ClusterZone,
    /// The source of the policy that names the zone.
    pub directory: Directory,
    /// Receives an event if this machine lacks the zone.
    pub journal: Journal,
    /// The local node, which is the subject of that event.
    pub node: NodeId,
}

impl Worker for ZoneFollower {
    const NAME: &'static str = "time-zone";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            while !matches!(self.directory.cluster(Read::Local).await, Ok(Some(_))) {
                sleep(TIME_ZONE_STARTUP_POLL_INTERVAL).await;
            }
            let mut reported_missing = None;
            loop {
                if let Ok(policy) = self.directory.policy(Read::Local).await {
                    self.update_zone(policy.time_zone, &mut reported_missing).await;
                }
                next_poll(TIME_ZONE_POLL_INTERVAL).await;
            }
        })
    }
}

impl ZoneFollower {
    /// Switches to the zone called `name`. `reported` is the missing zone that was last reported to the journal.
    pub async fn update_zone(&self, name: Option<String>, reported: &mut Option<String>) {
        let zone = match &name {
            Some(name) => look_up(name).await,
            None => None,
        };
        let missing = name.filter(|_| zone.is_none());
        if let Some(name) = missing.as_ref().filter(|_| missing != *reported) {
            let text = format!("this machine lacks the time zone {name}, and dates new mail in UTC: install tzdata");
            self.journal
                .record(EventKind::TimeZoneMissing, Subject::Node(self.node), text);
        }
        *reported = missing;
        self.zone.0.send_replace(zone.unwrap_or(TimeZone::UTC));
    }
}
