import { createContext, type ReactNode, useContext, useEffect, useRef, useState } from "react";
import { fieldsOf } from "../check.js";
import type { ChatOptions } from "../options.js";
import { OptionsContext, useOptions, useShallow, useStable } from "./context.js";
import { useSession } from "./current.js";
import { attempt, guardOption, type Options, type Report } from "./guard.js";

/** A source is reported once in this time, so an `onError` that sets a state causes no loop. */
const QUIET_MS = 1_000;

/** The options as the app has passed them, and the sources that were just reported. */
const GivenContext = createContext<{ given: ChatOptions; reported?: Set<string> }>({ given: {} });

/** Gives options to all components below it, and notices a sign-out while none of them is shown. */
export function ChatProvider({ children, ...own }: ChatOptions & { children?: ReactNode }) {
  return <OptionsProvider {...own}>{children}<InSession /></OptionsProvider>;
}

function InSession() {
  const options = useOptions();
  const [session, onSent] = [useSession(), useStable(options.onSent ?? (() => {}))];
  const hasOnSent = Boolean(options.onSent);
  useEffect(() => session.provide(hasOnSent ? onSent : undefined), [session, hasOnSent, onSent]);
  return null;
}

/** Only gives the options. It needs no client, and none of the code that sends messages. */
export function OptionsProvider({ children, ...own }: ChatOptions & { children?: ReactNode }) {
  const outer = useContext(GivenContext);
  const [reported] = useState(() => outer.reported ?? new Set<string>());
  const given = useShallow({
    ...outer.given,
    ...present(own),
    labels: useShallow({ ...outer.given.labels, ...present(own.labels) }),
    renderers: useShallow({ ...outer.given.renderers, ...present(own.renderers) }),
    components: useShallow({ ...outer.given.components, ...present(own.components) }),
  });
  const options = useGuarded(given, useReport(given.onError, reported));
  return (
    <GivenContext.Provider value={useShallow({ given, reported })}>
      <OptionsContext.Provider value={options}>{children}</OptionsContext.Provider>
    </GivenContext.Provider>
  );
}

const present = (fields: unknown): object => (
  Object.fromEntries(Object.entries(fieldsOf(fields)).filter(([, value]) => value != null)));

const warn: Report = (error, source) => console.warn(`@starling/ui: ${source}:`, error);

function useReport(onError: ChatOptions["onError"], reported: Set<string>): Report {
  return useStable((cause: unknown, source: string) => {
    if (reported.has(source)) return;
    reported.add(source);
    setTimeout(() => reported.delete(source), QUIET_MS);
    const error = cause instanceof Error ? cause : new Error(`${source} has failed`, { cause });
    // React may be rendering, when the app must not set a state.
    setTimeout(() => attempt(warn, "onError", () => (onError ?? warn)(error, source)));
  });
}

/** Each option stays the same until the app changes it, so that effects don't run again. */
function useGuarded({ onError, ...given }: ChatOptions, report: Report): Options {
  const known = useRef(new Map<string, { given: unknown; guarded: unknown }>()).current;
  const entries = Object.entries(given).map(([name, value]) => {
    if (known.get(name)?.given !== value) known.set(name, { given: value, guarded: guardOption(report, name, value) });
    return [name, known.get(name)?.guarded];
  });
  return useShallow({ ...Object.fromEntries(entries), report } as Options);
}
