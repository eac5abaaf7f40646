### The pages of mailing lists, and the mail that lists write.
###
### A "post" is a message to a list. A "held" post waits for a moderator. A "digest" has several posts in one mail. An address is
### "proven" if a log-in, DKIM, SPF or DMARC shows that its owner has sent the message. A "bounce" reports undeliverable mail.
### $list is the address of a list, and $site the name of the mail service.
### In the texts of pages, <a>, <strong> and <bdi> are HTML elements. Keep them around the words that they mark.

## The page of all lists

lists-index-title = Mailing lists
lists-index-heading = Mailing lists at { $site }
lists-index-incomplete = Some lists cannot be shown at the moment.
lists-index-sign-in = If you have an account here, <a>sign in</a> to see your own lists.
lists-index-own = Your lists
lists-index-others = Other lists
lists-index-empty = There are no public lists.
lists-role-member = Your role: member.
lists-role-moderator = Your role: moderator.
lists-role-owner = Your role: owner.
# For screen readers. It should contain lists-archive.
lists-archive-of = Archive of { $list }

## Around every page of a list

lists-all-lists = Lists at { $site }
# A link and a button.
lists-sign-in = Sign in
lists-sign-out = Sign out
# The name of the tabs, for screen readers.
lists-tabs = Pages of this list
# This and the next four are tabs and titles. They have to be short.
lists-about = About
lists-archive = Archive
lists-moderation = Moderation
lists-members = Members
lists-settings = Settings
# The name of the feed.
lists-latest-posts = Latest posts
lists-cancel = Cancel
lists-to-the-list = To the page of the list

## The first page of a list

# A label: who may post.
lists-posting = Posting
lists-posting-anyone = Anybody may write to <a>{ $list }</a>.
lists-posting-members = Members may write to <a>{ $list }</a>.
lists-posting-moderators = This list is for announcements. Only its moderators write to <a>{ $list }</a>.
lists-reading-public = Anybody may read the posts.
lists-reading-members = Members may read the posts.
lists-reading-owners = Only owners and moderators may read old posts.
lists-reading-off = New posts are not kept.
lists-owners = Owners
lists-your-membership = Your membership
lists-state-active = <strong>{ $address }</strong> gets each post.
lists-state-digest = <strong>{ $address }</strong> gets digests.
lists-state-paused = <strong>{ $address }</strong> is paused, and gets no posts.
lists-state-disabled = <strong>{ $address }</strong> gets no posts, because mail to it has bounced.
# Follows one of the four above. "It" is the address.
lists-state-from-team = It is a member through its team.
# $state is one of the four sentences above.
lists-membership-saved = Saved: { $state }
# Buttons that stop a member's mail, and start it again.
lists-pause = Pause
lists-resume = Resume
lists-get-each-post = Get each post
lists-get-daily-digest = Get a daily digest
lists-get-weekly-digest = Get a weekly digest
lists-leave = Leave the list
lists-already-a-member = Already a member?
lists-sign-in-to-change = To pause your mail, to get digests or to leave, <a>sign in with your account, or with a link by mail</a>.
lists-sign-in-first = Sign in with this address first.

## Joining and leaving

lists-join-heading = Join
lists-join-another = Join with another address
lists-joining-open = Unless you are signed in with this address, you get a mail with a link to confirm it.
lists-joining-confirm = You get a mail with a link to confirm your address.
lists-joining-approve = Once you have confirmed your address, a moderator decides on your request.
lists-joining-closed = Only the owners add members to this list. Write to them.
lists-your-address = Your mail address
lists-your-name = Your name (optional)
lists-send-daily-digest = Send me a daily digest in place of each post
lists-send-weekly-digest = Send me a weekly digest in place of each post
# A button.
lists-join = Join
lists-type-an-address = Type a mail address, such as ann@example.org.
lists-joined = You are a member now.
lists-confirmation-sent = Look into your mail. To join, open the link that we have sent you.
lists-awaits-approval = A moderator will decide on your request. You will get a mail.
lists-cannot-join = This address cannot join the list. Ask its owners.
lists-join-title = Join the list
lists-join-question = Do you want to join { $list } as { $address }?
lists-confirmation-expired = This link has been used, or has expired. If you are not a member yet, ask to join again.
lists-leave-title = Leave the list
lists-leave-question = Stop all mail from { $list } to { $address }?
# A button.
lists-unsubscribe = Unsubscribe
lists-left = You get no more mail from this list.
lists-left-already = You have left this list already.
# $field is a field of a form, with its value.
lists-not-one-click = This request lacks { $field }.

## Signing in

lists-sign-in-title = Sign in
lists-with-account = With an account at { $site }
lists-sign-in-with-account = Sign in with your account
lists-with-other-address = With an address elsewhere
lists-link-by-mail = Members, moderators and owners of this list get a link by mail. They need no password.
lists-mail-me-a-link = Mail me a sign-in link
lists-link-sent-title = Look into your mail
lists-link-sent = If this address belongs to a member, a moderator or an owner of the list, a mail is on its way to it.
lists-link-expired = This link has expired, or is incomplete. Ask for a new one.
lists-link-needs-account = Mail to this address reaches an account here. Sign in with that account, and then open the link again.
lists-sign-in-question = Sign in to this list as { $address }?
lists-for-owners = This page is for the owners of the list.
lists-for-moderators = This page is for the moderators of the list.
lists-for-members = This page is for the members of the list.
lists-archive-for-members = This archive is for the members of the list.
lists-archive-for-moderators = This archive is for the owners and moderators of the list.
lists-file-has-addresses = This file has mail addresses in it. It is for members, and people with an account here.

## The archive

lists-archive-empty = Nothing has been posted yet.
lists-by-month = By month
lists-feed = Atom feed
lists-latest-threads = Latest threads
lists-replies = { $count ->
    [one] { $count } reply, <a>last by <bdi>{ $author }</bdi></a>
   *[other] { $count } replies, <a>last by <bdi>{ $author }</bdi></a>
}
lists-older-threads = Older threads
lists-all-months = All months
# mbox is a file format.
lists-download-mbox = Download as mbox
lists-month-empty = Nothing was posted in this month.
lists-older-posts = Older posts
lists-later-posts = Later posts
lists-thread-start = To the start of the thread
lists-in-reply-to = in reply to <bdi>{ $author }</bdi>
lists-quoted-lines = { $count ->
    [one] { $count } quoted line
   *[other] { $count } quoted lines
}
lists-post-unreadable = The text of this post cannot be read.
lists-post-cut-in-archive = The rest is too long for a page. Members find it in the mbox file of its month.
lists-whole-post = Read the whole post
lists-attachments = Attachments
# The names of files that have none. Use no slash or dot.
lists-unnamed-attachment = attachment
lists-unnamed-message = message
lists-no-subject = (no subject)
# An author who has no name, and whose address is hidden.
lists-somebody = Somebody
# It is put in brackets, in place of an address.
lists-address-hidden = address hidden
lists-remove-link = Remove…
lists-remove-title = Remove a post
lists-remove-question = Remove “{ $subject }” by { $author }, of { $time }, from the archive? Members keep their copies, and replies may quote it.
lists-remove-post = Remove the post
lists-post-removed = The post is removed.

## Searching

lists-search-title = Search
lists-search-label = Search the archive
# A button.
lists-search = Search
lists-search-help = { $count ->
    [one] Finds the newest post with all words in its subject or text. Put a phrase in quotation marks.
   *[other] Finds the newest { $count } posts with all words in their subject or text. Put a phrase in quotation marks.
}
lists-search-empty = No post has these words.
lists-search-timeout = The search has taken too long. Try again in a minute, or with rarer words.
lists-search-too-long = { $count ->
    [one] This search is too long. Use one word.
   *[other] This search is too long. Use up to { $count } words.
}
lists-search-needs-sign-in = Sign in to search for addresses.

## Moderation

lists-requests = Requests to join ({ $count })
lists-for-checked-requests = For the checked requests
lists-admit = Admit
lists-decline = Decline
lists-held-posts = Held posts ({ $count })
lists-nothing-held = No post waits for a moderator.
lists-all-held-posts = All held posts
# In place of the author of a post.
lists-no-valid-address = no valid address
# Follows the address of the author.
lists-may-be-forged = may be forged
# $reason is a lists-reason-*. If "because" would change its word order, write "Held. The reason: …".
lists-held-because = Held because { $reason }.
lists-held-for-owners = It is for the owners, and will not go to the members.
lists-post-text = Text of the post
lists-post-cut = The rest is too long for a page.
lists-attached = Attached: <bdi>{ $name }</bdi>, { $size }
lists-for-checked-posts = For all checked posts
lists-approve = Approve
lists-approve-author = Approve, and allow the author
lists-discard = Discard
lists-reject-or-ban = Reject or ban
lists-reject-reason = Reason, for an author whose address is proven
lists-reject = Reject
lists-ban = Discard, and ban the author
# This and the next four count posts.
lists-approved = Approved: { $count }.
lists-approved-author = Approved, with the author's later posts: { $count }.
lists-rejected = Rejected: { $count }.
lists-discarded = Discarded: { $count }.
lists-banned = Discarded, and the author banned: { $count }.
# This and the next count requests to join.
lists-admitted = Admitted: { $count }.
lists-declined = Declined: { $count }.
# Counts the posts or requests on which another moderator has decided meanwhile.
lists-decided-before = Decided before: { $count }.
lists-check-a-box = Check at least one box first.

## Why a post is held or rejected. Each is a clause without a full stop, which also follows "The reason:". "It" is the post.

lists-reason-loop = it has been through this list before
lists-reason-automatic-reply = it is a bounce or an automatic reply
lists-reason-banned = the author is banned
lists-reason-only-moderators = only moderators may post to this list
lists-reason-only-members = only members may post to this list
lists-reason-too-large = it has { $size } kB, and the limit of this list is { $limit } kB
lists-reason-spam = it looks like spam
lists-reason-no-author = its From field does not name one author
lists-reason-unproven = nothing proves that its author has sent it to this list
lists-reason-all-moderated = all posts are moderated at the moment
lists-reason-generated = a program has written it
lists-reason-member-moderated = the posts of this member are moderated
lists-reason-administrivia = it looks like a request to the list, such as one to leave it
lists-reason-relay-limit = its host has sent too many posts of this author within an hour
lists-reason-repeated = a post with its Message-ID has been sent before
# $error is in English.
lists-reason-unsendable = it cannot be sent: { $error }
lists-reason-moderator = a moderator has rejected it

## Members

lists-member-count = { $count ->
    [one] This list has { $count } member.
   *[other] This list has { $count } members.
}
lists-member-search = Address, name, or a word such as { lists-member-paused }, { lists-member-disabled } or { lists-member-moderated }
# This and the next six describe a member, in a line with commas.
lists-member-paused = paused
# Its mail has bounced.
lists-member-disabled = disabled
lists-member-digest = digest
lists-member-moderated = moderated
lists-member-from-team = from the team
# $reason is what another server has said.
lists-member-bounces = bounces: { $reason }
lists-member-suspended = the address may have changed hands since it joined
lists-for-checked-members = For the checked members
# Buttons: hold the posts of these members from now on, and no longer do so.
lists-moderate = Moderate
lists-unmoderate = Stop moderating
lists-remove = Remove
lists-no-match-yet = No member has matched so far.
lists-no-match = No member matches.
lists-more-members = More members
lists-check-members = Check the members first.
lists-members-changed = Changed: { $count }.
lists-members-removed = Removed: { $count }.
lists-team-members-stay = Those who come from the team stay, and are paused.
lists-add-members = Add members
lists-add-warning = They are not asked. Add only people who want this mail.
lists-add-addresses = Addresses, each by itself or as Name {"<"}address{">"}
lists-add-welcome = Send them the welcome mail
lists-add = Add
lists-members-added = Added: { $count }.
lists-add-how-many = { $count ->
    [one] Type one address.
   *[other] Type between 1 and { $count } addresses.
}
lists-add-invalid = Nobody was added. These are no addresses: { $addresses }
lists-add-existing = Members already: { $addresses }
lists-add-banned = Not added, because they are banned: { $addresses }
lists-add-own = Not added, because they belong to the list itself: { $addresses }
lists-and-more = { $count ->
    [one] { $addresses }, and { $count } more
   *[other] { $addresses }, and { $count } more
}

## The page of settings. $setting is the label of one.

lists-settings-step-down = Save even if I am no longer an owner afterwards
lists-settings-save = Save the settings
lists-settings-saved = The settings are saved.
lists-settings-saved-no-owner = The settings are saved. You are no longer an owner.
lists-settings-team-is-fixed = Only an administrator can set the team.
lists-settings-conflict = Nothing was saved: somebody else has changed "{ $setting }" meanwhile. Save again to replace their value.
lists-settings-need-owner = Nothing was saved: a list needs an owner.
lists-settings-would-step-down = Nothing was saved: you would no longer be an owner. If you want that, check the box above the button.
# $reason is a lists-value-*.
lists-setting-refused = The setting "{ $setting }" was refused: { $reason }.

## The label of each setting, and what it does. The English ones are also in the help of `holdfast mailing-list set`.

lists-setting-description = Description
lists-setting-description-help = One line, shown beside the name of the list.
lists-setting-info = About the list
lists-setting-info-help = Shown on the list's page.
lists-setting-language = Language
lists-setting-language-help = For digests, and for mail to people whose own language is not known. By default it is the language of the site.
lists-setting-owners = Owners
lists-setting-owners-help = They change settings and members, and moderate.
lists-setting-moderators = Moderators
lists-setting-moderators-help = They decide on held posts and on requests to join.
lists-setting-listed = Show on the page of all lists
lists-setting-listed-help = An unlisted list can still be reached by its address.
lists-setting-archive = Archive
# "off" is lists-choice-off.
lists-setting-archive-help = Who may read old posts. With off, new posts are not kept.
lists-setting-join = Joining
# The word before each colon is a lists-choice-*.
lists-setting-join-help = open: at once for a proven address. confirm: by a link in a mail. approve: a moderator decides. closed: only owners add members.
lists-setting-team = Team
lists-setting-team-help = The members of this team are members of the list. Only an administrator can set it.
lists-setting-welcome = Welcome text
lists-setting-welcome-help = Added to the mail that new members get.
lists-setting-banned = Banned senders
# @domain and ^expression stand for patterns such as @example.org and ^news-.*@. Keep the signs.
lists-setting-banned-help = They can neither join nor post. An address, @domain or ^expression on each line.
lists-setting-who-may-post = Who may post
# "moderators" is lists-choice-moderators.
lists-setting-who-may-post-help = With moderators, the list is for announcements.
lists-setting-accept-from = Also accept posts from
# Keep relay_from: it is a key of the cluster file.
lists-setting-accept-from-help = An address, @domain or ^expression on each line. It also covers cron mail and alerts that are written on a host of the cluster's relay_from.
lists-setting-other-posts = Posts from others
lists-setting-other-posts-help = What happens to a post whose author may not post.
lists-setting-administrivia = Requests sent as posts
lists-setting-administrivia-help = What happens to a post that only asks to leave or join, such as one with the subject unsubscribe.
lists-setting-moderate-new-members = Moderate new members
lists-setting-moderate-new-members-help = Their posts are held until an owner changes that for the member.
lists-setting-moderate-all = Moderate all posts
lists-setting-moderate-all-help = For a heated discussion. Owners and moderators can still post.
lists-setting-paused = Paused
lists-setting-paused-help = Posts are accepted, and sent when the pause ends.
lists-setting-size-limit = Size limit
# Keep MB: people type it.
lists-setting-size-limit-help = The size of a post in bytes, or with a unit such as MB. 0 for no limit.
lists-setting-large-posts = Larger posts
lists-setting-large-posts-help = What happens to a post over the size limit.
lists-setting-subject-prefix = Subject prefix
# The signature is one of DKIM. From is the header field.
lists-setting-subject-prefix-help = Such as [news]. It breaks the author's signature, so From may have to be rewritten.
lists-setting-footer = Footer
lists-setting-footer-help = Added below each post. It breaks the author's signature, too.
lists-setting-reply-to = Replies go to
# Keep the words "author" and "list": people type them.
lists-setting-reply-to-help = author, list, or an address. The last two break the author's signature.
lists-setting-rewrite-from = Rewrite From
# The word before each colon is a lists-choice-*.
lists-setting-rewrite-from-help = needed: only if the copy would fail DMARC. unaligned: also if the author's domain has no DMARC record, and no signature for it survives.
lists-setting-digest = Digests
lists-setting-digest-help = How often members who ask for digests get one.
lists-setting-bounce-days = Days with bounces
# A probe is a mail that tests an address.
lists-setting-bounce-days-help = After so many, a member gets a probe, and is disabled if that bounces too. 0 ignores bounces.

## The values to choose from. Archive: public, members, owners, off. Joining: open, confirm, approve, closed. Who may post: members,
## anyone, moderators. What happens to a post: hold, reject, discard, accept. When From is rewritten: needed, unaligned, always.
## Digests: daily, weekly, off.

lists-choice-yes = yes
lists-choice-no = no
lists-choice-public = public
lists-choice-members = members
lists-choice-owners = owners
lists-choice-off = off
lists-choice-open = open
lists-choice-confirm = confirm
lists-choice-approve = approve
lists-choice-closed = closed
lists-choice-anyone = anyone
lists-choice-moderators = moderators
lists-choice-hold = hold
lists-choice-reject = reject
lists-choice-discard = discard
lists-choice-accept = accept
lists-choice-needed = needed
lists-choice-unaligned = unaligned
lists-choice-always = always
lists-choice-daily = daily
lists-choice-weekly = weekly
lists-choice-site-language = that of the site

## What is wrong with the value of a setting. Each is a clause without a full stop. $value is what was typed, in quotation marks.

lists-value-too-long = { $count ->
    [one] the value has more than { $count } byte
   *[other] the value has more than { $count } bytes
}
lists-value-control-character = the value has a line break or a control character
lists-value-no-number = { $value } is no number
# Keep MB: people type it.
lists-value-no-size = { $value } is no size such as 10 MB
lists-value-no-choice = { $value } is none of { $choices }
# $cause is in English.
lists-value-no-address = { $value } is no address ({ $cause })
# $cause is in English. Keep the words "author" and "list": people type them.
lists-value-no-reply-target = { $value } is no address ({ $cause }), nor author or list
lists-value-no-pattern = { $value } is no address, @domain or ^expression
lists-value-no-expression = { $value } is no valid regular expression, or too large
lists-value-too-many-addresses = { $count ->
    [one] there is more than { $count } address
   *[other] there are more than { $count } addresses
}
lists-value-too-many-expressions = { $count ->
    [one] there is more than { $count } regular expression
   *[other] there are more than { $count } regular expressions
}

## Failures

lists-no-such-list = There is no such mailing list.
lists-no-such-member = There is no such member.
lists-no-such-request = There is no such request to join.
lists-no-such-link = There is no such link.
lists-no-such-held-post = There is no such held post.
lists-no-such-post = There is no such post.
lists-no-such-thread = There is no such thread.
lists-no-such-month = There is no such month.
lists-no-such-attachment = There is no such attachment.
lists-busy = This cannot be done at the moment. Try again in a minute.
lists-too-many-mails = Your network has asked for too many mails. Try again in a few minutes.
lists-form-too-large = This form is too large, or cannot be read.
# The title above lists-form-outdated.
lists-try-again = Try again
lists-form-outdated = This form is out of date, and has changed nothing. Open its page again.
# $reason is one of the clauses below.
lists-refused = This was refused: { $reason }.
lists-refusal-too-many-requests = too many requests wait for the moderators of this list
lists-refusal-too-many-members = { $count ->
    [one] a mailing list has at most { $count } member
   *[other] a mailing list has at most { $count } members
}
lists-refusal-may-be-forged = the post may be forged, so { $address } is not banned for it: discard it
lists-refusal-no-pattern = { $address } cannot be written as a pattern
# $setting is the English key of a setting. An administrator runs $command.
lists-refusal-needs-upgrade = { $setting } needs a finished upgrade: run { $command }

## Mail that a list writes. It is plain text. A link, a command or a table follows each text that ends with a colon.

lists-mail-confirm-subject = Confirm that you want to join { $list }
lists-mail-confirm = Somebody has asked to add your address to the mailing list { $list }.
lists-mail-confirm-by-link = To join, reply to this mail, or open this link:
lists-mail-confirm-by-reply = To join, reply to this mail.
lists-mail-confirm-ignore = If that was not you, ignore this mail. The request expires in three days.
lists-mail-welcome-subject = Welcome to { $list }
lists-mail-welcome = You are now a member of the mailing list { $list }.
# This and the next four are short labels before the addresses of the list.
lists-mail-usage-post = Post:
lists-mail-usage-join = Join:
lists-mail-usage-leave = Leave:
lists-mail-usage-owners = The owners:
lists-mail-usage-web = On the web:
lists-mail-sign-in-subject = Sign in to { $list }
lists-mail-sign-in = Open this link within an hour to sign in to the pages of { $list }:
lists-mail-sign-in-ignore = If you have not asked for it, ignore this mail. Do not pass the link on.
lists-mail-held-subject = Your post to { $list } waits for a moderator
# $reason is a lists-reason-*. If "because" would change its word order, write "… The reason: …".
lists-mail-held = Your post "{ $subject }" waits for a moderator of { $list }, because { $reason }.
lists-mail-held-advice = Do not send it again.
lists-mail-held-request = Your post "{ $subject }" looks like a request to the list itself, so it was not sent to the members of { $list }, and has changed nothing. It waits for a moderator.
lists-mail-held-request-advice = To leave or join, send any mail to the address below.
lists-mail-rejected-subject = Your post to { $list } was rejected
lists-mail-rejected = Your post "{ $subject }" was not sent to { $list }.
lists-mail-reason = The reason: { $reason }
lists-mail-moderation-subject = { $list } needs a moderator
lists-mail-moderation-posts = Posts that wait: { $count }
lists-mail-moderation-requests = Requests to join: { $count }
lists-mail-moderation-link = Decide on them here:
lists-mail-moderation-command = An administrator sees them with:
lists-mail-probe-subject = A test of your address by { $list }
lists-mail-probe = Some posts of the mailing list { $list } could not be delivered to you. This mail tests your address.
lists-mail-probe-advice = Since you are reading it, your address works, and you need not do anything.
lists-mail-disabled-subject = { $address } is disabled on { $list }
lists-mail-disabled = { $address } gets no more mail from { $list }: its address keeps refusing it.
lists-mail-last-reason = The last reason: { $reason }
lists-mail-disabled-advice = The address is still a member. You or the member can resume its mail.
lists-mail-unreachable-subject = An owner of { $list } gets no mail
lists-mail-unreachable = { $address } is an owner or a moderator of the mailing list { $list }, and mail to that address has failed.
# "Them" are the owners and moderators.
lists-mail-unreachable-command = This command shows them all:
lists-mail-roles-subject = Roles in { $list } have stopped
lists-mail-roles = These roles in the mailing list { $list } have stopped. Their account was removed, or their address may have passed to another person:
# This and the next three are labels before an address.
lists-mail-roles-owners = owners:
lists-mail-roles-moderators = moderators:
# As in lists-setting-accept-from.
lists-mail-roles-accepted = accept-from:
lists-mail-roles-members = members:
lists-mail-roles-advice = If the address belongs to the right person, add it again.
lists-mail-roles-no-owner = The list has no owner. This command adds one:

## Answers to requests. The addresses of the list follow each.

lists-mail-answer-subject = The mailing list { $list }
lists-answer-help = These are the addresses of the list.
lists-answer-left = You have left the list, and get no more mail from it.
lists-answer-no-member = You are no member of the list.
lists-answer-member-already = You are a member already.
lists-answer-asked-for-member = Somebody has asked to add your address to this list. You are a member already.
lists-answer-awaits-approval = Your request to join waits for a moderator.
lists-answer-cannot-join = You cannot join this list by yourself. Ask its owners.
lists-answer-declined = A moderator has declined your request to join.
lists-answer-use-account = To open the pages of this list, sign in with your mail account.

## Digests, and the From field of a copy. $name is the part of the list's address before the @.

lists-digest-subject = { $count ->
    [one] { $name } digest: { $count } post
   *[other] { $name } digest: { $count } posts
}
lists-digest-contents = Posts to { $list }:
# The sender's name, if the list has to put its own address into From.
lists-from-via = { $author } via { $name }
# The $author of a post that names none.
lists-from-unknown = Unknown
