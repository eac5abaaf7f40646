// Spanish for ../en/mail.ts.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const mail = {
  write: 'Redactar',
  roles: {
    inbox: 'Bandeja de entrada',
    snoozed: 'Pospuestos',
    drafts: 'Borradores',
    sent: 'Enviados',
    archive: 'Archivo',
    junk: 'Spam',
    trash: 'Papelera',
  },
  flagged: 'Destacados',
  scheduled: 'Programados',
  folders: 'Carpetas',
  labels: 'Etiquetas',
  knownLabels: {
    $label1: 'Importante',
    $label2: 'Trabajo',
    $label3: 'Personal',
    $label4: 'Por hacer',
    $label5: 'Más tarde',
  },
  unread: 'sin leer',
  folder: {
    actions: (name: string) => `Acciones para ${name}`,
    expand: (name: string) => `Subcarpetas de ${name}`,
    create: 'Nueva carpeta',
    createChild: 'Nueva subcarpeta',
    name: 'Nombre',
    rename: 'Cambiar nombre',
    move: 'Mover carpeta',
    moveToTop: 'Mover al nivel superior',
    markRead: 'Marcar todo como leído',
    markedRead: (count: number) =>
      plural(count, (n) => ({ one: `${n} mensaje marcado como leído`, other: `${n} mensajes marcados como leídos` })),
    empty: 'Vaciar carpeta',
    emptyQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `¿Eliminar definitivamente ${n} mensaje de «${name}»?`,
        other: `¿Eliminar definitivamente ${n} mensajes de «${name}»?`,
      })),
    delete: 'Eliminar carpeta',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `¿Eliminar la carpeta «${name}»?`
        : plural(count, (n) => ({
            one: `¿Eliminar la carpeta «${name}» y el mensaje que contiene?`,
            other: `¿Eliminar la carpeta «${name}» y sus ${n} mensajes?`,
          })),
    hasChildren: 'Mueve o elimina primero sus subcarpetas.',
    goTo: 'Ir a una carpeta',
    filter: 'Escribe para buscar una carpeta',
    noMatch: 'Ninguna carpeta coincide.',
    missing: 'Esta carpeta ya no existe',
  },
  list: {
    label: 'Conversaciones',
    total: (count: number) => plural(count, (n) => ({ one: `${n} conversación`, other: `${n} conversaciones` })),
    selected: (count: number) => plural(count, (n) => ({ one: `${n} seleccionado`, other: `${n} seleccionados` })),
    selecting: 'Seleccionando…',
    selectAll: 'Seleccionar todo',
    clearSelection: 'Anular la selección',
    view: 'Ordenar y filtrar',
    unreadOnly: 'Solo no leídos',
    sorts: {
      newest: 'Más recientes primero',
      oldest: 'Más antiguos primero',
      from: 'Por remitente',
      subject: 'Por asunto',
      size: 'Más grandes primero',
    },
    empty: 'No hay nada aquí',
    emptyInbox: 'Tu bandeja de entrada está vacía',
    noUnread: 'Aquí no hay correo sin leer',
    noSubject: '(sin asunto)',
    noSender: '(sin remitente)',
    noRecipient: '(sin destinatario)',
    me: 'yo',
    to: (names: string) => `Para: ${names}`,
    draft: 'Borrador',
    unread: 'No leído',
    messages: (count: number) => plural(count, (n) => ({ one: `${n} mensaje`, other: `${n} mensajes` })),
    hasAttachment: 'Con adjunto',
    answered: 'Respondido',
    openThread: 'Conversación abierta',
    nothingOpen: 'No hay ninguna conversación abierta',
    shortcutHint: 'Presiona ? para ver los atajos de teclado.',
    threadGone: 'Esta conversación ya no está aquí',
  },
  actions: {
    label: 'Acciones',
    archive: 'Archivar',
    delete: 'Eliminar',
    destroy: 'Eliminar definitivamente',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: '¿Eliminar esta conversación definitivamente?',
        other: `¿Eliminar ${n} conversaciones definitivamente?`,
      })),
    junk: 'Marcar como spam',
    notJunk: 'No es spam',
    move: 'Mover a una carpeta',
    copy: 'Copiar a una carpeta',
    markRead: 'Marcar como leído',
    markUnread: 'Marcar como no leído',
    flag: 'Destacar',
    unflag: 'Dejar de destacar',
    editLabels: 'Etiquetas',
    next: 'Conversación siguiente',
    previous: 'Conversación anterior',
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Conversación movida a «${folder}»`,
        other: `${n} conversaciones movidas a «${folder}»`,
      })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Conversación copiada a «${folder}»`,
        other: `${n} conversaciones copiadas a «${folder}»`,
      })),
    copying: 'Copiando…',
    full: (account: string) => `La cuenta ${account} está llena.`,
    alreadyThere: (folder: string) => `Ya está en «${folder}»`,
    changed: (count: number) =>
      plural(count, (n) => ({ one: 'Conversación modificada', other: `${n} conversaciones modificadas` })),
    destroyed: (count: number) =>
      plural(count, (n) => ({ one: `${n} mensaje eliminado`, other: `${n} mensajes eliminados` })),
    progress: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Procesando… ${formatNumber(done)} de ${n} mensaje`,
        other: `Procesando… ${formatNumber(done)} de ${n} mensajes`,
      })),
  },
};
