import type { Params } from "../protocol.js";
import { model } from "./model.js";
import { explain, request } from "./requests.js";

const RETRY_MS = 5000;

/** The result of a read. One request runs at a time, and a reply to outdated parameters is dropped. */
export class Query<Data extends object> {
  data?: Data;
  error = "";
  private params = "";
  private dueAt = 0;
  private isLoading = false;

  constructor(private readonly op: string, private readonly refreshMs = Infinity) {}

  /** Sets the parameters, and returns their result if it has arrived. */
  get(params: Params): Data | undefined {
    const text = JSON.stringify(params);
    if (text !== this.params) Object.assign(this, { params: text, data: undefined, error: "", dueAt: 0 });
    return this.data;
  }

  /** Call it regularly while the result is on screen. */
  poll(): void {
    if (!this.params || this.isLoading || Date.now() < this.dueAt || !model.snapshot?.isOnline || !model.snapshot.drafts) return;
    const { params } = this;
    this.isLoading = true;
    this.dueAt = Date.now() + this.refreshMs;
    request<Data>(this.op, JSON.parse(params), (data, reply) => {
      this.isLoading = false;
      if (params !== this.params) return;
      this.data = data;
      this.error = data ? "" : explain(reply);
      if (!data) this.dueAt = Date.now() + RETRY_MS;
    });
  }

  refresh(delayMs = 0): void {
    this.dueAt = Date.now() + delayMs;
  }
}
