//! The worker that begins scheduled runs and keeps the backup's secrets wrapped, while this node leads the system group.

use std::sync::Arc;

use cluster_directory::{BackupState, BeginBackupRun, Directory, Read, SetBackupDestination};
use futures::future::BoxFuture;
use jiff::civil::{Date, Time};
use jiff::{ToSpan, ZonedDateTime};
use mail_model::GroupId;
use membership::context::NodeContext;
use node_base::clock::now_ms;
use node_base::time_zone::ClusterZone;
use node_base::worker::Worker;
use replication::GroupClient;
use tokio::time::sleep;

use super::limits::BACKUP_SCHEDULE_INTERVAL;
use super::{BackupStatus, Target};

/// Starts scheduled backup runs and rewraps the backup's secrets.
pub struct BackupScheduler {
    /// This node.
    pub local: Arc<NodeContext>,
    /// Holds the schedule.
    pub directory: Directory,
    /// The time zone of the schedule.
    pub zone: ClusterZone,
    /// The state of the backup.
    pub status: BackupStatus,
}

impl Worker for BackupScheduler {
    const NAME: &'static str = "backup-schedule";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            loop {
                sleep(BACKUP_SCHEDULE_INTERVAL).await;
                if self.local.replicator.leads(GroupId::SYSTEM)
                    && let Err(error) = self.round(&self.directory).await
                {
                    tracing::debug!(%error, "failed to run the backup schedule, will retry");
                }
            }
        })
    }
}

impl BackupScheduler {
    async fn round(&self, directory: &Directory) -> anyhow::Result<()> {
        let snapshot = self.status.borrow().clone();
        let backup = &snapshot.state.backup;
        let Some(destination) = &backup.destination else {
            return Ok(());
        };
        if next_run_ms(&snapshot.state, &self.zone.zoned_datetime(backup.run_ms))
            .is_some_and(|due_ms| due_ms <= now_ms())
        {
            let after_ms = Some(backup.run_ms);
            directory.change(BeginBackupRun { after_ms }).await?;
        }
        // Rewrap promptly, because the cluster retains only a few former wrapping keys.
        let wrapping_keys = self.local.wrapping_keys(directory, Read::Local).await?;
        if !wrapping_keys.is_wrapped_by_current(&destination.wrapped_secrets) {
            let command = SetBackupDestination {
                previous: Some(destination.clone()),
                destination: Target::open(destination, &wrapping_keys)?.wrap(&wrapping_keys)?,
                begins_run: false,
            };
            directory.change(command).await?;
        }
        Ok(())
    }
}

/// When the next run is due, in milliseconds since 1970. `latest` is the time of the latest run in the cluster's zone.
///
/// A recovered directory may have forgotten a gap, so a run follows its recovery at once.
pub fn next_run_ms(state: &BackupState, latest: &ZonedDateTime) -> Option<u64> {
    let (backup, schedule) = (&state.backup, state.backup.schedule);
    backup.destination.as_ref()?;
    if state.recovered_ms > Some(backup.run_ms) {
        return state.recovered_ms;
    }
    let time = Time::midnight()
        .checked_add(i64::from(schedule.at_minute).minutes())
        .ok()?;
    let run_ms_on = |day: Date| {
        Some(
            latest
                .time_zone()
                .to_timestamp(day.to_datetime(time))
                .ok()?
                .as_millisecond(),
        )
    };
    let was_early = run_ms_on(latest.date())? > latest.timestamp().as_millisecond();
    let days = i64::from(schedule.every_days) - i64::from(was_early);
    u64::try_from(run_ms_on(latest.date().checked_add(days.days()).ok()?)?).ok()
}

#[cfg(test)]
mod tests {
    use cluster_directory::BackupDestination;
    use jiff::Timestamp;
    use jiff::tz::TimeZone;

    use super::*;

    #[test]
    fn run_is_due_at_local_time_across_dst_changes() {
        let mut state = BackupState::default();
        let (address, wrapped) = (String::new(), Vec::new());
        state.backup.destination = Some(BackupDestination {
            address,
            wrapped_secrets: wrapped,
        });
        state.backup.schedule.at_minute = 150;
        let zone = TimeZone::get("Europe/Berlin").unwrap();
        let instant = |text: &str| format!("2027-{text}:00Z").parse::<Timestamp>().unwrap();
        for (latest, days, next) in [
            ("01-10T01:29", 1, "01-10T01:30"),
            ("01-10T01:30", 1, "01-11T01:30"),
            ("01-10T23:30", 1, "01-11T01:30"),
            ("01-10T12:00", 7, "01-17T01:30"),
            // With daylight saving time, 02:30 does not exist on March 28 and occurs twice on October 31.
            ("03-27T01:30", 1, "03-28T01:30"),
            ("03-28T01:30", 1, "03-29T00:30"),
            ("10-31T00:30", 1, "11-01T01:30"),
            ("10-28T00:30", 7, "11-04T01:30"),
        ] {
            state.backup.schedule.every_days = days;
            let due_ms = next_run_ms(&state, &instant(latest).to_zoned_datetime(zone.clone()));
            assert_eq!(due_ms, u64::try_from(instant(next).as_millisecond()).ok(), "{latest}");
        }
        let latest = instant("01-10T12:00").to_zoned_datetime(zone);
        state.recovered_ms = Some(5);
        assert_eq!(next_run_ms(&state, &latest), Some(5));
        state.backup.run_ms = 5;
        assert!(next_run_ms(&state, &latest) > Some(5));
    }
}
