// Portuguese for ../en/layout.ts.
import { plural } from './plural';

export const layout = {
  title: 'Layout',
  density: 'Densidade',
  densities: { normal: 'Normal', compact: 'Compacta' },
  compact: 'Linhas compactas',
  readingPane: 'Painel de leitura',
  readingPanes: { beside: 'Ao lado da lista', below: 'Abaixo da lista', off: 'Desativado' },
  readingPaneHint: 'Uma tela estreita sempre mostra ou a lista ou a mensagem.',
  readingPaneChoices: {
    beside: 'Painel de leitura ao lado da lista',
    below: 'Painel de leitura abaixo da lista',
    off: 'Sem painel de leitura',
  },
  conversations: 'Agrupar em conversas',
  conversationsHint: 'Mostra uma mensagem e suas respostas em uma única linha.',
  swipe: {
    title: 'Telas sensíveis ao toque',
    right: 'Deslizar uma linha para a direita',
    left: 'Deslizar uma linha para a esquerda',
    actions: {
      archive: 'Arquivar',
      delete: 'Excluir',
      read: 'Marcar como lida ou não lida',
      flag: 'Sinalizar',
      none: 'Não fazer nada',
    },
  },
  sizes: { sidebar: 'Largura da barra lateral', listWidth: 'Largura da lista', listHeight: 'Altura da lista' },
  skip: { list: 'Pular para a lista', reading: 'Pular para o painel de leitura', content: 'Pular para o conteúdo' },
  toolbars: { list: 'Barra de ferramentas da lista', reading: 'Barra de ferramentas do painel de leitura' },
  short: { junk: 'Spam', move: 'Mover', copy: 'Copiar', read: 'Lida', unread: 'Não lida', flag: 'Sinalizar' },
  shortcuts: {
    group: 'Ler',
    scrollDown: 'Rolar para baixo',
    scrollUp: 'Rolar para cima',
    nextMessage: 'Próxima mensagem da conversa',
    previousMessage: 'Mensagem anterior da conversa',
    nextPane: 'Próximo painel',
    previousPane: 'Painel anterior',
  },
  single: {
    label: 'Mensagens',
    total: (count: number) =>
      count === 0 ? 'Nenhuma mensagem' : plural(count, (n) => ({ one: `${n} mensagem`, other: `${n} mensagens` })),
    openThread: 'Mensagem aberta',
    nothingOpen: 'Nenhuma mensagem aberta',
    threadGone: 'Esta mensagem não está mais aqui',
    next: 'Próxima mensagem',
    previous: 'Mensagem anterior',
    destroyQuestion: (count: number) =>
      plural(count, (n) => ({
        one: 'Excluir esta mensagem permanentemente?',
        other: `Excluir ${n} mensagens permanentemente?`,
      })),
    moved: (count: number, folder: string) =>
      plural(count, (n) => ({ one: `Mensagem movida para ${folder}`, other: `${n} mensagens movidas para ${folder}` })),
    copied: (count: number, folder: string) =>
      plural(count, (n) => ({
        one: `Mensagem copiada para ${folder}`,
        other: `${n} mensagens copiadas para ${folder}`,
      })),
    changed: (count: number) => plural(count, (n) => ({ one: 'Mensagem alterada', other: `${n} mensagens alteradas` })),
  },
};
