// The English catalogue, which gives all others their shape.
import { calendar } from './calendar';
import { common } from './common';
import { compose } from './compose';
import { contacts } from './contacts';
import { editor } from './editor';
import { layout } from './layout';
import { mail } from './mail';
import { message } from './message';
import { offline } from './offline';
import { organize } from './organize';
import { search } from './search';
import { settings } from './settings';
import { sharing } from './sharing';

export const catalogue = {
  calendar,
  common,
  compose,
  contacts,
  editor,
  layout,
  mail,
  message,
  offline,
  organize,
  search,
  settings,
  sharing,
};
