// The tab with the filter rules, and with what the user has to know about other scripts.
import { Info, Plus, TriangleAlert } from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { mailAccount } from '../../store/accounts';
import { text } from '../../text';
import { Button } from '../../ui/button';
import { confirm } from '../../ui/dialog';
import { ErrorState, LoadingState } from '../../ui/states';
import { run } from '../../ui/toast';
import { useLoad } from '../../ui/use-load';
import { editRule } from './rule-editor';
import { RuleList } from './rule-list';
import { editScript } from './script-editor';
import { ScriptList } from './script-list';
import { loadScripts, type Script } from './scripts';
import { SCRIPT_NAME } from './sieve';
import {
  copyName,
  excludeScript,
  readFilters,
  renameForeignScript,
  restoreRules,
  switchRulesOn,
  type Filters,
} from './store';

const messages = text.settings.filters;

export function FilterSettings() {
  const { value: filters, error, reload } = useLoad(() => loadScripts().then(readFilters), '', ['SieveScript']);
  if (error) return <ErrorState error={error} onRetry={reload} />;
  if (!filters || !mailAccount().mailboxes.byId.value) return <LoadingState />;
  return (
    <>
      <p>{messages.intro}</p>
      {filters.ownState === 'generated' ? (
        <>
          <OtherScripts filters={filters} />
          <RuleList rules={filters.ruleSet.rules} />
          <Button kind="primary" icon={Plus} onClick={() => run(editRule())}>
            {messages.create}
          </Button>
        </>
      ) : (
        <Obstacle filters={filters} />
      )}
      <ScriptList filters={filters} />
    </>
  );
}

function Notice(props: { message: string; isWarning?: boolean; script?: Script; children?: ComponentChildren }) {
  const { message, isWarning, script } = props;
  return (
    <div class={isWarning ? 'notice warning settings-notice' : 'notice settings-notice'}>
      {isWarning ? <TriangleAlert aria-hidden /> : <Info aria-hidden />}
      <span class="user-text">{message}</span>
      <div>
        {script && <Button onClick={() => run(editScript(script))}>{text.settings.scripts.show}</Button>}
        {props.children}
      </div>
    </div>
  );
}

function OtherScripts({ filters: { own, other, isRunning, ruleSet, scripts } }: { filters: Filters }) {
  if (!own) return other ? <Notice message={messages.otherIsActive(other.name)} script={other} /> : null;
  if (!isRunning) {
    return (
      <Notice isWarning message={other ? messages.areReplaced(other.name) : messages.areOff} script={other}>
        <Button onClick={() => run(switchRulesOn())}>{messages.switchOn}</Button>
      </Notice>
    );
  }
  const exclude = async (name: string) => {
    if (await confirm(messages.exclude, messages.excludeQuestion(name))) await excludeScript(name);
  };
  return scripts
    .filter(({ name }) => ruleSet.includes.includes(name))
    .map((script) => (
      <Notice key={script.id} message={messages.runsFirst(script.name)} script={script}>
        <Button onClick={() => run(exclude(script.name))}>{messages.exclude}</Button>
      </Notice>
    ));
}

/** The script of the rules has text that they did not write. */
function Obstacle({ filters: { own, ownState, scripts } }: { filters: Filters }) {
  const restore = async () => {
    if (await confirm(messages.restore, messages.restoreQuestion(copyName(scripts)))) await restoreRules();
  };
  return ownState === 'edited' ? (
    <Notice isWarning message={messages.wasEdited(SCRIPT_NAME)} script={own}>
      <Button onClick={() => run(restore())}>{messages.restore}</Button>
    </Notice>
  ) : (
    <Notice isWarning message={messages.isForeign(SCRIPT_NAME)} script={own}>
      <Button onClick={() => run(renameForeignScript())}>{messages.rename}</Button>
    </Notice>
  );
}
