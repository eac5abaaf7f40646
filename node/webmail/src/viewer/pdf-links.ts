// Reads the links of a PDF page. Those to the web, to mail and within the file count. Other actions are dropped.
import type { PDFDocumentProxy, PDFPageProxy } from 'pdfjs-dist/legacy/build/pdf.mjs';

const LINKS_MAX = 1_000;

type Destination = string | unknown[];

export interface PdfLink {
  /** Its place on the page, as CSS. A page is never mirrored. */
  box: Record<'left' | 'top' | 'width' | 'height', string>;
  url?: string;
  destination?: Destination;
}

export async function linksOf(page: PDFPageProxy): Promise<PdfLink[]> {
  const viewport = page.getViewport({ scale: 1 });
  const annotations = (await page.getAnnotations()) as {
    subtype?: string;
    rect: number[];
    url?: string;
    dest?: Destination;
  }[];
  const links = annotations.filter(({ subtype, url, dest }) => {
    return subtype === 'Link' && (url === undefined ? Boolean(dest) : /^(https?:\/\/|mailto:)/i.test(url));
  });
  return links.slice(0, LINKS_MAX).map(({ rect, url, dest }) => {
    const [x1 = 0, y1 = 0, x2 = 0, y2 = 0] = viewport.convertToViewportRectangle(rect) as number[];
    const across = (length: number) => `${(100 * length) / viewport.width}%`;
    const down = (length: number) => `${(100 * length) / viewport.height}%`;
    const corner = { left: across(Math.min(x1, x2)), top: down(Math.min(y1, y2)) };
    return {
      box: { ...corner, width: across(Math.abs(x2 - x1)), height: down(Math.abs(y2 - y1)) },
      url,
      destination: dest,
    };
  });
}

/** The number of the page that a destination is on. It fails if there is none. */
export async function pageOf(pdf: PDFDocumentProxy, destination: Destination | undefined): Promise<number> {
  const explicit: unknown[] | null | undefined =
    typeof destination === 'string' ? await pdf.getDestination(destination) : destination;
  const page = explicit?.[0];
  return 1 + (typeof page === 'number' ? page : await pdf.getPageIndex(page as { num: number; gen: number }));
}
