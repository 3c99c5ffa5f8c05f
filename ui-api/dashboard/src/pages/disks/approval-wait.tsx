/** Keeps a sheet open until what it has created needs no approval. The row of the disk shows the rest. */
import { useEffect } from 'react';
import { useObjects } from '../../api/live';
import type { Disk, Erasure } from '../../api/resources';
import { PendingApproval } from '../../components/approval-step';
import { Loading } from '../../ui/states';

interface ApprovalWaitProps {
  plural: 'disks' | 'erasures';
  name: string;
  refusal?: string;
  onEnd: () => void;
}

export function ApprovalWait({ plural, name, refusal, onEnd }: ApprovalWaitProps) {
  const object = useObjects<Disk | Erasure>(plural).items.find(({ metadata }) => metadata.name === name);
  const reason = object?.status?.reason;
  const isOver = !!reason && reason !== 'ApprovalRequired';
  useEffect(() => {
    if (isOver) onEnd();
  }, [isOver, onEnd]);
  return object && reason && !isOver ? (
    <PendingApproval object={{ kind: object.kind, name }} refusal={refusal} />
  ) : (
    <Loading />
  );
}
