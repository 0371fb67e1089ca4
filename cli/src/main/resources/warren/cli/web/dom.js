// SPDX-License-Identifier: Apache-2.0
// Builds and updates elements. Strings always become text nodes.

/** @param {string} id */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @typedef {Record<string, string | number | boolean>} Attributes */

/**
 * @template {Element} E
 * @param {E} result
 * @param {Attributes} attributes
 * @param {(Node | string)[]} children
 */
function fill(result, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) result.setAttribute(name, String(value));
  result.append(...children);
  return result;
}

/** @type {(tag: string, attributes?: Attributes, ...children: (Node | string)[]) => HTMLElement} */
export const element = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/** @type {(tag: string, attributes?: Attributes, ...children: (Node | string)[]) => SVGElement} */
export const svgElement = (tag, attributes = {}, ...children) => fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** @type {(number: number, noun: string) => string} */
export const count = (number, noun) => `${number} ${noun}${number === 1 ? '' : 's'}`;

/**
 * Shows the `quoted` parts of a message as code.
 * @param {string} message
 */
export const prose = (message) => message.split('`').map((part, i) => (i % 2 ? element('code', {}, part) : part));

/**
 * An agent calls its own machine "this node" or "this host", but the page shows the messages of many agents.
 * @type {(message: string, author?: ?string) => string}
 */
export const naming = (message, author) => (author ? message.replace(/\bthis (node|host)\b/g, () => author) : message);

/**
 * Changes only what differs, so that a refresh keeps the focus and the text selection.
 * @param {Element} parent
 * @param {(Node | string)[]} children
 */
export function update(parent, children) {
  children.forEach((child, i) => {
    const next = typeof child === 'string' ? new Text(child) : child;
    const old = parent.childNodes[i];
    if (!old) {
      parent.append(next);
    } else if (old instanceof Element && next instanceof Element && old.tagName === next.tagName) {
      for (const name of old.getAttributeNames()) if (!next.hasAttribute(name)) old.removeAttribute(name);
      for (const { name, value } of next.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
      update(old, [...next.childNodes]);
    } else if (!old.isEqualNode(next)) {
      old.replaceWith(next);
    }
  });
  while (parent.childNodes.length > children.length) parent.lastChild?.remove();
}

/** {@link update} reuses elements by position, so `data-key` says what a button stands for. */
export const focusedKey = () => document.activeElement?.getAttribute('data-key') ?? '';

/**
 * @param {string} key
 * @param {FocusOptions} [options]
 */
export function focusByKey(key, options) {
  [...document.querySelectorAll('button')].find((it) => it.dataset.key === key)?.focus(options);
}
