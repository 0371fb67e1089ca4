// SPDX-License-Identifier: Apache-2.0
import { element } from './dom.js';

/** The current page of a long list. */
export class Pager {
  page = 0;
  total = 0;

  /**
   * @param {string} name
   * @param {number} size
   */
  constructor(name, size) {
    this.name = name;
    this.size = size;
  }

  /**
   * @template T
   * @param {T[]} items
   */
  slice(items) {
    this.total = items.length;
    this.page = Math.max(0, Math.min(this.page, Math.ceil(this.total / this.size) - 1));
    return items.slice(this.page * this.size, (this.page + 1) * this.size);
  }

  controls() {
    if (this.total <= this.size) return '';
    const end = Math.min(this.total, (this.page + 1) * this.size);
    /** @type {(label: string, step: number, disabled: boolean) => HTMLElement} */
    const button = (label, step, disabled) => element('button', {
      'data-pager': this.name, 'data-step': step, 'aria-label': `${label} ${this.name}`, 'aria-disabled': disabled,
    }, label);
    return element('p', { class: 'pager' },
      button('Previous', -1, this.page === 0),
      button('Next', 1, end === this.total),
      `${this.name} ${this.page * this.size + 1}–${end} of ${this.total}`);
  }
}
