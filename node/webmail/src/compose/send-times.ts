// The times that Send later offers, in the browser's time zone. No I/O.

const MORNING_HOUR = 8;
const EVENING_HOUR = 18;

export function presetTimes(now: Date): [name: 'evening' | 'tomorrow' | 'monday', time: Date][] {
  const at = (days: number, hour: number) => new Date(now.getFullYear(), now.getMonth(), now.getDate() + days, hour);
  const daysToMonday = (8 - now.getDay()) % 7 || 7;
  const presets: ReturnType<typeof presetTimes> = [['tomorrow', at(1, MORNING_HOUR)]];
  if (now.getHours() < EVENING_HOUR - 1) presets.unshift(['evening', at(0, EVENING_HOUR)]);
  if (daysToMonday > 1) presets.push(['monday', at(daysToMonday, MORNING_HOUR)]);
  return presets;
}
