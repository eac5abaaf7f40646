// Creates a rule from the message that the user is reading.
import { getAll } from '../../jmap/request';
import type { Id } from '../../jmap/types';
import { text } from '../../text';
import { UserError } from '../../text/error';
import { showToast } from '../../ui/toast';
import { editRule } from './rule-editor';
import { loadScripts } from './scripts';
import { readFilters } from './store';
import { ruleLike, type Example } from './suggestions';

const LIST_ID = 'header:List-Id:asText';

export async function createRuleLike(emailId: Id): Promise<void> {
  type Email = Omit<Example, 'listId'> & { [LIST_ID]: string | null };
  const [[email], { own, ownState, isRunning }] = await Promise.all([
    getAll<Email>('Email', [emailId], { properties: ['from', 'subject', LIST_ID] }),
    loadScripts().then(readFilters),
  ]);
  if (!email) throw new UserError(text.common.errors.types.notFound);
  if (ownState !== 'generated') throw new UserError(text.organize.rules.areNotEditable);
  // The first rule switches the rules on. Only the settings show that they are off, so this has to say it.
  const { saved, savedButOff } = text.organize.rules;
  const onSaved = () => showToast(own && !isRunning ? savedButOff : saved, { channel: 'rule' });
  await editRule(undefined, { ...ruleLike({ ...email, listId: email[LIST_ID] }), onSaved });
}
