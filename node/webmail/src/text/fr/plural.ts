// Counts in French.
import { pluralFor } from '../locale';

export const plural = pluralFor<'one'>('fr');
