// Texts of keeping order: snoozing, muting and labels.

export const organize = {};
