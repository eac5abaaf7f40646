// What the rest of webmail uses of reading messages.
export { Conversation, prefetchConversation } from './conversation';
