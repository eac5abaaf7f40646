//! The history of mail traffic, queues and space.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Gets the history of the whole cluster. The latest minute may be missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetStatistics {
    /// How far it goes back.
    pub period: StatisticsPeriod,
}

/// See [`GetStatistics::period`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum StatisticsPeriod {
    /// 24 hours.
    Day,
    /// 30 days, which begin at midnight in the cluster's time zone.
    Month,
}

/// The reply to [`GetStatistics`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Statistics {
    /// The seconds that each point covers.
    pub step_s: u64,
    /// The points, oldest first and without gaps. The last one covers the present.
    pub points: Vec<StatisticsPoint>,
}

/// One hour or day.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StatisticsPoint {
    /// When it begins, in seconds since 1970.
    pub at_s: u64,
    /// Recipients here for whom mail was accepted, with spam that went to Junk.
    pub received: u64,
    /// Recipients for whom another site has accepted mail.
    pub sent: u64,
    /// Recipients whose mail went to Junk, or was refused by the checks of incoming mail.
    pub spam: u64,
    /// The largest length of all queues together.
    pub queued: u64,
    /// The used bytes of all shelves at its end.
    pub used_bytes: u64,
    /// The size of all shelves; zero before the first measurement.
    pub total_bytes: u64,
}
