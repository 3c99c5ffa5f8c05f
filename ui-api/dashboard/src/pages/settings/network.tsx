import { useState } from 'react';
import { useObjects } from '../../api/live';
import type { NetworkChange } from '../../api/resources';
import { isFinished, type MachineInterface } from '../../api/settings';
import { useConnectionReason } from '../../components/use-action';
import { t } from '../../texts/texts';
import { Button } from '../../ui/button';
import { AddressSheet } from './address-sheet';
import { ChangeNotice } from './change-notice';
import { hostOf } from './values';

const texts = t.settings.network;

export function Network({ interfaces }: { interfaces: MachineInterface[] }) {
  const changes = useObjects<NetworkChange>('networkchanges').items;
  const hasSeveral = interfaces.length > 1;
  // Its button disappears with the request, and the sheet goes on to the approval.
  const [changed, setChanged] = useState<MachineInterface>();
  const unavailable = useConnectionReason();
  return (
    <section className="settings-section">
      <h2>{texts.title}</h2>
      {changes
        .filter(({ metadata }) => !metadata.deletionTimestamp)
        .map((change) => (
          <ChangeNotice
            key={change.metadata.uid}
            change={change}
            present={hostOf(interfaces.find(({ name }) => name === change.spec.interface)?.address)}
          />
        ))}
      {interfaces.length === 0 && <p>{texts.noAddress}</p>}
      {interfaces.map((connection) => (
        <div key={connection.name} className="settings-form">
          {hasSeveral && <h3>{texts.connection(connection.name)}</h3>}
          <p>
            {connection.address
              ? (connection.isFixed ? texts.hasFixed : texts.hasAssigned)(hostOf(connection.address))
              : texts.noAddress}
          </p>
          {!connection.canChange && <p className="soft">{texts.cannotChange}</p>}
          {connection.canChange && changes.every(isFinished) && (
            <div className="acts">
              <Button unavailable={unavailable} onClick={() => setChanged(connection)}>
                {texts.change}
                {hasSeveral && <span className="sr"> {connection.name}</span>}
              </Button>
            </div>
          )}
        </div>
      ))}
      {changed && <AddressSheet connection={changed} onClose={() => setChanged(undefined)} />}
    </section>
  );
}
