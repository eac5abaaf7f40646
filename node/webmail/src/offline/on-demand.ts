// What `copying.ts` loads.
export { storeApp } from './app-files';
export { answerFromCopy, copyTime } from './copy';
export { copyStatus, keepCopy } from './copy-sync';
