// Gives a test the English catalogue. `scripts/test.js` puts this before each test file.
import { setCatalogue } from '../../src/text';
import { catalogue } from '../../src/text/en';

setCatalogue(catalogue);
