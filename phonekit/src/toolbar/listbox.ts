import { create, element, isComposing, setChildren } from "../dom.js";
import { model } from "./model.js";

export interface Row {
  key: string;
  label: string;
  detail: string;
  tone?: "good" | "warn" | "bad";
  /** A second line. */
  extra?: string;
}

/** A list that is chosen from by click or arrow keys. The choice follows its row when the list changes. */
export class Listbox<Item extends Row> {
  key?: string;
  private rows: Item[] = [];
  private readonly list: HTMLElement;

  /** `owner` has the focus: the list itself, or its search field. */
  constructor(id: string, private readonly owner: HTMLElement, enter: () => void) {
    this.list = element(id);
    this.list.onmousedown = (event) => {
      const option = (event.target as Element).closest<HTMLElement>("[role=option]");
      if (!option) return;
      event.preventDefault();
      owner.focus();
      this.choose(option.dataset.key);
    };
    owner.onkeydown = (event) => {
      const step = { ArrowDown: 1, ArrowUp: -1, PageDown: 5, PageUp: -5, Enter: 0 }[event.key];
      if (step === undefined || isComposing(event)) return;
      event.preventDefault();
      if (step === 0) return enter();
      const index = this.rows.findIndex((row) => row.key === this.key) + step;
      this.choose(this.rows[Math.max(0, Math.min(index, this.rows.length - 1))]?.key);
    };
  }

  get chosen(): Item | undefined {
    return this.rows.find((row) => row.key === this.key);
  }

  draw(rows: Item[]): void {
    this.rows = rows;
    const chosenId = `${this.list.id}-${rows.findIndex((row) => row.key === this.key)}`;
    setChildren(this.list, rows.map(({ key, label, detail, tone, extra }, index) => {
      const option = create("div", "", create("b", "", label), " ", create("span", tone ?? "soft", detail), extra && create("small", "soft", extra));
      Object.assign(option, { id: `${this.list.id}-${index}`, title: [label, detail, extra].join("\n").trim() });
      option.dataset.key = key;
      option.setAttribute("role", "option");
      option.setAttribute("aria-selected", String(key === this.key));
      return option;
    }));
    if (this.chosen) this.owner.setAttribute("aria-activedescendant", chosenId);
    else this.owner.removeAttribute("aria-activedescendant");
  }

  private choose(key?: string): void {
    this.key = key;
    model.changed();
    this.list.querySelector('[aria-selected="true"]')?.scrollIntoView({ block: "nearest" });
  }
}
