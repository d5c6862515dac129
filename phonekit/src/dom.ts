export function element<T extends HTMLElement = HTMLElement>(id: string): T {
  return document.getElementById(id) as T;
}

/** Skips unchanged text, which screen readers would announce again. */
export function setText(node: Element, text: string): void {
  if (node.textContent !== text) node.textContent = text;
}

export function isVisible(node: Element): boolean {
  return node.getClientRects().length > 0;
}

export function show(id: string, text: string): void {
  setText(element(id), text);
}

/** Strings become text nodes, never markup. */
export function create(tag: string, className: string, ...children: (Node | string | false | undefined)[]): HTMLElement {
  const node = Object.assign(document.createElement(tag), { className });
  node.append(...children.filter((child): child is Node | string => Boolean(child)));
  return node;
}

/** Leaves unchanged content alone, so that selected text stays selected and is not announced again. */
export function setChildren(parent: Element, children: Element[]): void {
  const isSame = parent.children.length === children.length && children.every((child, index) => child.isEqualNode(parent.children.item(index)));
  if (!isSame) parent.replaceChildren(...children);
}

/** Whether an input method is using the key. Safari reports the last key of a composition only by its code. */
export function isComposing(event: KeyboardEvent): boolean {
  return event.isComposing || event.keyCode === 229;
}
