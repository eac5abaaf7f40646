// Texts of the editor and its tools.

export const editor = {};
