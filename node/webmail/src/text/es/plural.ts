// Counts in Spanish.
import { pluralFor } from '../locale';

export const plural = pluralFor<'one'>('es');
