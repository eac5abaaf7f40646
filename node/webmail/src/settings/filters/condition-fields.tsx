// The conditions in the editor of a rule.
import { Plus, X } from 'lucide-preact';
import { text } from '../../text';
import { Button, IconButton } from '../../ui/button';
import { Select } from '../../ui/select';
import { newCondition, OPERATORS, type Condition, type Field, type Operator, type Rule } from './rule';
import { conditionText } from './summary';

const messages = text.settings.filters;

/** `suggestions` are conditions that hold for the message from which the rule is made. */
export function ConditionFields(props: {
  rule: Rule;
  suggestions: Condition[];
  change: (part: Partial<Rule>) => void;
}) {
  const { rule, suggestions, change } = props;
  const { conditions } = rule;
  const unused = suggestions.filter(({ field }) => conditions.every((condition) => condition.field !== field));
  const add = (condition: Condition) => change({ conditions: [...conditions, condition] });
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
          <ConditionRow
            condition={condition}
            number={index + 1}
            suggestions={suggestions}
            onChange={(changed) => replace(index, changed)}
          />
          <IconButton icon={X} label={messages.removeCondition(index + 1)} onClick={() => replace(index)} />
        </div>
      ))}
      {unused.map((condition) => (
        <Button
          key={condition.field}
          kind="quiet"
          class="settings-suggestion"
          icon={Plus}
          onClick={({ currentTarget }) => {
            // This button disappears.
            (currentTarget.parentElement?.lastElementChild as HTMLElement | null)?.focus();
            add(condition);
          }}
        >
          <span class="truncate">{conditionText(condition)}</span>
        </Button>
      ))}
      <Button kind="quiet" icon={Plus} onClick={() => add(newCondition())}>
        {messages.addCondition}
      </Button>
    </fieldset>
  );
}

function ConditionRow(props: {
  condition: Condition;
  number: number;
  suggestions: Condition[];
  onChange: (condition: Condition) => void;
}) {
  const { condition, suggestions, onChange } = props;
  const label = (part: keyof typeof messages.parts) => messages.part(messages.parts[part], props.number);
  const setField = (field: Field) => {
    const operator = OPERATORS[field].find((other) => other === condition.operator) ?? OPERATORS[field][0];
    const isTyped = condition.value !== '' && suggestions.every(({ value }) => value !== condition.value);
    const suggestion = isTyped ? undefined : suggestions.find((other) => other.field === field);
    onChange(suggestion ?? { ...condition, field, operator });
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
