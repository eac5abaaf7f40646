// Counts in Chinese.
import { pluralFor } from '../locale';

export const plural = pluralFor('zh');
