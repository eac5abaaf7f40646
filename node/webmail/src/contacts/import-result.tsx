// The content of the dialog that reports an import of contacts or events.
import type { ComponentChildren } from 'preact';
import { text } from '../text';
import { Button } from '../ui/button';

const messages = text.contacts.import;

/** `children` say what was imported. `problems` are the first of `problemCount`. */
export function ImportResult(props: {
  problemCount: number;
  problems: { line: number | null; description: string }[];
  close: () => void;
  children: ComponentChildren;
}) {
  const { problemCount, problems, close } = props;
  const unlisted = problemCount - problems.length;
  return (
    <div class="dialog-form">
      <div>{props.children}</div>
      {problemCount > 0 && (
        <div>
          <h3>{messages.problems(problemCount)}</h3>
          <ul class="contacts-problems" tabIndex={0}>
            {problems.map(({ line, description }) => (
              <li class="user-text">
                {line !== null && <span class="faint">{messages.line(line)}</span>}
                <bdi>{description}</bdi>
              </li>
            ))}
            {unlisted > 0 && <li class="faint">{messages.moreProblems(unlisted)}</li>}
          </ul>
        </div>
      )}
      <div class="dialog-buttons">
        <Button kind="primary" autofocus onClick={() => close()}>
          {messages.done}
        </Button>
      </div>
    </div>
  );
}
