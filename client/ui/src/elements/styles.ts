const sheets = new Map<string, CSSStyleSheet>();

/** Replaces the styles that we gave a root. Unlike a `<style>`, this works under any Content-Security-Policy. */
export function setStyles(root: ShadowRoot, text: string): void {
  let sheet = sheets.get(text);
  if (!sheet) {
    sheet = new CSSStyleSheet();
    sheet.replaceSync(text);
    sheets.set(text, sheet);
  }
  const [ours, ...others] = root.adoptedStyleSheets;
  if (ours !== sheet) root.adoptedStyleSheets = [sheet, ...others];
}
