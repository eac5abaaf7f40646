// Dutch for ../en/offline.ts.
import { plural } from './plural';

export const offline = {
  device: 'Dit apparaat',
  notifications: {
    label: 'Meldingen bij nieuwe e-mail',
    hintWithPush:
      'Voor e-mail in de inbox, ook als webmail gesloten is. Een melding toont de afzender en het onderwerp.',
    hintWithoutPush:
      'Voor e-mail in de inbox, zolang webmail op een tabblad openstaat. Een melding toont de afzender en het onderwerp.',
    pushFailed: 'Meldingen komen alleen als webmail openstaat, omdat de pushdienst niet kon worden ingesteld.',
    blocked: 'De browser blokkeert meldingen. Sta ze toe in de browserinstellingen voor deze site.',
    unsupported: 'Deze browser kan geen meldingen tonen. Zet webmail op een iPhone of iPad eerst op het beginscherm.',
    general: 'Nieuwe e-mail',
    count: (count: number) => plural(count, (n) => ({ one: `${n} nieuw bericht`, other: `${n} nieuwe berichten` })),
    tooManyToCount: 'Veel nieuwe berichten',
  },
  ownDevice: {
    label: 'Dit is mijn eigen apparaat',
    hint: 'Het bewaart dan je recente e-mail om offline te lezen, en je niet-verzonden concepten. Iedereen die deze browser gebruikt, kan ze lezen. Als je uitlogt, worden ze verwijderd.',
    storing: 'Recente e-mail opslaan…',
    stored: (count: number, size: string) =>
      plural(count, (n) => ({
        one: `${n} bericht is offline te lezen (${size}).`,
        other: `${n} berichten zijn offline te lezen (${size}).`,
      })),
    failed: 'De browser kon geen e-mail opslaan om offline te lezen. De opslag is misschien vol of uitgeschakeld.',
  },
  install: 'Installeren als app',
  installHint: 'Webmail krijgt een eigen venster en een pictogram met het aantal ongelezen berichten.',
  banner: (time: string) =>
    `Geen verbinding met de server. Je ziet de recente e-mail zoals die was op ${time}. Je wijzigingen worden later verzonden.`,
  bannerHint:
    'Geef in de instellingen aan dat dit je eigen apparaat is, dan kun je e-mail de volgende keer offline lezen.',
  onlyRecent: 'Alleen recente e-mail is op dit apparaat opgeslagen.',
  notStored: 'Dit is niet op dit apparaat opgeslagen',
  notStoredHint: 'Het verschijnt zodra er weer verbinding is.',
  filesNotStored: 'Bijlagen worden niet op dit apparaat opgeslagen.',
  changesFailed: (cause: string) => `Een wijziging die je offline hebt gemaakt, kon niet worden opgeslagen. ${cause}`,
};
