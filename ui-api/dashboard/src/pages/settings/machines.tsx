import { MAIN, useFurtherMachines } from '../../api/machines';
import { paths } from '../../paths';
import { t } from '../../texts/texts';

const texts = t.machines;

export function Machines() {
  const hasSeveral = useFurtherMachines().length > 0;
  return (
    <section className="settings-section">
      <h2>{texts.title}</h2>
      <p className="soft">{hasSeveral ? texts.settingsOf(MAIN) : texts.lead}</p>
      <p>
        <a href={hasSeveral ? paths.machines : paths.newMachine}>{hasSeveral ? texts.all : texts.add.title}</a>
      </p>
    </section>
  );
}
