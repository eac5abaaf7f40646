// The ways in which a request fails.
import type { SetResponse } from './types';

/** The server has refused a request, a method call or a change of one object. */
export class JmapError extends Error {
  constructor(
    readonly type: string,
    description?: string,
  ) {
    super(description ?? type);
  }
}

/** No answer came, or the server is unavailable for now. The request may have taken effect. */
export class ConnectionError extends Error {}

/** Returns the response of a `/set`, or throws its first refusal. */
export function checked<T>(response: SetResponse<T>): SetResponse<T> {
  const [error] = Object.values({ ...response.notCreated, ...response.notUpdated, ...response.notDestroyed });
  if (error) throw new JmapError(error.type, error.description);
  return response;
}
