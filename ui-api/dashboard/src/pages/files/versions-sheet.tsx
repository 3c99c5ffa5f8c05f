/** The backups that have a file or a folder, what such a folder held, and getting any of it back. */

import { useQueryClient } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { RequestError } from '../../api/errors';
import { LISTINGS, nameOf, parentOf } from '../../api/files';
import { isMember } from '../../api/role';
import { type FileVersion, restoreVersion, useEarlierFolder, useVersions } from '../../api/versions';
import { SheetButton } from '../../components/sheet-button';
import { useRequest } from '../../components/use-request';
import { bytes, exact } from '../../lib/format';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { Sheet } from '../../ui/sheet';
import { Empty, Failure, Loading } from '../../ui/states';
import { BackupsLink } from './backups-link';
import { problemOf } from './problems';
import type { OpenFolder } from './use-folders';
import './versions.css';

const texts = t.versions;
const SHOWN_ENTRIES = 200;

interface PlaceProps {
  folder: OpenFolder;
  path: string;
}

interface SheetProps extends PlaceProps {
  onClose: () => void;
}

interface ListProps extends PlaceProps {
  restoreButton: (path: string, version: string, about: string) => ReactNode;
}

const titleOf = ({ folder, path }: PlaceProps) => texts.title(t.files.quoted(nameOf(path) || folder.title));
const when = (time: string) => exact(new Date(time));
const explain = (error: unknown) => (error instanceof RequestError && texts.problems[error.reason]) || problemOf(error);
const describeFile = (size: number, modifiedAt: string) => texts.file(bytes(size), when(modifiedAt));

export function VersionsButton(place: PlaceProps) {
  return (
    <SheetButton look="link" sheet={(onClose) => <VersionsSheet {...place} onClose={onClose} />}>
      {t.files.earlierVersions}
    </SheetButton>
  );
}

/** The server shows backups only to those who may change the folder. The others learn who can help. */
export function VersionsSheet({ folder, path, onClose }: SheetProps) {
  if (folder.right === 'write') return <RestoringSheet {...{ folder, path, onClose }} />;
  return (
    <Sheet isOpen onClose={onClose} title={titleOf({ folder, path })}>
      <p>{t.files.versionsNeedRight}</p>
      {!isMember() && <BackupsLink folder={folder} path={parentOf(path)} />}
    </Sheet>
  );
}

function RestoringSheet({ folder, path, onClose }: SheetProps) {
  const [opened, setOpened] = useState<FileVersion>();
  const queries = useQueryClient();
  const restore = useRequest({
    mutationFn: (chosen: { path: string; version: string }) => restoreVersion(folder.name, chosen.path, chosen.version),
    onSettled: () => queries.invalidateQueries({ queryKey: LISTINGS }),
  });
  const restoreButton: ListProps['restoreButton'] = (path, version, about) => (
    <Button unavailable={restore.isPending && t.files.working} onClick={() => restore.mutate({ path, version })}>
      {t.files.restore}
      <span className="sr"> {about}</span>
    </Button>
  );
  const name = t.files.quoted(nameOf(restore.variables?.path ?? path) || folder.title);
  const failure = restore.error
    ? explain(restore.error)
    : restore.data && texts.problems[restore.data === 'Unreachable' ? 'BackupsUnreachable' : restore.data];
  const foot = !restore.isIdle && (
    <div className="versions-outcome">
      <p role="status">{restore.isPending ? texts.restoring(name) : !failure && texts.restored(name)}</p>
      {failure && <Failure title={texts.notRestored(name)} error={failure} />}
    </div>
  );
  const title = titleOf({ folder, path });
  return (
    <Sheet isOpen {...{ onClose, title, foot }} subtitle={texts.lead}>
      <div hidden={!!opened}>
        <VersionList {...{ folder, path, restoreButton }} onOpen={setOpened} />
      </div>
      {opened && <EarlierFolder {...{ folder, path, restoreButton, opened }} onBack={() => setOpened(undefined)} />}
      {!isMember() && <BackupsLink folder={folder} path={opened ? path : parentOf(path)} />}
    </Sheet>
  );
}

function VersionList({ folder, path, restoreButton, onOpen }: ListProps & { onOpen: (version: FileVersion) => void }) {
  const { data, error, refetch, isFetching, hasNextPage, fetchNextPage } = useVersions(folder.name, path);
  const versions = data?.pages.flatMap(({ items }) => items) ?? [];
  return (
    <div className="versions">
      {data?.pages.some(({ isPartial }) => isPartial) && <p>{texts.partial}</p>}
      {data && versions.length === 0 && !hasNextPage && <Empty title={texts.none}>{texts.noneHint}</Empty>}
      <ul>
        {versions.map((it) => (
          <li key={it.version}>
            <div>
              <b>{when(it.backedUpAt)}</b>
              {it.modifiedAt && <p className="small soft">{describeFile(it.bytes, it.modifiedAt)}</p>}
            </div>
            {it.isFolder ? (
              <Button onClick={() => onOpen(it)}>
                {texts.open}
                <span className="sr"> {when(it.backedUpAt)}</span>
              </Button>
            ) : (
              restoreButton(path, it.version, when(it.backedUpAt))
            )}
          </li>
        ))}
      </ul>
      {isFetching && <Loading />}
      {error && <Failure title={texts.notListed} error={explain(error)} onRetry={() => void refetch()} />}
      {hasNextPage && !isFetching && <Button onClick={() => void fetchNextPage()}>{texts.older}</Button>}
    </div>
  );
}

function EarlierFolder(props: ListProps & { opened: FileVersion; onBack: () => void }) {
  const { folder, restoreButton, opened, onBack } = props;
  const [path, setPath] = useState(props.path);
  const [limit, setLimit] = useState(SHOWN_ENTRIES);
  const { data, error, refetch } = useEarlierFolder(folder.name, path, opened.version);
  // What is missing is what users look for.
  const entries = data?.items.toSorted((a, b) => Number(b.isDeleted) - Number(a.isDeleted)) ?? [];
  const name = t.files.quoted(nameOf(path) || folder.title);
  return (
    <div className="versions">
      <Button autoFocus look="link" onClick={() => (path === props.path ? onBack() : setPath(parentOf(path)))}>
        {texts.back}
      </Button>
      <div className="versions-head">
        <h3>{texts.asOf(name, when(opened.backedUpAt))}</h3>
        {entries.length > 0 && restoreButton(path, opened.version, texts.allOf(name))}
      </div>
      {!data && !error && <Loading />}
      {error && <Failure title={texts.notListed} error={explain(error)} onRetry={() => void refetch()} />}
      {data && entries.length === 0 && <p>{texts.problems.NothingToRestore}</p>}
      <ul>
        {entries.slice(0, limit).map((entry) => (
          <li key={entry.path}>
            <div>
              {entry.isFolder ? (
                <Button look="link" onClick={() => setPath(entry.path)}>
                  {nameOf(entry.path)}
                </Button>
              ) : (
                nameOf(entry.path)
              )}
              <p className="small soft">
                {entry.isDeleted && <b>{texts.deleted} </b>}
                {!entry.isFolder && describeFile(entry.bytes, entry.modifiedAt)}
              </p>
            </div>
            {restoreButton(entry.path, opened.version, nameOf(entry.path))}
          </li>
        ))}
      </ul>
      {entries.length > limit && <Button onClick={() => setLimit(limit + SHOWN_ENTRIES)}>{t.files.showMore}</Button>}
      {data?.isTruncated && <p className="small soft">{texts.truncated}</p>}
    </div>
  );
}
