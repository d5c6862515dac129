import type { Reply } from "../types.js";
import type { Snapshot, ToHost, ToToolbar } from "./messages.js";

/** Serves toolbars: direct child frames from the page's origin or the server's. */
export class ToolbarHost {
  private readonly frames = new Map<Window, string>();

  constructor(
    private readonly agent: () => { server: URL; snapshot(): Snapshot } | undefined,
    private readonly invoke: (op: string, params: unknown) => Promise<Reply<object>> | undefined,
  ) {
    window.addEventListener("message", (event) => void this.receive(event));
  }

  publish(): void {
    const snapshot = this.agent()?.snapshot();
    for (const [frame, origin] of this.frames) {
      const isAllowed = !frame.closed && this.trusts(origin);
      frame.postMessage({ phoneKit: "state", snapshot: isAllowed ? snapshot : undefined } satisfies ToToolbar, origin);
      if (!isAllowed) this.frames.delete(frame);
    }
  }

  private trusts(origin: string): boolean {
    return origin !== "null" && (origin === location.origin || origin === this.agent()?.server.origin);
  }

  private async receive({ data, origin, source }: MessageEvent<ToHost | null>): Promise<void> {
    const frame = source as Window | null;
    if (!this.trusts(origin) || frame?.parent !== window) return;
    if (data?.phoneKit === "hello") {
      this.frames.set(frame, origin);
      this.publish();
    } else if (data?.phoneKit === "invoke") {
      const reply = await this.invoke(data.op, data.params);
      if (!reply) return;
      // The reply to a reconnect contains the SIP password.
      const shared = data.op === "getDevices" ? reply : { ...reply, data: {} };
      frame.postMessage({ phoneKit: "reply", op: data.op, reply: shared } satisfies ToToolbar, origin);
    }
  }
}
