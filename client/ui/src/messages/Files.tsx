import { useState } from "react";
import type { Attachment } from "../check.js";
import { Dialog } from "../parts/Dialog.js";
import { Icon } from "../parts/Icon.js";
import { useLabels, useOptions } from "../state/context.js";

export const isImage = ({ type }: Attachment) => /^image\/(png|jpeg|gif|webp|avif)$/.test(type);

/** A message's images, and links to its other files. Only the app turns an id into an address. */
export function Files({ channel, files }: { channel: string; files: Attachment[] }) {
  const { fileUrl } = useOptions();
  if (files.length === 0) return null;
  return (
    <div className="st-files">
      {files.map((file, i) => {
        const url = fileUrl?.(file.id, channel);
        const Shown = url && isImage(file) ? Picture : Download;
        // These could disguise the name's ending.
        const name = file.name.replace(/\p{Bidi_Control}/gu, "").trim() || file.id;
        return <Shown key={`${i} ${file.id}`} name={name} size={file.size} url={url} />;
      })}
    </div>
  );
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
        <img className="st-image" src={url} alt={name} loading="lazy" onError={() => setBroken(true)} />
      </button>
      {isOpen && (
        <Dialog title={name} className="st-viewer" onClose={() => setOpen(false)}>
          <img className="st-image" src={url} alt={name} />
          <a className="st-button st-secondary" href={url} download={name} target="_blank" rel="noreferrer">
            <Icon name="down" /> {labels.download(labels.size(size))}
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
        <bdi className="st-cut">{name}</bdi> <bdi className="st-small">{labels.size(size)}</bdi>
      </span>
    </a>
  );
}
