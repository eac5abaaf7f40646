// Counts in English.
import { pluralFor } from '../locale';

export const plural = pluralFor<'one'>('en');
