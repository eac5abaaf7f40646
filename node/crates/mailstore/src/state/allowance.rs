//! Rate limits for outbound mail per originator, so that a stolen password does not put the site on block lists.

use minicbor::{Decode, Encode};

use crate::codec;
use crate::key;
use crate::limits::{ALLOWANCE_DAY_MS, ALLOWANCE_HOUR_MS, HELD_ALLOWANCES_MAX};
use crate::record::{AllowanceRow, Due, Hold, Originator, Period};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::due_row;

/// A message's cost, and its originator's rate limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Allowance {
    /// Usually the number of its recipients.
    #[n(0)]
    pub cost: u32,
    /// The hourly limit.
    #[n(1)]
    pub per_hour: u32,
    /// The daily limit.
    #[n(2)]
    pub per_day: u32,
}

impl Period {
    fn at(self, now_ms: u64, length_ms: u64) -> Self {
        if now_ms < self.until_ms {
            return self;
        }
        Self {
            until_ms: now_ms.saturating_add(length_ms),
            sent: 0,
        }
    }
}

/// Charges a message against the rate limits, and returns the reason to hold it, if any. Rejects it with `OverQuota` if too much
/// of the originator's mail is on hold already.
pub(crate) fn charge_allowance(
    work: &mut WriteBuffer<'_, '_>,
    originator: &Originator,
    allowance: Allowance,
) -> Result<Option<Hold>, Failure> {
    let Allowance {
        cost,
        per_hour,
        per_day,
    } = allowance;
    let stored: Option<AllowanceRow> = work.row("allowance row", &row_key(originator))?;
    let before = stored.unwrap_or_default();
    let mut hour = before.hour.at(work.now_ms(), ALLOWANCE_HOUR_MS);
    let mut day = before.day.at(work.now_ms(), ALLOWANCE_DAY_MS);
    let mut held = if day == before.day { before.held } else { 0 };
    let exceeds = |period: Period, most: u32, hold| (period.sent.saturating_add(cost) > most).then_some(hold);
    let exceeded = exceeds(day, per_day, Hold::DailyAllowance).or(exceeds(hour, per_hour, Hold::HourlyAllowance));
    if exceeded.is_some() && held > per_day.saturating_mul(HELD_ALLOWANCES_MAX) {
        return Err(Rejection::OverQuota.into());
    }
    match exceeded {
        Some(_) => held = held.saturating_add(cost),
        None => (hour.sent, day.sent) = (hour.sent.saturating_add(cost), day.sent.saturating_add(cost)),
    }
    if day.until_ms != before.day.until_ms {
        reset_allowance(work, originator)?;
        work.put_bytes(due_row(day.until_ms, &Due::Allowance(originator.clone())), Vec::new());
    }
    work.put(row_key(originator), &AllowanceRow { hour, day, held });
    Ok(exceeded)
}

/// Resets the originator's rate limit counters.
pub(crate) fn reset_allowance(work: &mut WriteBuffer<'_, '_>, originator: &Originator) -> Result<(), Failure> {
    if let Some(row) = work.row::<AllowanceRow>("allowance row", &row_key(originator))? {
        work.delete(row_key(originator));
        work.delete(due_row(row.day.until_ms, &Due::Allowance(originator.clone())));
    }
    Ok(())
}

fn row_key(originator: &Originator) -> Vec<u8> {
    key::allowance(&codec::encode(originator))
}
