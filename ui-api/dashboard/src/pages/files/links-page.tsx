import { useTitle } from '../../components/use-title';
import { t } from '../../texts/texts';
import { LinkList } from './link-list';

export default function LinksPage() {
  useTitle(t.places.links);
  return (
    <>
      <h1>{t.places.linksPage.sentence}</h1>
      <p className="soft lead">{t.places.linksPage.lead}</p>
      <LinkList />
    </>
  );
}
