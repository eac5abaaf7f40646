// Texts.

export const message = {};
