// The settings that belong to this browser. Those that follow the person are in `store/account-preferences.ts`.
import { storedSignal } from './storage';

export const preferences = {
  /** Whether single keys are commands. Speech input needs them off. */
  hasShortcuts: storedSignal('preference shortcuts', true),
  /** Whether a new message starts as rich text. */
  writesRichText: storedSignal('preference rich text', true),
  /** For how long sending can be undone. */
  undoSendSeconds: storedSignal('preference undo send', 10),
};
