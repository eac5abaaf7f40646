// Texts.

export const compose = {};
