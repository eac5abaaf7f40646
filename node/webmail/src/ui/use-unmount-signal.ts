// Ends the downloads of a component that is no longer shown.
import { useLayoutEffect, useState } from 'preact/hooks';

export function useUnmountSignal(): AbortSignal {
  const [controller] = useState(() => new AbortController());
  useLayoutEffect(() => () => controller.abort(), []);
  return controller.signal;
}
