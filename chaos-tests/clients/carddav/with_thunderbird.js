// Runs inside Thunderbird, for `desktop.py`. It calls what the dialogs of the address book call, and records the requests.

const { CardDAVUtils } = ChromeUtils.importESModule("resource:///modules/CardDAVUtils.sys.mjs");
const { VCardUtils } = ChromeUtils.importESModule("resource:///modules/VCardUtils.sys.mjs");

const books = new Map();
const requests = [];
let login;

const makeRequest = CardDAVUtils.makeRequest;
CardDAVUtils.makeRequest = async (uri, details) => {
  const response = await makeRequest.call(CardDAVUtils, uri, details);
  const data = response.status == 207 ? response.dom.querySelectorAll("address-data") : [];
  const received = Array.from(data, element => element.textContent);
  requests.push({ method: details.method, body: details.body ?? "", status: response.status, received });
  return response;
};

// Thunderbird does not return the promises of its background work. This waits for the call of `method` that `action` causes.
function completion(book, method, action) {
  return new Promise(resolve => {
    book[method] = (...parameters) => {
      delete book[method];
      const work = book[method](...parameters);
      resolve(work);
      return work;
    };
    action();
  });
}

window.scenario = {
  // Adds every book that it finds, and waits for the first sync of each.
  async discover(user, password, url) {
    login = { user, password };
    const found = [];
    for (const offer of await CardDAVUtils.detectAddressBooks(user, password, url)) {
      const book = offer.create();
      await completion(book, "fetchAllFromServer", () => {});
      book.setIntValue("carddav.syncinterval", 0);
      const name = offer.url.pathname.split("/").at(-2);
      books.set(name, book);
      found.push({ name, title: book.dirName, isReadOnly: book.readOnly });
    }
    return found;
  },

  // Changes the URL as the properties of a book do, and saves the password for it.
  async moveTo(url) {
    const origin = new URL(url).origin;
    const saved = Cc["@mozilla.org/login-manager/loginInfo;1"].createInstance(Ci.nsILoginInfo);
    saved.init(origin, null, "saved", login.user, login.password, "", "");
    await Services.logins.addLoginAsync(saved);
    for (const book of books.values()) {
      book.setStringValue("carddav.url", origin + new URL(book.getStringValue("carddav.url", "")).pathname);
    }
  },

  async setToken(name, token) {
    books.get(name).setStringValue("carddav.token", token);
  },

  async sync(name) {
    await books.get(name).syncWithServer();
  },

  async create(name, text) {
    const book = books.get(name);
    await completion(book, "_sendCardToServer", () => book.addCard(VCardUtils.vCardToAbCard(text)));
  },

  async rename(name, uid, displayName) {
    const book = books.get(name);
    const card = book.getCard(uid);
    card.displayName = displayName;
    await completion(book, "_sendCardToServer", () => book.modifyCard(card));
  },

  // Like `rename`. Returns whether the change has failed.
  async failsToRename(name, uid, displayName) {
    return window.scenario.rename(name, uid, displayName).then(() => false, () => true);
  },

  async remove(name, uid) {
    const book = books.get(name);
    await completion(book, "_deleteCardFromServer", () => book.deleteCards([book.getCard(uid)]));
  },

  async cards(name) {
    return Object.fromEntries(books.get(name).childCards.map(card => [card.UID, { name: card.displayName, email: card.primaryEmail }]));
  },

  // The requests since the last call.
  async requests() {
    return requests.splice(0);
  },
};
