// A part of the account page, which the node serves for this frame.
import { useState } from 'preact/hooks';
import { ConnectionError } from '../jmap/errors';
import { call } from '../jmap/request';
import { handleShortcut } from '../ui/shortcuts';
import { ErrorState, LoadingState } from '../ui/states';
import { run } from '../ui/toast';

export function AccountFrame({ tab, title }: { tab: string; title: string }) {
  const [state, setState] = useState<'loading' | 'shown' | 'failed'>('loading');
  if (state === 'failed') return <ErrorState error={new ConnectionError()} onRetry={() => setState('loading')} />;
  const onLoad = (frame: HTMLIFrameElement) => {
    // The browser's own error page has another origin. It also replaces the sign-in page, which refuses to be framed.
    setState(frame.contentDocument ? 'shown' : 'failed');
    frame.contentDocument?.addEventListener('keydown', handleShortcut);
    // This finds the cause, and the page's banner shows it.
    if (!frame.contentDocument) run(call('Core/echo', {}));
  };
  return (
    <>
      {state === 'loading' && <LoadingState />}
      <iframe
        class="settings-frame"
        src={`/account/frame/${tab}`}
        title={title}
        hidden={state === 'loading'}
        onLoad={(event) => onLoad(event.currentTarget)}
      />
    </>
  );
}
