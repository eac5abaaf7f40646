// Explains the syntax of searches: in a dialog, and where one has a mistake.
import { SearchX } from 'lucide-preact';
import type { Id } from '../jmap/types';
import { navigate } from '../router';
import { text } from '../text';
import { Button } from '../ui/button';
import { openDialog } from '../ui/dialog';
import { EmptyState } from '../ui/states';
import { run } from '../ui/toast';
import type { SearchError } from './query';

const { help, problems } = text.search;

const EXAMPLES: [examples: string[], meaning: string][] = [
  [['telescop', 'telescop*'], help.words],
  [['"annual report"'], help.phrase],
  [['budget OR invoice', '(a OR b) c'], help.either],
  [['-newsletter', '-from:ann'], help.without],
  [['from:ann', 'to:me', 'cc:', 'bcc:', 'list:'], help.people],
  [['subject:plan', 'body:plan'], help.parts],
  [['has:attachment', 'filename:pdf'], help.files],
  [['is:unread', 'is:flagged', 'is:snoozed', 'label:work'], help.states],
  [['after:yesterday', 'before:2026-03-31', 'on:2026-03'], help.dates],
  [['newer_than:2d', 'older_than:1y'], help.ages],
  [['larger:5M', 'smaller:100k'], help.sizes],
  [['in:sent', 'in:anywhere'], help.folders],
];

export function showHelp(): Promise<unknown> {
  const content = (
    <dl class="search-help">
      {EXAMPLES.map(([examples, meaning]) => (
        <div key={meaning}>
          <dt>
            {examples.map((example) => (
              <kbd key={example} dir="ltr">
                {example}
              </kbd>
            ))}
          </dt>
          <dd>{meaning}</dd>
        </div>
      ))}
    </dl>
  );
  return openDialog(help.title, () => content, { isWide: true });
}

export function SearchProblem({ error, accountId }: { error: SearchError; accountId?: Id }) {
  const { message, asText } = error;
  return (
    <EmptyState icon={SearchX} title={problems.title}>
      <p class="user-text" role="alert">
        {message}
      </p>
      {asText && (
        <Button onClick={() => navigate({ view: 'search', accountId, query: asText })}>{problems.asText}</Button>
      )}
      <Button kind="quiet" onClick={() => run(showHelp())}>
        {help.title}
      </Button>
    </EmptyState>
  );
}
