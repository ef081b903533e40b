import { useEffect, useMemo, useRef, useState } from "react";
import type { Attachment } from "../check.js";
import { Dialog } from "../parts/Dialog.js";
import { Icon } from "../parts/Icon.js";
import { useLabels, useOptions } from "../state/context.js";

export const isImage = ({ type }: Attachment) => /^image\/(png|jpeg|gif|webp|avif)$/.test(type);

/** A message's images, and links to its other files. Only the app turns an id into an address. */
export function Files({ channel, files }: { channel: string; files: Attachment[] }) {
  if (files.length === 0) return null;
  return (
    <div className="st-files">
      {files.map((file, i) => <File key={`${i} ${file.id}`} channel={channel} file={file} />)}
    </div>
  );
}

/** Returns the address of a file, if the app has one. A promise is awaited once while the file is shown. */
export function useFileUrl(channel: string, id: string | undefined): { url: string | undefined; isPending: boolean } {
  const { fileUrl } = useOptions();
  const key = JSON.stringify([channel, id]);
  const asked = useRef<{ key: string; promise: Promise<string | undefined> }>(undefined);
  const result = useMemo(() => {
    // An app that defines the function inline passes another one in each rendering.
    if (asked.current?.key === key) return asked.current.promise;
    const own = id === undefined ? undefined : fileUrl?.(id, channel);
    if (own instanceof Promise) asked.current = { key, promise: own };
    return own;
  }, [fileUrl, key]);

  const [settled, setSettled] = useState<{ of: unknown; url?: string }>();
  useEffect(() => {
    if (!(result instanceof Promise)) return undefined;
    let isCurrent = true;
    void result.catch(() => undefined).then((url) => isCurrent && setSettled({ of: result, url }));
    return () => {
      isCurrent = false;
    };
  }, [result]);
  if (!(result instanceof Promise)) return { url: result, isPending: false };
  return settled?.of === result ? { url: settled.url, isPending: false } : { url: undefined, isPending: true };
}

function File({ channel, file }: { channel: string; file: Attachment }) {
  const { url, isPending } = useFileUrl(channel, file.id);
  const Shown = (url || isPending) && isImage(file) ? Picture : Download;
  // These could disguise the name's ending.
  const name = file.name.replace(/\p{Bidi_Control}/gu, "").trim() || file.id;
  return <Shown name={name} size={file.size} url={url} />;
}

interface Props {
  name: string;
  size: number;
  url: string | undefined;
}

function Picture(props: Props) {
  const { name, size, url } = props;
  const labels = useLabels();
  const [isOpen, setOpen] = useState(false);
  const [isBroken, setBroken] = useState(false);
  if (isBroken) return <Download {...props} />;
  return (
    <>
      <button type="button" className="st-button st-picture" title={name} onClick={() => setOpen(true)}>
        {url && <img className="st-image" src={url} alt={name} loading="lazy" onError={() => setBroken(true)} />}
      </button>
      {isOpen && (
        <Dialog title={name} className="st-viewer" onClose={() => setOpen(false)}>
          <img className="st-image" src={url} alt={name} />
          <a className="st-button st-secondary" href={url} download={name} target="_blank" rel="noreferrer">
            <Icon name="down" /><span>{labels.download(labels.size(size))}</span>
          </a>
        </Dialog>
      )}
    </>
  );
}

function Download({ name, size, url }: Props) {
  const labels = useLabels();
  return (
    <a className="st-file" href={url} download={name} target="_blank" rel="noreferrer" title={name}>
      <span className="st-thumbnail"><Icon name="file" /></span>
      <span className="st-name">
        <bdi className="st-cut" translate="no">{name}</bdi> <bdi className="st-small">{labels.size(size)}</bdi>
      </span>
    </a>
  );
}
