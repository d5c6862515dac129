const URGENT_MS = 1000;
const NORMAL_MS = 5000;

/** How long a WebSocket may take to open. A load balancer can pass it to a frozen node, which never answers. */
export class HandshakeTimeout {
  ms = NORMAL_MS;

  reset(isUrgent: boolean): void {
    this.ms = isUrgent ? URGENT_MS : NORMAL_MS;
  }

  /** Call this after a timeout, because the network may just be slow. */
  extend(): void {
    this.ms = Math.min(this.ms * 1.5, NORMAL_MS);
  }
}
