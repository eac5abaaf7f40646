// Portuguese for ../en/mail.ts.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const mail = {
  write: 'Escrever',
  roles: {
    inbox: 'Caixa de entrada',
    snoozed: 'Adiados',
    drafts: 'Rascunhos',
    sent: 'Enviados',
    archive: 'Arquivados',
    junk: 'Spam',
    trash: 'Lixeira',
  },
  flagged: 'Sinalizados',
  scheduled: 'Agendados',
  folders: 'Pastas',
  labels: 'Marcadores',
  knownLabels: {
    $label1: 'Importante',
    $label2: 'Trabalho',
    $label3: 'Pessoal',
    $label4: 'A fazer',
    $label5: 'Mais tarde',
  },
  unread: 'para ler',
  folder: {
    actions: (name: string) => `Ações para ${name}`,
    expand: (name: string) => `Subpastas de ${name}`,
    create: 'Nova pasta',
    createChild: 'Nova subpasta',
    name: 'Nome',
    rename: 'Renomear',
    move: 'Mover pasta',
    moveToTop: 'Mover para o nível principal',
    markRead: 'Marcar todas como lidas',
    markedRead: (count: number) =>
      plural(count, (n) => ({ one: `${n} mensagem marcada como lida`, other: `${n} mensagens marcadas como lidas` })),
    empty: 'Esvaziar pasta',
    emptyQuestion: (name: string, count: number) =>
      plural(count, (n) => ({
        one: `Excluir permanentemente ${n} mensagem de ${name}?`,
        other: `Excluir permanentemente ${n} mensagens de ${name}?`,
      })),
    delete: 'Excluir pasta',
    deleteQuestion: (name: string, count: number) =>
      count === 0
        ? `Excluir a pasta ${name}?`
        : plural(count, (n) => ({
            one: `Excluir a pasta ${name} e a mensagem que ela contém?`,
            other: `Excluir a pasta ${name} e as ${n} mensagens que ela contém?`,
          })),
    hasChildren: 'Primeiro mova ou exclua as subpastas.',
    goTo: 'Ir para uma pasta',
    filter: 'Digite para encontrar uma pasta',
    noMatch: 'Nenhuma pasta encontrada.',
    missing: 'Esta pasta não existe mais',
  },
  list: {
    label: 'Conversas',
    total: (count: number) =>
      count === 0 ? 'Nenhuma conversa' : plural(count, (n) => ({ one: `${n} conversa`, other: `${n} conversas` })),
    selected: (count: number) => plural(count, (n) => ({ one: `${n} selecionada`, other: `${n} selecionadas` })),
    selecting: 'Selecionando…',
    selectAll: 'Selecionar tudo',
    clearSelection: 'Limpar a seleção',
    view: 'Ordenar e filtrar',
    unreadOnly: 'Só não lidas',
    sorts: {
      newest: 'Mais recentes primeiro',
      oldest: 'Mais antigas primeiro',
      from: 'Por remetente',
      subject: 'Por assunto',
      size: 'Maiores primeiro',
    },
    empty: 'Não há nada aqui',
    emptyInbox: 'Sua caixa de entrada está vazia',
    noUnread: 'Não há e-mails não lidos aqui',
    noSubject: '(sem assunto)',
    noSender: '(sem remetente)',
    noRecipient: '(sem destinatário)',
    me: 'eu',
    to: (names: string) => `Para: ${names}`,
    draft: 'Rascunho',
    unread: 'Não lida',
    messages: (count: number) => plural(count, (n) => ({ one: `${n} mensagem`, other: `${n} mensagens` })),
    hasAttachment: 'Com anexo',
    answered: 'Respondida',
    openThread: 'Conversa aberta',
    nothingOpen: 'Nenhuma conversa aberta',
    shortcutHint: 'Pressione ? para ver os atalhos de teclado.',
    threadGone: 'Esta conversa não está mais aqui',
  },
  actions: {
    label: 'Ações',
    archive: 'Arquivar',
    delete: 'Excluir',
    destroy: 'Excluir permanentemente',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Excluir esta conversa permanentemente?',
        other: `Excluir ${n} conversas permanentemente?`,
      })),
    junk: 'Denunciar como spam',
    notJunk: 'Não é spam',
    move: 'Mover para uma pasta',
    copy: 'Copiar para uma pasta',
    markRead: 'Marcar como lida',
    markUnread: 'Marcar como não lida',
    flag: 'Sinalizar',
    unflag: 'Remover a sinalização',
    editLabels: 'Marcadores',
    next: 'Próxima conversa',
    previous: 'Conversa anterior',
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({ one: `Conversa movida para ${folder}`, other: `${n} conversas movidas para ${folder}` })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Conversa copiada para ${folder}`,
        other: `${n} conversas copiadas para ${folder}`,
      })),
    copying: 'Copiando…',
    full: (account: string) => `A conta ${account} está cheia.`,
    alreadyThere: (folder: string) => `Já está em ${folder}`,
    changed: (count: number) => plural(count, (n) => ({ one: 'Conversa alterada', other: `${n} conversas alteradas` })),
    destroyed: (count: number) =>
      plural(count, (n) => ({ one: `${n} mensagem excluída`, other: `${n} mensagens excluídas` })),
    progress: (done: number, all: number) =>
      plural(all, (n) => ({
        one: `Processando… ${formatNumber(done)} de ${n} mensagem`,
        other: `Processando… ${formatNumber(done)} de ${n} mensagens`,
      })),
  },
};
