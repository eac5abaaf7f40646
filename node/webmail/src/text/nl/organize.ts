// Dutch for ../en/organize.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const organize = {
  undo: {
    done: (step: string) => `Ongedaan gemaakt: ${step}`,
    expired: (step: string) => `Het is te laat om dit ongedaan te maken: ${step}`,
    impossible: (step: string) => `Dit kan niet ongedaan worden gemaakt: ${step}`,
    more: 'Meer ongedaan maken',
    nothing: 'Er is niets om ongedaan te maken',
    changedMeanwhile: 'Deze e-mail is intussen verplaatst of verwijderd, dus er is niets ongedaan gemaakt.',
    steps: {
      read: 'Gemarkeerd als gelezen',
      unread: 'Gemarkeerd als ongelezen',
      flagged: 'Vlag toegevoegd',
      unflagged: 'Vlag verwijderd',
    },
  },
  snooze: {
    title: 'Uitstellen',
    changeTime: 'Tijdstip wijzigen',
    end: 'Uitstel opheffen',
    presets: {
      today: 'Later vandaag',
      tomorrow: 'Morgen',
      weekend: 'Dit weekend',
      nextWeekend: 'Volgend weekend',
      nextWeek: 'Volgende week',
    },
    time: 'Datum en tijd',
    past: 'Kies een tijdstip in de toekomst.',
    notHere: 'Deze e-mail kan hier niet worden uitgesteld.',
    done: (count: number, time: string) =>
      plural(count, (n) => ({ one: `Uitgesteld tot ${time}`, other: `${n} gesprekken uitgesteld tot ${time}` })),
    doneMessages: (count: number, time: string) =>
      plural(count, (n) => ({ one: `Uitgesteld tot ${time}`, other: `${n} berichten uitgesteld tot ${time}` })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'Uitstel van het gesprek opgeheven',
        other: `Uitstel van ${n} gesprekken opgeheven`,
      })),
    endedMessages: (count: number) =>
      plural(count, (n) => ({
        one: 'Uitstel van het bericht opgeheven',
        other: `Uitstel van ${n} berichten opgeheven`,
      })),
    until: (time: string) => `Uitgesteld tot ${time}`,
    returnsTo: (folder: string) => `Het komt dan terug in ${folder}, of eerder als er een antwoord binnenkomt.`,
    noTime: 'Geen tijdstip',
    hasWoken: 'Terug na uitstel',
  },
  mute: {
    title: 'Dempen',
    end: 'Dempen opheffen',
    toggle: 'Dempen of dempen opheffen',
    isMuted: 'Gedempt',
    done: (count: number) =>
      plural(count, (n) => ({
        one: 'Gesprek gedempt: antwoorden slaan de inbox over',
        other: `${n} gesprekken gedempt: antwoorden slaan de inbox over`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({ one: 'Gesprek niet meer gedempt', other: `${n} gesprekken niet meer gedempt` })),
  },
  labels: {
    create: 'Nieuw label',
    findOrCreate: 'Label zoeken of maken',
    createNamed: (name: string) => `Label ‘${name}’ maken`,
    edit: 'Label bewerken',
    name: 'Naam',
    color: 'Kleur',
    colors: {
      red: 'Rood',
      orange: 'Oranje',
      yellow: 'Geel',
      green: 'Groen',
      teal: 'Blauwgroen',
      blue: 'Blauw',
      purple: 'Paars',
      pink: 'Roze',
    },
    noName: 'Voer een naam in.',
    nameIsTaken: 'Je hebt al een label met deze naam.',
    mayNotSet: 'Je mag deze e-mail geen label geven.',
    added: (name: string) => `Label ‘${name}’ toegevoegd`,
    removed: (name: string) => `Label ‘${name}’ weggehaald`,
    delete: 'Label verwijderen',
    deleteQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Het label ‘${name}’ verwijderen en bij ${n} bericht weghalen? Het bericht blijft bewaard.`,
        other: `Het label ‘${name}’ verwijderen en bij ${n} berichten weghalen? De berichten blijven bewaard.`,
      })),
    isInRules: (name: string, rules: string[]) =>
      `Filterregels voegen het label ‘${name}’ toe: ${formatList(rules)}. Wijzig die eerst.`,
    deleted: (name: string) => `Label ‘${name}’ verwijderd`,
  },
  rules: {
    fromMessage: 'Dit soort berichten filteren',
    saved: 'Regel opgeslagen',
    savedButOff: 'De regel is opgeslagen, maar je regels zijn uitgeschakeld. Schakel ze in bij de instellingen.',
    areNotEditable: 'Je regels zijn als tekst bewerkt. Kijk bij ‘Filterregels’ in de instellingen.',
    alsoApply: 'Ook toepassen op bestaande e-mail',
    apply: 'Toepassen op bestaande e-mail',
    place: 'Zoeken in',
    everywhere: 'Alle mappen met ontvangen e-mail',
    nothingToApply: 'Deze regel verplaatst of markeert geen e-mail en doet dus niets met bestaande e-mail.',
    folderIsGone: (path: string) => `De map ‘${path}’ bestaat niet meer. Bewerk eerst de regel.`,
    noForwarding: 'Bestaande e-mail wordt nooit doorgestuurd.',
    searching: 'Zoeken naar berichten die voldoen…',
    checking: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `${formatNumber(done)} van ${n} bericht gecontroleerd`,
        other: `${formatNumber(done)} van ${n} berichten gecontroleerd`,
      })),
    noMatch: 'Geen enkel bericht voldoet.',
    matches: (count: number) =>
      plural(count, (n) => ({ one: `${n} bericht voldoet.`, other: `${n} berichten voldoen.` })),
    unchecked: (count: number) =>
      plural(count, (n) => ({
        one: `${n} bericht kon niet worden gecontroleerd en blijft ongewijzigd.`,
        other: `${n} berichten konden niet worden gecontroleerd en blijven ongewijzigd.`,
      })),
    start: 'Toepassen',
    applied: (count: number, rule: string) =>
      plural(count, (n) => ({
        one: `Regel ‘${rule}’ toegepast op ${n} bericht`,
        other: `Regel ‘${rule}’ toegepast op ${n} berichten`,
      })),
    unchanged: 'Er hoefde geen bericht te worden gewijzigd',
  },
};
