// Spanish for ../en/settings.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const settings = {
  sections: 'Secciones de la configuración',
  tabs: {
    general: 'General',
    identities: 'Nombres y firmas',
    filters: 'Reglas de filtro',
    vacation: 'Respuesta de ausencia',
    forwarding: 'Reenvío',
    senders: 'Remitentes bloqueados',
    shared: 'Carpetas compartidas',
    sharing: 'Quién tiene acceso',
    deleted: 'Correo eliminado',
    storage: 'Almacenamiento',
    security: 'Seguridad',
  },

  general: {
    scope: 'Los cambios se aplican de inmediato y, salvo que se indique lo contrario, en todos tus dispositivos.',
    scopeIsLocal:
      'Los cambios se aplican de inmediato. Hasta que se actualice el servidor, solo valen para este navegador.',
    isLocal: 'Solo este navegador',
    language: 'Idioma',
    languageHint: 'También para la página de tu cuenta y para el correo que te envía el servidor.',
    automatic: 'Como en el navegador',
    writing: 'Redacción',
    keyboard: 'Teclado',
    richText: 'Redactar los mensajes nuevos como texto con formato',
    richTextHint: 'Con negrita, listas, enlaces e imágenes. Puedes cambiarlo en cada mensaje.',
    shortcuts: 'Usar atajos de una sola tecla',
    shortcutsHint: 'Presiona ? para ver la lista. Desactívalos si usas la entrada por voz.',
    undo: 'Tiempo para deshacer el envío',
    seconds: (count: number) =>
      count === 0
        ? 'Ninguno: enviar de inmediato'
        : plural(count, (n) => ({ one: `${n} segundo`, other: `${n} segundos` })),
  },

  storage: {
    unlimited: 'Tu cuenta no tiene límite de tamaño.',
    advice: 'El correo de Papelera y Spam ocupa espacio hasta que vacíes esas carpetas. Los contactos también cuentan.',
    findLarge: 'Buscar mensajes grandes',
    folder: 'Carpeta',
    messages: 'Mensajes',
    unread: 'No leídos',
  },

  filters: {
    intro:
      'Las reglas clasifican el correo nuevo en el servidor, de la primera a la última, aunque no tengas la sesión iniciada.',
    none: 'Aún no tienes reglas.',
    create: 'Nueva regla',
    edit: 'Editar regla',
    delete: 'Eliminar regla',
    deleted: 'Regla eliminada',
    moveUp: 'Subir',
    moveDown: 'Bajar',
    isOn: (rule: string) => `Usar ${rule}`,
    menuOf: (name: string) => `Más opciones para ${name}`,

    name: 'Nombre',
    conditions: 'Si',
    matching: 'Condiciones que deben cumplirse',
    matches: { all: 'se cumplen todas estas condiciones', any: 'se cumple alguna de estas condiciones' },
    everyMessage: 'Todos los mensajes',
    addCondition: 'Añadir una condición',
    part: (part: string, number: number) => `${part} de la condición ${formatNumber(number)}`,
    parts: { field: 'Campo', header: 'Nombre del encabezado', operator: 'Comparación', value: 'Valor' },
    removeCondition: (number: number) => `Quitar la condición ${formatNumber(number)}`,
    fields: {
      from: 'Remitente',
      to: 'Para o Cc',
      subject: 'Asunto',
      list: 'ID de la lista de correo',
      header: 'Otro encabezado',
      body: 'Texto del mensaje',
      size: 'Tamaño',
    },
    operators: { contains: 'contiene', is: 'es', lacks: 'no contiene', over: 'es mayor que', under: 'es menor que' },
    kilobytes: 'kB',
    actions: 'Entonces',
    moveTo: 'Mover a',
    stay: 'No mover',
    trash: 'Papelera (eliminar)',
    missingFolder: (path: string) => `${path} (ya no existe)`,
    markRead: 'Marcar como leído',
    flag: 'Destacar',
    label: 'Añadir la etiqueta',
    forward: 'Reenviar una copia a',
    stop: 'Omitir las reglas siguientes',
    stopIsImplied: 'Omitir las reglas siguientes (siempre, después de mover)',
    includeJunk: 'Aplicar también al spam y a los remitentes bloqueados',
    noAction: 'Elige al menos una acción para la regla.',
    badHeader: (name: string) => `«${name}» no es el nombre de un encabezado, como X-Priority.`,
    badSize: (size: string) => `«${size}» no es un tamaño. Escribe un número entero de kilobytes.`,
    noValue: 'Escribe un valor para cada condición o quítala.',
    badAddress: (address: string) => `«${address}» no es una dirección de correo.`,
    ruleChanged:
      'Mientras tanto, esta regla se modificó o se eliminó en otro lugar. Vuelve a guardar para conservar tu versión.',
    keepsChanging: 'Otro programa está cambiando tus filtros continuamente. Vuelve a intentarlo.',

    summary: {
      condition: (field: string, operator: string, value: string) => `${field} ${operator} «${value}»`,
      size: (operator: string, size: string) => `Tamaño ${operator} ${size}`,
      moveTo: (path: string) => `mover a ${path}`,
      trash: 'eliminar',
      markRead: 'marcar como leído',
      flag: 'destacar',
      label: (label: string) => `etiquetar como ${label}`,
      forward: (address: string) => `reenviar a ${address}`,
      stop: 'omitir las reglas siguientes',
      whole: (conditions: string, actions: string[]) => `${conditions}: ${formatList(actions, 'plain')}`,
    },

    folderIsGone: (path: string) => `La carpeta «${path}» ya no existe, así que este correo no se mueve.`,
    folderIsRenamed: (from: string, to: string) =>
      `La carpeta «${from}» ahora se llama «${to}», así que este correo no se mueve.`,
    follow: 'Usar el nombre nuevo',
    otherIsActive: (name: string) => `Tu script «${name}» está activo. Seguirá ejecutándose, antes que tus reglas.`,
    runsFirst: (name: string) =>
      `Tu script «${name}» se ejecuta primero. Cuando detiene el proceso, estas reglas no se ejecutan.`,
    exclude: 'Dejar de ejecutarlo',
    excludeQuestion: (name: string) => `El script «${name}» dejará de filtrar tu correo. No se eliminará.`,
    areOff: 'Estas reglas están desactivadas.',
    areReplaced: (name: string) =>
      `Estas reglas no se ejecutan porque el script «${name}» está activo. Si las activas, el script se ejecutará antes que ellas.`,
    switchOn: 'Activar las reglas',
    wasEdited: (name: string) => `El script «${name}» se editó como texto, así que el editor de reglas no lo modifica.`,
    restore: 'Volver a las reglas',
    restoreQuestion: (copy: string) =>
      `Las reglas se ejecutarán como antes de la edición. El texto editado se conserva como el script «${copy}», que no se ejecuta.`,
    isForeign: (name: string) =>
      `El editor de reglas necesita el nombre «${name}», pero ya tienes un script con ese nombre.`,
    rename: 'Cambiar el nombre del script',
    copyName: (name: string, number: number) =>
      number > 1 ? `${name} (editado ${formatNumber(number)})` : `${name} (editado)`,
  },

  scripts: {
    title: 'Scripts de Sieve',
    intro: 'Para expertos: el servidor ejecuta el script activo. Tus reglas son el script «webmail».',
    create: 'Nuevo script',
    show: 'Mostrar el script',
    edit: 'Editar script',
    titleOf: (name: string) => `Script «${name}»`,
    name: 'Nombre',
    source: 'Script',
    active: 'activo',
    included: 'se ejecuta antes que las reglas',
    activate: 'Activar',
    activateQuestion: (name: string, old: string) => `«${name}» filtrará tu correo en lugar de «${old}».`,
    deactivate: 'Desactivar',
    delete: 'Eliminar script',
    deleteQuestion: (name: string) => `¿Eliminar el script «${name}» definitivamente?`,
    generatedWarning:
      'Este script lo escribe el editor de reglas. Si lo cambias aquí, solo podrás editarlo como texto.',
    invalid: (cause: string) => `El script no es válido: ${cause}`,
    notUtf8: 'Este script no está en UTF-8. Vuelve a escribir los caracteres que aparecen como \ufffd y luego guarda.',
    nameIsTaken: 'Ya tienes un script con este nombre.',
    changed:
      'Mientras tanto, este script se modificó o se eliminó en otro lugar. Vuelve a guardar para conservar tu versión.',
  },
};
