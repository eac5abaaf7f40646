// Portuguese for ../en/settings.ts.
import { formatList, formatNumber } from '../locale';
import { plural } from './plural';

export const settings = {
  sections: 'Seções das configurações',
  tabs: {
    general: 'Geral',
    identities: 'Nomes e assinaturas',
    filters: 'Regras de filtro',
    vacation: 'Resposta de férias',
    forwarding: 'Encaminhamento',
    senders: 'Remetentes bloqueados',
    shared: 'Pastas compartilhadas',
    sharing: 'Quem tem acesso',
    deleted: 'E-mails excluídos',
    storage: 'Armazenamento',
    security: 'Segurança',
  },

  general: {
    scope: 'As alterações valem imediatamente e em todos os seus dispositivos, salvo indicação em contrário.',
    scopeIsLocal:
      'As alterações valem imediatamente. Até o servidor ser atualizado, elas se aplicam só a este navegador.',
    isLocal: 'Só neste navegador',
    language: 'Idioma',
    languageHint: 'Vale também para a página da sua conta e para os e-mails que o servidor envia a você.',
    automatic: 'Igual ao do navegador',
    writing: 'Escrita',
    keyboard: 'Teclado',
    richText: 'Escrever novas mensagens com texto formatado',
    richTextHint: 'Com negrito, listas, links e imagens. Você pode mudar isso em cada mensagem.',
    shortcuts: 'Usar teclas únicas como atalhos',
    shortcutsHint: 'Pressione ? para ver a lista. Desative-os se você usa entrada por voz.',
    undo: 'Tempo para desfazer o envio',
    seconds: (count: number) =>
      count === 0
        ? 'Nenhum: enviar imediatamente'
        : plural(count, (n) => ({ one: `${n} segundo`, other: `${n} segundos` })),
  },

  storage: {
    unlimited: 'Sua conta não tem limite de espaço.',
    advice: 'Os e-mails na Lixeira e no Spam contam até você esvaziar essas pastas. Os contatos também contam.',
    findLarge: 'Encontrar mensagens grandes',
    folder: 'Pasta',
    messages: 'Mensagens',
    unread: 'Não lidas',
  },

  filters: {
    intro: 'As regras organizam os novos e-mails no servidor, da primeira à última, mesmo depois que você sai.',
    none: 'Você ainda não tem regras.',
    create: 'Nova regra',
    edit: 'Editar regra',
    delete: 'Excluir regra',
    deleted: 'Regra excluída',
    moveUp: 'Mover para cima',
    moveDown: 'Mover para baixo',
    isOn: (rule: string) => `Usar ${rule}`,
    menuOf: (name: string) => `Mais opções para ${name}`,

    name: 'Nome',
    conditions: 'Se',
    matching: 'Condições que devem ser atendidas',
    matches: { all: 'todas as condições forem atendidas', any: 'qualquer condição for atendida' },
    everyMessage: 'Todas as mensagens',
    addCondition: 'Adicionar uma condição',
    part: (part: string, number: number) => `${part} da condição ${formatNumber(number)}`,
    parts: { field: 'Campo', header: 'Nome do cabeçalho', operator: 'Comparação', value: 'Valor' },
    removeCondition: (number: number) => `Remover a condição ${formatNumber(number)}`,
    fields: {
      from: 'De',
      to: 'Para ou Cc',
      subject: 'Assunto',
      list: 'ID da lista de e-mails',
      header: 'Outro cabeçalho',
      body: 'Texto da mensagem',
      size: 'Tamanho',
    },
    operators: { contains: 'contém', is: 'é', lacks: 'não contém', over: 'é maior que', under: 'é menor que' },
    kilobytes: 'kB',
    actions: 'Então',
    moveTo: 'Mover para',
    stay: 'Não mover',
    trash: 'Lixeira (excluir)',
    missingFolder: (path: string) => `${path} (não existe mais)`,
    markRead: 'Marcar como lida',
    flag: 'Sinalizar',
    label: 'Adicionar o marcador',
    forward: 'Encaminhar uma cópia para',
    stop: 'Ignorar as regras abaixo',
    stopIsImplied: 'Ignorar as regras abaixo (sempre, depois de mover)',
    includeJunk: 'Aplicar também a spam e remetentes bloqueados',
    noAction: 'Escolha pelo menos uma ação para a regra.',
    badHeader: (name: string) => `“${name}” não é um nome de cabeçalho, como X-Priority.`,
    badSize: (size: string) => `“${size}” não é um tamanho. Digite um número inteiro de kilobytes.`,
    noValue: 'Digite um valor para cada condição ou remova-a.',
    badAddress: (address: string) => `“${address}” não é um endereço de e-mail.`,
    ruleChanged:
      'Esta regra foi alterada ou excluída em outro lugar nesse meio-tempo. Salve novamente para guardar a sua versão.',
    keepsChanging: 'Outro programa continua alterando seus filtros. Tente novamente.',

    summary: {
      condition: (field: string, operator: string, value: string) => `${field} ${operator} “${value}”`,
      size: (operator: string, size: string) => `Tamanho ${operator} ${size}`,
      moveTo: (path: string) => `mover para ${path}`,
      trash: 'excluir',
      markRead: 'marcar como lida',
      flag: 'sinalizar',
      label: (label: string) => `adicionar o marcador ${label}`,
      forward: (address: string) => `encaminhar para ${address}`,
      stop: 'ignorar as regras abaixo',
      whole: (conditions: string, actions: string[]) => `${conditions}: ${formatList(actions, 'plain')}`,
    },

    folderIsGone: (path: string) => `A pasta “${path}” não existe mais, por isso estes e-mails não são movidos.`,
    folderIsRenamed: (from: string, to: string) =>
      `A pasta “${from}” agora é “${to}”, por isso estes e-mails não são movidos.`,
    follow: 'Usar o novo nome',
    otherIsActive: (name: string) =>
      `Seu script “${name}” está ativo. Ele continuará sendo executado, antes das suas regras.`,
    runsFirst: (name: string) =>
      `Seu script “${name}” é executado primeiro. Quando ele interrompe o processamento, estas regras não são executadas.`,
    exclude: 'Parar de executá-lo',
    excludeQuestion: (name: string) => `O script “${name}” deixará de filtrar seus e-mails. Ele não será excluído.`,
    areOff: 'Estas regras estão desativadas.',
    areReplaced: (name: string) =>
      `Estas regras não são executadas porque o script “${name}” está ativo. Se você as ativar, ele será executado antes delas.`,
    switchOn: 'Ativar as regras',
    wasEdited: (name: string) => `O script “${name}” foi editado como texto, por isso o editor de regras não o altera.`,
    restore: 'Voltar às regras',
    restoreQuestion: (copy: string) =>
      `As regras serão executadas como eram antes da edição. O texto editado será mantido como o script “${copy}”, que não é executado.`,
    isForeign: (name: string) => `O editor de regras precisa do nome “${name}”, mas você tem um script com esse nome.`,
    rename: 'Renomear o script',
    copyName: (name: string, number: number) =>
      number > 1 ? `${name} (editado ${formatNumber(number)})` : `${name} (editado)`,
  },

  scripts: {
    title: 'Scripts Sieve',
    intro: 'Para especialistas: o servidor executa o script ativo. Suas regras são o script “webmail”.',
    create: 'Novo script',
    show: 'Mostrar o script',
    edit: 'Editar script',
    titleOf: (name: string) => `Script “${name}”`,
    name: 'Nome',
    source: 'Script',
    active: 'ativo',
    included: 'executado antes das regras',
    activate: 'Ativar',
    activateQuestion: (name: string, old: string) => `“${name}” filtrará seus e-mails no lugar de “${old}”.`,
    deactivate: 'Desativar',
    delete: 'Excluir script',
    deleteQuestion: (name: string) => `Excluir o script “${name}” permanentemente?`,
    generatedWarning:
      'Este script é escrito pelo editor de regras. Se você o alterar aqui, só poderá editá-lo como texto.',
    invalid: (cause: string) => `O script não é válido: ${cause}`,
    notUtf8: 'Este script não está em UTF-8. Digite novamente os caracteres que aparecem como \ufffd e depois salve.',
    nameIsTaken: 'Você já tem um script com este nome.',
    changed:
      'Este script foi alterado ou excluído em outro lugar nesse meio-tempo. Salve novamente para guardar a sua versão.',
  },
};
