// The conditions in the editor of a rule.
import { Plus, X } from 'lucide-preact';
import { text } from '../../text';
import { Button, IconButton } from '../../ui/button';
import { Select } from '../../ui/select';
import { newCondition, OPERATORS, type Condition, type Field, type Operator, type Rule } from './rule';

const messages = text.settings.filters;

export function ConditionFields({ rule, change }: { rule: Rule; change: (part: Partial<Rule>) => void }) {
  const { conditions } = rule;
  const replace = (index: number, ...others: Condition[]) =>
    change({ conditions: conditions.flatMap((condition, position) => (position === index ? others : condition)) });
  return (
    <fieldset>
      <legend>{messages.conditions}</legend>
      {conditions.length === 0 && <p class="faint">{messages.everyMessage}</p>}
      {conditions.length > 1 && (
        <Select
          label={messages.matching}
          options={messages.matches}
          value={rule.match}
          onChange={(match) => change({ match })}
        />
      )}
      {conditions.map((condition, index) => (
        <div key={index} class="settings-condition">
          <ConditionRow condition={condition} number={index + 1} onChange={(changed) => replace(index, changed)} />
          <IconButton icon={X} label={messages.removeCondition(index + 1)} onClick={() => replace(index)} />
        </div>
      ))}
      <Button kind="quiet" icon={Plus} onClick={() => change({ conditions: [...conditions, newCondition()] })}>
        {messages.addCondition}
      </Button>
    </fieldset>
  );
}

function ConditionRow(props: { condition: Condition; number: number; onChange: (condition: Condition) => void }) {
  const { condition, onChange } = props;
  const label = (part: keyof typeof messages.parts) => messages.part(messages.parts[part], props.number);
  const setField = (field: Field) => {
    const operator = OPERATORS[field].find((other) => other === condition.operator) ?? OPERATORS[field][0];
    onChange({ ...condition, field, operator });
  };
  const input = (part: 'header' | 'value', placeholder?: string) => (
    <input
      value={condition[part] ?? ''}
      dir="auto"
      aria-label={label(part)}
      placeholder={placeholder}
      autocomplete="off"
      autocapitalize="none"
      onInput={(event) => onChange({ ...condition, [part]: event.currentTarget.value })}
    />
  );
  return (
    <div>
      <Select label={label('field')} options={messages.fields} value={condition.field} onChange={setField} />
      {condition.field === 'header' && input('header', messages.parts.header)}
      <Select<Operator>
        label={label('operator')}
        options={Object.fromEntries(OPERATORS[condition.field].map((name) => [name, messages.operators[name]]))}
        value={condition.operator}
        onChange={(operator) => onChange({ ...condition, operator })}
      />
      {input('value')}
      {condition.field === 'size' && <span>{messages.kilobytes}</span>}
    </div>
  );
}
