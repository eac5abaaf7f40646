// What mail clients put before the subject of a reply or a forward, in their languages. No I/O.

/** Alternatives for a regular expression. */
export const PREFIX_WORDS = {
  reply: 're|aw|r|res|rif|antw|odp|sv|vá|ynt|отв|ответ|απ|返信|回复|答复|回覆|회신|رد|תשובה',
  // `VS` is a reply in Finnish, but a forward in Danish.
  forward: 'fwd?|wg|tr|rv|i|enc|doorst|pd|vb|vs|vl|[iİ]lt|пересл|πρθ|転送|转发|轉寄|전달|إعادة توجيه|הועבר',
};

export function withoutPrefixes(subject: string | null, ...kinds: (keyof typeof PREFIX_WORDS)[]): string {
  const words = kinds.map((kind) => PREFIX_WORDS[kind]).join('|');
  return (subject ?? '').replace(new RegExp(`^(?:\\s*(?:${words})(?:\\[\\d+\\])?\\s*[:：])+`, 'i'), '').trim();
}
