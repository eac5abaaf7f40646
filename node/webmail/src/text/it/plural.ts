// Counts in Italian.
import { pluralFor } from '../locale';

export const plural = pluralFor<'one'>('it');
