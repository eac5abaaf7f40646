// Texts of notifications, installation and reading offline.

export const offline = {};
