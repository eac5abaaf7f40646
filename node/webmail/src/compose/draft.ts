// One open draft: takes its text to the browser's storage and to the server, and sends it.
//
// | phase      | what happens                                        | next                                    |
// |------------|-----------------------------------------------------|-----------------------------------------|
// | editing    | edits are saved on the server after a pause         | closing, discarding, queued; ended      |
// | closing    | the last edits and uploads are saved                | ended; editing if that fails            |
// | discarding | its versions leave Drafts                           | ended; editing by Undo                  |
// | queued     | waits for uploads, and saves the version to be sent | submitting; editing by request or error |
// | submitting | submits that version, unless that has happened      | ended; editing if it is refused         |
// | ended      | the browser has no record of it                     | editing by the Undo of discarding       |
//
// Invariants
// - It is in the user's own account, whatever its sender, so the end of a share does not take it away.
// - From the first edit until `ended`, the browser has a record of the draft. A reopened page goes on from there,
//   unless the record has expired. On a device that is not the user's own, the record ends with its tab.
// - A draft that is handed over to another window has ended here, and goes on there with the same record.
// - Only the tab with the draft's lock acts on the record, and it takes one step at a time.
// - A version is destroyed only after the record names a newer one, and names the attachments by their blobs in that.
// - If another client has sent, changed or deleted the draft, its versions stay, and the user is told before any sending.
// - Only the email that `submitting` names is ever submitted, and the record has that phase before the first attempt.
// - While the outcome of `submitting` is unknown, only the user can leave it, and is warned.
// - Once it is submitted, the server is responsible. Undo and late refusals start a new draft from the copy in Sent.
import { batch, signal, type Signal } from '@preact/signals';
import { delay } from '../jmap/connection';
import { ConnectionError } from '../jmap/errors';
import type { Id } from '../jmap/types';
import { coalesced } from '../store/coalesced';
import { text } from '../text';
import { usedAttachments, type Attachment, type Content } from './content';
import { lockRecord, removeRecord, writeRecord, type DraftRecord, type Phase } from './local-drafts';
import { NotSent, reasonOf, submit, type SendOrder, type Submission } from './submission';
import { Uploads } from './uploads';
import {
  createVersion,
  destroyVersions,
  isStillDraft,
  MissingBlobs,
  removeDraft,
  VersionGone,
  wasSent,
  type Versions,
} from './versions';

/** Writing a long quotation to the storage at each key would slow down typing. */
const STORE_DELAY_MS = 100;
const SAVE_PAUSE_MS = 2_000;
/** Each save copies all attachments, so the pause grows by a second for each megabyte. */
const ATTACHMENT_BYTES_PER_PAUSE_MS = 1_000;
/** Between rounds of attempts to submit. Meanwhile the user can take the message back. */
const SUBMIT_PAUSE_MS = 30_000;
const HAND_OVER_PAUSE_MS = 50;

export interface DraftEvents {
  /** It is in `editing` again, and should be shown. */
  onReturn(draft: Draft): void;
  onEnd(draft: Draft): void;
  onSubmitted(content: Content, order: SendOrder, submission: Submission | undefined): void;
}

export class Draft {
  readonly key: string;
  readonly content: Signal<Content>;
  readonly phase: Signal<Phase>;
  readonly isDirty: Signal<boolean>;
  readonly savedId: Signal<Id | undefined>;
  /** False if the browser's storage is full or switched off. */
  readonly isStored = signal(true);
  /** What the user should know before going on, such as why it was not sent. */
  readonly notice = signal<string | undefined>(undefined);
  /** Why the last step has failed. `advance` tries it again. */
  readonly failure = signal<string | undefined>(undefined);
  readonly uploads = new Uploads((id, blobId) => this.finishUpload(id, blobId));

  /** Only the draft itself changes it. */
  versionKey: string;

  private obsoleteIds: Id[];
  private wasDiscarded = false;
  private editCount = 0;
  private isRestored: boolean;
  private isStepping = false;
  private lock: Promise<() => void>;
  private storeTimer?: ReturnType<typeof setTimeout>;
  private stepTimer?: ReturnType<typeof setTimeout>;

  /** A record from the storage comes with the function that releases its lock. */
  constructor(
    record: DraftRecord,
    private readonly events: DraftEvents,
    unlock?: () => void,
  ) {
    this.key = record.key;
    this.content = signal(record.content);
    this.phase = signal(record.phase.name === 'closing' ? { name: 'editing' } : record.phase);
    this.isDirty = signal(record.isDirty);
    this.savedId = signal(record.savedId);
    this.versionKey = record.versionKey;
    this.obsoleteIds = record.obsoleteIds;
    this.isRestored = Boolean(unlock);
    this.lock = unlock ? Promise.resolve(unlock) : lockRecord(this.key);
    if (!this.isUntouched) this.store();
  }

  get isUntouched(): boolean {
    return !this.isDirty.value && !this.savedId.value;
  }

  edit(changes: Partial<Content>): void {
    if (this.phase.value.name !== 'editing') return;
    this.change(changes);
    const bytes = usedAttachments(this.content.value).reduce((sum, { size }) => sum + size, 0);
    this.advanceAfter(SAVE_PAUSE_MS + bytes / ATTACHMENT_BYTES_PER_PAUSE_MS);
  }

  /** Stores the record now, with the edits of the last moments. */
  flush(): void {
    if (!this.isUntouched) this.store();
  }

  /** Passes the record to `give` once no step and no upload runs. Resolves to whether that has taken it. */
  async handOver(give: (record: DraftRecord) => boolean): Promise<boolean> {
    const isEditing = () => this.phase.value.name === 'editing';
    while (isEditing() && (this.isStepping || this.uploads.isBusy)) await delay(HAND_OVER_PAUSE_MS);
    if (!isEditing()) return false;
    // The other window may store it in the same place.
    removeRecord(this.key);
    const isTaken = give(this.record);
    if (isTaken) this.release();
    else this.flush();
    return isTaken;
  }

  close(): void {
    if (this.isUntouched) this.end();
    else this.enter({ name: 'closing' });
  }

  discard(keepsInTrash: boolean): void {
    for (const id of this.uploads.progress.value.keys()) this.uploads.cancel(id);
    if (this.isUntouched) this.end();
    else this.enter({ name: 'discarding', keepsInTrash });
  }

  send(order: SendOrder): void {
    if (this.phase.value.name !== 'editing') return;
    this.notice.value = undefined;
    this.enter({ name: 'queued', order });
  }

  /** Whether `resume` can be offered instead of sending. */
  get canStopSending(): boolean {
    return this.phase.value.name === 'queued' || this.failure.value !== undefined;
  }

  /** Returns to `editing`. The version on the server may be in the Trash, or dated for sending, so it is replaced. */
  resume(notice = this.phase.value.name === 'submitting' ? text.compose.sending.unconfirmed : undefined): void {
    if (this.phase.value.name === 'ended') this.lock = lockRecord(this.key);
    batch(() => {
      this.notice.value = notice;
      this.failure.value = undefined;
      this.phase.value = { name: 'editing' };
      this.edit({});
      this.store();
      this.events.onReturn(this);
    });
  }

  /** Does what the phase demands. It waits for as long as no node answers, and never fails. */
  readonly advance = coalesced(async () => {
    this.failure.value = undefined;
    this.isStepping = true;
    try {
      await this.step();
    } catch (error) {
      this.handle(error);
    } finally {
      this.isStepping = false;
    }
  });

  private async step(): Promise<void> {
    if (this.isRestored) await this.endIfOutdated();
    const phase = this.phase.value;
    const isCurrent = () => this.phase.value === phase;
    switch (phase.name) {
      case 'editing':
      case 'closing':
        if (this.isDirty.value) await this.save();
        await this.destroyObsolete();
        if (phase.name === 'closing' && isCurrent() && !this.isDirty.value && !this.uploads.isBusy) this.end();
        return;
      case 'discarding':
        await this.destroyObsolete();
        await removeDraft(this.versions, phase.keepsInTrash);
        this.wasDiscarded = true;
        if (isCurrent()) this.end();
        return;
      case 'queued': {
        if (this.uploads.isBusy) return;
        const missing = usedAttachments(this.content.value).find(({ blobId }) => !blobId);
        if (missing) throw new NotSent(text.compose.sending.refused(text.compose.attachments.failed(missing.name)));
        const emailId = await this.save(phase.order.sendAt);
        await this.destroyObsolete();
        if (isCurrent()) this.enter({ name: 'submitting', order: phase.order, emailId });
        return;
      }
      case 'submitting': {
        const submission = await submit(phase.emailId, this.content.value, phase.order);
        this.end();
        this.events.onSubmitted(this.content.value, phase.order, submission);
        return;
      }
      case 'ended':
    }
  }

  /** While the tab was closed, the user may have finished the draft on another device. */
  private async endIfOutdated(): Promise<void> {
    const id = this.savedId.value;
    const isGone = id !== undefined && !(await isStillDraft(id));
    // The record may be a copy, which a duplicated tab has.
    const isSent = id === undefined && this.phase.value.name === 'queued' && (await wasSent(this.versionKey));
    this.isRestored = false;
    if (isSent) throw new VersionGone();
    if (isGone && this.phase.value.name === 'editing' && !this.isDirty.value) this.end();
  }

  private get versions(): Versions {
    return { key: this.versionKey, knownId: this.savedId.value, wasDiscarded: this.wasDiscarded };
  }

  private async save(date?: string): Promise<Id> {
    const editCount = this.editCount;
    const { id, blobIds, obsoleteIds } = await createVersion(this.versions, this.content.value, date);
    this.wasDiscarded = false;
    this.obsoleteIds = [...new Set([...this.obsoleteIds, ...obsoleteIds])];
    batch(() => {
      const attachments = this.withBlobs((attachment) => blobIds.get(attachment.id) ?? attachment.blobId);
      this.content.value = { ...this.content.value, attachments };
      this.savedId.value = id;
      this.isDirty.value = this.editCount !== editCount;
    });
    this.store();
    return id;
  }

  private async destroyObsolete(): Promise<void> {
    if (this.obsoleteIds.length === 0) return;
    await destroyVersions(this.obsoleteIds);
    this.obsoleteIds = [];
    this.store();
  }

  private handle(error: unknown): void {
    const { name } = this.phase.value;
    if (error instanceof MissingBlobs) {
      const isLost = ({ blobId }: Attachment) => blobId !== undefined && error.blobIds.includes(blobId);
      const lost = this.content.value.attachments.filter(isLost);
      this.change({ attachments: this.withBlobs((other) => (isLost(other) ? undefined : other.blobId)) });
      for (const { id } of lost) {
        if (this.uploads.hasFile(id)) this.uploads.start(id);
        else this.finishUpload(id);
      }
      void this.advance();
    } else if (error instanceof VersionGone) {
      this.versionKey = crypto.randomUUID();
      this.savedId.value = undefined;
      if (name === 'discarding') this.end();
      else this.resume(text.compose.saving.changedElsewhere);
    } else if (error instanceof NotSent) {
      this.resume(error.message);
    } else if (name === 'queued') {
      this.resume(text.compose.sending.refused(reasonOf(error)));
    } else {
      if (name === 'closing' || name === 'discarding') this.resume();
      this.failure.value = reasonOf(error);
      if (error instanceof ConnectionError) this.advanceAfter(SUBMIT_PAUSE_MS);
    }
  }

  private finishUpload(id: string, blobId?: Id): void {
    this.change({ attachments: this.withBlobs((other) => (other.id === id ? blobId : other.blobId)) });
    // A failure must not go unnoticed. In `queued`, the next step reports it.
    if (!blobId && this.phase.value.name === 'closing') this.resume();
    if (!this.uploads.isBusy) void this.advance();
  }

  private withBlobs(blobOf: (attachment: Attachment) => Id | undefined): Attachment[] {
    return this.content.value.attachments.map((attachment) => ({ ...attachment, blobId: blobOf(attachment) }));
  }

  private change(changes: Partial<Content>): void {
    this.editCount++;
    this.content.value = { ...this.content.value, ...changes };
    this.isDirty.value = true;
    this.storeTimer ??= setTimeout(() => this.store(), STORE_DELAY_MS);
  }

  private advanceAfter(ms: number): void {
    clearTimeout(this.stepTimer);
    this.stepTimer = setTimeout(() => void this.advance(), ms);
  }

  private enter(phase: Phase): void {
    clearTimeout(this.stepTimer);
    this.phase.value = phase;
    this.store();
    void this.advance();
  }

  private store(): void {
    clearTimeout(this.storeTimer);
    this.storeTimer = undefined;
    if (this.phase.value.name === 'ended') return;
    this.isStored.value = writeRecord(this.record);
  }

  private get record(): DraftRecord {
    return {
      key: this.key,
      versionKey: this.versionKey,
      phase: this.phase.value,
      content: this.content.value,
      isDirty: this.isDirty.value,
      savedId: this.savedId.value,
      obsoleteIds: this.obsoleteIds,
    };
  }

  private end(): void {
    removeRecord(this.key);
    this.release();
  }

  private release(): void {
    clearTimeout(this.stepTimer);
    this.events.onEnd(this);
    this.phase.value = { name: 'ended' };
    this.uploads.releaseUrls();
    void this.lock.then((unlock) => unlock());
  }
}
