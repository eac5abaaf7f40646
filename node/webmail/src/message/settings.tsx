// The section of the general settings that is about reading.
import { X } from 'lucide-preact';
import { useId, useRef } from 'preact/hooks';
import { CheckOption, Section } from '../settings/options';
import { text } from '../text';
import { withoutBidiControls } from '../text/format';
import { compareText } from '../text/locale';
import { IconButton } from '../ui/button';
import { run } from '../ui/toast';
import { prefersFixedWidth } from './fixed-width';
import { imageSenders, setImageSender } from './remote-images';

const messages = text.message.settings;

export function ReadingSection() {
  const [titleId, group] = [useId(), useRef<HTMLDivElement>(null)];
  const senders = imageSenders.value.toSorted(compareText);
  const remove = (address: string) => {
    // The button that was pressed disappears.
    group.current?.focus();
    run(setImageSender(address, false));
  };
  return (
    <Section title={messages.title}>
      <CheckOption
        label={messages.fixedWidth}
        hint={messages.fixedWidthHint}
        value={prefersFixedWidth.value}
        onChange={(value) => run(prefersFixedWidth.set(value))}
      />
      <div ref={group} class="settings-option message-senders" role="group" aria-labelledby={titleId} tabIndex={-1}>
        <span id={titleId}>{messages.imageSenders}</span>
        <p class="faint">{senders.length > 0 ? messages.imageSendersHint : messages.noImageSenders}</p>
        <ul hidden={senders.length === 0}>
          {senders.map((address) => (
            <li key={address}>
              <bdi class="user-text" dir="ltr">
                {withoutBidiControls(address)}
              </bdi>
              <IconButton icon={X} label={messages.removeImageSender(address)} onClick={() => remove(address)} />
            </li>
          ))}
        </ul>
      </div>
    </Section>
  );
}
