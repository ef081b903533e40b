// Keeps what the reader sees in place, whatever changes around it.
//
// The style reverses the frame: scrollTop is 0 at the end, and negative above. So a list stays at
// its end, and in place while older messages load, without a script that would stop a finger's
// swipe. This class makes up for the changes below the reader.

import { Component, type HTMLAttributes, type RefObject } from "react";

/** Browsers round how far a list scrolls. */
const END_PX = 4;

interface Props extends Omit<HTMLAttributes<HTMLDivElement>, "onChange"> {
  frame: RefObject<HTMLDivElement | null>;
  /** Whether the last row is the latest message. A reader at that end sees new ones. */
  hasLatest: boolean;
  /** Called after each change of the rows, of their sizes, or of the position. */
  onChange: () => void;
}

export const isAtEnd = (frame: HTMLElement) => frame.scrollTop > -END_PX;

export class Scroller extends Component<Props> {
  /** The rows in view, each with its position, which scrolling does not change. */
  #anchors: [row: Element, position: number][] = [];
  /** What the browser has rounded away. It would add up in a busy room. */
  #remainder = 0;
  #observer: ResizeObserver | undefined;

  override componentDidMount() {
    const frame = this.props.frame.current;
    this.#observer = new ResizeObserver(this.#changed);
    for (const element of frame ? [frame, ...frame.children] : []) this.#observer.observe(element);
  }

  override componentWillUnmount() {
    this.#observer?.disconnect();
  }

  override getSnapshotBeforeUpdate({ hasLatest }: Props) {
    this.#settle(hasLatest);
    // If rows are removed, the browser may reduce it.
    return this.props.frame.current?.scrollTop ?? 0;
  }

  override componentDidUpdate(_props: Props, _state: unknown, scrollTop: number) {
    this.#settle(this.props.hasLatest, scrollTop);
    this.props.onChange();
  }

  #changed = () => {
    this.#settle(this.props.hasLatest);
    this.props.onChange();
  };

  /** Scrolls by as much as the rows in view have moved, and notes where they are now. */
  #settle(hasLatest: boolean, scrollTop?: number): void {
    const frame = this.props.frame.current;
    if (!frame?.clientHeight) return;
    const view = frame.getBoundingClientRect();
    const positionOf = (row: Element) => row.getBoundingClientRect().top - view.top + frame.scrollTop;
    const [anchor, before = 0] = this.#anchors.find(([row]) => row.isConnected) ?? [];
    const moved = anchor ? positionOf(anchor) - before : 0;
    if (Math.abs(moved) > 0.1) {
      const wanted = (scrollTop ?? frame.scrollTop) + moved + this.#remainder;
      frame.scrollTop = wanted;
      this.#remainder = Math.abs(wanted - frame.scrollTop) < 1 ? wanted - frame.scrollTop : 0;
    }
    const follows = hasLatest && isAtEnd(frame) && !isWorkLeaving(frame, view);
    this.#anchors = follows ? [] : rowsIn(frame, view).map((row) => [row, positionOf(row)]);
  }

  override render() {
    const { frame, hasLatest, onChange, ...props } = this.props;
    return <div ref={frame} className="st-messages" onScroll={this.#changed} {...props} />;
  }
}

/** Reports whether new messages are about to push away one that the user is editing or reacting to. */
function isWorkLeaving(frame: HTMLElement, view: DOMRect): boolean {
  const row = document.activeElement?.closest(".st-editor, dialog")?.closest(".st-message");
  return Boolean(row && frame.contains(row) && row.getBoundingClientRect().top < view.top + view.height / 3);
}

function rowsIn(frame: HTMLElement, view: DOMRect): Element[] {
  const rows = [...frame.querySelectorAll(".st-message, .st-notice")];
  let [first, last] = [0, rows.length - 1];
  while (first < last) {
    const middle = (first + last) >> 1;
    if ((rows[middle]?.getBoundingClientRect().bottom ?? 0) > view.top) last = middle;
    else first = middle + 1;
  }
  // The very first row can lose its author when older ones load.
  const start = first === 0 && rows.length > 1 ? 1 : first;
  return rows.slice(start, start + 3);
}
