// `make webmail-bench`: measures webmail beside Debian's Roundcube, on the same node and with the same inbox.
//
// `MESSAGES` is the size of the inbox, and `RUNS` the number of rounds. `CLUSTER` names a directory that keeps the cluster
// and its mail for the next time. A missed goal is printed, and does not change the exit status.
import { Balancer } from '../support/balancer';
import { HOST, Site } from '../support/site';
import { holdfastClient, roundcubeClient, type Client } from './clients';
import { fillInbox } from './inbox';
import { UNREAD_MESSAGES } from './messages';
import { comparison, memoryUse } from './report';
import { Roundcube } from './roundcube';
import { scrollThrough } from './scroll';
import { takeTurn, type Sample } from './turn';

const ROUND_TRIP_MS = 100;

function numberFrom(variable: string, { usual, min }: { usual: number; min: number }): number {
  const value = Number(process.env[variable] || usual);
  if (!Number.isInteger(value) || value < min) throw new Error(`${variable} must be a whole number, at least ${min}`);
  return value;
}

const messages = numberFrom('MESSAGES', { usual: 100_000, min: UNREAD_MESSAGES });
const rounds = numberFrom('RUNS', { usual: 7, min: 1 });

/** The clients take turns at going first. Round 0 fills the caches of the servers, and does not count. */
async function compare(site: Site, holdfast: Client, roundcube: Client): Promise<string> {
  const ours = { client: holdfast, samples: [] as Sample[] };
  const theirs = { client: roundcube, samples: [] as Sample[] };
  for (let round = 0; round <= rounds; round++) {
    console.error(round === 0 ? 'warming up' : `round ${round} of ${rounds}`);
    for (const { client, samples } of round % 2 === 0 ? [ours, theirs] : [theirs, ours]) {
      client.balancer.roundTripMs = ROUND_TRIP_MS;
      const turn = await takeTurn(site, client, messages);
      client.balancer.roundTripMs = 0;
      if (round > 0) samples.push(...turn);
    }
  }
  return comparison(ours.samples, theirs.samples);
}

const site = new Site();
await site.start({ keptIn: process.env.CLUSTER || undefined });
const roundcube = new Roundcube();
let balancer: Balancer | undefined;
try {
  await roundcube.start(site.cluster);
  balancer = await Balancer.start([roundcube.port]);
  await fillInbox(site.cluster, site.account(1), messages);
  const times = await compare(site, holdfastClient(HOST, site.balancer), roundcubeClient(balancer));
  console.log(`\nOne node, ${messages} messages, a round trip of ${ROUND_TRIP_MS} ms, rounds: ${rounds}\n${times}\n`);
  console.log(memoryUse(await scrollThrough(await site.signIn(1))));
} finally {
  balancer?.stop();
  await roundcube.stop();
  await site.stop();
}
