// Italian for ../en/offline.ts.
import { plural } from './plural';

export const offline = {
  device: 'Questo dispositivo',
  notifications: {
    label: 'Avvisami quando arriva nuova posta',
    hintWithPush: 'Per la posta in arrivo, anche quando la webmail è chiusa. La notifica mostra mittente e oggetto.',
    hintWithoutPush:
      'Per la posta in arrivo, finché la webmail è aperta in una scheda. La notifica mostra mittente e oggetto.',
    pushFailed:
      'Le notifiche arrivano solo mentre la webmail è aperta, perché non è stato possibile configurare il servizio push.',
    blocked: 'Il browser blocca le notifiche. Consentile nelle sue impostazioni per questo sito.',
    unsupported:
      'Questo browser non può mostrare notifiche. Su iPhone o iPad, aggiungi prima la webmail alla schermata Home.',
    general: 'Nuova posta',
    count: (count: number) => plural(count, (n) => ({ one: `${n} nuovo messaggio`, other: `${n} nuovi messaggi` })),
    tooManyToCount: 'Molti nuovi messaggi',
  },
  ownDevice: {
    label: 'Questo dispositivo è mio',
    hint: 'Conserverà la posta recente per la lettura offline e le bozze non inviate. Chiunque usi questo browser può leggerle. Vengono rimosse quando esci.',
    storing: 'Salvataggio della posta recente…',
    stored: (count: number, size: string) =>
      plural(count, (n) => ({
        one: `${n} messaggio è leggibile offline (${size}).`,
        other: `${n} messaggi sono leggibili offline (${size}).`,
      })),
    failed:
      'Il browser non è riuscito a salvare la posta per la lettura offline. Il suo spazio di archiviazione potrebbe essere pieno o disattivato.',
  },
  install: 'Installa come app',
  installHint: 'La webmail avrà una finestra propria e un’icona con il numero di messaggi non letti.',
  banner: (time: string) =>
    `Nessuna connessione al server. Vedi la posta recente aggiornata a ${time}. Le tue modifiche verranno inviate più tardi.`,
  bannerHint: 'Per leggere la posta offline la prossima volta, indica nelle impostazioni che questo dispositivo è tuo.',
  onlyRecent: 'Su questo dispositivo è salvata solo la posta recente.',
  notStored: 'Questo contenuto non è salvato sul dispositivo',
  notStoredHint: 'Comparirà quando tornerà la connessione.',
  filesNotStored: 'Gli allegati non sono salvati su questo dispositivo.',
  changesFailed: (cause: string) => `Impossibile salvare una modifica fatta offline. ${cause}`,
};
