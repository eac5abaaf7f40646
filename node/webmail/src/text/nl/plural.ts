// Counts in Dutch.
import { pluralFor } from '../locale';

export const plural = pluralFor<'one'>('nl');
