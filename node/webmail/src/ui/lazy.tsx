// Components whose code is loaded on demand.
import type { ComponentType, FunctionComponent } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import type { LazyModule } from '../lazy-module';
import { reloadOnce } from '../reload';
import { ReloadNeeded } from '../text/error';
import { ErrorState, LoadingState } from './states';

/** `isView` is for a component that the URL leads to. After an upgrade, the page then reloads by itself. */
export function lazyComponent<Module, Props extends object>(
  module: LazyModule<Module>,
  pick: (loaded: Module) => ComponentType<Props>,
  { isView = false } = {},
): FunctionComponent<Props> {
  return function Lazy(props) {
    const loaded = module.loaded.value;
    if (loaded === undefined) return <Waiting load={module.load} isView={isView} />;
    const Loaded = pick(loaded);
    return <Loaded {...props} />;
  };
}

function Waiting({ load, isView }: { load: () => Promise<unknown>; isView: boolean }) {
  const [failure, setFailure] = useState<{ error: unknown }>();
  useLayoutEffect(() => {
    let isShown = true;
    if (!failure) {
      load().catch((error: unknown) => {
        if (!isShown) return;
        setFailure({ error });
        if (isView && error instanceof ReloadNeeded) reloadOnce();
      });
    }
    return () => {
      isShown = false;
    };
  }, [failure]);
  return failure ? <ErrorState error={failure.error} onRetry={() => setFailure(undefined)} /> : <LoadingState />;
}
