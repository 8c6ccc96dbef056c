/** The reference to a file: a value like any other. Anybody who reads it can open the file. */
export type Attachment = {
  /** Its id. */
  attachment: string;
  key: string;
  /** As its sender gave it. `hhs.blob` answers a cleaned one. */
  name: string;
  /** In bytes. */
  size: number;
  /** As its sender gave it. `hhs.url` and `hhs.blob` keep only JPEG, PNG, GIF, WebP, AVIF, sound and video. */
  type?: string;
  /** A smaller picture. */
  preview?: Attachment;
};

interface TransferOptions {
  /** Told how much is done: from 0 to 1. It begins anew where another tab takes over. */
  onProgress?: (part: number) => void;
  /** Ends it with the signal's reason. */
  signal?: AbortSignal;
}

export interface AttachOptions extends TransferOptions {
  /** Default: the file's name, or `file`. */
  name?: string;
  /** Default: the file's type, or that of the name's ending. */
  type?: string;
  /** By default a picture over 256 KiB gets a JPEG of at most 1,024 pixels a side. `false`: none. A Blob: this one. */
  preview?: boolean | Blob;
}

export interface ReadOptions extends TransferOptions {
  /** The preview, if there is one; else the attachment itself. */
  preview?: boolean;
}

export interface AttachmentStatus {
  /** Bytes that this store has, from the first on. */
  here: number;
  /** Whether a peer has shown to have all of it. Until then the only copy may be this browser's. */
  isElsewhere: boolean;
}

export interface FreedAttachments {
  /** How many were deleted, and about the bytes that they took. */
  count: number;
  bytes: number;
  /** How many stay, since an object that may name them cannot be read whole. */
  inDoubt: number;
}
