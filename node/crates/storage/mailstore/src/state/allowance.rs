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
    /// From level 23 on: holds the message whatever the counters say. It then uses up none of the limits.
    #[n(3)]
    pub hold: Option<Hold>,
}

impl Period {
    fn current_at(self, now_ms: u64, length_ms: u64) -> Self {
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
    buffer: &mut WriteBuffer<'_, '_>,
    originator: &Originator,
    allowance: Allowance,
) -> Result<Option<Hold>, Failure> {
    let Allowance {
        cost,
        per_hour,
        per_day,
        hold,
    } = allowance;
    let stored: Option<AllowanceRow> = buffer.row("allowance row", &row_key(originator))?;
    let previous_row = stored.unwrap_or_default();
    let mut hour = previous_row.hour.current_at(buffer.now_ms(), ALLOWANCE_HOUR_MS);
    let mut day = previous_row.day.current_at(buffer.now_ms(), ALLOWANCE_DAY_MS);
    let mut held_cost = if day == previous_row.day { previous_row.held } else { 0 };
    let exceeds = |period: Period, limit: u32, hold| (period.sent.saturating_add(cost) > limit).then_some(hold);
    let hold_reason =
        hold.or(exceeds(day, per_day, Hold::DailyAllowance))
            .or(exceeds(hour, per_hour, Hold::HourlyAllowance));
    if hold_reason.is_some() && held_cost > per_day.saturating_mul(HELD_ALLOWANCES_MAX) {
        return Err(Rejection::OverQuota.into());
    }
    match hold_reason {
        Some(_) => held_cost = held_cost.saturating_add(cost),
        None => (hour.sent, day.sent) = (hour.sent.saturating_add(cost), day.sent.saturating_add(cost)),
    }
    if day.until_ms != previous_row.day.until_ms {
        reset_allowance(buffer, originator)?;
        buffer.put_bytes(due_row(day.until_ms, &Due::Allowance(originator.clone())), Vec::new());
    }
    buffer.put(
        row_key(originator),
        &AllowanceRow {
            hour,
            day,
            held: held_cost,
        },
    );
    Ok(hold_reason)
}

/// Resets the originator's rate limit counters.
pub(crate) fn reset_allowance(buffer: &mut WriteBuffer<'_, '_>, originator: &Originator) -> Result<(), Failure> {
    if let Some(row) = buffer.row::<AllowanceRow>("allowance row", &row_key(originator))? {
        buffer.delete(row_key(originator));
        buffer.delete(due_row(row.day.until_ms, &Due::Allowance(originator.clone())));
    }
    Ok(())
}

fn row_key(originator: &Originator) -> Vec<u8> {
    key::allowance(&codec::encode(originator))
}
