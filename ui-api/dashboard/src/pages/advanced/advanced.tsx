import { useKinds } from '../../api/kinds';
import { useTitle } from '../../components/use-title';
import { paths } from '../../paths';
import { t } from '../../texts/texts';
import './advanced.css';
import './upkeep.css';

const texts = t.advanced;

const UPKEEP = ['machine', 'support', 'ownBackup', 'tokens'] as const;

export default function AdvancedPage() {
  const kinds = useKinds();
  useTitle(texts.title);
  return (
    <>
      <h1>{texts.sentence}</h1>
      <p className="soft lead">{texts.lead}</p>
      <ul className="upkeep-links">
        {UPKEEP.map((name) => (
          <li key={name}>
            <a href={paths[name]}>{t[name].title}</a>
            <p className="soft">{t[name].summary}</p>
          </li>
        ))}
      </ul>
      <h2>{texts.kinds}</h2>
      <ul className="kinds">
        {kinds.map(({ kind, name }) => (
          <li key={name}>
            <a href={name === 'packages' ? paths.store : paths.kind(name)}>{kind}</a>
          </li>
        ))}
      </ul>
    </>
  );
}
