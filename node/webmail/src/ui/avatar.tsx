// A person's initials, on a color that depends on the address.

/** One of 360 hues, always the same for a text. */
export function hueOf(value: string): number {
  let hash = 0;
  for (let index = 0; index < value.length; index++) hash = (hash * 31 + value.charCodeAt(index)) % 360;
  return hash;
}

export function Avatar({ name, email }: { name: string; email: string }) {
  const initials = [...name.replace(/@.*/, '').matchAll(/(?<![\p{L}\p{M}'’])\p{L}/gu)].map(([letter]) => letter);
  const shown = initials.length > 2 ? [initials[0], initials.at(-1)] : initials;
  return (
    <span class="avatar" style={{ '--hue': hueOf(email.toLowerCase()) }} data-initials={shown.join('')} aria-hidden />
  );
}
