// The Japanese texts of `en/editor.ts`.

export const editor = {
  fontAndSize: 'サイズとフォント',
  sizes: { small: '小', normal: '標準', large: '大', huge: '特大' },
  fonts: { standard: '標準のフォント', sansSerif: 'ゴシック体', serif: '明朝体', fixedWidth: '等幅' },
  colorMenu: '色',
  textColor: '文字の色',
  highlight: 'ハイライト',
  colors: {
    automatic: '自動',
    none: 'ハイライトなし',
    gray: 'グレー',
    red: '赤',
    orange: 'オレンジ',
    yellow: '黄',
    green: '緑',
    turquoise: 'ターコイズ',
    blue: '青',
    purple: '紫',
  },
  insertPicture: '画像を挿入',
  unreadablePicture: (name: string) => `${name}は、このブラウザーで読み込める画像ではありません。`,
  picturesNotPasted: '画像はテキストと一緒に貼り付けられませんでした。1つずつコピーするか挿入してください。',
  signatureTooLarge: 'この署名は大きすぎます。短くするか、画像を削除してください。',
};
