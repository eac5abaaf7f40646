// Puts an error into words for the user.
import { ConnectionError, JmapError } from '../jmap/errors';
import { text } from '.';

/** An error whose message is from the catalogue. */
export class UserError extends Error {}

/** Only loading the page again helps. */
export class ReloadNeeded extends UserError {
  constructor() {
    super(text.common.errors.reloadNeeded);
  }
}

type ErrorType = keyof typeof text.common.errors.types;

/** Types that mean the same to the user as another one. */
const SYNONYMS = new Map<string, ErrorType>([
  ['forbiddenMailFrom', 'forbiddenFrom'],
  ['fromAccountNotFound', 'accountNotFound'],
  ['http403', 'forbidden'],
  ['http404', 'notFound'],
  ['http413', 'tooLarge'],
  ['invalidArguments', 'invalidProperties'],
  ['invalidPatch', 'invalidProperties'],
  ['requestTooLarge', 'tooLarge'],
  ['serverPartialFail', 'serverUnavailable'],
  ['unknownCapability', 'unknownMethod'],
]);

/** These have many causes, which only the server's description tells apart. */
const VAGUE_TYPES = [
  'forbidden',
  'forbiddenToSend',
  'invalidEmail',
  'invalidProperties',
  'invalidRecipients',
  'rateLimit',
  'serverFail',
  'tooManyRecipients',
  'unsupportedFilter',
];

export function describeError(error: unknown): string {
  const { errors } = text.common;
  if (error instanceof UserError) return error.message;
  if (error instanceof ConnectionError) return errors.connection;
  if (!(error instanceof JmapError)) return errors.other(error instanceof Error ? error.message : String(error));
  const type = SYNONYMS.get(error.type) ?? error.type;
  if (!Object.hasOwn(errors.types, type)) return errors.other(error.message);
  const sentence = errors.types[type as ErrorType];
  const hasDetail = VAGUE_TYPES.includes(type) && error.message !== '' && error.message !== error.type;
  return hasDetail ? errors.withDetail(sentence, error.message) : sentence;
}
