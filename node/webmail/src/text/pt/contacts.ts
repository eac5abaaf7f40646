// Portuguese for ../en/contacts.ts.
import { formatNumber } from '../locale';
import { plural } from './plural';

export const contacts = {
  search: 'Pesquisar contatos',
  clearSearch: 'Limpar a pesquisa',
  book: 'Catálogo de endereços',
  allBooks: 'Todos os meus contatos',
  list: 'Lista de contatos',
  detail: 'Contato',
  unnamed: '(sem nome)',
  group: 'Grupo',
  total: (count: number) =>
    count === 0 ? 'Nenhum contato' : plural(count, (n) => ({ one: `${n} contato`, other: `${n} contatos` })),
  range: (first: number, last: number, all: number) =>
    `${formatNumber(first)}–${formatNumber(last)} de ${formatNumber(all)}`,
  previousPage: 'Página anterior',
  nextPage: 'Próxima página',
  empty: 'Ainda não há contatos',
  emptyAdvice: 'Adicione um ou importe o catálogo de endereços de outro programa.',
  noMatch: 'Nenhum contato encontrado',
  searchIn: (book: string) => `Pesquisar em ${book}`,
  noneOpen: 'Nenhum contato aberto',
  gone: 'Este contato não existe mais',
  unavailable: 'Os contatos estão desativados na sua conta',

  create: 'Novo contato',
  edit: 'Editar',
  editTitle: 'Editar contato',
  delete: 'Excluir contato',
  deleteQuestion: (name: string) => `Excluir “${name}” dos seus contatos, em todos os seus dispositivos?`,
  deleteSharedQuestion: (name: string) => `Excluir “${name}” para todos que usam este catálogo de endereços?`,
  deleted: 'Contato excluído',
  saved: 'Contato salvo',
  copy: 'Adicionar aos meus contatos',
  copied: 'Adicionado aos seus contatos',
  alreadyCopied: 'Esta pessoa já está nos seus contatos',
  write: 'Escrever',
  writeToAll: 'Escrever para todos',
  mailFrom: (address: string) => `Encontrar e-mails de ${address}`,
  members: 'Membros',
  origin: (source: string, file: string, date: string) => `Importado de ${source} (${file}), ${date}`,

  more: 'Grupos e exportação',

  groups: {
    title: 'Grupos',
    create: 'Novo grupo',
    edit: 'Editar grupo',
    only: 'Mostrar só grupos',
    none: 'Ainda não há grupos',
    total: (count: number) =>
      count === 0 ? 'Nenhum grupo' : plural(count, (n) => ({ one: `${n} grupo`, other: `${n} grupos` })),
    name: 'Nome do grupo',
    noName: 'Digite um nome para o grupo.',
    members: (count: number) =>
      count === 0 ? 'Nenhum membro' : plural(count, (n) => ({ one: `${n} membro`, other: `${n} membros` })),
    empty: 'Este grupo ainda não tem membros.',
    addMember: 'Adicionar um membro',
    noOtherMatch: 'Nenhum outro contato encontrado.',
    choose: 'Grupos deste contato',
    added: (group: string) => `Adicionado a “${group}”`,
    removed: (group: string) => `Removido de “${group}”`,
    delete: 'Excluir grupo',
    deleteQuestion: (name: string) => `Excluir o grupo “${name}”? Os membros continuam nos seus contatos.`,
    deleteSharedQuestion: (name: string) =>
      `Excluir o grupo “${name}” para todos que usam este catálogo de endereços? Os membros continuam no catálogo.`,
    deleted: 'Grupo excluído',
    leftOut: (count: number, names: string) =>
      plural(count, (n) => ({
        one: `${n} membro não tem endereço de e-mail e ficou de fora: ${names}`,
        other: `${n} membros não têm endereço de e-mail e ficaram de fora: ${names}`,
      })),
  },
  suggestions: {
    group: (count: number) =>
      count === 0
        ? 'Grupo sem membros'
        : plural(count, (n) => ({ one: `Grupo com ${n} membro`, other: `Grupo com ${n} membros` })),
    hide: 'Não sugerir mais este endereço',
    hideByKey: (key: string) => `${key} remove esta sugestão.`,
    hidden: (address: string) => `${address} não será sugerido até você escrever para ele novamente`,
  },
  export: {
    all: 'Exportar todos os contatos (.vcf)',
    book: 'Exportar este catálogo de endereços (.vcf)',
    group: 'Exportar o grupo com seus membros (.vcf)',
    card: 'Exportar este contato (.vcf)',
    nothing: 'Não há contatos para exportar.',
  },

  fields: {
    given: 'Nome',
    surname: 'Sobrenome',
    full: 'Nome de exibição',
    nickname: 'Apelido',
    organization: 'Organização',
    title: 'Cargo',
    emails: 'E-mail',
    phones: 'Telefone',
    addresses: 'Endereço postal',
    birthday: 'Aniversário',
    note: 'Observação',
    links: 'Site',
    keywords: 'Categorias',
    name: 'Rua',
    postcode: 'Código postal',
    locality: 'Cidade',
    region: 'Estado ou região',
    country: 'País',
    day: 'Dia',
    month: 'Mês',
    year: 'Ano',
  },
  kinds: { '': 'Outro', work: 'Trabalho', private: 'Casa', mobile: 'Celular' },
  add: {
    emails: 'Adicionar um endereço de e-mail',
    phones: 'Adicionar um número de telefone',
    addresses: 'Adicionar um endereço postal',
  },
  numbered: (field: string, number: number) => `${field} ${formatNumber(number)}`,
  kindOf: (entry: string) => `Tipo de ${entry}`,
  remove: (entry: string) => `Remover ${entry}`,
  isEmpty: 'Digite um nome, um endereço de e-mail ou um número de telefone.',
  badAddress: (address: string) => `“${address}” não é um endereço de e-mail.`,
  badBirthday: 'O aniversário não é uma data válida. Informe o dia e o mês, ou o ano.',

  import: {
    title: 'Importar contatos',
    advice:
      'Escolha um arquivo vCard, CSV ou LDIF. Um registro com um endereço de e-mail que você já tem é mesclado a esse contato.',
    file: 'Arquivo',
    dateOrder: 'Um aniversário como 03/04/1970',
    dateOrders: { '': 'vai para a observação', dmy: 'é 3 de abril', mdy: 'é 4 de março' },
    includeDeleted: 'Restaurar contatos excluídos',
    chooseCharset: 'O arquivo não informa sua codificação de caracteres. Qual destas opções aparece corretamente?',
    start: 'Importar',
    running: 'Importando…',
    created: (count: number) =>
      count === 0
        ? 'Nenhum contato adicionado'
        : plural(count, (n) => ({ one: `${n} contato adicionado`, other: `${n} contatos adicionados` })),
    merged: (count: number) =>
      plural(count, (n) => ({
        one: `${n} registro mesclado a contatos existentes`,
        other: `${n} registros mesclados a contatos existentes`,
      })),
    skipped: (count: number) =>
      plural(count, (n) => ({
        one: `${n} registro ignorado, sem nada de novo`,
        other: `${n} registros ignorados, sem nada de novo`,
      })),
    deleted: (count: number) =>
      plural(count, (n) => ({
        one: `${n} registro que você tinha excluído ficou de fora. Para desfazer isso, importe o arquivo novamente com “Restaurar contatos excluídos”.`,
        other: `${n} registros que você tinha excluído ficaram de fora. Para desfazer isso, importe o arquivo novamente com “Restaurar contatos excluídos”.`,
      })),
    problems: (count: number) => plural(count, (n) => ({ one: `${n} problema`, other: `${n} problemas` })),
    line: (number: number) => `Linha ${formatNumber(number)}: `,
    moreProblems: (count: number) => `e mais ${formatNumber(count)}`,
    done: 'Concluído',
  },
};
