import { Component, type ComponentProps, type ComponentType, type ReactNode, Suspense, useMemo } from "react";
import type { Components } from "../options.js";
import { OptionsContext, useOptions, useShallow } from "../state/context.js";
import type { Options } from "../state/guard.js";

interface Props {
  /** The name of the children for `onError`. */
  source: string;
  /** When it changes, the children get another chance. */
  input?: unknown;
  fallback?: ReactNode;
  children: ReactNode;
}

/** Keeps a failure from spreading beyond the children, and reports it. */
export class Boundary extends Component<Props, { failed: boolean }> {
  static override contextType = OptionsContext;
  declare context: Options;
  override state = { failed: false };

  static getDerivedStateFromError() {
    return { failed: true };
  }

  override componentDidCatch(error: unknown) {
    this.context.report(error, this.props.source);
  }

  override componentDidUpdate(before: Props, { failed }: { failed: boolean }) {
    if (failed && this.state.failed && before.input !== this.props.input) this.setState({ failed: false });
  }

  override render() {
    return this.state.failed ? this.props.fallback : this.props.children;
  }
}

/** Surrounds what the app renders. That may load lazily, or fail on a server, where only Suspense stops it. */
export function Foreign({ children, ...props }: Props) {
  // React 18 hydrates it later than the rest, and complains if it is rendered again before that.
  const content = useMemo(() => <Suspense>{children}</Suspense>, [children]);
  return <Boundary {...props}>{content}</Boundary>;
}

interface PartProps<N extends keyof Components> {
  name: N;
  props: ComponentProps<Components[N]>;
  /** Ours, which is shown unless the app has a part that works. */
  usual?: ComponentType<ComponentProps<Components[N]>>;
}

/** Shows a part that the app can replace. */
export function Part<N extends keyof Components>({ name, props, usual }: PartProps<N>) {
  const Own = useOptions().components?.[name] as ComponentType<object> | undefined;
  const Usual = usual as ComponentType<object> | undefined;
  const fallback = Usual && <Usual {...props} />;
  return Own ? <OwnPart {...{ name, props, fallback, Own }} /> : fallback;
}

function OwnPart(
  { name, props, fallback, Own }: { name: string; props: object; fallback: ReactNode; Own: ComponentType<object> },
) {
  // Functions and children are new in each rendering, and are rarely why a part fails.
  const data = Object.entries(props).filter(([key, value]) => key !== "children" && typeof value !== "function");
  const input = useShallow({ ...Object.fromEntries(data), Own });
  return <Foreign source={`components.${name}`} input={input} fallback={fallback}><Own {...props} /></Foreign>;
}
