// Unsaved notes, by conversation. The host page stores them, because a cross-origin toolbar may have no storage.
import { isRecord, parseJson } from "./protocol.js";

const MAX_DRAFTS = 50;
const MAX_AGE_MS = 24 * 3600_000;

interface Draft {
  conversationSid: string;
  note: string;
  at: number;
}

export class Drafts {
  readonly key: string;
  /** Replaces storage that is blocked or full, until the page unloads. */
  private fallback?: Draft[];

  constructor(appSid: string, agentNo: string) {
    this.key = `PhoneKit.drafts.${appSid}.${agentNo}`;
    // Deletes expired drafts.
    this.write(this.read());
  }

  all(): Record<string, string> {
    return Object.fromEntries(this.read().map(({ conversationSid, note }) => [conversationSid, note]));
  }

  /** Without a note, discards the draft. */
  set(conversationSid: string, note?: string): void {
    const others = this.read().filter((draft) => draft.conversationSid !== conversationSid);
    this.write(note === undefined ? others : [...others, { conversationSid, note, at: Date.now() }].slice(-MAX_DRAFTS));
  }

  /** Text that was typed during the save remains a draft. */
  saved(conversationSid: string, note: string): void {
    if (this.all()[conversationSid] === note) this.set(conversationSid);
  }

  private read(): Draft[] {
    try {
      const stored = this.fallback ?? parseJson(localStorage.getItem(this.key) ?? "");
      return Array.isArray(stored) ? stored.filter((draft) => isRecord(draft) && Date.now() - Number(draft.at) < MAX_AGE_MS) : [];
    } catch {
      return [];
    }
  }

  private write(drafts: Draft[]): void {
    try {
      if (drafts.length > 0) localStorage.setItem(this.key, JSON.stringify(drafts));
      else localStorage.removeItem(this.key);
      this.fallback = undefined;
    } catch {
      this.fallback = drafts;
    }
  }
}
