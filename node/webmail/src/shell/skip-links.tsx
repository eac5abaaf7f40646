// The first stops of the Tab key, which lead past the sidebar. They show only while they have the focus.
import { currentReadingPane } from '../mail/layout';
import { readingPaneElement } from '../mail/reading-focus';
import { route } from '../router';
import { text } from '../text';
import { Button } from '../ui/button';
import { focusRegion, visibleRegions } from '../ui/regions';

const messages = text.layout.skip;

export function SkipLinks() {
  const current = route.value;
  const isMail = current.view === 'mail' || current.view === 'search';
  const isReading = isMail && current.threadId !== undefined;
  const skipToMain = () => focusRegion(visibleRegions().find((region) => region.closest('main')));
  return (
    <div class="skip-links">
      {!(isReading && currentReadingPane() === 'off') && (
        <Button kind="primary" onClick={skipToMain}>
          {isMail ? messages.list : messages.content}
        </Button>
      )}
      {isReading && (
        <Button kind="primary" onClick={() => focusRegion(readingPaneElement())}>
          {messages.reading}
        </Button>
      )}
    </div>
  );
}
