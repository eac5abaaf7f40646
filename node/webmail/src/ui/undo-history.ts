// The steps that the user can undo, oldest first. No I/O.

const STEPS_MAX = 20;
/** A key that is pressed by mistake must not take back what the user has long forgotten. */
const STEP_AGE_MAX_MS = 15 * 60_000;

export interface UndoStep {
  /** What was done. */
  message: string;
  /** `undefined` if it cannot be undone at all. */
  undo?: () => Promise<unknown>;
  doneAtMs: number;
  /** When it can no longer be undone. */
  undoUntilMs?: number;
  /** That of its toast. */
  channel?: string;
}

export function canUndo({ undo, undoUntilMs = Infinity }: UndoStep, nowMs: number): boolean {
  return undo !== undefined && nowMs < undoUntilMs;
}

export class UndoHistory {
  private steps: UndoStep[] = [];

  add(step: UndoStep): void {
    this.steps = [...this.steps, step].slice(-STEPS_MAX);
  }

  remove(step: UndoStep | undefined): void {
    this.steps = this.steps.filter((other) => other !== step);
  }

  /** If it cannot be undone, the user has to be told. They would take the undo of an earlier step for its own. */
  latest(nowMs: number): UndoStep | undefined {
    this.steps = this.steps.filter(({ doneAtMs }) => nowMs - doneAtMs < STEP_AGE_MAX_MS);
    return this.steps.at(-1);
  }
}
