// Texts.

export const settings = {};
