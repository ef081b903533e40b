declare module "*.css" {
  /** scripts/elements.mjs turns a file into a string. */
  const text: string;
  export default text;
}
