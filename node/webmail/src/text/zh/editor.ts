// The Chinese texts of `en/editor.ts`.

export const editor = {
  fontAndSize: '字号和字体',
  sizes: { small: '小', normal: '标准', large: '大', huge: '特大' },
  fonts: { standard: '默认字体', sansSerif: '无衬线', serif: '衬线', fixedWidth: '等宽' },
  colorMenu: '颜色',
  textColor: '文字颜色',
  highlight: '突出显示',
  colors: {
    automatic: '自动',
    none: '不突出显示',
    gray: '灰色',
    red: '红色',
    orange: '橙色',
    yellow: '黄色',
    green: '绿色',
    turquoise: '青色',
    blue: '蓝色',
    purple: '紫色',
  },
  insertPicture: '插入图片',
  unreadablePicture: (name: string) => `${name} 不是此浏览器能读取的图片。`,
  picturesNotPasted: '图片无法随文字一起粘贴。请逐张复制或插入。',
  signatureTooLarge: '此签名过大。请缩短内容或移除图片。',
};
