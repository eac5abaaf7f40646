// Stands for a composer while its code or its message is loaded, so that the first keys are not taken for commands.
import { X } from 'lucide-preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { text } from '../text';
import { IconButton } from '../ui/button';
import { screen } from '../ui/screen';
import { LoadingState } from '../ui/states';
import { useBackToClose } from '../ui/use-back';
import { opening } from './dock';
import { reveal } from './reveal';

export function LoadingComposer({ isInline = false }) {
  const panel = useRef<HTMLDivElement>(null);
  const cancel = () => (opening.value = undefined);
  useBackToClose(cancel, screen.isPhone.value);
  useLayoutEffect(() => {
    reveal(panel.current);
    panel.current?.focus({ preventScroll: true });
  }, []);
  return (
    <div
      ref={panel}
      class={`composer composer-loading ${isInline ? 'inline' : 'docked'}`}
      role="dialog"
      aria-label={text.common.loading}
      tabIndex={-1}
      data-no-shortcuts
    >
      <div class="composer-title">
        <span class="spacer" />
        <IconButton icon={X} label={text.common.cancel} onClick={cancel} />
      </div>
      <LoadingState />
    </div>
  );
}
