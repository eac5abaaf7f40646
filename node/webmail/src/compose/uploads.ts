// Uploads the attachments of one draft, one after another. The files live only as long as the tab.
import { signal } from '@preact/signals';
import { downloadUrl, upload } from '../jmap/blobs';
import { JmapError } from '../jmap/errors';
import type { Id } from '../jmap/types';
import { text } from '../text';
import { describeError } from '../text/error';
import type { Attachment } from './content';

export class Uploads {
  /** The share that is sent, for each upload that runs or waits, by the id of its attachment. */
  readonly progress = signal<ReadonlyMap<string, number>>(new Map());
  /** Why the last attempt has failed. */
  readonly errors = new Map<string, string>();

  private readonly files = new Map<string, { data: Blob; url?: string; running?: AbortController }>();
  private queue = Promise.resolve();

  /** `onEnd` gets no blob if the upload has failed. */
  constructor(private readonly onEnd: (id: string, blobId?: Id) => void) {}

  get isBusy(): boolean {
    return this.progress.value.size > 0;
  }

  hasFile(id: string): boolean {
    return this.files.has(id);
  }

  /** Without `data`, it uploads the same file again, if this tab has it. */
  start(id: string, data = this.files.get(id)?.data): void {
    if (!data) return;
    const running = new AbortController();
    this.files.set(id, { ...this.files.get(id), data, running });
    this.errors.delete(id);
    this.setProgress(id, 0);
    this.queue = this.queue.then(async () => {
      let blobId;
      try {
        const onProgress = (share: number) => {
          if (!running.signal.aborted) this.setProgress(id, share);
        };
        ({ blobId } = await upload(data, { onProgress, signal: running.signal }));
      } catch (error) {
        this.errors.set(id, error instanceof JmapError ? describeError(error) : text.compose.attachments.unreadable);
      }
      if (running.signal.aborted) return;
      this.setProgress(id, undefined);
      this.onEnd(id, blobId);
    });
  }

  cancel(id: string): void {
    this.files.get(id)?.running?.abort();
    this.setProgress(id, undefined);
  }

  /** Where the browser finds the content of an attachment. */
  urlOf({ id, blobId, name, type }: Attachment): string | undefined {
    const file = this.files.get(id);
    return file ? (file.url ??= URL.createObjectURL(file.data)) : blobId && downloadUrl(blobId, name, type);
  }

  releaseUrls(): void {
    for (const file of this.files.values()) {
      if (file.url) URL.revokeObjectURL(file.url);
      file.url = undefined;
    }
  }

  private setProgress(id: string, share: number | undefined): void {
    const progress = new Map(this.progress.value);
    if (share === undefined) progress.delete(id);
    else progress.set(id, share);
    this.progress.value = progress;
  }
}
