// Reads and changes the account's Sieve scripts (RFC 9661).
import { downloadText, upload } from '../../jmap/blobs';
import { checked, JmapError } from '../../jmap/errors';
import { announce } from '../../jmap/push';
import { call } from '../../jmap/request';
import type { GetResponse, Id, Patch, SetResponse } from '../../jmap/types';
import { text } from '../../text';
import { UserError } from '../../text/error';

export interface Script {
  id: Id;
  name: string;
  /** It changes with the text. */
  blobId: Id;
  isActive: boolean;
}

export interface Scripts {
  state: string;
  list: Script[];
}

const ATTEMPTS_MAX = 5;

let queue: Promise<unknown> = Promise.resolve();

export function loadScripts(): Promise<Scripts> {
  return call<GetResponse<Script>>('SieveScript/get', { ids: null });
}

export function loadSource(script: Script): Promise<string> {
  return downloadText(script);
}

/** The arguments of a `/set` that stores `source` in `script`, or else in a new script of this name. */
export async function putScript(script: Script | undefined, name: string, source: string): Promise<Patch> {
  const { blobId } = await upload(new Blob([source], { type: 'application/sieve' }));
  return script ? { update: { [script.id]: { blobId } } } : { create: { new: { name, blobId } } };
}

/**
 * `decide` returns the arguments of a `/set`, or nothing. They take effect only if the scripts are still as it has seen
 * them; otherwise it is asked again. That also happens after a lost response, so it may see its own change.
 */
export function changeScripts(
  decide: (scripts: Scripts) => Patch | undefined | Promise<Patch | undefined>,
): Promise<void> {
  const change = async () => {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      try {
        const scripts = await loadScripts();
        const args = await decide(scripts);
        if (args) checked(await call<SetResponse>('SieveScript/set', { ...args, ifInState: scripts.state }));
        return;
      } catch (error) {
        const type = error instanceof JmapError && error.type;
        if (type === 'invalidSieve') throw new UserError(text.settings.scripts.invalid((error as Error).message));
        // The blob of a script is gone once another client has replaced its text.
        if (type !== 'stateMismatch' && type !== 'http404') throw error;
      }
    }
    throw new UserError(text.settings.filters.keepsChanging);
  };
  const changing = queue.then(change).finally(() => announce((type) => type === 'SieveScript'));
  queue = changing.catch(() => undefined);
  return changing;
}
