import type { ServerEvent } from "../protocol.js";
import type { InitialParams, Reply } from "../types.js";
import type { Snapshot, ToHost, ToToolbar } from "./messages.js";
import { onShortcut } from "./shortcuts.js";

/** These can concern a call that is no longer in the agent's state. */
const FORWARDED = ["note", "disposition", "record"];

/** Serves toolbars: direct child frames from the page's origin or the server's. */
export class ToolbarHost {
  /** Whether the page has had a toolbar. */
  hasServed = false;
  private readonly frames = new Map<Window, string>();

  constructor(
    private readonly agent: () => { server: URL; params: InitialParams; snapshot(): Snapshot } | undefined,
    private readonly invoke: (op: string, params: unknown) => Promise<Reply<object>> | undefined,
  ) {
    window.addEventListener("message", (event) => void this.receive(event));
    onShortcut((key) => {
      // Only one toolbar may act.
      const [frame, origin] = this.openFrames().pop() ?? [];
      if (!frame || !origin || String(this.agent()?.params.shortcuts) !== "true") return false;
      frame.postMessage({ phoneKit: "shortcut", key } satisfies ToToolbar, origin);
      return true;
    });
  }

  forward(event: ServerEvent): void {
    if (!FORWARDED.includes(event.name)) return;
    for (const [frame, origin] of this.openFrames()) frame.postMessage({ phoneKit: "event", event } satisfies ToToolbar, origin);
  }

  publish(): void {
    const snapshot = this.agent()?.snapshot();
    for (const [frame, origin] of this.frames) {
      const isAllowed = !frame.closed && this.trusts(origin);
      frame.postMessage({ phoneKit: "state", snapshot: isAllowed ? snapshot : undefined } satisfies ToToolbar, origin);
      if (!isAllowed) this.frames.delete(frame);
    }
  }

  private openFrames(): [Window, string][] {
    return [...this.frames].filter(([frame, origin]) => !frame.closed && this.trusts(origin));
  }

  private trusts(origin: string): boolean {
    return origin !== "null" && (origin === location.origin || origin === this.agent()?.server.origin);
  }

  private async receive({ data, origin, source }: MessageEvent<ToHost | null>): Promise<void> {
    const frame = source as Window | null;
    // A toolbar saves its note on the click that removes it, and then has no parent.
    if (!frame || !this.trusts(origin) || (frame.parent !== window && !this.frames.has(frame))) return;
    if (data?.phoneKit === "hello") {
      this.hasServed = true;
      this.frames.set(frame, origin);
      this.publish();
    } else if (data?.phoneKit === "invoke") {
      const reply = await this.invoke(data.op, data.params);
      if (!reply) return;
      // The reply to a reconnect contains the SIP password.
      const shared = data.op === "reconnect" ? { ...reply, data: {} } : reply;
      frame.postMessage({ phoneKit: "reply", id: data.id, op: data.op, reply: shared } satisfies ToToolbar, origin);
    }
  }
}
