// The dialog that lists the templates, to insert, edit or delete one.
import { LayoutTemplate, Paperclip, Pencil, Trash2 } from 'lucide-preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { accountId } from '../jmap/session';
import type { Id } from '../jmap/types';
import { text } from '../text';
import { describeError } from '../text/error';
import { withoutBidiControls } from '../text/format';
import { IconButton } from '../ui/button';
import { confirm, openDialog } from '../ui/dialog';
import { EmptyState, ErrorState, LoadingState } from '../ui/states';
import { useLoad } from '../ui/use-load';
import { readTemplates, trashTemplate, type Template } from './templates';

const messages = text.compose.templates;

export interface TemplateChoice {
  action: 'insert' | 'edit';
  id: Id;
}

export function pickTemplate(): Promise<TemplateChoice | undefined> {
  return openDialog<TemplateChoice>(messages.title, (close) => <TemplateList onChoose={close} />);
}

function TemplateList({ onChoose }: { onChoose: (choice: TemplateChoice) => void }) {
  const { value, error, reload } = useLoad(readTemplates, '', ['Email'], accountId());
  const [list, [problem, setProblem]] = [useRef<HTMLUListElement>(null), useState<string>()];
  useLayoutEffect(() => list.current?.querySelector('button')?.focus(), [value?.length]);
  if (error !== undefined) return <ErrorState error={error} onRetry={reload} />;
  if (!value) return <LoadingState />;
  if (value.length === 0) {
    return (
      <EmptyState icon={LayoutTemplate} title={messages.empty}>
        <p>{messages.hint}</p>
      </EmptyState>
    );
  }
  const remove = async (template: Template) => {
    if (!(await confirm(messages.delete, messages.deleteQuestion(nameOf(template))))) return;
    // A toast would lie behind the dialog.
    await trashTemplate(template.id).then(reload, (refusal: unknown) => setProblem(describeError(refusal)));
  };
  return (
    <>
      <ul ref={list} class="templates" aria-label={messages.title}>
        {value.map((template) => (
          <li key={template.id}>
            <button type="button" onClick={() => onChoose({ action: 'insert', id: template.id })}>
              <bdi class="truncate">{nameOf(template)}</bdi>
              <bdi class="truncate faint">{template.preview}</bdi>
            </button>
            {template.hasAttachment && (
              <Paperclip role="img" aria-label={text.mail.list.hasAttachment} aria-hidden={false} />
            )}
            <IconButton
              icon={Pencil}
              label={messages.editOne(nameOf(template))}
              onClick={() => onChoose({ action: 'edit', id: template.id })}
            />
            <IconButton
              icon={Trash2}
              label={messages.deleteOne(nameOf(template))}
              onClick={() => void remove(template)}
            />
          </li>
        ))}
      </ul>
      <p class="compose-problem" role="alert">
        {problem}
      </p>
    </>
  );
}

function nameOf({ subject }: Template): string {
  return withoutBidiControls(subject ?? '').trim() || text.mail.list.noSubject;
}
