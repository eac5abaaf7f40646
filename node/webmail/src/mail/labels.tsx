// Shows labels.
import { LABEL_HUES, labelColor, labelName } from '../store/labels';
import { hueOf } from '../ui/avatar';

export function labelHue(label: string): number {
  const color = labelColor(label);
  return color ? LABEL_HUES[color] : hueOf(label);
}

export function LabelChip({ label }: { label: string }) {
  return (
    <bdi class="chip truncate" style={{ '--hue': labelHue(label) }}>
      {labelName(label)}
    </bdi>
  );
}
