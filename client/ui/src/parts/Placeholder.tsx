import { useEffect, useState } from "react";
import type { PlaceholderProps } from "../options.js";
import { useLabels } from "../state/context.js";
import { Part } from "./Boundary.js";
import { Icon } from "./Icon.js";

/** After this time, a list says that it is still loading. The database may be away. */
const SLOW_MS = 5_000;

/** Takes the place of a list that is empty, is loading or has failed. */
export function Placeholder({ of, state, title, text, onRetry, children }: PlaceholderProps) {
  const labels = useLabels();
  if (state === "loading" && !text) {
    return (
      <div className="st-skeleton" role="status" aria-label={labels.loading}>
        {[0, 1, 2, 3].map((row) => <div key={row} className="st-bone" />)}
      </div>
    );
  }
  return (
    <div className="st-placeholder" role={state === "failed" ? "alert" : undefined}>
      {of !== "thread" && <span className="st-symbol"><Icon name={state === "empty" ? "reply" : "warning"} /></span>}
      {title && <strong className="st-headline" dir="auto">{title}</strong>}
      {text && <span dir="auto">{text}</span>}
      {onRetry && <button type="button" className="st-button st-secondary" onClick={onRetry}>{labels.retry}</button>}
      {children}
    </div>
  );
}

/** The app's `Placeholder`, or ours. */
export function State(props: PlaceholderProps) {
  const labels = useLabels();
  const [isSlow, setSlow] = useState(false);
  useEffect(() => {
    if (props.state !== "loading") return undefined;
    const timer = setTimeout(() => setSlow(true), SLOW_MS);
    return () => {
      clearTimeout(timer);
      setSlow(false);
    };
  }, [props.state]);
  const text = props.text || (isSlow && props.state === "loading" ? labels.slow : undefined);
  return <Part name="Placeholder" props={{ ...props, text }} usual={Placeholder} />;
}
