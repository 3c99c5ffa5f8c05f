/** Continues a sheet with its approval when the part of the page that opened it disappears, as the offer of an update does. */
import { useEffect, useState } from 'react';
import { Sheet } from '../ui/sheet';
import { ApprovalStep, useTakesApprovals, type Written } from './approval-step';

interface Task {
  title: string;
  object: Written;
}

let show: ((task: Task) => void) | undefined;

/** Call it after the write, and close the first sheet. */
export const continueWithApproval = (task: Task) => show?.(task);

/** The frame of the pages has one. */
export function ContinuedSheet() {
  const [task, setTask] = useState<Task>();
  const takesApprovals = useTakesApprovals();
  useEffect(() => {
    show = takesApprovals ? setTask : undefined;
    return () => {
      show = undefined;
    };
  }, [takesApprovals]);
  if (!task) return null;
  // A late answer must not close the next task.
  const close = () => setTask((shown) => (shown === task ? undefined : shown));
  return (
    <Sheet isOpen onClose={close} title={task.title}>
      <ApprovalStep object={task.object} onEnd={close} />
    </Sheet>
  );
}
