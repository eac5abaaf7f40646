// Texts.

export const contacts = {};
