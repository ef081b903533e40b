import { type MouseEvent, type ReactNode, type RefObject, useEffect, useRef, useState } from "react";
import { useLabels, useOptions } from "../state/context.js";
import { IconButton } from "./Icon.js";

const GAP_PX = 8;

interface Props {
  title: string;
  className?: string;
  /** Where its button is. Then it opens beside that, without a heading. */
  anchor?: DOMRect;
  onClose: () => void;
  /** What gets the focus afterwards. Default: what had it before. */
  returnTo?: RefObject<HTMLElement | null>;
  children?: ReactNode;
}

/** A modal dialog. It keeps the focus, and closes on Escape or a click beside it. */
export function Dialog({ title, className = "", anchor, onClose, returnTo, children }: Props) {
  const { labels, theme } = useOptions();
  const ref = useRef<HTMLDialogElement>(null);
  const [opener] = useState(() => globalThis.document?.activeElement as HTMLElement | null);
  const beganBeside = useRef(false);
  useEffect(() => {
    const dialog = ref.current;
    if (!dialog) return undefined;
    dialog.showModal();
    if (anchor) placeAt(dialog, anchor);
    (dialog.querySelector<HTMLElement>("[data-focus]") ?? dialog.querySelector("input"))?.focus();
    return () => {
      if (dialog.isConnected) return;
      if (returnTo) returnTo.current?.focus();
      else if (document.activeElement === document.body) opener?.focus();
    };
  }, []);

  // React passes events on to what surrounds the dialog, which must not close, too.
  return (
    <dialog
      ref={ref} className={`starling starling-dialog ${className}`} aria-label={title}
      data-starling-theme={theme} data-anchored={Boolean(anchor)} onKeyDown={(event) => event.stopPropagation()}
      onClose={({ target }) => target === ref.current && onClose()}
      onPointerDown={(event) => void (beganBeside.current = isBeside(event))}
      onClick={(event) => beganBeside.current && isBeside(event) && ref.current?.close()}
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

function isBeside({ target, currentTarget, clientX: x, clientY: y }: MouseEvent): boolean {
  const { left, right, top, bottom } = currentTarget.getBoundingClientRect();
  return target === currentTarget && (x < left || x > right || y < top || y > bottom);
}

/** Puts a dialog below its button, or else above it, and inside of the window. */
function placeAt({ style, offsetWidth: width, offsetHeight: height }: HTMLElement, anchor: DOMRect): void {
  const below = anchor.bottom + GAP_PX;
  const top = below + height < innerHeight ? below : anchor.top - GAP_PX - height;
  style.top = `${Math.max(GAP_PX, top)}px`;
  style.left = `${Math.max(GAP_PX, Math.min(anchor.right, innerWidth - GAP_PX) - width)}px`;
}

interface ConfirmProps extends Pick<Props, "title" | "onClose" | "returnTo" | "children"> {
  /** The word on the button. */
  action: string;
  /** If it rejects, the dialog stays open with the reason. */
  onConfirm: () => Promise<unknown> | void;
}

/** Asks before something that can't be undone. */
export function Confirm({ action, onConfirm, children, ...props }: ConfirmProps) {
  const { cancel } = useLabels();
  const [error, setError] = useState("");

  function confirm() {
    Promise.resolve(onConfirm()).then(props.onClose, ({ message }: Error) => setError(message));
  }

  return (
    <Dialog className="st-confirm" {...props}>
      <div>{children}</div>
      {error && <div className="st-error" role="alert">{error}</div>}
      <div className="st-choices">
        <button type="button" className="st-button st-secondary" data-focus onClick={props.onClose}>{cancel}</button>
        <button type="button" className="st-button st-primary st-danger" onClick={confirm}>{action}</button>
      </div>
    </Dialog>
  );
}
