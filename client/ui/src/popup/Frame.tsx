// The button in the corner, and the panel that it opens.

import { type ForwardedRef, type ReactNode, useId, useImperativeHandle, useRef } from "react";
import { fieldsOf } from "../check.js";
import type { StyleProps } from "../options.js";
import { zoomOf } from "../parts/dom.js";
import { closable, focused, useEscapeClaim } from "../parts/escape.js";
import { Icon, IconButton } from "../parts/Icon.js";
import { Placeholder } from "../parts/Placeholder.js";
import { usePageScheme } from "../parts/scheme.js";
import { useLabels, useLayout, useOptions } from "../state/context.js";
import type { Fate } from "../state/work.js";

/** A phone, upright or on its side. */
const PHONE = "(max-width: 520px), (max-height: 480px)";

interface Props extends StyleProps {
  isOpen: boolean;
  onToggle: (isOpen: boolean) => void;
  badge: ReactNode;
  /** What to say about messages that have failed, if any. */
  fate: Fate | undefined;
  /** Whether a message is waiting for the connection, or for its member to sign in again. */
  isWaiting: boolean;
  forwarded?: ForwardedRef<HTMLDivElement>;
  /** Returns the content. It should take the focus only if the user has opened it. */
  children: (takesFocus: boolean) => ReactNode;
}

export function Frame({ isOpen, onToggle, badge, fate, isWaiting, forwarded, className, style, children }: Props) {
  const [{ labels, theme }, badgeId] = [useOptions(), useId()];
  const [ref, launcher] = [useRef<HTMLDivElement>(null), useRef<HTMLButtonElement>(null)];
  const isByUser = useRef(false);
  useImperativeHandle(forwarded, () => ref.current as HTMLDivElement, []);
  usePageScheme(ref, theme);
  useEscapeClaim(ref);
  useLayout(() => {
    if (isOpen || !isByUser.current) return;
    isByUser.current = false;
    launcher.current?.focus();
  }, [isOpen]);

  function toggle() {
    isByUser.current = true;
    onToggle(!isOpen);
  }

  return (
    <div
      ref={ref}
      className={`starling starling-popup ${className ?? ""}`}
      style={fieldsOf(style)}
      data-starling-theme={theme}
    >
      <button
        ref={launcher}
        type="button"
        part="launcher"
        className="st-button st-primary st-launcher"
        onClick={toggle}
        aria-label={labels.openChat}
        aria-describedby={badgeId}
        aria-haspopup="dialog"
        aria-expanded={isOpen}
      >
        <Icon name={isOpen ? "fold" : "reply"} />
      </button>
      <span id={badgeId} className="st-corner">
        {fate && !isOpen && (
          <span className="st-not-sent" role="alert">
            <Icon name="warning" />
            {fate === "notConfirmed" ? labels.notConfirmed : labels.notSent}
          </span>
        )}
        {isWaiting && !fate && !isOpen && (
          <span className="st-not-sent" data-waiting role="status">
            <Icon name="clock" />
            {labels.sending}
          </span>
        )}
        {badge}
      </span>
      {isOpen && (
        <Panel takesFocus={isByUser.current} onClose={toggle}>
          {children(isByUser.current)}
        </Panel>
      )}
    </div>
  );
}

/** On a phone, it is a modal dialog that fills the screen. Elsewhere, the page stays usable beside it. */
function Panel({ takesFocus, onClose, children }: { takesFocus: boolean; onClose: () => void; children: ReactNode }) {
  const [labels, ref] = [useLabels(), useRef<HTMLDialogElement>(null)];
  useLayout(() => {
    const [dialog, phone] = [ref.current as HTMLDialogElement, matchMedia(PHONE)];
    const frame = dialog.parentElement as HTMLElement;
    function show() {
      dialog.style.setProperty("--st-screen", `${100 / zoomOf(frame)}dvh`);
      // A hidden dialog would block the page.
      const isModal = phone.matches && frame.offsetWidth > 0;
      if (!dialog.isConnected || (dialog.open && dialog.matches(":modal") === isModal)) return;
      const own = dialog.matches(":focus-within") ? focused() : null;
      dialog.close();
      if (isModal) dialog.showModal();
      else dialog.open = true; // show() would take the focus
      own?.focus();
    }
    show();
    if (takesFocus) dialog.focus();
    // The sizes change when the page hides the popup, or moves it, which ends a dialog's modality.
    const observer = new ResizeObserver(() => setTimeout(show));
    for (const element of [frame, dialog]) observer.observe(element);
    phone.addEventListener("change", show);
    return () => {
      observer.disconnect();
      phone.removeEventListener("change", show);
      dialog.close();
    };
  }, []);
  return (
    <dialog
      ref={ref}
      part="panel"
      className="st-panel"
      aria-label={labels.untitled}
      tabIndex={-1}
      {...closable(onClose)}
      // Android's Back button closes a modal dialog.
      onClose={({ target }) => target === ref.current && !ref.current.open && onClose()}
    >
      {children}
      <IconButton className="st-fold" icon="fold" label={labels.closeChat} onClick={onClose} />
    </dialog>
  );
}

/** Takes the place of a chat whose code is loading, or has failed to. */
export function Loading({ retry }: { retry?: () => void }) {
  const { chatFailed } = useLabels();
  return <Placeholder of="room" state={retry ? "failed" : "loading"} text={retry && chatFailed} onRetry={retry} />;
}
