/** References of images, such as `ghcr.io/owner/name:1.2`. */

export function imagesOf(compose?: string | null): string[] {
  return [...(compose ?? '').matchAll(/image:\s*["']?([^\s"',}]+)/g)].map((match) => match[1] ?? '');
}

export function parseImage(reference: string): { registry: string; name: string; tag: string } {
  const [tagged = ''] = reference.split('@');
  const [, name = tagged, tag = ''] = tagged.match(/^(.+):([\w.-]+)$/) ?? [];
  return { registry: name.match(/^([^/]*[.:][^/]*|localhost)\//)?.[1] ?? 'docker.io', name, tag };
}

/** Without its registry, owner and digest. */
export const shortImage = (reference: string) => reference.replace(/^.*\/|@.*$/g, '');
