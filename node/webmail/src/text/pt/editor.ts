// Portuguese for ../en/editor.ts.

export const editor = {
  fontAndSize: 'Tamanho e fonte',
  sizes: { small: 'Pequeno', normal: 'Normal', large: 'Grande', huge: 'Muito grande' },
  fonts: { standard: 'Fonte padrão', sansSerif: 'Sem serifa', serif: 'Com serifa', fixedWidth: 'Largura fixa' },
  colorMenu: 'Cores',
  textColor: 'Cor do texto',
  highlight: 'Realce',
  colors: {
    automatic: 'Automática',
    none: 'Sem realce',
    gray: 'Cinza',
    red: 'Vermelho',
    orange: 'Laranja',
    yellow: 'Amarelo',
    green: 'Verde',
    turquoise: 'Turquesa',
    blue: 'Azul',
    purple: 'Roxo',
  },
  insertPicture: 'Inserir uma imagem',
  unreadablePicture: (name: string) => `${name} não é uma imagem que este navegador consiga ler.`,
  picturesNotPasted: 'Não foi possível colar as imagens junto com o texto. Copie ou insira uma de cada vez.',
  signatureTooLarge: 'Esta assinatura é grande demais. Encurte-a ou remova uma imagem.',
};
