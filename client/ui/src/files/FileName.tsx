/** A shorter name fits. Chinese characters are twice as wide. */
const LONG = /^(.{16,}?|(?=.*\p{Lo}).{8,}?)((?:\.tar)?\.[^\s.]{1,10})$/su;

/** A file's name. If it doesn't fit, it is cut before its extension. */
export function FileName({ name }: { name: string }) {
  const [, start, end] = LONG.exec(name) ?? [];
  return (
    <bdi className="st-cut st-file-name" translate="no">
      <span className="st-cut">{start ?? name}</span>
      {end}
    </bdi>
  );
}
