//! The instances of a calendar object in a time range (RFC 4791 9.9).

use vcard::Property;

use crate::error::Result;
use crate::series::Series;
use crate::time::{DAY, WRITABLE};
use crate::{Calendar, Component, Expander, Instance, Time, Window};

impl Expander {
    /// The instances that match a time range, in the order of their starts. Cancelled ones are among them.
    pub fn instances<'c>(&mut self, calendar: &'c Calendar, window: Window) -> Result<Vec<Instance<'c>>> {
        let converter = &mut self.converter(calendar);
        let series = Series::read(calendar, converter)?;
        let mut instances = Vec::<Instance<'c>>::new();
        for source in &series.sources {
            series.scan(source, window, converter, &mut |instance, _| {
                instances.push(instance);
                Ok(true)
            })?;
        }
        instances.sort_by_key(|instance| (instance.utc, instance.recurrence_id.as_ref().map(|id| id.wall)));
        Ok(instances)
    }

    /// The instance with this original start, which may be given in another zone.
    pub fn instance<'c>(&mut self, calendar: &'c Calendar, recurrence_id: &Time) -> Result<Option<Instance<'c>>> {
        let converter = &mut self.converter(calendar);
        let series = Series::read(calendar, converter)?;
        let wall = recurrence_id
            .wall
            .clamp(WRITABLE.start - 2 * DAY, WRITABLE.end + 2 * DAY);
        let original = series.original(recurrence_id.at(wall), converter)?;
        series.find(&original, converter)
    }

    /// The items that describe an instance in a time range. It stops at the first instance of each, so an open end is cheap.
    pub fn overlapping<'c>(&mut self, calendar: &'c Calendar, window: Window) -> Result<Vec<&'c Component>> {
        let converter = &mut self.converter(calendar);
        let series = Series::read(calendar, converter)?;
        let mut items = Vec::new();
        for source in &series.sources {
            if !series.scan(source, window, converter, &mut |_, _| Ok(false))? {
                items.push(source.item.component);
            }
        }
        Ok(items)
    }

    /// Whether the value of a property such as `COMPLETED` is a time in this range.
    pub fn property_is_in(&mut self, calendar: &Calendar, property: &Property, window: Window) -> Result<bool> {
        let Ok(time) = Time::of(property) else {
            return Ok(false);
        };
        let utc = self.converter(calendar).utc_if_known(&time)?;
        Ok(utc.is_some_and(|utc| window.contains(utc)))
    }
}
