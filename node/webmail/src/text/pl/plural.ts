// Counts in Polish.
import { pluralFor } from '../locale';

export const plural = pluralFor<'one' | 'few' | 'many'>('pl');
