// Counts in Arabic.
import { pluralFor } from '../locale';

export const plural = pluralFor<'zero' | 'one' | 'two' | 'few' | 'many'>('ar');
