// Spanish for ../en/layout.ts.
import { plural } from './plural';

export const layout = {
  title: 'Diseño',
  density: 'Densidad',
  densities: { normal: 'Normal', compact: 'Compacta' },
  compact: 'Filas compactas',
  readingPane: 'Panel de lectura',
  readingPanes: { beside: 'Junto a la lista', below: 'Debajo de la lista', off: 'Desactivado' },
  readingPaneHint: 'En una pantalla estrecha siempre se muestra o la lista o el mensaje.',
  readingPaneChoices: {
    beside: 'Panel de lectura junto a la lista',
    below: 'Panel de lectura debajo de la lista',
    off: 'Sin panel de lectura',
  },
  conversations: 'Agrupar en conversaciones',
  conversationsHint: 'Muestra un mensaje y sus respuestas en una sola fila.',
  swipe: {
    title: 'Pantallas táctiles',
    right: 'Al deslizar una fila a la derecha',
    left: 'Al deslizar una fila a la izquierda',
    actions: {
      archive: 'Archivar',
      delete: 'Eliminar',
      read: 'Marcar como leído o no leído',
      flag: 'Destacar',
      none: 'No hacer nada',
    },
  },
  sizes: { sidebar: 'Ancho de la barra lateral', listWidth: 'Ancho de la lista', listHeight: 'Altura de la lista' },
  skip: { list: 'Saltar a la lista', reading: 'Saltar al panel de lectura', content: 'Saltar al contenido' },
  toolbars: { list: 'Barra de herramientas de la lista', reading: 'Barra de herramientas del panel de lectura' },
  short: { junk: 'Spam', move: 'Mover', copy: 'Copiar', read: 'Leído', unread: 'No leído', flag: 'Destacar' },
  shortcuts: {
    group: 'Leer',
    scrollDown: 'Desplazarse hacia abajo',
    scrollUp: 'Desplazarse hacia arriba',
    nextMessage: 'Mensaje siguiente de la conversación',
    previousMessage: 'Mensaje anterior de la conversación',
    nextPane: 'Panel siguiente',
    previousPane: 'Panel anterior',
  },
  single: {
    label: 'Mensajes',
    total: (count: number) => plural(count, (n) => ({ one: `${n} mensaje`, other: `${n} mensajes` })),
    openThread: 'Mensaje abierto',
    nothingOpen: 'No hay ningún mensaje abierto',
    threadGone: 'Este mensaje ya no está aquí',
    next: 'Mensaje siguiente',
    previous: 'Mensaje anterior',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: '¿Eliminar este mensaje definitivamente?',
        other: `¿Eliminar ${n} mensajes definitivamente?`,
      })),
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({ one: `Mensaje movido a «${folder}»`, other: `${n} mensajes movidos a «${folder}»` })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({ one: `Mensaje copiado a «${folder}»`, other: `${n} mensajes copiados a «${folder}»` })),
    changed: (count: number) =>
      plural(count, (n) => ({ one: 'Mensaje modificado', other: `${n} mensajes modificados` })),
  },
};
