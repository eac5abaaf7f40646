// Texts of searching and of saved searches.

export const search = {};
