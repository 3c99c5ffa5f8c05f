import { countOpen, hasEntries, useChecklist } from '../../api/restore-checklist';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import { Mark } from '../../ui/mark';

const texts = t.restores.checklist;

/** Leads to the checklist after a restore, for as long as it has entries for this user. */
export default function ChecklistLine() {
  const checklist = useChecklist().data;
  if (!checklist || !hasEntries(checklist)) return null;
  const count = countOpen(checklist);
  return (
    <section className="backup-line" aria-label={texts.title}>
      <Mark name="wait" />
      <div>
        <b>{texts.restored}</b> <span className="soft">{count > 0 ? texts.left(count) : texts.onlyNotes}</span>
      </div>
      <a className="btn" href={paths.restoreChecklist}>
        {texts.open}
      </a>
    </section>
  );
}
