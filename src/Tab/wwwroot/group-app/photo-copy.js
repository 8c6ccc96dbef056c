// A photo can tell where it was taken: in EXIF, XMP, a maker's notes, an embedded picture or video, and its file's name.
// Formats keep gaining such places, so nothing is cut out of the file. The browser draws the pixels, and those become a new file.
import { isCanvasFaithful } from '../canvas.js';

/** Safari's limit for a canvas. */
const PixelsMax = 4096 * 4096;
const Quality = 0.9;
/** The types that all browsers show, and whose metadata `hhs.attach` removes. */
const Names = new Map([['image/jpeg', 'photo.jpg'], ['image/png', 'photo.png'], ['image/webp', 'photo.webp'], ['image/avif', 'photo.avif']]);

/**
 * An upright copy that has only the pixels. A PNG stays a PNG, so that a screenshot stays sharp. All else becomes a JPEG.
 * If the canvas would spoil the pixels, only the name changes, and `hhs.attach` removes the metadata.
 * @param {File} file
 */
export async function withoutMetadata(file) {
  const type = file.type === 'image/png' ? file.type : 'image/jpeg';
  try {
    return named(await isCanvasFaithful() ? await redrawn(file, type) : file);
  } catch (cause) {
    throw new Error(`“${file.name}” was not sent. This browser cannot read it, and so cannot remove its location. Choose a JPEG or a PNG.`, { cause });
  }
}

/** @param {Blob} photo */
function named(photo) {
  const name = Names.get(photo.type);
  if (!name) throw new TypeError(`the metadata of the type '${photo.type}' cannot be removed`);
  return new File([photo], name, { type: photo.type });
}

/**
 * @param {File} file
 * @param {string} type
 */
async function redrawn(file, type) {
  const picture = await createImageBitmap(file);
  try {
    const scale = Math.min(1, Math.sqrt(PixelsMax / (picture.width * picture.height)));
    const [width, height] = [picture.width, picture.height].map(side => Math.max(1, Math.floor(side * scale)));
    const canvas = new OffscreenCanvas(width, height);
    const pen = /** @type {OffscreenCanvasRenderingContext2D} */ (canvas.getContext('2d'));
    Object.assign(pen, { fillStyle: 'white', imageSmoothingQuality: 'high' });
    if (type === 'image/jpeg') pen.fillRect(0, 0, width, height);   // transparent pixels would turn black
    pen.drawImage(picture, 0, 0, width, height);
    return await canvas.convertToBlob({ type, quality: Quality });
  } finally {
    picture.close();
  }
}
