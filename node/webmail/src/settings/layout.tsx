// The sections of the general settings for the layout and for gestures.
import { density, READING_PANES, readingPane, showsConversations, SWIPE_ACTIONS, swipeActions } from '../mail/layout';
import { text } from '../text';
import { inlineSign } from '../ui/direction';
import { run } from '../ui/toast';
import { CheckOption, Section, SelectOption } from './options';

const messages = text.layout;

export function LayoutSection() {
  return (
    <Section title={messages.title}>
      <CheckOption
        label={messages.conversations}
        hint={messages.conversationsHint}
        value={showsConversations.value}
        onChange={(value) => run(showsConversations.set(value))}
      />
      <SelectOption
        label={messages.density}
        options={(['normal', 'compact'] as const).map((one) => [one, messages.densities[one]] as const)}
        value={density.value}
        onChange={(value) => run(density.set(value))}
      />
      <SelectOption
        label={messages.readingPane}
        hint={messages.readingPaneHint}
        options={READING_PANES.map((place) => [place, messages.readingPanes[place]] as const)}
        value={readingPane.value}
        onChange={(value) => run(readingPane.set(value))}
      />
    </Section>
  );
}

export function SwipeSection() {
  const { title, left, right, actions } = messages.swipe;
  const labels = inlineSign() > 0 ? { start: left, end: right } : { start: right, end: left };
  return (
    <Section title={title}>
      {(['start', 'end'] as const).map((side) => (
        <SelectOption
          key={side}
          label={labels[side]}
          options={SWIPE_ACTIONS.map((action) => [action, actions[action]] as const)}
          value={swipeActions[side].value}
          onChange={(value) => run(swipeActions[side].set(value))}
        />
      ))}
    </Section>
  );
}
