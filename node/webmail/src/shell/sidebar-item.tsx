// A link in the sidebar that is no folder.
import type { ComponentChildren } from 'preact';
import { route, type Route } from '../router';
import { formatNumber } from '../text/locale';
import { Link } from '../ui/button';

export function SidebarItem(props: { to: Route; icon: ComponentChildren; name: string; count?: number }) {
  const [{ to, icon, name, count }, current] = [props, route.value];
  const isCurrent =
    current.view === 'search'
      ? to.view === 'search' && current.query === to.query && current.accountId === to.accountId
      : current.view === to.view;
  return (
    <li>
      <Link to={to} isCurrent={isCurrent}>
        {icon}
        <span class="truncate">{name}</span>
        {count !== undefined && <span class="count">{formatNumber(count)}</span>}
      </Link>
    </li>
  );
}
