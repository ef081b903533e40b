// Stores the files of messages in the backend.

import type { Attachment, ChatOptions, UploadContext } from "@starling/ui";
import { MAX_FILE_BYTES } from "../shared/events";
import { api, refusalOf } from "./state/chat";

export const files: ChatOptions = {
  upload,
  maxFileBytes: MAX_FILE_BYTES,
  fileUrl: (id) => `/api/files/${id}`,
  // If this fails, the backend deletes the file after a day.
  onDiscardFile: (id) => void api(`files/${id}`, undefined, { method: "DELETE" }).catch(() => {}),
};

function upload(file: File, { channel, signal, onProgress }: UploadContext): Promise<Attachment> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest(); // Unlike fetch, it reports its progress.
    request.upload.onprogress = ({ loaded, total }) => onProgress(loaded / total);
    request.onloadend = () => {
      const { status, responseText } = request;
      if (status === 200) resolve(JSON.parse(responseText) as Attachment);
      else if (status === 413) reject(new Error("This file is too large for the server."));
      else reject(new Error(status >= 400 && status < 500 ? refusalOf(responseText) : "The upload has failed."));
    };
    signal.addEventListener("abort", () => request.abort());
    request.open("POST", `/api/files?${new URLSearchParams({ channel, name: file.name })}`);
    request.send(file);
  });
}
