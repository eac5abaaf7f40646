// What unpacking may cost for one message. Opening the message starts it, so no sender may keep the page busy with it.
//
// All parts share one budget, since a message can have thousands.

export const FILES_MAX = 1_000;
/** Two characters of uuencode can stand for 63 bytes. */
export const DECODED_BYTES_MAX = 150_000_000;
/** A slow device needs a few seconds for these. */
export const TEXT_STEPS_MAX = 2_000_000;

/** What is left. */
export interface Budget {
  files: number;
  decodedBytes: number;
  /** For turning RTF and HTML into text. A character takes one. Below zero, some text is missing. */
  textSteps: number;
}

export function newBudget(): Budget {
  return { files: FILES_MAX, decodedBytes: DECODED_BYTES_MAX, textSteps: TEXT_STEPS_MAX };
}
