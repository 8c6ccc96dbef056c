import { open, type Attachment } from '../../../src/Tab/wwwroot/hhs.js';

const hhs = await open({ fetchMax: 0 });
const photo = await hhs.attach(new Blob([]), { name: 'fern.jpg', onProgress: part => part.toFixed(), signal: AbortSignal.timeout(1) });
await (await hhs.map('plants')).put('fern', { name: 'Fern', photo });
await (await hhs.list('album')).insert(0, photo);
const fern = await (await hhs.map<{ photo: Attachment }>('plants')).get('fern');
const address: string = await hhs.url(fern!.photo, { preview: true });
const name: string = (await hhs.blob(photo)).name;
const { here, isElsewhere } = await hhs.attachment(photo);
// @ts-expect-error: a file is stored by attach
await (await hhs.map('plants')).put('fern', { photo: new Blob([]) });
// @ts-expect-error: a reference, not an id
await hhs.url(photo.attachment);
