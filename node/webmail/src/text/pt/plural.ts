// Counts in Portuguese.
import { pluralFor } from '../locale';

export const plural = pluralFor<'one'>('pt');
