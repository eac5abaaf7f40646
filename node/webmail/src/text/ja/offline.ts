// The Japanese texts of `en/offline.ts`.
import { formatNumber } from '../locale';

export const offline = {
  device: 'このデバイス',
  notifications: {
    label: '新着メールを通知する',
    hintWithPush:
      '受信トレイのメールが対象で、ウェブメールを閉じていても通知されます。通知には差出人と件名が表示されます。',
    hintWithoutPush:
      '受信トレイのメールが対象で、ウェブメールをタブで開いている間に通知されます。通知には差出人と件名が表示されます。',
    pushFailed: 'プッシュサービスを設定できなかったため、通知はウェブメールを開いている間のみ届きます。',
    blocked: 'ブラウザーが通知をブロックしています。ブラウザーの設定で、このサイトの通知を許可してください。',
    unsupported:
      'このブラウザーでは通知を表示できません。iPhoneやiPadでは、先にウェブメールをホーム画面に追加してください。',
    general: '新着メール',
    count: (count: number) => `${formatNumber(count)}件の新着メール`,
    tooManyToCount: '多数の新着メール',
  },
  ownDevice: {
    label: 'これは自分専用のデバイスです',
    hint: 'オフラインで読めるように最近のメールを保存し、未送信の下書きも保持します。このブラウザーを使う人は誰でも読むことができます。ログアウトすると削除されます。',
    storing: '最近のメールを保存中…',
    stored: (count: number, size: string) => `${formatNumber(count)}件のメールをオフラインで読めます（${size}）。`,
    failed:
      'オフラインで読むためのメールをブラウザーに保存できませんでした。ストレージがいっぱいか、オフになっている可能性があります。',
  },
  install: 'アプリとしてインストール',
  installHint: 'ウェブメールが専用のウィンドウで開き、アイコンに未読メールの件数が表示されます。',
  banner: (time: string) =>
    `サーバーに接続できません。${time}時点の最近のメールを表示しています。変更はあとで送信されます。`,
  bannerHint: '次回からオフラインでメールを読むには、設定でこのデバイスを自分専用に指定してください。',
  onlyRecent: 'このデバイスには最近のメールのみ保存されています。',
  notStored: 'このデバイスには保存されていません',
  notStoredHint: '接続が回復すると表示されます。',
  filesNotStored: '添付ファイルはこのデバイスに保存されていません。',
  changesFailed: (cause: string) => `オフライン中に行った変更を保存できませんでした。${cause}`,
};
