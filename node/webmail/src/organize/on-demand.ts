// The part of organising that is not in the first load. `index.ts` loads it.
export { deleteLabel, editLabel } from './label-editor';
export { pickLabels } from './label-picker';
export { mute, unmute } from './mute';
export { snooze, unsnooze } from './snooze';
