// Counts in German.
import { pluralFor } from '../locale';

export const plural = pluralFor<'one'>('de');
