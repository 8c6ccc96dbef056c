// A browser that resists fingerprinting, such as LibreWolf or Tor Browser, exports random or white pixels from a canvas, and reports no error.

const Side = 16;
/** The mean error of a colour, out of 255. Other browsers change only the lowest bits, which nobody sees. */
const ErrorMax = 8;

/** Whether a picture that is exported from a canvas has the pixels that were drawn. */
export async function isCanvasFaithful() {
  const drawn = Uint8ClampedArray.from({ length: 4 * Side * Side }, (_, index) => index % 4 === 3 ? 255 : index / 4);
  const pen = /** @type {OffscreenCanvasRenderingContext2D} */ (new OffscreenCanvas(Side, Side).getContext('2d'));
  pen.putImageData(new ImageData(drawn, Side), 0, 0);
  const exported = await createImageBitmap(await pen.canvas.convertToBlob());
  pen.clearRect(0, 0, Side, Side);
  pen.drawImage(exported, 0, 0);
  exported.close();
  const error = pen.getImageData(0, 0, Side, Side).data.reduce((sum, value, index) => sum + Math.abs(value - drawn[index]), 0);
  return error / drawn.length <= ErrorMax;
}
