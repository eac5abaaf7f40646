// Spanish for ../en/offline.ts.
import { plural } from './plural';

export const offline = {
  device: 'Este dispositivo',
  notifications: {
    label: 'Notificarme el correo nuevo',
    hintWithPush:
      'Para el correo de la bandeja de entrada, incluso con el correo web cerrado. La notificación muestra el remitente y el asunto.',
    hintWithoutPush:
      'Para el correo de la bandeja de entrada, mientras el correo web esté abierto en una pestaña. La notificación muestra el remitente y el asunto.',
    pushFailed:
      'Las notificaciones solo llegan mientras el correo web está abierto, porque no se pudo configurar el servicio push.',
    blocked: 'El navegador bloquea las notificaciones. Permítelas en su configuración para este sitio.',
    unsupported:
      'Este navegador no puede mostrar notificaciones. En un iPhone o iPad, añade primero el correo web a la pantalla de inicio.',
    general: 'Correo nuevo',
    count: (count: number) => plural(count, (n) => ({ one: `${n} mensaje nuevo`, other: `${n} mensajes nuevos` })),
    tooManyToCount: 'Muchos mensajes nuevos',
  },
  ownDevice: {
    label: 'Este dispositivo es mío',
    hint: 'Guardará tu correo reciente para leerlo sin conexión y tus borradores sin enviar. Cualquiera que use este navegador podrá leerlos. Se borran al cerrar sesión.',
    storing: 'Guardando el correo reciente…',
    stored: (count: number, size: string) =>
      plural(count, (n) => ({
        one: `${n} mensaje se puede leer sin conexión (${size}).`,
        other: `${n} mensajes se pueden leer sin conexión (${size}).`,
      })),
    failed:
      'El navegador no pudo guardar correo para leerlo sin conexión. Puede que su almacenamiento esté lleno o desactivado.',
  },
  install: 'Instalar como aplicación',
  installHint: 'El correo web tendrá su propia ventana y un icono con el número de mensajes sin leer.',
  banner: (time: string) =>
    `Sin conexión con el servidor. Ves el correo reciente tal como estaba el ${time}. Tus cambios se enviarán más tarde.`,
  bannerHint: 'Para leer el correo sin conexión la próxima vez, marca este dispositivo como tuyo en la configuración.',
  onlyRecent: 'En este dispositivo solo se guarda el correo reciente.',
  notStored: 'Esto no está guardado en este dispositivo',
  notStoredHint: 'Aparecerá cuando vuelva la conexión.',
  filesNotStored: 'Los adjuntos no se guardan en este dispositivo.',
  changesFailed: (cause: string) => `No se pudo guardar un cambio que hiciste sin conexión. ${cause}`,
};
