// Shows plain text, with its links and quotes.
import type { ComponentChildren } from 'preact';
import { useContext, useMemo } from 'preact/hooks';
import { composeMailto } from '../compose';
import { highlightIn, SearchTerms } from '../search';
import { text } from '../text';
import type { Span } from './links';
import type { Part } from './message';
import { plainBlocks, type Block } from './plain-blocks';

export function PlainText(props: { value: string; part?: Part; foldsQuotes?: boolean; foldsHistory?: boolean }) {
  const { value, part, foldsQuotes, foldsHistory } = props;
  const terms = useContext(SearchTerms);
  // Preact skips an element that is the same object as before.
  return useMemo(() => {
    const blocks = plainBlocks(value, part?.['header:Content-Type'] ?? null, foldsHistory);
    // Highlighting changes the element, so another text gets a new one.
    return (
      <div key={value} ref={(element) => highlightIn(element, terms)} class="message-text">
        {blocks.map((block) => renderBlock(block, foldsQuotes))}
      </div>
    );
  }, [value]);
}

function renderBlock(block: Block, foldsQuotes = false): ComponentChildren {
  if (block.kind !== 'quote') {
    return <p class={block.kind === 'signature' ? 'faint' : undefined}>{block.spans.map(renderSpan)}</p>;
  }
  const quote = <blockquote dir="auto">{block.blocks.map((inner) => renderBlock(inner))}</blockquote>;
  if (!block.isTrailing || !foldsQuotes) return quote;
  return (
    <details>
      <summary>{text.message.body.quoted}</summary>
      {quote}
    </details>
  );
}

function renderSpan(span: Span): ComponentChildren {
  if (typeof span === 'string') return span;
  const write = (event: MouseEvent) => {
    event.preventDefault();
    composeMailto(span.href);
  };
  const onClick = span.href.startsWith('mailto:') ? write : undefined;
  return (
    <a href={span.href} dir="ltr" target="_blank" rel="noopener noreferrer" onClick={onClick}>
      {span.text}
    </a>
  );
}
