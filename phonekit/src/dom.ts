export function element<T extends HTMLElement = HTMLElement>(id: string): T {
  return document.getElementById(id) as T;
}

/** Skips unchanged text, which screen readers would announce again. */
export function setText(node: Element, text: string): void {
  if (node.textContent !== text) node.textContent = text;
}

export function isVisible(node: Element): boolean {
  return !node.closest("[hidden]");
}
