// Keeps what the reader sees in place, whatever changes around it.
//
// The frame scrolls like any other element, from 0 at its top: the scroll locks of dialogs and drawers
// rely on that. A host may scale it in an animation, so only sizes from the layout count.
//
// A browser lowers scrollTop as soon as a layout leaves less to scroll, even one that is never painted:
// WebKit has those while it replaces a paragraph, and so has a field that measures its text. That would
// look like the reader scrolling up. So an empty strut holds the frame's end, and only #settle moves it.

import { Component, createRef, type HTMLAttributes } from "react";
import { closest } from "../parts/dom.js";
import { focused } from "../parts/escape.js";
import type { View } from "./range.js";

/** Browsers round how far a list scrolls. */
const END_PX = 4;
/**
 * On iOS, setting scrollTop ends a swipe's momentum. So a touch screen has this much empty space above
 * the rows, which older ones use up instead. It is renewed when the list has been at rest for a while.
 */
const RESERVE_PX = 20_000;
const REST_MS = 250;

interface Props extends Omit<HTMLAttributes<HTMLDivElement>, "onChange"> {
  /** Whether the last row is the latest message. A reader at that end sees new ones. */
  hasLatest: boolean;
  /** Whether rows can be added above. */
  hasOlder: boolean;
  /** Called after each change of the rows, of their sizes, or of the position. */
  onChange: () => void;
}

export class Scroller extends Component<Props> {
  #frame = createRef<HTMLDivElement>();
  #content = createRef<HTMLDivElement>();
  #strut = createRef<HTMLDivElement>();
  #observer: ResizeObserver | undefined;
  #touchScreen: MediaQueryList | undefined;
  #rows: HTMLElement[] = [];

  /** What stays in place: the end, or else the first of these rows that is still there. */
  #follows = true;
  #anchors: [row: HTMLElement, top: number][] = [];
  /** The editor or dialog for whose sake it has stopped following. It goes on when that is gone. */
  #heldBy: HTMLElement | undefined;
  /** The last known scrollTop, and its maximum. */
  #position = 0;
  #end = 0;
  /** What the browser has rounded away. It would add up in a busy room. */
  #remainder = 0;
  #reserve = 0;
  #isTouched = false;
  #restTimer: ReturnType<typeof setTimeout> | undefined;
  #wasHidden = false;
  /** The row to center, once the frame is shown. */
  #wanted: HTMLElement | undefined;

  override componentDidMount() {
    this.#findRows();
    this.#touchScreen = matchMedia("(pointer: coarse)");
    this.#observer = new ResizeObserver(this.#changed);
    for (const { current } of [this.#frame, this.#content]) if (current) this.#observer.observe(current);
    // Preact's listeners are not passive, so a swipe would wait for them.
    for (const type of ["touchstart", "touchend", "touchcancel"] as const) {
      this.#frame.current?.addEventListener(type, this.#touched, { passive: true });
    }
  }

  override componentWillUnmount() {
    this.#observer?.disconnect();
    clearTimeout(this.#restTimer);
  }

  override getSnapshotBeforeUpdate({ hasLatest }: Props) {
    this.#settle(hasLatest);
    const row = closest(focused(), ".st-message");
    return row && this.#content.current?.contains(row) ? [row, row.offsetTop] : null;
  }

  override componentDidUpdate(_props: Props, _state: unknown, focus: [row: HTMLElement, top: number] | null) {
    this.#findRows();
    const moved = this.#settle(this.props.hasLatest);
    // With Preact, `center` may already have given the focus to another row.
    if (focus && !focus[0].isConnected && !this.#content.current?.contains(focused())) {
      const rows = this.#rows.filter((row) => row.matches(".st-message"));
      rows[indexAt(rows, focus[1] + moved)]?.focus({ preventScroll: true });
    }
    this.props.onChange();
  }

  /** Returns where the reader is, unless the frame is hidden. */
  look(): View | undefined {
    this.#settle(this.props.hasLatest);
    const height = this.#frame.current?.clientHeight;
    if (!height) return undefined;
    const top = this.#position - this.#reserve;
    const below = this.#end - this.#position;
    return {
      above: top / height, below: below / height, follows: this.props.hasLatest && below < END_PX,
      distanceTo: (n) => ((this.#rows[n]?.offsetTop ?? top) - top) / height,
    };
  }

  /** Scrolls to the end, and stays there. */
  follow(): void {
    this.#follows = true;
    this.#position = this.#frame.current?.scrollTop ?? 0;
    this.#end = -1;
    this.#settle(this.props.hasLatest);
  }

  /** Scrolls the nth row to the middle. scrollIntoView would also scroll the app's page. */
  center(n: number, takesFocus = false): void {
    this.#findRows(); // Preact runs the caller's layout effect before componentDidUpdate.
    this.#wanted = this.#rows[n];
    this.#heldBy = undefined;
    if (takesFocus) this.#wanted?.focus({ preventScroll: true });
    this.#settle(this.props.hasLatest);
  }

  #findRows(): void {
    const children = [...this.#content.current?.children ?? []] as HTMLElement[];
    this.#rows = children.filter((child) => child.matches(".st-message, .st-notice"));
  }

  #changed = () => {
    this.#settle(this.props.hasLatest);
    this.props.onChange();
  };

  #scrolled = () => {
    clearTimeout(this.#restTimer);
    this.#restTimer = setTimeout(() => {
      this.#restTimer = undefined;
      this.#changed();
    }, REST_MS);
    this.#changed();
  };

  #touched = ({ touches }: { touches: { length: number } }) => {
    this.#isTouched = touches.length > 0;
    this.#scrolled();
  };

  /** Scrolls by as much as the rows in view have moved, and returns that. */
  #settle(hasLatest: boolean): number {
    const [frame, content, strut] = [this.#frame.current, this.#content.current, this.#strut.current];
    if (!frame?.clientHeight || !content || !strut) {
      this.#wasHidden = true;
      return 0;
    }
    const endOf = () => frame.scrollHeight - frame.clientHeight;
    if (!this.#wasHidden && frame.scrollTop !== this.#position) {
      if (frame.scrollTop < this.#position) this.#heldBy = undefined;
      this.#position = frame.scrollTop;
      this.#follows = hasLatest && this.#position > this.#end - END_PX;
    }
    if (this.#heldBy?.isConnected === false) [this.#heldBy, this.#follows, this.#end] = [undefined, hasLatest, -1];

    const [anchor, before = 0] = this.#anchors.find(([row]) => row.isConnected) ?? [];
    const moved = anchor && !this.#follows ? topOf(anchor, content) - before : 0;
    // How far the frame's top is below that of the rows.
    let top = this.#position + this.#remainder - this.#reserve + moved;
    const wanted = this.#wanted;
    if (wanted) top = Math.max(0, wanted.offsetTop - Math.max(0, frame.clientHeight - wanted.offsetHeight) / 2);
    const reserve = this.#reserveFor(top, moved, frame.clientHeight);
    const isChanged = Math.abs(moved) > 0.1 || reserve !== this.#reserve || this.#wasHidden || wanted;
    if (reserve !== this.#reserve) content.style.marginTop = `${reserve}px`;
    this.#reserve = reserve;
    strut.style.top = `${Math.max(0, reserve + content.offsetHeight - frame.clientHeight)}px`;

    if (this.#follows && !wanted) {
      if (isChanged || endOf() !== this.#end) this.#scrollTo(frame, endOf());
    } else if (isChanged) {
      this.#scrollTo(frame, reserve + top);
    }
    this.#note(frame, content, hasLatest);
    return moved;
  }

  #reserveFor(top: number, moved: number, height: number): number {
    const left = this.#reserve && Math.max(0, this.#reserve - moved);
    if (this.#isTouched) return left;
    const isNeeded = this.props.hasOlder && this.#touchScreen?.matches;
    // A swipe that has outrun the rows ends there.
    if (top <= -1) return isNeeded ? Math.min(left, -top, height / 2) : 0;
    if (this.#restTimer) return left;
    return isNeeded ? RESERVE_PX : 0;
  }

  #scrollTo(frame: HTMLElement, position: number): void {
    if (Math.abs(position - frame.scrollTop) >= 0.5) frame.scrollTop = position;
    this.#remainder = Math.abs(position - frame.scrollTop) < 1 ? position - frame.scrollTop : 0;
  }

  /** Notes where the reader is now. */
  #note(frame: HTMLElement, content: HTMLElement, hasLatest: boolean): void {
    this.#position = frame.scrollTop;
    this.#end = frame.scrollHeight - frame.clientHeight;
    this.#wasHidden = false;
    this.#wanted = undefined;
    const top = this.#position - this.#reserve;
    // New messages must not push away one that the user is editing or reacting to.
    const work = closest(focused(), ".st-editor, dialog");
    const worked = closest(work, ".st-message");
    const isWorkLeaving = worked && content.contains(worked) && worked.offsetTop < top + frame.clientHeight / 3;
    const isAtEnd = hasLatest && this.#position > this.#end - END_PX;
    if (isAtEnd && isWorkLeaving) this.#heldBy = work;
    this.#follows = isAtEnd && !isWorkLeaving;
    const rows = this.#rows;
    // The very first row can lose its author when older ones load.
    const first = Math.max(indexAt(rows, top), Math.min(1, rows.length - 1));
    this.#anchors = rows.slice(first, first + 3).map((row) => [row, topOf(row, content)]);
  }

  override render() {
    const { hasLatest, hasOlder, onChange, children, ...props } = this.props;
    return (
      <div ref={this.#frame} className="st-messages" part="messages" onScroll={this.#scrolled} {...props}>
        <div ref={this.#content} className="st-rows">{children}</div>
        <div ref={this.#strut} className="st-strut" />
      </div>
    );
  }
}

/** Returns a row's offsetTop, with the fraction of a pixel unless a transform distorts that. */
function topOf(row: HTMLElement, content: HTMLElement): number {
  const exact = row.getBoundingClientRect().top - content.getBoundingClientRect().top;
  return Math.abs(exact - row.offsetTop) < 1 ? exact : row.offsetTop;
}

/** Returns the index of the first row that ends below a position, or else of the last row. */
function indexAt(rows: readonly HTMLElement[], top: number): number {
  let [first, last] = [0, rows.length - 1];
  while (first < last) {
    const middle = (first + last) >> 1;
    const { offsetTop = 0, offsetHeight = 0 } = rows[middle] ?? {};
    if (offsetTop + offsetHeight > top) last = middle;
    else first = middle + 1;
  }
  return first;
}
