// Says in one line what a rule does. No I/O.
import { labelName } from '../../store/labels';
import { text } from '../../text';
import { byteSize, withoutBidiControls } from '../../text/format';
import { formatList } from '../../text/locale';
import type { Condition, Rule } from './rule';

const { summary, fields, operators, everyMessage } = text.settings.filters;

export function conditionText({ field, header = '', operator, value }: Condition): string {
  if (field === 'size') return summary.size(operators[operator], byteSize(Number(value) * 1000));
  const name = field === 'header' ? withoutBidiControls(header) : fields[field];
  return summary.condition(name, operators[operator], withoutBidiControls(value));
}

export function summaryOf(rule: Rule): string {
  const { moveTo } = rule;
  const actions = [
    moveTo && (moveTo === 'trash' ? summary.trash : summary.moveTo(withoutBidiControls(moveTo.path))),
    rule.marksRead && summary.markRead,
    rule.flags && summary.flag,
    rule.label && summary.label(withoutBidiControls(labelName(rule.label))),
    rule.forwardTo && summary.forward(withoutBidiControls(rule.forwardTo)),
    rule.stops && !moveTo && summary.stop,
  ].flatMap((action) => action || []);
  const conditions = formatList(rule.conditions.map(conditionText), rule.match === 'all' ? 'and' : 'or');
  return summary.whole(conditions || everyMessage, actions);
}
