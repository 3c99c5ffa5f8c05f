import {
  CircleArrowUp,
  FileText,
  Globe,
  HardDrive,
  LifeBuoy,
  Lightbulb,
  Server,
  Settings2,
  Terminal,
  Wrench,
} from 'lucide-react';
import { openedBundle } from '../api/bundle';
import type { Issue } from '../api/overview';
import { clock } from '../lib/format';
import { canVisit, paths } from '../paths';
import { t } from '../texts/texts';
import { Sentence } from '../ui/sentence';
import { FixButton } from './fix-button';
import {
  findDisk,
  fixWords,
  isAboutMachines,
  isAboutSafety,
  isAboutSettings,
  isAboutUpdates,
  issueAdvice,
  issueTitle,
} from './issue-words';
import { MachineApproval } from './machine-approval';
import './fix-list.css';

const ICONS = { logs: FileText, updates: CircleArrowUp, configuration: Settings2 };

/** What a person can do about an issue: plain words, the fixes, and then the exact message. */
export function FixList({ issue }: { issue: Issue }) {
  const { machine } = issue.params;
  const next = issue.cause?.nextTryAt;
  return (
    <>
      <ol className="ways" aria-label={t.details.status.youCan}>
        <li>
          <Lightbulb className="i" aria-hidden="true" />
          <div>
            <b>{issueAdvice(issue)}</b>
            {next && <p>{t.issues.nextTry(clock(new Date(next), true))}</p>}
          </div>
        </li>
        {issue.reason === 'ApprovalOnMachine' && machine && (
          <li>
            <Terminal className="i" aria-hidden="true" />
            <div>
              <MachineApproval machine={machine} />
              {issue.cause?.object.kind === 'SwarmMember' && <p>{t.machines.replicas.risk}</p>}
            </div>
          </li>
        )}
        {issue.fixes.map((fix, index) => {
          const Icon = fix.open ? ICONS[fix.open.view] : Wrench;
          return (
            <li key={`${fix.id} ${fix.params.id} ${fix.request?.path}`}>
              <Icon className="i" aria-hidden="true" />
              <div>{fixWords(fix).effect}</div>
              <FixButton fix={fix} title={issueTitle(issue)} look={index > 0 ? 'plain' : undefined} />
            </li>
          );
        })}
        {issue.cause?.object.kind === 'Domain' && (
          <li>
            <Globe className="i" aria-hidden="true" />
            <div>{t.domain.see}</div>
            <a className="btn plain" href={paths.addresses}>
              {t.shell.addresses}
            </a>
          </li>
        )}
        {issue.cause?.object.kind.startsWith('Remote') && location.pathname !== paths.remote && (
          <li>
            <Globe className="i" aria-hidden="true" />
            <div>{t.remote.see}</div>
            <a className="btn plain" href={paths.remote}>
              {t.remote.title}
            </a>
          </li>
        )}
        {findDisk(issue) && canVisit(paths.disks) && (
          <li>
            <HardDrive className="i" aria-hidden="true" />
            <div>{t.storage.seeDisk}</div>
            <a className={`btn ${issue.fixes.length > 0 ? 'plain' : ''}`} href={paths.ofMachine(paths.disks, machine)}>
              {t.storage.title}
            </a>
          </li>
        )}
        {isAboutSafety(issue) && canVisit(paths.backups) && (
          <li>
            <HardDrive className="i" aria-hidden="true" />
            <div>{t.safety.see}</div>
            <a className={`btn ${issue.fixes.length > 0 ? 'plain' : ''}`} href={paths.backups}>
              {t.backups.title}
            </a>
          </li>
        )}
        {isAboutMachines(issue) && canVisit(paths.machines) && location.pathname !== paths.machines && (
          <li>
            <Server className="i" aria-hidden="true" />
            <div>{t.machines.see}</div>
            <a className={`btn ${issue.fixes.length > 0 ? 'plain' : ''}`} href={paths.machines}>
              {t.machines.title}
            </a>
          </li>
        )}
        {isAboutSettings(issue) && !machine && canVisit(paths.settings) && (
          <li>
            <Settings2 className="i" aria-hidden="true" />
            <div>{t.settings.see}</div>
            <a
              className={`btn ${issue.fixes.length > 0 ? 'plain' : ''}`}
              href={isAboutUpdates(issue) ? paths.updates : paths.settings}
            >
              {t.settings.title}
            </a>
          </li>
        )}
        {!openedBundle() && canVisit(paths.support) && (
          <li>
            <LifeBuoy className="i" aria-hidden="true" />
            <div>{t.issues.help.effect}</div>
            <a className="btn plain" href={paths.support}>
              {t.issues.help.title}
            </a>
          </li>
        )}
      </ol>
      {issue.message && (
        <p className="exact-message">
          {t.issues.exact}{' '}
          <samp>
            <Sentence>{issue.message}</Sentence>
          </samp>
        </p>
      )}
    </>
  );
}
