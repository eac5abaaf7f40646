// The catalogue of all texts. Another language is another directory with the same shape.
import { common } from './en/common';
import { compose } from './en/compose';
import { contacts } from './en/contacts';
import { mail } from './en/mail';
import { message } from './en/message';
import { settings } from './en/settings';
import { sharing } from './en/sharing';

export const text = { common, compose, contacts, mail, message, settings, sharing };
