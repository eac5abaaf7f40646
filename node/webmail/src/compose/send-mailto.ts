// Sends the message of a mailto: URL without a composer, as for leaving a mailing list.
import type { Address } from '../jmap/types';
import { UserError } from '../text/error';
import { emptyContent } from './body';
import { recipientProblem } from './content';
import { requireIdentities } from './identities';
import { parseMailto } from './mailto';
import { ownAmong } from './reply-fields';
import { NotSent, submit } from './submission';
import { createVersion, destroyVersions } from './versions';

/** Sends from the identity that is among `recipients`, or else the first. */
export async function sendMailto(url: string, recipients: Address[]): Promise<void> {
  const own = await requireIdentities();
  const content = { ...emptyContent(ownAmong(own, recipients) ?? own[0], false), ...parseMailto(url) };
  const problem = recipientProblem(content);
  if (problem) throw new UserError(problem);
  const { id, obsoleteIds } = await createVersion({ key: crypto.randomUUID() }, content);
  if (obsoleteIds.length > 0) await destroyVersions(obsoleteIds);
  try {
    await submit(id, content, { orderedAtMs: Date.now(), undoSeconds: 0 });
  } catch (error) {
    if (error instanceof NotSent) await destroyVersions([id]);
    throw error;
  }
}
