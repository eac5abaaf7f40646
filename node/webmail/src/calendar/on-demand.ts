// The part of the calendar that is not in the first load. `index.tsx` loads it.
export { CalendarView } from './calendar-view';
