// Portuguese for ../en/offline.ts.
import { plural } from './plural';

export const offline = {
  device: 'Este dispositivo',
  notifications: {
    label: 'Notificar sobre novos e-mails',
    hintWithPush:
      'Para e-mails na caixa de entrada, mesmo com o webmail fechado. A notificação mostra o remetente e o assunto.',
    hintWithoutPush:
      'Para e-mails na caixa de entrada, enquanto o webmail estiver aberto em uma aba. A notificação mostra o remetente e o assunto.',
    pushFailed: 'As notificações só chegam com o webmail aberto, porque não foi possível configurar o serviço de push.',
    blocked: 'O navegador bloqueia as notificações. Permita-as nas configurações dele para este site.',
    unsupported:
      'Este navegador não pode mostrar notificações. No iPhone ou iPad, primeiro adicione o webmail à Tela de Início.',
    general: 'Novo e-mail',
    count: (count: number) => plural(count, (n) => ({ one: `${n} nova mensagem`, other: `${n} novas mensagens` })),
    tooManyToCount: 'Muitas mensagens novas',
  },
  ownDevice: {
    label: 'Este dispositivo é meu',
    hint: 'Ele passa a guardar seus e-mails recentes para leitura offline e seus rascunhos não enviados. Quem usar este navegador poderá lê-los. Eles são removidos quando você sai.',
    storing: 'Armazenando e-mails recentes…',
    stored: (count: number, size: string) =>
      plural(count, (n) => ({
        one: `${n} mensagem pode ser lida offline (${size}).`,
        other: `${n} mensagens podem ser lidas offline (${size}).`,
      })),
    failed:
      'O navegador não conseguiu armazenar e-mails para leitura offline. O armazenamento dele pode estar cheio ou desativado.',
  },
  install: 'Instalar como aplicativo',
  installHint: 'O webmail ganha uma janela própria e um ícone com o número de mensagens não lidas.',
  banner: (time: string) =>
    `Sem conexão com o servidor. Você vê os e-mails recentes como estavam em ${time}. Suas alterações serão enviadas depois.`,
  bannerHint: 'Para ler e-mails offline da próxima vez, marque este dispositivo como seu nas configurações.',
  onlyRecent: 'Só os e-mails recentes ficam armazenados neste dispositivo.',
  notStored: 'Isto não está armazenado neste dispositivo',
  notStoredHint: 'Aparecerá quando a conexão voltar.',
  filesNotStored: 'Os anexos não ficam armazenados neste dispositivo.',
  changesFailed: (cause: string) => `Não foi possível salvar uma alteração que você fez offline. ${cause}`,
};
