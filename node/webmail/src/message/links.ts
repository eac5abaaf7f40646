// Finds the links in plain text, in linear time. No I/O.

export type Span = string | { text: string; href: string };

/** Every repetition that can fail is bounded. Invisible characters end a link, since they could disguise it. */
const LINK =
  /\b(?:https?:\/\/|www\.|mailto:)[^\s<>"\p{C}。、，）」]+|(?<![\w.+=-])[\w.+=-]{1,64}@[a-z\d-]{1,63}(?:\.[a-z\d-]{1,63}){1,8}/giu;
const OPENERS: Partial<Record<string, string>> = { ')': '(', ']': '[', '}': '{' };

export function parseUrl(url: string): URL | undefined {
  try {
    return new URL(url);
  } catch {
    return undefined;
  }
}

/** The spans together are `text`. After `linksMax` candidates, the rest is text. */
export function linkSpans(text: string, linksMax: number): Span[] {
  const spans: Span[] = [];
  let [end, candidates] = [0, 0];
  for (const match of text.matchAll(LINK)) {
    if (candidates++ >= linksMax) break;
    const link = withoutTrailingPunctuation(match[0]);
    const scheme = /^(https?:\/\/|mailto:)/i.test(link) ? '' : /^www\./i.test(link) ? 'https://' : 'mailto:';
    const url = /[.@]/.test(link) || link.includes('//') ? parseUrl(scheme + link) : undefined;
    if (!url) continue;
    spans.push(text.slice(end, match.index), { text: link, href: url.href });
    end = match.index + link.length;
  }
  return [...spans, text.slice(end)].filter((span) => span !== '');
}

/** A closing bracket stays if the link has opened it. */
function withoutTrailingPunctuation(link: string): string {
  const counts = new Map<string, number>();
  for (const bracket of link.match(/[()[\]{}]/g) ?? []) counts.set(bracket, (counts.get(bracket) ?? 0) + 1);
  let end = link.length;
  for (; end > 0; end--) {
    const last = link.charAt(end - 1);
    const [opener, closed] = [OPENERS[last], counts.get(last) ?? 0];
    if (opener ? closed <= (counts.get(opener) ?? 0) : !".,;:!?'*’”»".includes(last)) break;
    counts.set(last, closed - 1);
  }
  return link.slice(0, end);
}
