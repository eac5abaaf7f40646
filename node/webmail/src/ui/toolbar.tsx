// A line of controls that is one stop of the Tab key.
import type { ComponentChildren } from 'preact';
import { useRovingFocus } from './roving-focus';

export function Toolbar(props: { label: string; class: string; children: ComponentChildren }) {
  const ref = useRovingFocus<HTMLDivElement>('line');
  return (
    <div ref={ref} class={props.class} role="toolbar" aria-label={props.label}>
      {props.children}
    </div>
  );
}
