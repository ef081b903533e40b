// Types that the manual's blocks name without defining them, and packages that are too large to install.

interface Order {
  total: number;
}

interface ImportMeta {
  readonly env: { VITE_STARLING_URL?: string };
  readonly hot?: { dispose(callback: () => unknown): void; accept(): void };
}

declare module "next/server" {
  export function after(task: Promise<unknown> | (() => unknown)): void;
}

declare module "@vitejs/plugin-vue";

declare module "*.vue" {
  const component: import("vue").Component;
  export default component;
}
