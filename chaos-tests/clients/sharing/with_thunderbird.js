// Runs inside Thunderbird, for `sharing_programs.py`. It calls what the folder pane and the thread pane call.

const { MailServices } = ChromeUtils.importESModule("resource:///modules/MailServices.sys.mjs");

let server;

// `start` gets a listener, and the promise ends with the request.
function request(start) {
  return new Promise((resolve, reject) =>
    start({
      OnStartRunningUrl() {},
      OnStopRunningUrl: (url, status) => (Components.isSuccessCode(status) ? resolve() : reject(new Error(`${url.spec}: ${status}`))),
    })
  );
}

const pathOf = folder => folder.QueryInterface(Ci.nsIMsgImapMailFolder).onlineName;
const find = path => server.rootFolder.descendants.find(folder => pathOf(folder) == path);

window.scenario = {
  // Sets up an account as the wizard does, and opens its INBOX. Thunderbird then discovers the folders.
  async logIn(user, password, port) {
    server = MailServices.accounts.createIncomingServer(user, "127.0.0.1", "imap");
    server.port = port;
    server.password = password;
    const account = MailServices.accounts.createAccount();
    const identity = MailServices.accounts.createIdentity();
    identity.email = user;
    account.addIdentity(identity);
    account.incomingServer = server;
    server.performExpand(null);
  },

  async folders() {
    const describe = folder => ({
      isOfOtherUser: folder.getFlag(Ci.nsMsgFolderFlags.ImapOtherUser),
      isSpecial: folder.getFlag(Ci.nsMsgFolderFlags.SentMail | Ci.nsMsgFolderFlags.Trash | Ci.nsMsgFolderFlags.Drafts),
      canDelete: folder.canDeleteMessages,
    });
    return Object.fromEntries(server.rootFolder.descendants.map(folder => [pathOf(folder), describe(folder)]));
  },

  // Opens a folder, and returns its subjects.
  async open(path) {
    const folder = find(path);
    await request(listener => folder.updateFolderWithListener(null, listener));
    return [...folder.messages].map(header => header.mime2DecodedSubject);
  },

  // Like the key Delete.
  async remove(path, subject) {
    const folder = find(path);
    const headers = [...folder.messages].filter(header => header.mime2DecodedSubject == subject);
    folder.deleteMessages(headers, null, false, false, null, false);
  },
};
