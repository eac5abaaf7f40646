// Spanish for ../en/organize.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const organize = {
  undo: {
    done: (step: string) => `Se deshizo: ${step}`,
    expired: (step: string) => `Es demasiado tarde para deshacer esto: ${step}`,
    impossible: (step: string) => `Esto no se puede deshacer: ${step}`,
    more: 'Deshacer más',
    nothing: 'No hay nada que deshacer',
    changedMeanwhile: 'Mientras tanto, este correo se movió o se eliminó, así que no se deshizo nada.',
    steps: {
      read: 'Marcado como leído',
      unread: 'Marcado como no leído',
      flagged: 'Marcado como destacado',
      unflagged: 'Quitado de destacados',
    },
  },
  snooze: {
    title: 'Posponer',
    changeTime: 'Cambiar fecha y hora',
    end: 'Dejar de posponer',
    presets: {
      today: 'Hoy más tarde',
      tomorrow: 'Mañana',
      weekend: 'Este fin de semana',
      nextWeekend: 'El próximo fin de semana',
      nextWeek: 'La próxima semana',
    },
    time: 'Fecha y hora',
    past: 'Elige una fecha y hora futuras.',
    notHere: 'Este correo no se puede posponer aquí.',
    done: (count: number, time: string) =>
      plural(count, (n) => ({
        one: `Conversación pospuesta hasta el ${time}`,
        other: `${n} conversaciones pospuestas hasta el ${time}`,
      })),
    doneMessages: (count: number, time: string) =>
      plural(count, (n) => ({
        one: `Mensaje pospuesto hasta el ${time}`,
        other: `${n} mensajes pospuestos hasta el ${time}`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'La conversación ya no está pospuesta',
        other: `${n} conversaciones ya no están pospuestas`,
      })),
    endedMessages: (count: number) =>
      plural(count, (n) => ({ one: 'El mensaje ya no está pospuesto', other: `${n} mensajes ya no están pospuestos` })),
    until: (time: string) => `Pospuesto hasta el ${time}`,
    returnsTo: (folder: string) => `Volverá a «${folder}» en ese momento, o antes si llega una respuesta.`,
    noTime: 'Sin fecha',
    hasWoken: 'De vuelta',
  },
  mute: {
    title: 'Silenciar',
    end: 'Dejar de silenciar',
    toggle: 'Silenciar o dejar de silenciar',
    isMuted: 'Silenciada',
    done: (count: number) =>
      plural(count, (n) => ({
        one: 'Conversación silenciada: las respuestas no irán a la bandeja de entrada',
        other: `${n} conversaciones silenciadas: las respuestas no irán a la bandeja de entrada`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'La conversación ya no está silenciada',
        other: `${n} conversaciones ya no están silenciadas`,
      })),
  },
  labels: {
    create: 'Nueva etiqueta',
    findOrCreate: 'Buscar o crear una etiqueta',
    createNamed: (name: string) => `Crear la etiqueta «${name}»`,
    edit: 'Editar etiqueta',
    name: 'Nombre',
    color: 'Color',
    colors: {
      red: 'Rojo',
      orange: 'Naranja',
      yellow: 'Amarillo',
      green: 'Verde',
      teal: 'Verde azulado',
      blue: 'Azul',
      purple: 'Morado',
      pink: 'Rosa',
    },
    noName: 'Escribe un nombre.',
    nameIsTaken: 'Ya tienes una etiqueta con este nombre.',
    mayNotSet: 'No tienes permiso para etiquetar este correo.',
    added: (name: string) => `Etiqueta «${name}» añadida`,
    removed: (name: string) => `Etiqueta «${name}» quitada`,
    delete: 'Eliminar etiqueta',
    deleteQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `¿Eliminar la etiqueta «${name}» y quitarla de ${n} mensaje? El mensaje se conserva.`,
        other: `¿Eliminar la etiqueta «${name}» y quitarla de ${n} mensajes? Los mensajes se conservan.`,
      })),
    isInRules: (name: string, rules: string[]) =>
      `Hay reglas de filtro que añaden la etiqueta «${name}»: ${formatList(rules)}. Cámbialas primero.`,
    deleted: (name: string) => `Etiqueta «${name}» eliminada`,
  },
  rules: {
    fromMessage: 'Filtrar mensajes como este',
    saved: 'Regla guardada',
    savedButOff: 'La regla se guardó, pero tus reglas están desactivadas. Actívalas en la configuración.',
    areNotEditable: 'Tus reglas se editaron como texto. Consulta «Reglas de filtro» en la configuración.',
    alsoApply: 'Aplicar también al correo existente',
    apply: 'Aplicar al correo existente',
    place: 'Buscar en',
    everywhere: 'Todas las carpetas con correo recibido',
    nothingToApply: 'Esta regla no mueve ni marca correo, así que no hace nada con el correo existente.',
    folderIsGone: (path: string) => `La carpeta «${path}» ya no existe. Edita primero la regla.`,
    noForwarding: 'El correo existente nunca se reenvía.',
    searching: 'Buscando mensajes que coincidan…',
    checking: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Comprobado: ${formatNumber(done)} de ${n} mensaje`,
        other: `Comprobados: ${formatNumber(done)} de ${n} mensajes`,
      })),
    noMatch: 'Ningún mensaje coincide.',
    matches: (count: number) =>
      plural(count, (n) => ({ one: `${n} mensaje coincide.`, other: `${n} mensajes coinciden.` })),
    unchecked: (count: number) =>
      plural(count, (n) => ({
        one: `${n} mensaje no se pudo comprobar y queda como está.`,
        other: `${n} mensajes no se pudieron comprobar y quedan como están.`,
      })),
    start: 'Aplicar',
    applied: (count: number, rule: string) =>
      plural(count, (n) => ({
        one: `Regla «${rule}» aplicada a ${n} mensaje`,
        other: `Regla «${rule}» aplicada a ${n} mensajes`,
      })),
    unchanged: 'No hizo falta cambiar ningún mensaje',
  },
};
