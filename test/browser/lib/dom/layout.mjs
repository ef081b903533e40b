// happy-dom computes no layout, so this module supplies the least that the components need: a laptop's
// window, in which each child of a list has the same height. Tests of the real layout need Chromium.

import { Element, HTMLDialogElement, HTMLElement } from 'happy-dom';

const WIDTH = 800;
const ROW_HEIGHT = 40;
const LIST_HEIGHT = 600;
const OBSERVER_INTERVAL_MS = 50;
/** The elements whose children are stacked, and can be scrolled out of view. */
const LISTS = '.st-rows, .st-rooms, .st-queue';
/** The elements that a browser or the components' styles hide on a laptop. */
const HIDDEN = `[hidden], dialog:not([open]), [style*="display: none"], [style*="visibility: hidden"], .st-back,
  .st-seen[data-latest=false], .st-side[data-results] > .st-to-mentions, .st-side[data-results] > .starling-rooms`;

const scrollPositions = new WeakMap();
const focusBeforeDialog = new WeakMap();

/** A message only shows its toolbar while it has the focus or the mouse. */
function isIdleToolbar(element) {
  if (!element.matches('.st-track')) return false;
  const [row, { activeElement, hoveredElement }] = [element.closest('.st-message'), element.ownerDocument];
  return !row.contains(activeElement) && !row.contains(hoveredElement);
}

/** Reports whether an element is in the document, and neither it nor an ancestor is hidden. */
export function isVisible(element) {
  for (let node = element; node; node = node.parentElement) {
    if (node.matches(HIDDEN) || isIdleToolbar(node)) return false;
  }
  return element.isConnected;
}

function heightOf(element) {
  if (!isVisible(element)) return 0;
  if (element.matches('.st-messages')) return LIST_HEIGHT;
  return element.matches('.st-rows') ? element.childElementCount * ROW_HEIGHT : ROW_HEIGHT;
}

/** Returns how far an element is below the top of its list, or 0 outside of lists. */
function offsetOf(element) {
  let row = element;
  while (row && !row.parentElement?.matches(LISTS)) row = row.parentElement;
  return row ? Array.prototype.indexOf.call(row.parentElement.children, row) * ROW_HEIGHT : 0;
}

const topOf = (element) => offsetOf(element) - (element.parentElement?.closest('.st-messages')?.scrollTop ?? 0);

function scrollHeightOf(element) {
  return Math.max(heightOf(element), element.matches('.st-messages') ? heightOf(element.firstElementChild) : 0);
}

function scrollTo(element, position) {
  const clamped = Math.max(0, Math.min(position, scrollHeightOf(element) - heightOf(element)));
  if (clamped === element.scrollTop) return;
  scrollPositions.set(element, clamped);
  const window = element.ownerDocument.defaultView;
  window.setTimeout(() => element.dispatchEvent(new window.Event('scroll')));
}

const getter = (get) => ({ get() { return get(this); }, configurable: true });
const method = (value) => ({ value, configurable: true, writable: true });

// All windows of happy-dom share these classes.
for (const { prototype } of [Element, HTMLElement]) {
  Object.defineProperties(prototype, {
    offsetWidth: getter((element) => (isVisible(element) ? WIDTH : 0)),
    offsetHeight: getter(heightOf),
    clientHeight: getter(heightOf),
    scrollHeight: getter(scrollHeightOf),
    offsetTop: getter(offsetOf),
    scrollTop: {
      ...getter((element) => scrollPositions.get(element) ?? 0),
      set(position) { scrollTo(this, position); },
    },
    checkVisibility: method(function checkVisibility() { return isVisible(this); }),
    getBoundingClientRect: method(function getBoundingClientRect() {
      return new this.ownerDocument.defaultView.DOMRect(0, topOf(this), this.offsetWidth, heightOf(this));
    }),
  });
}

// Unlike a browser's, happy-dom's dialog leaves the focus alone, and reports "close" synchronously.
Object.assign(HTMLDialogElement.prototype, {
  showModal() {
    focusBeforeDialog.set(this, this.ownerDocument.activeElement);
    this.open = true;
    (this.querySelector('button, input, textarea, a[href]') ?? this).focus();
  },
  close() {
    if (!this.open) return;
    this.open = false;
    focusBeforeDialog.get(this)?.focus();
    const window = this.ownerDocument.defaultView;
    window.setTimeout(() => this.dispatchEvent(new window.Event('close')));
  },
});

/** Gives a window the observers and the selector that depend on the layout. */
export function addLayout(window) {
  const { document } = window;
  const querySelectorAll = document.querySelectorAll.bind(document);
  document.querySelectorAll = (selector) => querySelectorAll(selector.replace(':modal', '[open]'));

  window.ResizeObserver = observerOf(window, (target) => ({ height: heightOf(target) }));
  window.IntersectionObserver = observerOf(window, (target, { rootMargin } = {}) => {
    const margin = rootMargin?.startsWith('100%') ? LIST_HEIGHT : 0;
    const top = topOf(target);
    return { isIntersecting: isVisible(target) && top + ROW_HEIGHT > -margin && top < LIST_HEIGHT + margin };
  });
}

/** Returns a class of observers that report the first result of `measure` for a target, and each change. */
function observerOf(window, measure) {
  return class Observer {
    #timers = [];
    #callback;
    #options;

    constructor(callback, options) {
      this.#callback = callback;
      this.#options = options;
    }

    observe(target) {
      let reported;
      const check = () => {
        const entry = measure(target, this.#options);
        if (JSON.stringify(entry) === reported) return;
        reported = JSON.stringify(entry);
        this.#callback([{ target, ...entry }], this);
      };
      this.#timers.push(window.setInterval(check, OBSERVER_INTERVAL_MS));
    }

    disconnect() {
      for (const timer of this.#timers.splice(0)) window.clearInterval(timer);
    }
  };
}
