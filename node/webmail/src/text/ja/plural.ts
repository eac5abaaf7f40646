// Counts in Japanese.
import { pluralFor } from '../locale';

export const plural = pluralFor('ja');
