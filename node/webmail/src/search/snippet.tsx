// The text of a row in the results of a search.
import type { Source } from '../mail/source';
import type { CachedEmail } from '../store/emails';
import { Highlighted } from './highlight';
import { useSnippet } from './snippets';

export function Snippet({ source, email }: { source: Source; email: CachedEmail }) {
  return <Highlighted value={useSnippet(source, email.id, email.preview ?? '')} terms={source.terms?.body} />;
}
