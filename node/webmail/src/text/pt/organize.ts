// Portuguese for ../en/organize.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const organize = {
  undo: {
    done: (step: string) => `Desfeito: ${step}`,
    expired: (step: string) => `É tarde demais para desfazer isto: ${step}`,
    impossible: (step: string) => `Não é possível desfazer isto: ${step}`,
    more: 'Desfazer mais',
    nothing: 'Não há nada para desfazer',
    changedMeanwhile: 'Este e-mail foi movido ou excluído nesse meio-tempo, por isso nada foi desfeito.',
    steps: {
      read: 'Marcada como lida',
      unread: 'Marcada como não lida',
      flagged: 'Sinalização adicionada',
      unflagged: 'Sinalização removida',
    },
  },
  snooze: {
    title: 'Adiar',
    changeTime: 'Alterar o horário',
    end: 'Cancelar adiamento',
    presets: {
      today: 'Hoje, mais tarde',
      tomorrow: 'Amanhã',
      weekend: 'Neste fim de semana',
      nextWeekend: 'No próximo fim de semana',
      nextWeek: 'Na próxima semana',
    },
    time: 'Data e hora',
    past: 'Escolha um horário no futuro.',
    notHere: 'Este e-mail não pode ser adiado aqui.',
    done: (count: number, time: string) =>
      plural(count, (n) => ({ one: `Adiada até ${time}`, other: `${n} conversas adiadas até ${time}` })),
    doneMessages: (count: number, time: string) =>
      plural(count, (n) => ({ one: `Adiada até ${time}`, other: `${n} mensagens adiadas até ${time}` })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'Adiamento da conversa cancelado',
        other: `Adiamento de ${n} conversas cancelado`,
      })),
    endedMessages: (count: number) =>
      plural(count, (n) => ({
        one: 'Adiamento da mensagem cancelado',
        other: `Adiamento de ${n} mensagens cancelado`,
      })),
    until: (time: string) => `Adiada até ${time}`,
    returnsTo: (folder: string) => `Volta para ${folder} nesse horário, ou antes, se chegar uma resposta.`,
    noTime: 'Sem horário',
    hasWoken: 'De volta após adiar',
  },
  mute: {
    title: 'Silenciar',
    end: 'Deixar de silenciar',
    toggle: 'Silenciar ou deixar de silenciar',
    isMuted: 'Silenciada',
    done: (count: number) =>
      plural(count, (n) => ({
        one: 'Conversa silenciada: as respostas não passam pela caixa de entrada',
        other: `${n} conversas silenciadas: as respostas não passam pela caixa de entrada`,
      })),
    ended: (count: number) =>
      plural(count, (n) => ({
        one: 'A conversa não está mais silenciada',
        other: `${n} conversas não estão mais silenciadas`,
      })),
  },
  labels: {
    create: 'Novo marcador',
    findOrCreate: 'Encontrar ou criar um marcador',
    createNamed: (name: string) => `Criar o marcador “${name}”`,
    edit: 'Editar marcador',
    name: 'Nome',
    color: 'Cor',
    colors: {
      red: 'Vermelho',
      orange: 'Laranja',
      yellow: 'Amarelo',
      green: 'Verde',
      teal: 'Verde-azulado',
      blue: 'Azul',
      purple: 'Roxo',
      pink: 'Rosa',
    },
    noName: 'Digite um nome.',
    nameIsTaken: 'Você já tem um marcador com este nome.',
    mayNotSet: 'Você não tem permissão para aplicar marcadores a este e-mail.',
    added: (name: string) => `Marcador “${name}” adicionado`,
    removed: (name: string) => `Marcador “${name}” removido`,
    delete: 'Excluir marcador',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `Excluir o marcador “${name}”?`
        : plural(count, (n) => ({
            one: `Excluir o marcador “${name}” e removê-lo de ${n} mensagem? A mensagem será mantida.`,
            other: `Excluir o marcador “${name}” e removê-lo de ${n} mensagens? As mensagens serão mantidas.`,
          })),
    isInRules: (name: string, rules: string[]) =>
      `Há regras de filtro que adicionam o marcador “${name}”: ${formatList(rules)}. Altere-as primeiro.`,
    deleted: (name: string) => `Marcador “${name}” excluído`,
  },
  rules: {
    fromMessage: 'Filtrar mensagens como esta',
    saved: 'Regra salva',
    savedButOff: 'A regra foi salva, mas suas regras estão desativadas. Ative-as nas configurações.',
    areNotEditable: 'Suas regras foram editadas como texto. Veja “Regras de filtro” nas configurações.',
    alsoApply: 'Aplicar também aos e-mails existentes',
    apply: 'Aplicar aos e-mails existentes',
    place: 'Procurar em',
    everywhere: 'Todas as pastas com e-mails recebidos',
    nothingToApply: 'Esta regra não move nem marca e-mails, por isso não faz nada com os existentes.',
    folderIsGone: (path: string) => `A pasta “${path}” não existe mais. Edite a regra primeiro.`,
    noForwarding: 'E-mails existentes nunca são encaminhados.',
    searching: 'Procurando mensagens correspondentes…',
    checking: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Verificação: ${formatNumber(done)} de ${n} mensagem`,
        other: `Verificação: ${formatNumber(done)} de ${n} mensagens`,
      })),
    noMatch: 'Nenhuma mensagem corresponde à regra.',
    matches: (count: number) =>
      plural(count, (n) => ({
        one: `${n} mensagem corresponde à regra.`,
        other: `${n} mensagens correspondem à regra.`,
      })),
    unchecked: (count: number) =>
      plural(count, (n) => ({
        one: `${n} mensagem não pôde ser verificada e fica como está.`,
        other: `${n} mensagens não puderam ser verificadas e ficam como estão.`,
      })),
    start: 'Aplicar',
    applied: (count: number, rule: string) =>
      plural(count, (n) => ({
        one: `Regra “${rule}” aplicada a ${n} mensagem`,
        other: `Regra “${rule}” aplicada a ${n} mensagens`,
      })),
    unchanged: 'Nenhuma mensagem precisou ser alterada',
  },
};
