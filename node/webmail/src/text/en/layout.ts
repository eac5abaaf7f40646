// Texts of the choices of layout, and of gestures.

export const layout = {};
