import { folderName } from './folder-name';
import { displayName, readableName } from './known-apps';

const BY_KIND: Record<string, (name: string) => string> = {
  App: displayName,
  Folder: folderName,
  Share: folderName,
  User: readableName,
  Namespace: readableName,
};

/**
 * The name of an object on every screen: the one that a user gave it, if any. Disks, targets, machines and the like
 * otherwise keep their own spelling, which the server's messages and the CLI also use.
 */
export const objectName = (kind: string, name: string, given?: string | null) =>
  given?.trim() || (BY_KIND[kind]?.(name) ?? name);
