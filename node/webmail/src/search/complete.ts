// Gives the search box its suggestions, with the folders, labels and correspondents of the account.
import { suggestRecipients } from '../contacts/suggest';
import type { MailAccount } from '../store/accounts';
import { knownLabels, labelName } from '../store/labels';
import { ADDRESS_OPERATORS, lastTerm, suggestionsFor, type Suggestion, type Value } from './suggestions';

const ADDRESS_PAUSE_MS = 80;

/** Calls `show` at once, and again when addresses arrive. */
export function complete(
  typed: string,
  account: MailAccount,
  signal: AbortSignal,
  show: (suggestions: Suggestion[]) => void,
): void {
  const valuesOf = (operator: string): Value[] => {
    if (operator === 'in') return account.mailboxes.folders.value.map(({ path }) => ({ value: path }));
    return operator === 'label' ? knownLabels(account.id).value.map((label) => ({ value: labelName(label) })) : [];
  };
  show(suggestionsFor(typed, valuesOf));
  const { operator = '', value = '' } = lastTerm(typed) ?? {};
  if (!ADDRESS_OPERATORS.includes(operator) || value === '') return;
  const timer = setTimeout(() => {
    suggestRecipients(value, signal, (recipients) => {
      const addresses = recipients.flatMap((recipient) => ('address' in recipient ? recipient.address : []));
      const found = addresses.map(({ name, email }) => ({ value: email, meaning: name ?? undefined }));
      show(suggestionsFor(typed, valuesOf, found));
    });
  }, ADDRESS_PAUSE_MS);
  signal.addEventListener('abort', () => clearTimeout(timer));
}
