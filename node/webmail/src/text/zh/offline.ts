// The Chinese texts of `en/offline.ts`.
import { formatNumber } from '../locale';

export const offline = {
  device: '此设备',
  notifications: {
    label: '有新邮件时通知我',
    hintWithPush: '适用于收件箱中的邮件，网页邮箱关闭时也会通知。通知会显示发件人和主题。',
    hintWithoutPush: '适用于收件箱中的邮件，网页邮箱在标签页中打开时才会通知。通知会显示发件人和主题。',
    pushFailed: '由于无法设置推送服务，只有网页邮箱打开时才会收到通知。',
    blocked: '浏览器拦截了通知。请在浏览器设置中允许此网站发送通知。',
    unsupported: '此浏览器无法显示通知。在 iPhone 或 iPad 上，请先将网页邮箱添加到主屏幕。',
    general: '新邮件',
    count: (count: number) => `${formatNumber(count)} 封新邮件`,
    tooManyToCount: '大量新邮件',
  },
  ownDevice: {
    label: '这是我自己的设备',
    hint: '此设备将保存您的近期邮件以供离线阅读，并保存未发送的草稿。任何使用此浏览器的人都能读到这些内容。退出登录后会将其移除。',
    storing: '正在存储近期邮件…',
    stored: (count: number, size: string) => `可离线阅读 ${formatNumber(count)} 封邮件（${size}）。`,
    failed: '浏览器无法存储供离线阅读的邮件。其存储空间可能已满或已被关闭。',
  },
  install: '安装为应用',
  installHint: '网页邮箱将拥有独立的窗口，图标上会显示未读邮件数。',
  banner: (time: string) => `无法连接服务器。当前显示的是截至 ${time} 的近期邮件。您的更改将稍后发送。`,
  bannerHint: '如果下次想离线阅读邮件，请在设置中将此设备标记为您自己的设备。',
  onlyRecent: '此设备上只存储了近期邮件。',
  notStored: '此内容未存储在此设备上',
  notStoredHint: '连接恢复后即会显示。',
  filesNotStored: '附件未存储在此设备上。',
  changesFailed: (cause: string) => `您离线时所做的一项更改无法保存。${cause}`,
};
