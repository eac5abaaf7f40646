// The words that a translation may share with English. A text that consists only of these counts as translated.
import type { Language } from '../../src/text/locale';

/** In lower case. */
export const SAME_IN_ALL = ['bcc', 'cc', 'ctrl', 'del', 'enter', 'esc', 'kb', 'shift', 'sieve'];

export const SAME_WORDS: Record<Exclude<Language, 'en'>, string[]> = {
  de: ['labels', 'link', 'name', 'normal', 'orange', 'organisation', 'team', 'website'],
  fr: [
    'actions',
    'contact',
    'contacts',
    'conversation',
    'conversations',
    'date',
    'description',
    'important',
    'invitation',
    'message',
    'messages',
    'note',
    'orange',
    'organisation',
    'script',
    'signature',
    'source',
    'suggestions',
    'turquoise',
  ],
  es: ['general', 'normal', 'personal', 'script'],
  it: ['email', 'file', 'link', 'list', 'mailing', 'me', 'script', 'team'],
  pt: ['layout', 'link', 'normal', 'script'],
  nl: [
    'compact',
    'contact',
    'in',
    'inbox',
    'labels',
    'later',
    'link',
    'links',
    'postcode',
    'script',
    'team',
    'website',
    'week',
  ],
  pl: ['folder', 'link', 'problem'],
  ja: [],
  zh: [],
  ar: [],
};
