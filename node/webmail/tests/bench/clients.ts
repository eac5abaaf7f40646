// What the measurements need to know about the two clients.
import type { Balancer } from '../support/balancer';

export interface Client {
  host: string;
  balancer: Balancer;
  /** The key that opens the next message. */
  nextKey: string;
  selectors: {
    address: string;
    password: string;
    signIn: string;
    /** The subject of a row of the list. */
    subject: string;
    /** The element that has the open message in it, or the frames that have it. */
    message: string;
  };
}

export function holdfastClient(host: string, balancer: Balancer): Client {
  const selectors = {
    address: '[name=address]',
    password: '[name=password]',
    signIn: 'form[action="/account/sign-in"] button',
    subject: '.row-subject',
    message: '.thread-pane',
  };
  return { host, balancer, nextKey: 'j', selectors };
}

export function roundcubeClient(balancer: Balancer): Client {
  const selectors = {
    address: '#rcmloginuser',
    password: '#rcmloginpwd',
    signIn: '#rcmloginsubmit',
    subject: '#messagelist tr.message span.subject a',
    message: '#layout-content',
  };
  return { host: 'roundcube.localhost', balancer, nextKey: 'ArrowDown', selectors };
}

export function urlOf({ host, balancer }: Client): string {
  return `https://${host}:${balancer.port}/`;
}
