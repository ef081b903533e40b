// The part of Playwright's `Locator` that the tests of the components use, for a page in happy-dom.

import { setTimeout } from 'node:timers/promises';
import { until } from '../browser.mjs';
import * as input from './input.mjs';
import { isVisible } from './layout.mjs';

/** The elements that have a role without naming it. */
const IMPLICIT_ROLES = {
  button: 'button', dialog: 'dialog', heading: 'h1, h2, h3', img: 'img', link: 'a[href]', listitem: 'li',
  navigation: 'nav', progressbar: 'progress', region: 'section[aria-label]', searchbox: 'input[type=search]',
  textbox: 'textarea, input[type=text]',
};
/** These elements continue a word. All others are separated by spaces in an accessible name. */
const INLINE = new Set(['a', 'b', 'code', 'del', 'em', 'font', 'i', 'mark', 's', 'strong']);

const normalize = (text) => text.replace(/\s+/g, ' ').trim();

/** Compares like Playwright: a string is a case-insensitive part of the text, unless `exact` is set. */
function textMatches(text, wanted, exact) {
  if (wanted instanceof RegExp) return wanted.test(normalize(text));
  return exact ? normalize(text) === wanted : normalize(text).toLowerCase().includes(wanted.toLowerCase());
}

function nameOf(node) {
  if (node.nodeType === node.TEXT_NODE) return node.data;
  if (node.nodeType !== node.ELEMENT_NODE || node.getAttribute('aria-hidden') === 'true') return '';
  const label = node.getAttribute('aria-label') ?? node.getAttribute('alt') ?? node.labels?.[0]?.textContent;
  const name = label ?? ([...node.childNodes].map(nameOf).join('') || (node.getAttribute('title') ?? ''));
  return INLINE.has(node.localName) ? name : ` ${name} `;
}

/** Returns the innermost elements below a root that have a text. */
function findText(root, wanted, exact) {
  return [...root.children].flatMap((child) => {
    if (typeof wanted === 'string' && !textMatches(child.textContent, wanted)) return [];
    const inner = findText(child, wanted, exact);
    return inner.length > 0 || !textMatches(child.textContent, wanted, exact) ? inner : [child];
  });
}

function isActionable(element) {
  const dialog = [...element.ownerDocument.querySelectorAll('dialog[open]')].at(-1);
  return isVisible(element) && !element.disabled && (!dialog || dialog.contains(element));
}

export class Locator {
  #page;
  #description;
  #find;

  /** `find` returns the elements that match now. */
  constructor(page, description, find) {
    this.#page = page;
    this.#description = description;
    this.#find = find;
  }

  toString() { return this.#description; }

  page() { return this.#page; }

  #derive(description, change) {
    return new Locator(this.#page, `${this} > ${description}`, () => [...new Set(change(this.#find()))]);
  }

  #select(description, selector, accept = () => true) {
    return this.#derive(description, (roots) => roots.flatMap((root) => [...root.querySelectorAll(selector)]).filter(accept));
  }

  #selectByAttribute(name, wanted, { exact } = {}) {
    return this.#select(`${name} ${wanted}`, `[${name}]`, (element) => textMatches(element.getAttribute(name), wanted, exact));
  }

  locator(selector, options) {
    const found = this.#select(selector, selector);
    return options ? found.filter(options) : found;
  }

  getByRole(role, { name, exact, pressed } = {}) {
    const selector = [`[role=${role}]`, IMPLICIT_ROLES[role] ?? []].flat().join(', ');
    return this.#select(`${role} ${name ?? ''}`, selector, (element) => (element.getAttribute('role') ?? role) === role
      && (pressed === undefined || element.getAttribute('aria-pressed') === `${pressed}`)
      && (name === undefined || textMatches(nameOf(element), name, exact))
      && isVisible(element));
  }

  getByText(text, { exact } = {}) {
    return this.#derive(`text ${text}`, (roots) => roots.flatMap((root) => findText(root, text, exact)));
  }

  getByLabel(text, options) { return this.#selectByAttribute('aria-label', text, options); }

  getByPlaceholder(text, options) { return this.#selectByAttribute('placeholder', text, options); }

  filter({ hasText, visible }) {
    return this.#derive(`with ${hasText ?? 'visibility'}`, (all) => all.filter((element) => (
      (hasText === undefined || textMatches(element.textContent, hasText)) && (!visible || isVisible(element)))));
  }

  nth(index) { return this.#derive(`number ${index}`, (all) => [all.at(index)].filter(Boolean)); }

  first() { return this.nth(0); }

  last() { return this.nth(-1); }

  and(other) { return this.#derive(`and ${other}`, (all) => other.#find().filter((element) => all.includes(element))); }

  or(other) { return this.#derive(`or ${other}`, (all) => [...all, ...other.#find()]); }

  /** Waits until `accept` is true for the only matching element, which may be undefined, and returns it. */
  async #waitUntil(accept, state) {
    let element;
    await until(() => {
      const all = this.#find();
      if (all.length > 1) throw new Error(`${this} matches ${all.length} elements`);
      [element] = all;
      return accept(element);
    }, Boolean, `${this} is ${state}`).catch((error) => {
      error.message += `\nThe page shows: ${normalize(this.#page.window.document.body.textContent).slice(0, 1_000)}`;
      throw error;
    });
    return element;
  }

  #attached() { return this.#waitUntil(Boolean, 'attached'); }

  async #act(action) {
    action(await this.#waitUntil((element) => element && isActionable(element), 'visible, enabled and uncovered'));
    await setTimeout();
  }

  async waitFor({ state = 'visible' } = {}) {
    await this.#waitUntil((element) => Boolean(element && isVisible(element)) === (state === 'visible'), state);
  }

  async count() { return this.#find().length; }

  async evaluate(fn, argument) { return this.#page.run(fn, await this.#attached(), argument); }

  async evaluateAll(fn, argument) { return this.#page.run(fn, this.#find(), argument); }

  async allTextContents() { return this.#find().map((element) => element.textContent); }

  async textContent() { return (await this.#attached()).textContent; }

  async inputValue() { return (await this.#attached()).value; }

  async getAttribute(name) { return (await this.#attached()).getAttribute(name); }

  hover() { return this.#act(input.hover); }

  click() { return this.#act(input.click); }

  async focus() {
    (await this.#attached()).focus();
    await setTimeout();
  }

  async fill(text) {
    await this.#act((field) => field.focus());
    await this.#act((field) => {
      field.select();
      input.insertText(field, text);
    });
  }

  async press(key) {
    await this.focus();
    await this.#page.keyboard.press(key);
  }

  async pressSequentially(text) {
    await this.focus();
    await this.#page.keyboard.type(text);
  }

  async setInputFiles(chosen) {
    const element = await this.#attached();
    const files = [chosen].flat().map(({ name, mimeType, buffer }) => new File([buffer], name, { type: mimeType }));
    Object.defineProperty(element, 'files', { value: files, configurable: true });
    input.dispatch(element, 'Event', 'change');
    await setTimeout();
  }
}
