// The tab with the general settings. Each area has a section of its own.
import type { ComponentType } from 'preact';
import { ReadingSection } from '../message/settings';
import { DeviceSection } from '../offline/settings';
import { preferences } from '../preferences';
import { arePreferencesOnServer } from '../store/account-preferences';
import { chooseLanguage, chosenLanguage } from '../store/language';
import { text } from '../text';
import { LANGUAGE_NAMES, type Language } from '../text/locale';
import { run } from '../ui/toast';
import { LayoutSection, SwipeSection } from './layout';
import { CheckOption, Section, SelectOption } from './options';

const messages = text.settings.general;
const UNDO_SECONDS = [0, 5, 10, 20, 30];

const SECTIONS: ComponentType[] = [
  // In the order in which they are shown.
  LanguageOption,
  DeviceSection,
  LayoutSection,
  ReadingSection,
  WritingSection,
  KeyboardSection,
  SwipeSection,
];

export function GeneralSettings() {
  return (
    <>
      <p>{arePreferencesOnServer.value ? messages.scope : messages.scopeIsLocal}</p>
      {SECTIONS.map((Content, index) => (
        <Content key={index} />
      ))}
    </>
  );
}

function LanguageOption() {
  const chosen = chosenLanguage();
  const languages = Object.keys(LANGUAGE_NAMES) as Language[];
  return (
    <SelectOption<Language | ''>
      label={messages.language}
      hint={messages.languageHint}
      options={[['', messages.automatic], ...languages.map((one) => [one, LANGUAGE_NAMES[one]] as const)]}
      value={chosen ?? ''}
      onChange={(value) => run(chooseLanguage(value || undefined))}
    />
  );
}

function WritingSection() {
  const { writesRichText, undoSendSeconds } = preferences;
  return (
    <Section title={messages.writing}>
      <CheckOption
        label={messages.richText}
        hint={messages.richTextHint}
        value={writesRichText.value}
        onChange={(value) => (writesRichText.value = value)}
        isLocal
      />
      <SelectOption
        label={messages.undo}
        options={UNDO_SECONDS.map((seconds) => [seconds, messages.seconds(seconds)] as const)}
        value={undoSendSeconds.value}
        onChange={(value) => (undoSendSeconds.value = value)}
        isLocal
      />
    </Section>
  );
}

function KeyboardSection() {
  const { hasShortcuts } = preferences;
  return (
    <Section title={messages.keyboard}>
      <CheckOption
        label={messages.shortcuts}
        hint={messages.shortcutsHint}
        value={hasShortcuts.value}
        onChange={(value) => (hasShortcuts.value = value)}
        isLocal
      />
    </Section>
  );
}
