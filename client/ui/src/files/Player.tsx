import { type CSSProperties, useEffect, useRef } from "react";
import type { Attachment } from "../check.js";
import { Icon } from "../parts/Icon.js";
import { useLabels } from "../state/context.js";
import { isFresh, type UsedAddress } from "./addresses.js";
import { describe, SaveLink } from "./Download.js";

interface Props {
  kind: "audio" | "video";
  file: Attachment;
  source: UsedAddress;
  box: CSSProperties | undefined;
}

/** Plays a file of the gateway. With a new address, it goes on where it was. */
export function Player({ kind: Media, file, source, box }: Props) {
  const { address, refresh, onError } = source;
  const [labels, { name, size }] = [useLabels(), describe({ file, origin: source })];
  const ref = useRef<HTMLVideoElement>(null);
  /** Unlike `paused`, it survives an error. */
  const isPlaying = useRef(false);
  /** Whether the element needs the next address. One for the link alone would interrupt it. */
  const isStuck = useRef(true);

  function load() {
    const media = ref.current;
    if (!media || !address) return;
    const { currentTime, playbackRate } = media;
    isStuck.current = false;
    Object.assign(media, { src: address.url, playbackRate }, currentTime > 0 && { currentTime });
    if (isPlaying.current) media.play().catch(() => {}); // Then the user presses the button again.
  }

  useEffect(() => {
    if (isStuck.current) load();
  }, [address]);

  function onFailure() {
    isStuck.current = true;
    onError();
  }

  /** Not all browsers report a refused range as an error. */
  function onWaiting() {
    if (address && ref.current?.src !== address.url) return load();
    if (!address || isFresh(address)) return undefined;
    isStuck.current = true;
    return refresh();
  }

  return (
    <div className="st-player" data-kind={Media} style={Media === "video" ? { width: box?.width } : undefined}>
      <Media
        ref={ref} className="st-media" style={Media === "video" ? { aspectRatio: box?.aspectRatio } : undefined}
        controls playsInline preload="metadata" aria-label={name} onError={onFailure} onWaiting={onWaiting}
        onPlay={() => void (isPlaying.current = true)}
        onPause={({ currentTarget }) => void (isPlaying.current &&= currentTarget.error !== null)}
      />
      <SaveLink file={file} origin={source} className="st-caption" title={labels.download(labels.size(size))}>
        <bdi className="st-cut" translate="no">{name}</bdi> <bdi className="st-small">{labels.size(size)}</bdi>
        <Icon name="down" />
      </SaveLink>
    </div>
  );
}
