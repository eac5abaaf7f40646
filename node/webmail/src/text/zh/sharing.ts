// The Chinese texts of `en/sharing.ts`.
import { formatNumber } from '../locale';

export const sharing = {
  sharedWithMe: '与我共享',
  createFolderIn: (account: string) => `在 ${account} 中新建文件夹`,
  folderOf: (folder: string, account: string) => `${account} 的${folder}`,
  ownFolder: (folder: string) => `您的${folder}`,
  searchIn: (account: string) => `搜索 ${account}`,
  readOnly: '只读',
  notAnswering: '暂时不可用。',
  accessEnded: '您已无权访问此邮箱',
  folderGone: '此文件夹已被删除，或已不再与您共享',
  mayNotRead: '您无权读取此文件夹',
  toOwnInbox: '转到您的收件箱',
  takeDraft: '在您的草稿箱中继续',
  repliesAsSelf: (account: string) => `您无权以 ${account} 的身份发信，因此将使用您自己的地址发送。`,
  senderLost: (address: string) => `您已无权以 ${address} 的身份发信。请在“发件人”中选择其他地址。`,

  share: '共享',
  shareBook: '共享此通讯录',
  isShared: '已共享',
  title: (name: string) => `共享“${name}”`,
  find: '姓名、地址或团队',
  matches: '匹配项',
  found: (count: number) =>
    count === 0 ? '没有其他匹配的人。请检查拼写，或输入完整地址。' : `${formatNumber(count)} 个匹配项`,
  shareWith: '共享给 ',
  newAccess: '要授予的访问权限',
  whoHasAccess: '谁有访问权限',
  nobody: '未与任何人共享。',
  accessOf: (name: string) => `${name} 的访问权限`,
  revoke: (name: string) => `撤销 ${name} 的访问权限`,
  revoked: (name: string) => `${name} 已无法再访问`,
  granted: {
    read: (name: string) => `${name} 现在可以读取此内容`,
    write: (name: string) => `${name} 现在可以更改此内容`,
    manage: (name: string) => `${name} 现在可以管理此内容`,
  },
  presets: { read: '读取', write: '写入', manage: '管理' },
  custom: '自定义',
  meanings: {
    Mailbox: {
      read: '对方可以阅读邮件，但不能做任何更改。',
      write: '对方还可以标记、添加、移动和删除邮件，以及更改或删除该文件夹。',
      manage: '对方可以更改所有内容，并与他人共享该文件夹。',
    },
    AddressBook: {
      read: '对方可以查看联系人，但不能做任何更改。',
      write: '对方还可以添加、更改和删除联系人。',
      manage: '对方可以更改所有内容，并与他人共享该通讯录。',
    },
  },
  scope: {
    Mailbox: '新建的子文件夹会获得相同的访问权限；现有的子文件夹需单独共享。有权访问整个账户的人不在此列出。',
    AddressBook: '有权访问整个账户的人不在此列出。',
  },
  done: '完成',
  team: '团队',
  everyone: '所有人',
  everyoneDetail: '在此拥有账户的所有人',
  shareWithEveryone: '与所有人共享',
  everyoneQuestion: (name: string) => `在此拥有账户的所有人都将能够读取“${name}”。`,
  unknown: '（未知）',
  kinds: { Mailbox: '文件夹', AddressBook: '通讯录' },

  overview: {
    advice: '您共享了以下文件夹和通讯录。',
    nothingGiven: '您没有共享任何文件夹或通讯录。请在文件夹的菜单中，或在“联系人”中的通讯录旁选择“共享”。',
    wholeAccount: '如需委托整个账户，或查看他人与您共享的内容，请前往',
    change: '更改',
    changeOf: (name: string) => `更改“${name}”的访问权限`,
  },
};
