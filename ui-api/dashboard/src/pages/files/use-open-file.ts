/** The file that the viewer opened. It is a part of the address, so that the browser's Back closes the viewer. */
import { useLocation, useNavigate, useRouter } from '@tanstack/react-router';
import { useEffect, useRef } from 'react';
import { type FilePlace, parentOf } from '../../api/files';
import { paths } from '../../paths';

export function useOpenFile(place: FilePlace, isSearching: boolean) {
  const navigate = useNavigate();
  const { history } = useRouter();
  const query = new URLSearchParams(useLocation().searchStr);
  const path = (query.get('open') ?? '').split('/').filter(Boolean).join('/');
  const isAfterFolder = useRef(false);
  // After a reload, a result of a search is in no list but that of its own folder.
  const isElsewhere = path !== '' && !isSearching && parentOf(path) !== place.path;
  const ownAddress = isElsewhere ? paths.file({ ...place, path }) : undefined;
  useEffect(() => {
    if (ownAddress) void navigate({ href: ownAddress, replace: true });
  }, [ownAddress, navigate]);

  function open(file: string): void {
    isAfterFolder.current = true;
    void navigate({ href: paths.file({ ...place, path: file }, place.path), resetScroll: false });
  }

  function close(): void {
    if (isAfterFolder.current) history.back();
    else void navigate({ href: paths.folder(place), replace: true, resetScroll: false });
    isAfterFolder.current = false;
  }

  return { path: isElsewhere ? '' : path, open, close };
}
