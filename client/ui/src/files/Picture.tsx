import { type ComponentPropsWithoutRef, type CSSProperties, type ReactNode, useEffect, useRef, useState } from "react";
import type { Attachment } from "../check.js";
import { Dialog } from "../parts/Dialog.js";
import { Icon } from "../parts/Icon.js";
import { useLabels } from "../state/context.js";
import { type Listed, useAddress, type UsedAddress } from "./addresses.js";
import { describe, type Origin, SaveLink } from "./Download.js";

const MAX_WIDTH = 416;
const MIN_SIDE = 48;

export const isImage = ({ type }: Attachment) => /^image\/(png|jpeg|gif|webp|avif|bmp)$/.test(type);

/** Returns the size of a picture or a video in the list, if its message tells. */
export function boxOf({ width, height }: Attachment, maxHeight: number): CSSProperties | undefined {
  if (!width || !height) return undefined;
  const scale = Math.min(1, MAX_WIDTH / width, maxHeight / height);
  const [across, down] = [width, height].map((side) => Math.max(MIN_SIDE, Math.round(side * scale)));
  return { width: across, aspectRatio: `${across} / ${down}` };
}

interface Props {
  name: string;
  box: CSSProperties | undefined;
  /** What the list shows. */
  image: ReactNode;
  /** Returns the dialog that a click opens. */
  children: (onClose: () => void) => ReactNode;
}

/** A picture in the list. It has its size before it loads. */
export function Picture({ name, box, image, children }: Props) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button
        type="button" className="st-button st-picture" style={box} data-sized={box && ""} title={name} aria-label={name}
        aria-haspopup="dialog" onClick={() => setOpen(true)}
      >
        {image}
      </button>
      {isOpen && children(() => setOpen(false))}
    </>
  );
}

interface ViewerProps {
  file: Attachment;
  origin: Origin;
  onClose: () => void;
  children: ReactNode;
}

export function Viewer({ file, origin, onClose, children }: ViewerProps) {
  const [labels, { name, size }] = [useLabels(), describe({ file, origin })];
  const isMissing = typeof origin === "object" && origin.address === null;
  return (
    <Dialog title={name} className="st-viewer" onClose={onClose}>
      {children}
      {isMissing ? <div className="st-error" role="alert">{labels.fileMissing}</div> : (
        <SaveLink file={file} origin={origin} className="st-button st-secondary">
          <Icon name="down" /><span>{labels.download(labels.size(size))}</span>
        </SaveLink>
      )}
    </Dialog>
  );
}

interface WholeProps extends Pick<ViewerProps, "file" | "onClose"> {
  listed: Listed;
  /** What the list shows. */
  shown: UsedAddress;
}

/** Shows the gateway's picture. What the list shows stays until that has loaded, or if this browser can't show it. */
export function StoredViewer({ file, listed, shown, onClose }: WholeProps) {
  const whole = useAddress(listed);
  const [isLoaded, setLoaded] = useState(false);
  const { name } = describe({ file, origin: whole });
  const { width = 0, height = 0 } = file;
  const size = { "--st-width": `${width}px`, "--st-ratio": width / height } as CSSProperties;
  const style = width && height ? size : undefined;
  return (
    <Viewer file={file} origin={whole} onClose={onClose}>
      {!isLoaded && <StoredImage source={shown} className="st-image st-interim" style={style} alt={name} />}
      {whole.address?.type.startsWith("image/") && !whole.isBroken && (
        <StoredImage source={whole} className="st-image" alt={name} hidden={!isLoaded} onLoad={() => setLoaded(true)} />
      )}
    </Viewer>
  );
}

/** An image from the gateway. If it fails, it loads again from a new address. */
export function StoredImage({ source, ...props }: { source: UsedAddress } & ComponentPropsWithoutRef<"img">) {
  const { address, onError } = source;
  const ref = useRef<HTMLImageElement>(null);
  useEffect(() => {
    const image = ref.current;
    // A new address can equal the old one, so React would not set it. What has loaded needs none.
    if (image && address && !image.naturalWidth) image.src = address.url;
  }, [address]);
  return address && <img ref={ref} onError={onError} {...props} />;
}
