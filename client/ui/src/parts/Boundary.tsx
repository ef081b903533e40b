import { Component, type ReactNode } from "react";

interface Props {
  /** When it changes, the children get another chance. */
  input: unknown;
  fallback: ReactNode;
  children: ReactNode;
}

/** Keeps one message from breaking the page. */
export class Boundary extends Component<Props, { failed: boolean }> {
  override state = { failed: false };

  static getDerivedStateFromError() {
    return { failed: true };
  }

  override componentDidUpdate(before: Props) {
    if (this.state.failed && before.input !== this.props.input) this.setState({ failed: false });
  }

  override render() {
    return this.state.failed ? this.props.fallback : this.props.children;
  }
}
