// A person's initials, on a color that depends on the address.

/** One of 360 hues, always the same for a text. */
export function hueOf(value: string): number {
  // FNV-1a.
  let hash = 0x811c9dc5;
  for (let index = 0; index < value.length; index++) hash = Math.imul(hash ^ value.charCodeAt(index), 0x01000193);
  return (hash >>> 8) % 360;
}

export function Avatar({ name, email }: { name: string; email: string }) {
  const initials = [...name.replace(/@.*/, '').matchAll(/(?<![\p{L}\p{M}'’])\p{L}/gu)].map(([letter]) => letter);
  // Arabic letters would join into a word.
  const shown = (initials.length > 2 ? [initials[0], initials.at(-1)] : initials).join('\u200c');
  return <span class="avatar" style={{ '--hue': hueOf(email.toLowerCase()) }} data-initials={shown} aria-hidden />;
}
