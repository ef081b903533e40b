import { type MouseEvent, type ReactNode, type RefObject, useEffect, useId, useRef, useState } from "react";
import { fieldsOf } from "../check.js";
import { useLabels, useLayout, useOptions } from "../state/context.js";
import { zoomOf } from "./dom.js";
import { closable, useEscapeClaim } from "./escape.js";
import { IconButton } from "./Icon.js";
import { usePageScheme } from "./scheme.js";

const GAP_PX = 8;

interface Props {
  title: string;
  className?: string;
  /** Where its button is. Then it opens beside that, without a heading. */
  anchor?: DOMRect;
  onClose: () => void;
  /** What gets the focus afterwards. Default: what had it before. */
  returnTo?: RefObject<HTMLElement | null>;
  /** The id of the text that needs an answer. It makes the dialog an alert. */
  question?: string;
  children?: ReactNode;
}

/** A modal dialog. It keeps the focus, and closes on Escape or a click beside it. */
export function Dialog({ title, className = "", anchor, onClose, returnTo, question, children }: Props) {
  const { labels, theme } = useOptions();
  const ref = useRef<HTMLDialogElement>(null);
  const beganBeside = useRef(false);
  useEscapeClaim(ref);
  usePageScheme(ref, theme);
  useEffect(() => {
    const dialog = ref.current;
    if (!dialog) return;
    dialog.showModal();
    if (anchor) placeAt(dialog, anchor);
    (dialog.querySelector<HTMLElement>("[data-focus]") ?? dialog.querySelector("input"))?.focus();
  }, []);
  // Closing it returns the focus. If it were just removed, the app's dialog around it would take that.
  useLayout(() => {
    const dialog = ref.current;
    return () => {
      dialog?.close();
      // The element is only removed after this. In Preact, the cleanup of a useEffect would wait for the next frame.
      queueMicrotask(() => {
        if (dialog && !dialog.isConnected) returnTo?.current?.focus();
      });
    };
  }, []);

  const escape = closable(() => ref.current?.close());
  // React passes events on to what surrounds the dialog, which must not close, too.
  return (
    <dialog
      ref={ref} className={`starling starling-dialog ${className}`} part="dialog" aria-label={title}
      data-starling-theme={theme} data-anchored={Boolean(anchor)} role={question && "alertdialog"}
      aria-describedby={question} {...escape}
      onKeyDown={(event) => {
        event.stopPropagation();
        escape?.onKeyDown(event);
      }}
      onCancel={(event) => event.stopPropagation()}
      onClose={(event) => {
        event.stopPropagation();
        // StrictMode closes it, and opens it again.
        if (event.target === ref.current && !ref.current.open) onClose();
      }}
      onPointerDown={(event) => void (beganBeside.current = isBeside(event))}
      onClick={(event) => beganBeside.current && isFirst(event) && isBeside(event) && ref.current?.close()}
    >
      {!anchor && (
        <div className="st-header">
          <h2 className="st-title"><bdi className="st-cut">{title}</bdi></h2>
          <IconButton icon="close" label={labels.close} onClick={() => ref.current?.close()} />
        </div>
      )}
      {children}
    </dialog>
  );
}

/** The second half of a double click is not meant for the dialog that the first has opened. */
const isFirst = ({ detail }: MouseEvent) => detail <= 1;

function isBeside({ target, currentTarget, clientX: x, clientY: y }: MouseEvent): boolean {
  const { left, right, top, bottom } = currentTarget.getBoundingClientRect();
  return target === currentTarget && (x < left || x > right || y < top || y > bottom);
}

/** Puts a dialog below its button, or else above it, and inside of the window. */
function placeAt(dialog: HTMLElement, anchor: DOMRect): void {
  const zoom = zoomOf(dialog);
  const [width, height] = [dialog.offsetWidth * zoom, dialog.offsetHeight * zoom];
  const below = anchor.bottom + GAP_PX;
  const top = below + height < innerHeight ? below : anchor.top - GAP_PX - height;
  dialog.style.top = `${Math.max(GAP_PX, top) / zoom}px`;
  dialog.style.left = `${Math.max(GAP_PX, Math.min(anchor.right, innerWidth - GAP_PX) - width) / zoom}px`;
}

interface ConfirmProps extends Pick<Props, "title" | "onClose" | "returnTo" | "children"> {
  /** The word on the button. */
  action: string;
  /** If it rejects, the dialog stays open with the reason. */
  onConfirm: () => Promise<unknown> | void;
}

/** Asks before something that can't be undone. */
export function Confirm({ action, onConfirm, children, ...props }: ConfirmProps) {
  const [{ cancel, wentWrong }, id] = [useLabels(), useId()];
  const [error, setError] = useState("");

  async function confirm() {
    try {
      await onConfirm();
      props.onClose();
    } catch (failure) {
      const { message } = fieldsOf(failure);
      setError(typeof message === "string" && message ? message : wentWrong);
    }
  }

  return (
    <Dialog className="st-confirm" question={id} {...props}>
      <div id={id}>{children}</div>
      {error && <div className="st-error" role="alert">{error}</div>}
      <div className="st-choices">
        <button type="button" className="st-button st-secondary" data-focus onClick={props.onClose}>{cancel}</button>
        <button
          type="button" className="st-button st-primary st-danger" onClick={(event) => isFirst(event) && void confirm()}
        >
          {action}
        </button>
      </div>
    </Dialog>
  );
}
