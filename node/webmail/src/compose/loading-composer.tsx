// Stands for a composer while its code or its message is loaded, so that the first keys are not taken for commands.
import { X } from 'lucide-preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { text } from '../text';
import { IconButton } from '../ui/button';
import { LoadingState } from '../ui/states';
import { opening } from './dock';

export function LoadingComposer() {
  const panel = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => panel.current?.focus(), []);
  return (
    <div
      ref={panel}
      class="composer composer-loading"
      role="dialog"
      aria-label={text.common.loading}
      tabIndex={-1}
      data-no-shortcuts
    >
      <div class="composer-title">
        <span class="spacer" />
        <IconButton icon={X} label={text.common.cancel} onClick={() => (opening.value = undefined)} />
      </div>
      <LoadingState />
    </div>
  );
}
