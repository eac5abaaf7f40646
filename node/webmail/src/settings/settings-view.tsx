// The view of the settings: the list of tabs beside the open one.
import {
  ArchiveRestore,
  ArrowLeft,
  Ban,
  Forward,
  Funnel,
  HardDrive,
  ShieldCheck,
  Signature,
  SlidersHorizontal,
  TreePalm,
  UserCheck,
  Users,
  type LucideIcon,
} from 'lucide-preact';
import type { ComponentChildren } from 'preact';
import { IdentitySettings } from '../compose';
import { navigateUp } from '../router';
import { AccessOverview, hasSharing } from '../sharing/on-demand';
import { text } from '../text';
import { IconButton, Link } from '../ui/button';
import { DrawerButton } from '../ui/drawer';
import { usePaneFocus } from '../ui/use-pane-focus';
import { AccountFrame } from './account-frame';
import { FilterSettings } from './filters/filter-settings';
import { GeneralSettings } from './general';
import { StorageSettings } from './storage';
import './settings.css';

const names = text.settings.tabs;
type Tab = keyof typeof names;

/** A tab without `page` is a part of the account page. */
const TABS: { tab: Tab; icon: LucideIcon; page?: () => ComponentChildren }[] = [
  { tab: 'general', icon: SlidersHorizontal, page: () => <GeneralSettings /> },
  { tab: 'identities', icon: Signature, page: () => <IdentitySettings /> },
  { tab: 'filters', icon: Funnel, page: () => <FilterSettings /> },
  { tab: 'vacation', icon: TreePalm },
  { tab: 'forwarding', icon: Forward },
  { tab: 'senders', icon: Ban },
  { tab: 'shared', icon: Users, page: () => <AccessOverview /> },
  { tab: 'sharing', icon: UserCheck },
  { tab: 'deleted', icon: ArchiveRestore },
  { tab: 'storage', icon: HardDrive, page: () => <StorageSettings /> },
  { tab: 'security', icon: ShieldCheck },
];

export function SettingsView(props: { tab?: string }) {
  const tabs = TABS.filter(({ tab }) => hasSharing() || (tab !== 'shared' && tab !== 'sharing'));
  const chosen = tabs.find(({ tab }) => tab === props.tab);
  const shown = chosen ?? TABS[0];
  const panes = usePaneFocus(chosen !== undefined);
  return (
    <div ref={panes} class={chosen ? 'panes settings has-detail' : 'panes settings'}>
      <div class="pane" tabIndex={-1}>
        <div class="bar">
          <DrawerButton />
          <h1>{text.common.settings}</h1>
        </div>
        <nav class="scroller settings-tabs" aria-label={text.settings.sections}>
          {tabs.map(({ tab, icon: Icon }) => (
            <Link key={tab} to={{ view: 'settings', tab }} isCurrent={tab === shown?.tab}>
              <Icon aria-hidden />
              {names[tab]}
            </Link>
          ))}
        </nav>
      </div>
      {shown && (
        <section key={shown.tab} class="pane" aria-label={names[shown.tab]} tabIndex={-1}>
          <div class="bar phone-only">
            <IconButton icon={ArrowLeft} label={text.common.back} onClick={() => navigateUp({ view: 'settings' })} />
            <h1>{text.common.settings}</h1>
          </div>
          {shown.page ? (
            <div class="scroller settings-page">
              <h2>{names[shown.tab]}</h2>
              {shown.page()}
            </div>
          ) : (
            <AccountFrame tab={shown.tab} title={names[shown.tab]} />
          )}
        </section>
      )}
    </div>
  );
}
