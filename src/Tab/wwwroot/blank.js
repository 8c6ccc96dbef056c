// A file of its own: a content security policy refuses scripts within a page.
import * as hhs from './hhs.js';

window.hhs = hhs;
