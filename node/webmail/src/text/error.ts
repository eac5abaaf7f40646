// Puts an error into words for the user.
import { ConnectionError, JmapError } from '../jmap/errors';
import { text } from '.';

/** An error whose message is from the catalogue. */
export class UserError extends Error {}

export function describeError(error: unknown): string {
  const { errors } = text.common;
  if (error instanceof UserError) return error.message;
  if (error instanceof ConnectionError) return errors.connection;
  const type = error instanceof JmapError ? error.type : undefined;
  if (type === 'overQuota' || type === 'tooLarge' || type === 'notFound' || type === 'signedOut') return errors[type];
  if (type === 'accountNotFound' || type === 'fromAccountNotFound') return errors.accountNotFound;
  if (type === 'accountReadOnly') return errors.readOnly;
  if (type === 'signInRequired') return errors.signInRequired;
  return errors.other(error instanceof Error ? error.message : String(error));
}
