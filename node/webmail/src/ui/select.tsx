// A choice among fixed options, whose values keep their type.

/** `options` has the text for each value. `label` is for a select that is not within a `<label>`. */
export function Select<T extends string>(props: {
  label?: string;
  options: Partial<Record<T, string>>;
  value: T;
  onChange: (value: T) => void;
}) {
  return (
    <select
      aria-label={props.label}
      value={props.value}
      onChange={(event) => props.onChange(event.currentTarget.value as T)}
    >
      {(Object.keys(props.options) as T[]).map((value) => (
        <option key={value} value={value}>
          {props.options[value]}
        </option>
      ))}
    </select>
  );
}
