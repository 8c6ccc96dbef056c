using System.Text.RegularExpressions;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Each method that hhs.d.ts promises, called once in a real browser.</summary>
public sealed partial class CallTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    // In each script: h, a peer whose data is kept; a and b, two of this page alone; it, an object of the type.
    private static readonly (string Type, string Script, string Answer)[] Calls =
    [
        ("Hhs", """
            const made = await h.create('set', { name: 'made' });
            await h.connect('7YJEDSCs48XmK2Y981wnEAZoW6VK+STKuxE74fnhNDM=@ws://127.0.0.1:1');
            const [peer] = await h.peers();
            await h.disconnect(peer.address);
            await h.goOnline(false);
            await h.goOnline();
            h.onPeers(() => {})();
            h.onCleared(() => {})();
            h.onWarning(() => {})();
            h.undo(made).close();
            const set = await a.set('met');
            await set.add('here');
            const met = new Promise(done => { const end = b.onPeers(() => { end(); done(); }); });
            a.meet(b);
            await met;
            const there = await (await b.open(set.id)).whenHere();
            await there.whenSynced();
            const joined = await h.join('hhs:nonsense').catch(e => e.code);
            const passing = await hhs.open({ store: 'passing' });
            await passing.close();
            return [(await h.objects()).some(o => o.id === made.id && o.name === 'made'), peer.isConnected, (await h.peers()).length + (await h.doors()).length, there.type, await there.all(), joined,
              await passing.objects().catch(e => e.code)];
            """, """[true,false,0,"set",["here"],"InvalidOperation","Closed"]"""),
        ("Hhs, options without effect", """
            const given = [3, { id: 'mine' }, { type: 'todo' }, { version: '_rev' }, { private: 0 }, { local: 1 }, { required: true }, { isPrivate: false }];
            const codes = await Promise.all(given.map(options => a.list('refused', options).then(() => 'created', e => e.code)));
            const seeded = { seed: 'same', initial: { a: 1 } };
            return [[...new Set(codes)], (await a.map('seeded', seeded)).id === (await a.create('record', seeded)).id];
            """, """[["InvalidOperation"],true]"""),
        ("Hhs, owners", """
            await h.createWithOwners('text', 'of two owners', [await b.ownerCard()]);
            const members = await (await h.text('of two owners', { private: true })).members();
            return [await h.personId(), await b.personId()].map(id => members.find(({ person }) => person === id).right);
            """, """["own","own"]"""),
        ("ReplicatedObject, roles", """
            const it = await h.text('with roles', { private: true }), person = await b.personId();
            await it.addMember(await b.card(), 'manage');
            await it.setMemberRight(person, 'write');
            return (await it.members()).find(member => member.person === person).right;
            """, "\"write\""),
        ("Hhs, attachments", """
            const page = await h.attach(new File(['<script>'], '../a\u202e.html', { type: 'text/html' })), file = await h.blob(page);
            const [one, same] = await Promise.all([h.url(page), h.url({ ...page }, { preview: true })]), empty = await a.attach(new Blob([]));
            const codes = await Promise.all([h.attach('text'), h.attach(file, { name: '' }), h.url({}), h.blob({ ...page, size: 2 ** 26 + 1 }), h.blob({ ...page, key: empty.key }),
              h.attach(file, { signal: AbortSignal.abort({ code: 'aborted' }) })].map(call => call.catch(refused => refused.code)));
            return [file.type, /^a.?\.html$/.test(file.name) && !file.name.includes('\u202e'), await (await fetch(one)).text(), one === same, await h.attachment(page), (await a.blob(empty)).size, (await a.freeAttachments()).count,
              await a.setFetchMax(10 << 20) ?? await a.missingAttachments(), codes.join()];
            """, """["application/octet-stream",true,"<script>",true,{"here":8,"isElsewhere":false},0,0,{"count":0,"overLimit":0},"InvalidOperation,InvalidOperation,InvalidOperation,OverLimit,BadCiphertext,aborted"]"""),
        ("ReplicatedObject", """
            const team = await h.capabilities('team of all', { capabilities: ['write'] });
            const it = await h.register('governed', { governedBy: team.id, requires: { set: 'write' } });
            await team.enroll(a.publicKey);
            await it.advance();
            await it.offer([a.keyId]);
            await it.offer();
            const disputed = await a.register('disputed');
            await disputed.set(0);
            const other = await (await b.open(disputed.id)).whenHere();
            await other.whenSynced();
            await a.goOnline(false);
            await disputed.set(1);
            await other.set(2);
            await a.goOnline();
            a.meet(b);
            for await (const _ of disputed.changes({ all: true })) if ((await disputed.conflicts()).length > 0) break;
            const [conflict] = await disputed.conflicts();
            await disputed.resolve(conflict, 1);
            const diary = await a.text('diary', { private: true });
            await diary.insert(0, 'zebra');
            await diary.addMember(await b.card(), 'read');
            const read = await b.open(diary.id), { frontier } = await diary.status();
            for await (const _ of read.changes({ all: true })) break;
            await diary.insert(5, 's');
            for await (const { splices } of diary.changes({ since: frontier })) if (splices[0].inserted !== 's') throw splices; else break;
            await diary.delete(5, 1);
            const known = [await (await read.whenHere()).all(), (await diary.members()).map(m => m.right).sort(), (await diary.status()).isPrivate];
            const words = await a.words(), reader = (await diary.members()).find(m => m.right === 'read');
            const ended = new Promise(told => { const stop = read.onAccess(({ access, by }) => { if (access === 'ended') told(by, stop()); }); });
            const removal = await diary.removeMember(reader.person);
            if (await ended !== (await diary.members())[0].person) throw 'the owner has removed the reader';
            known.push((await diary.memberChanges()).length > 0, (await diary.undoMemberChanges(reader.person, { preview: true })).undone.length);
            known.push((await diary.lateGuests()).length, (await diary.restoreTexts(removal, { preview: true })).back);
            known.push(await a.removeDevice(words, b.keyId).catch(e => e.code));
            await a.forgetWords();
            const links = [(await diary.links()).length, await diary.closeLink(reader.person).catch(e => e.code)];
            const own = [(await a.addDevice(words)).length, await a.words(), (await diary.members()).length];
            const record = await h.record('outer');
            const unwanted = await a.counter('unwanted');
            const before = (await unwanted.status()).frontier, version = [await unwanted.do('add', 5)];
            if ((await unwanted.revert({ version, before })).length !== 1 || String(await unwanted.all()) !== '0') throw 'not reverted';
            await unwanted.restore(version);
            const five = String(await unwanted.all());
            if (await unwanted.dropIfSynced().then(() => true, () => false)) throw 'dropped the only copy';
            await unwanted.drop();
            return [five, (await a.objects()).some(o => o.id === unwanted.id), (await it.status()).entries, (await it.entries({ from: 1 })).entries.map(e => [e.payload.action, e.counts]), conflict.candidates.map(c => c.value).sort(),
              await disputed.all() === conflict.candidates[1].value, record.nested(it.id, 'register').id === it.id, await it.invite().catch(e => e.message),
              known, own, links, (await it.original()).version, (await (await h.set('of friends', { original: 'd3c0937' })).original()).version];
            """, """["5",false,2,[["ref-advance",true]],[1,2],true,true,"an invitation would not work: no connected peer has the object, and this page uses no relay. Name a relay with open({ peers }), or a blind relay with open({ via })",["zebra",["own","read"],true,true,0,0,0,"InvalidOperation"],[1,null,1],[0,"InvalidOperation"],null,"d3c0937"]"""),
        ("Recovery", """
            const [a, b] = await Promise.all([hhs.open({ keep: false }), hhs.open({ keep: false })]);
            const notes = await a.map('notes', { private: true });
            await notes.put('k', 'milk');
            await notes.addMember(await b.card());
            const bob = (await notes.members()).find(m => m.right === 'write').person;
            await a.namePerson(bob, 'Bob');
            await a.nameDevice(a.keyId, 'tablet');
            const [moved] = await a.useNewWords(await a.newWords(), { move: true, members: [bob] });
            const copy = await a.map('notes', { private: true });
            const seen = [copy.id === moved.movedTo, (await notes.status()).movedTo[0] === copy.id, moved.oldWordsOpen, await copy.get('k'),
              (await copy.members()).map(m => m.name).filter(Boolean), (await a.devices()).map(d => d.name), await notes.put('k', 'tea').catch(e => e.code)];
            await a.noteUse({ isSignOut: true });
            seen.push((await a.devices()).map(d => d.usedAt > 1e12 && d.isSignedOut));
            await Promise.all([a.close(), b.close()]);
            return seen;
            """, """[true,true,false,"milk",["Bob"],["tablet"],"InvalidOperation",[true]]"""),
        ("ReplicatedMap", """
            const it = await h.map('map');
            const key = await it.add({ title: 'milk', done: false });
            await it.put('b', 'bread');
            const was = [await it.update(key, { done: true }), await it.update('none', {}), await it.get('none'), await it.remove('b'), await it.remove('b')];
            for await (const all of it.watch()) return [...was, await it.get(key), [...await it.all()].length, all.size];
            """, """[true,false,null,true,false,{"done":true,"title":"milk"},1,1]"""),
        ("ReplicatedObject, its history", """
            const [ann, bob] = [await hhs.open({ name: 'Ann' }), await hhs.open({ name: 'Bob', times: false })];   // as two tabs, with the store of h
            const it = await ann.text('with history');
            await it.insert(0, 'one');
            await (await bob.text('with history')).insert(3, ' two');
            await Promise.all([ann.close(), bob.close()]);
            const text = await h.text('with history'), [last, first] = await text.history();
            return [last.by, last.ended, first.by[0].name, first.ended > 1e12, await text.all({ at: first.version }),
              (await text.compare(last.before, last.version)).splices, (await text.history({ at: first.before })).length, await hhs.open({ name: 5 }).catch(e => e.code)];
            """, """[[{"keyId":null,"name":"Bob"}],null,"Ann",true,"one",[{"index":3,"inserted":" two","removed":0}],0,"InvalidOperation"]"""),
        ("ReplicatedMap, its counters, forms and queries", """
            const it = await h.map('map of products', { version: '_rev' }), form = await it.save('pen', { name: 'Pen', stock: 10 });
            await it.increment('pen', { stock: -1 });
            const { name, stock } = await it.save('pen', { ...form, name: 'Blue pen' }), few = { where: { stock: { $lt: 10 } }, take: 5 };
            for await (const items of it.watch(few)) return [name, stock, [...(await it.find(few)).keys()], await it.count(few), typeof items.get('pen')._rev];
            """, """["Blue pen",9,["pen"],1,"string"]"""),
        ("ReplicatedMap, its authors", """
            const it = await h.map('map with authors');
            await it.put('k', { n: 1 });
            const [{ before, version }] = await it.history();
            return [[...(await it.authors()).keys()], await it.compare(before, version), await it.compare(version, version)];
            """, """[["k"],[{"key":"k","item":{"n":1},"removed":false}],[]]"""),
        ("ReplicatedText, its authors", "const it = await h.text('text with authors'); await it.insert(0, 'abc'); return (await it.authors()).map(part => [part.length, part.name]);", "[[3,null]]"),
        ("ReplicatedList, its authors", "const it = await h.list('list with authors'); await it.insert(0, 1, 2); return (await it.authors()).map(item => item.time > 1e12);", "[true,true]"),
        ("ReplicatedSet", """
            const it = await h.set('set');
            await it.add('a');
            await it.add({ b: [1, null] });
            await it.remove('a');
            return [await it.has('a'), await it.all()];
            """, """[false,[{"b":[1,null]}]]"""),
        ("GrowSet", "const it = await h.growset('growset'); await it.add('a', 'b'); await it.add('a'); return await it.all();", """["a","b"]"""),
        ("Register", "const it = await h.register('register'); await it.set({ x: 1.5 }); const was = await it.all(); await it.clear(); return [was, await it.all()];", """[{"x":1.5},null]"""),
        ("Counter", "const it = await h.counter('counter', { initial: 10 }); await it.add(); await it.add(-5); return String(await it.all());", "\"6\""),
        ("ReplicatedRecord", "const it = await h.record('record', { initial: { name: 'Ann' } }); await it.set({ age: 7, town: 'Genk' }); await it.remove('age'); return (await it.all()).map(f => [f.name, f.value]);", """[["name","Ann"],["town","Genk"]]"""),
        ("ReplicatedText", "const it = await h.text('text'); await it.insert(0, 'hello'); await it.insert(5, '!'); await it.delete(0, 4); return [await it.all(), await it.insert(9, 'x').catch(e => e.message)];",
            """["o!","'index' is out of range: 9"]"""),
        ("ReplicatedText, in an editor", """
            const it = await h.text('edited'), { version } = await it.edit({ at: [] });
            const { written } = await it.edit({ at: version, splices: [{ index: 0, removed: 0, inserted: 'world' }] });
            await it.all();
            it.insert(0, 'my ');
            const cursor = await it.cursor(8), { splices } = await it.edit({ at: written });
            return [splices, cursor.slice(1), await it.indexOf(cursor), await it.indexOf(cursor, { at: version })];
            """, """[[{"index":0,"inserted":"my ","removed":0}],[4,"R"],8,null]"""),
        ("ReplicatedList", "const it = await h.list('list'); await it.insert(0, 'a', 'b', 'c'); await it.move(2, 0); await it.delete(1); return await it.all();", """["c","b"]"""),
        ("ItemList", """
            await h.map('steps');
            const [it, other] = [await h.list('steps'), await h.list('steps')], texts = items => items.map(item => item.text).join(''), steps = h.undo(it);
            const [a] = await it.insert(0, ...[...'abc'].map(text => ({ text })));
            const { frontier } = await it.status(), known = [texts(await it.all()), it.keys()[0] === a];
            // What comes now is not shown in it.
            await other.insert(0, { text: '0' });
            await Promise.all([it.insert(1, { text: 'x' }), it.move(0, 4), it.delete(1)]);
            known.push(...await Promise.all([it.delete(2, 2), it.move(0)].map(call => call.catch(refused => refused.code))));
            await it.update(a, { done: true });
            await steps.group(() => it.delete(2));
            known.push(texts(await other.all()), await steps.undo(), (await it.all()).at(-1), (await it.compare(frontier, (await it.status()).frontier)).length);
            for await (const { splices: [{ index, removed, inserted }] } of it.changes({ since: frontier })) { known.push([index, removed, texts(inserted)]); break; }
            const changes = it.changes(), next = changes.next();
            await other.insert(1, { text: 'y' });
            known.push((await next).value.splices);
            await changes.return();
            await it.delete(1);
            return [...known, await new Promise(done => { const end = hhs.live(it).subscribe(items => items && done(texts(items), end())); })];
            """, """["abc",true,"InvalidOperation","InvalidOperation","0xc",true,{"done":true,"text":"a"},4,[0,3,"0xca"],[{"index":1,"removed":0,"inserted":[{"text":"y"}]}],"0xca"]"""),
        ("Positions", """
            const it = await a.text('positions'), list = await a.list('places');
            await it.insert(0, 'one two');
            await list.insert(0, 'a', 'b');
            const [there, places] = await Promise.all([it, list].map(async one => (await b.open(one.id)).whenHere()));
            for (const one of [there, places]) await one.whenSynced();
            const shown = [await there.all(), await places.all(), (await there.status()).frontier];
            // What comes now is not shown there.
            await it.insert(0, 'zero ');
            await list.insert(0, 'first');
            while ((await there.status()).entries < 3 || (await places.status()).entries < 3);
            for (const [i, letter] of [...'and '].entries()) there.insert(4 + i, letter);
            places.move(0, 2);
            places.delete(0);
            const later = there.at(shown.pop());
            later.insert(3, '1');
            later.delete(0, 3);
            return [...shown, await there.all(), await places.all()];
            """, """["one two",["a","b"],"zero 1 and two",["first","a"]]"""),
        ("ReplicatedObject, without a server", """
            const it = await h.map('of no server', { local: true });
            h.onSignedOut(() => {})();
            await it.put('only copy', {});
            const first = of => new Promise(done => { const end = of.onSync(state => { end(); done(state); }); });
            const [own, all] = [await first(it), await first(h)];
            return [own.status, own.unsaved > 0, all.unsaved > 0, await it.isDelivered(it.id),
              ...await Promise.all([it.dismissRejected(), h.signOut()].map(call => call.catch(refused => refused.code)))];
            """, """["offline",true,true,false,"InvalidOperation","Declined"]"""),
        ("ReplicatedLog", "const it = await h.log('log'); await it.append('one'); await it.append('two'); return (await it.all({ skip: 1 })).map(r => r.value);", """["two"]"""),
        ("Capabilities", """
            const it = await h.capabilities('team', { capabilities: ['write'] });
            await it.define('read', ['write']);
            await it.enroll(a.publicKey);
            await it.grant(a.keyId, 'write');
            const held = (await it.all()).capabilities.find(c => c.name === 'write').holders;
            await it.revoke(a.keyId, 'write');
            return [held[0] === a.keyId, (await it.all()).capabilities.map(c => [c.name, c.holders.length])];
            """, """[true,[["read",0],["write",0]]]"""),
        ("Capabilities, at once", """
            const team = await a.capabilities('with managers', { capabilities: { admin: [], write: ['admin'] } });
            const notes = await a.log('managed', { governedBy: team.id, requires: { all: 'write' } });
            const advances = async () => (await notes.entries()).entries.filter(({ payload }) => payload.action === 'ref-advance').length;
            const holders = async () => (await team.all()).capabilities.find(({ name }) => name === 'write').holders.map(key => key === b.keyId);
            await team.grantNow(b.publicKey, 'write');
            const granted = [await holders(), await advances()];
            await team.revokeNow(b.keyId, 'write');
            return [granted, [await holders(), await advances()], (await notes.entries()).entries[0].payload.refAdvance];
            """, """[[[true],1],[[],2],["admin"]]"""),
        ("ReplicatedObject, permissions", """
            const team = await a.capabilities('found again', { capabilities: ['write'] });
            const it = await a.counter('protected', { governedBy: team.id, requires: { all: 'write' } });
            return [(await it.permissions()).id === team.id, await (await a.counter('unprotected')).permissions().catch(refused => refused.code)];
            """, """[true,"InvalidOperation"]"""),
        ("Space", """
            const it = await a.space('shop');
            await it.add('nails', 'counter', { initial: 1 });
            const there = await (await b.open(it.id)).whenHere();
            await there.whenSynced();
            await a.goOnline(false);
            const buy = { require: [['nails', 'atLeast', 1]], do: [['nails', 'add', -1]], review: true };
            const [one, two] = [await it.transact(buy), await there.transact(buy)];
            await a.goOnline();
            a.meet(b);
            for await (const _ of it.changes({ all: true })) if ((await it.review()).length > 0) break;
            const [lost] = await it.review();
            const again = await it.retry(lost.entry).catch(e => e.message);
            await it.dismiss(lost.entry);
            await it.seal();
            return [one.fate, two.fate, again, (await it.review()).length, (await it.all()).members[0].value, (await it.explain(lost.winners[0])).fate];
            """, """["live","live","condition 0 does not hold: nails atLeast 1; seen: 0",0,"0","live"]"""),
        ("Space, permissions", """
            const it = await a.space('bank', { capabilities: ['write', 'audit'], requires: { all: 'write' } });
            await it.add('hours', 'counter', { initial: 10 });
            await it.add('audits', 'counter', { requires: { all: 'audit' } });
            const there = await (await b.open(it.id)).whenHere();
            await there.whenSynced();
            const take = member => there.transact({ do: [[member, 'add', -9]] }).then(({ fate }) => fate, refused => refused.code);
            const asStranger = await take('hours');
            await it.capabilities.enroll(b.publicKey);
            await it.capabilities.grant(b.keyId, 'write');
            for await (const _ of there.changes({ all: true })) {
              if ((await there.capabilities.all()).capabilities.some(({ holders }) => holders.includes(b.keyId))) break;
            }
            return [asStranger, await take('audits'), await take('hours'), await there.values().then(({ hours, audits }) => [hours, audits])];
            """, """["InvalidOperation","InvalidOperation","live",[1,0]]"""),
        ("Space, of an earlier release", """
            const [team, made] = [await a.capabilities('of the old bank', { capabilities: ['write'] }), await a.space('old bank')];
            const [warn, warnings] = [console.warn, []];
            console.warn = warning => warnings.push(warning);
            const opened = await a.space('old bank', { governedBy: team.id, requires: { all: 'write' } }).finally(() => { console.warn = warn; });
            return [opened.id === made.id, warnings.map(warning => warning.includes("'governedBy' does not apply to a space"))];
            """, "[true,[true]]"),
        ("Group", """
            const check = { 'Not enough time.': 'after.minutes >= 0' }, fields = { minutes: 'int' };
            const rules = { amend: {}, maps: { Accounts: { fields, add: {}, edit: {}, check } } };
            const a = await hhs.open({ keep: false });   // other rows forget the shared peer's phrase, and list its private objects
            const it = await a.group('time bank', { rules });
            const { entry } = await it.transact({ do: [['Accounts', 'put', '__proto__', { minutes: 5 }]] });
            const spend = { do: [['Accounts', 'increment', '__proto__', { minutes: -6 }]] };
            const refused = await it.transact(spend).catch(e => [e.code, e.message, e.rule.key]);
            await it.whenFinal(entry);
            const final = Object.entries((await it.readFinal()).Accounts);
            await it.setRules({ ...rules, amend: undefined });
            const again = await a.group('time bank');
            return [refused, await it.whyRefused(spend), final, Object.keys(JSON.parse(await again.rules())), it.me === await a.personId(),
              (await it.status()).isSealer, it.map('Accounts') === it.map('Accounts')];
            """, """[["RuleFails","Not enough time.","__proto__"],"Not enough time.",[["__proto__",{"minutes":5}]],["maps"],true,true,true]"""),
        ("Group, with comments in its rules", """
            const h = await hhs.open({ keep: false });
            const text = '\ufeff{"$schema":"a",/* b */"amend":{},"maps":{},}', next = { $schema: 'a', maps: { A: { fields: {} } } };
            const firstWarning = new Promise(done => h.onWarning(warning => warning.includes('rules differ') && done(warning)));
            await h.group('commented', { rules: text });
            const it = await h.group('commented', { rules: text });
            const before = [await it.rules(), await it.hasRules(text), await it.hasRules({ maps: {}, amend: {} }), await it.hasRules(next)];
            await it.setRules(next);
            const after = [await it.rules() === JSON.stringify({ maps: next.maps }, null, 2), await it.hasRules(next)];
            const mistake = await it.hasRules('// a\n{]').catch(failure => failure.message.includes('line 2, column 2'));
            for (const rules of [next, text]) await h.group('other', { rules });
            const warning = await firstWarning;
            await h.close();
            return [before, after, mistake, warning.includes("'other'")];
            """, """[["{\"amend\":{},\"maps\":{}}",true,true,false],[true,true],true,true]"""),
        ("Group, opened by its id", """
            const h = await hhs.open({ keep: false }), { warn } = console;
            const { id } = await h.group('empty', { rules: { maps: {} } }), it = await h.open(id);
            const warning = await new Promise(done => {
              console.warn = text => text.includes('Bokings') && done(text);
              it.map('Bokings');
            });
            console.warn = warn;
            await h.close();
            return warning.startsWith(`hhs: '${id}':`);
            """, "true"),
        ("Group, warnings", """
            const h = await hhs.open({ store: 'warned' });
            const warningOf = name => new Promise(done => h.onWarning(text => text.includes(name) && done(text.includes('rules differ'))));
            const openTwice = async name => {
              for (const map of ['A', 'B']) await h.group(name, { rules: { maps: { [map]: { fields: {} } } } });
            };
            await openTwice('early');
            const early = await warningOf('early'), late = warningOf('late one');
            await openTwice('late one');
            const told = [early, await late];
            await h.close();
            return told;
            """, "[true,true]"),
        ("GroupMap, history", """
            const a = await hhs.open({ keep: false }), fields = { fields: { n: 'int' }, add: {}, edit: {}, remove: {} };
            const group = await a.group('bills', { rules: { maps: { Bills: fields, Notes: fields } } });
            const it = group.map('Bills'), ofMap = a.undo(it), ofGroup = a.undo(group), seen = [];
            const numbers = async () => [(await it.get('a'))?.n ?? null, (await group.map('Notes').get('a'))?.n ?? null];
            await ofMap.group(() => it.put('a', { n: 1 }));
            await ofGroup.group(() => group.transact({ do: [['Notes', 'put', 'a', { n: 2 }]] }));
            const undone = [await ofGroup.undo(), await numbers(), await ofMap.undo(), await numbers(), await ofMap.redo(), await numbers()];

            const ending = new AbortController();
            for await (const { changes: [change] } of group.feed({ signal: ending.signal })) {
              if (seen.push(`${change.map} ${change.after?.n}`) === 5) await it.update('a', { n: 3 });
              if (seen.length === 6) ending.abort();
            }
            await group.whenFinal((await group.revert((await it.history('a'))[0])).entry);
            const older = (await it.history('a', { skip: 1 })).length;
            await group.whenFinal((await it.eraseHistory('a')).entry);
            return [undone, seen.join(), await numbers(), older, (await it.history('a')).map(write => write.changes)];
            """, """[[true,[1,null],true,[null,null],true,[1,null]],"Bills 1,Notes 2,Notes undefined,Bills undefined,Bills 1,Bills 3",[1,null],4,[[]]]"""),
        ("GroupMap", """
            const a = await hhs.open({ keep: false });
            const group = await a.group('notes with rules', { rules: { maps: { Notes: { fields: { text: 'string' }, add: {}, edit: {}, remove: {} } } } });
            const it = group.map('Notes'), [one, two] = await Promise.all([it.add({ text: 'one' }), it.add({ text: 'two' })]);
            await it.update(two, { text: 'second' });
            await it.delete(one);
            let shown;
            for await (shown of it.watch({ orderBy: 'text', take: 9 })) break;
            for await (const { unsealed } of group.watchStatus()) if (unsealed === 0) break;
            return [[...shown.values()], await it.isFinal(two), await it.save(two, {}).catch(e => e.code)];
            """, """[[{"text":"second"}],true,"InvalidOperation"]"""),
        ("GroupMap, list", """
            const a = await hhs.open({ keep: false });
            const group = await a.group('agenda', { rules: { maps: { Agenda: { fields: { title: 'string', place: 'order' }, add: {}, edit: {} } } } });
            const it = group.map('Agenda'), keys = async () => [...(await it.all()).keys()].join();
            for (const key of ['roof', 'budget', 'garden']) await it.put(key, { title: key });
            const added = await keys();
            await it.move('garden', { before: 'budget' });
            await it.move('roof');
            await group.raiseFormat();
            return [added, await keys(), (await group.status()).format];
            """, """["roof,budget,garden","garden,budget,roof",2]"""),
        ("GroupMap, text", """
            const a = await hhs.open({ keep: false }), { writeKeptEdits, editsPrefix } = await import('./last-edits.js');
            const group = await a.group('minutes', { rules: { maps: { Agenda: { fields: { notes: 'text' }, add: {}, edit: {} } } } });
            const it = group.map('Agenda'), notes = it.text('a/b', 'notes');
            await it.put('a/b', { notes: 'one' });
            await notes.insert(3, ' two');
            // A closed page has left an edit at a version that the group no longer knows. It is kept twice, and written once.
            const [at, splices] = [[btoa('x'.repeat(32))], [{ index: 7, removed: 0, inserted: '!' }]];
            for (const stamp of ['AAAAAAAA', 'BBBBBBBB']) {
              const edits = [{ id: group.id, groupText: 'Agenda/notes/a/b', at, splices, stamp, length: 7, shown: 'one two' }];
              localStorage.setItem(`${editsPrefix('minutes')}tab`, JSON.stringify({ keyId: a.keyId, edits }));
              await writeKeptEdits('minutes', { identity: a, call: (...call) => notes.place.link.call(...call) });
            }
            return [(await it.get('a/b')).notes, notes === it.text('a/b', 'notes'), await it.text('other', 'notes').insert(0, 'a').catch(e => e.message)];
            """, """["one two!",true,"the change of Agenda is not possible: there is no item 'other'"]"""),
        ("Space, values", """
            const it = await a.space('store');
            for (const [name, type] of [['Stock/pen', 'counter'], ['Orders', 'record'], ['seats', 'record'], ['note', 'register']]) await it.add(name, type);
            const { version } = await it.all();
            await it.transact({ do: [['Stock/pen', 'add', 3], ['Orders', 'put', 'eve', { article: 'pen' }], ['Orders', 'put', 'bob', { article: 'ink' }], ['seats', 'set', '12', 'ann']] });
            await it.transact({ do: [['Orders', 'delete', 'bob']] });
            const [before, now] = [await it.values({ at: version }), await it.values()];
            for (let i = 0; i < 2; i++) await it.transact({ do: [['Stock/pen', 'add', 2 ** 52]] });
            const large = (await it.values())['Stock/pen'];
            return [before['Stock/pen'], before.Orders, now['Stock/pen'], now.Orders, now.seats, now.note, large === 2n ** 53n + 3n];
            """, """[0,{},3,{"eve":{"article":"pen"}},{"12":"ann"},null,true]"""),
    ];

    public static TheoryData<string> Types => [.. Calls.Select(calls => calls.Type)];

    [Fact]
    public void Every_method_in_the_TypeScript_declarations_is_called_by_a_test()
    {
        Assert.SkipWhen(Site.Folder is null, "the tab's files are not built");
        string types = File.ReadAllText(Path.Combine(Site.Folder!, "hhs.d.ts"));
        var promised = Declaration().Matches(types).SelectMany(type => Method().Matches(type.Groups["body"].Value).Select(method => (Type: type.Groups["name"].Value, Name: method.Groups["name"].Value))).ToArray();
        Assert.True(promised.Length > 60, "the types were not read");
        var missing = promised.Where(method => !Calls.Any(calls => calls.Type.Split(',')[0] == method.Type && calls.Script.Contains($".{method.Name}(", StringComparison.Ordinal))
            && !(method.Type == "Hhs" && Calls.Any(calls => Regex.IsMatch(calls.Script, $@"\b[hab]\.{method.Name}\(")))).ToArray();
        missing = [.. missing.Where(method => !IsCalledWithServer(method.Type, method.Name))];
        Assert.True(missing.Length == 0, $"not called: {string.Join(", ", missing)}");

        // The scripts of this class have no server or relay. The tests that have one call each type through a variable of this name.
        static bool IsCalledWithServer(string type, string method) => type switch
        {
            "Hhs" => HasCall(nameof(FamilyPageTests), "h", method) || HasCall(nameof(GroupPageTests), "h", method),
            "MapFamily" => HasCall(nameof(FamilyPageTests), "family", method),
            "ReplicatedMap" => HasCall(nameof(MapTablePageTests), "carers", method),
            "RowTransaction" => HasCall(nameof(MapTablePageTests), "tx", method),
            "Space" => HasCall(nameof(CheckedPageTests), "shops", method),
            _ => false,
        };

        static bool HasCall(string tests, string variable, string method) =>
            Regex.IsMatch(File.ReadAllText(Checkout.At($"tests/Browser.Tests/Chromium/{tests}.cs")), $@"\b{variable}\.{method}\(");
    }

    [Theory(Timeout = Hang.Test)]
    [Trait("Category", "Long")]
    [MemberData(nameof(Types))]
    public async Task The_JavaScript_methods_of_each_type_return_the_expected_results(string type)
    {
        var (_, script, answer) = Calls.Single(calls => calls.Type == type);
        var page = await PageAsync();
        Assert.Equal(answer, await page.EvaluateFunctionAsync<string>($$"""async () => JSON.stringify(await (async () => { {{script}} })())"""));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("(await h.set('of numbers')).add(NaN)", "InvalidOperation NaN is no number that can be stored")]
    [InlineData("(await h.set('of numbers')).add()", "InvalidOperation 'element' is missing")]
    [InlineData("h.text('of numbers')", "InvalidOperation 'of numbers' is of the type set, not text. Another app of this site may have made it: *open({ store })")]
    [InlineData("(await h.map('of values')).put('a', { due: new Date(0) })", "InvalidOperation 'due' is a Date: store its text, toISOString()")]
    [InlineData("(await h.map('of values')).put('a', new Map())", "InvalidOperation 'item' is a Map: store texts, numbers, booleans, arrays and plain objects")]
    [InlineData("(await h.log('of more values')).append([1n])", "InvalidOperation '0' is a BigInt: store a number, or its text")]
    [InlineData("(await h.log('of more values')).append({ half: '\\ud83d' })", "InvalidOperation 'half' has half a character, a surrogate without its partner")]
    [InlineData("(await h.log('of more values')).append({ null: true })", "InvalidOperation 'value' is an object with nothing but 'null' in it, which stands for null")]
    [InlineData("(await h.map('of values')).put('a', { due: { absent: true } })", "InvalidOperation 'item' has in 'due' an object with only the property 'absent', which is reserved for missing values")]
    [InlineData("(await h.map('of values')).find({ where: { owner: undefined } })", "InvalidOperation 'where.owner' is undefined: give it a value, or leave it out")]
    [InlineData("(await h.map('of values')).count({ where: { a: { $in: [/b/] } } })", "InvalidOperation 'where.a.$in.0' is a RegExp: *")]
    [InlineData("(await h.map('of values')).find({ orderBy: item => item.due })", "InvalidOperation 'orderBy' is a Function: *")]
    [InlineData("(await h.map('of values')).find({ orderBy: {} })", "InvalidOperation 'orderBy' is to be the name of a property*")]
    [InlineData("(await h.map('of values')).watch(item => item.done).next()", "InvalidOperation a query is an object, such as *")]
    [InlineData("(await h.map('of values')).watch({ limit: 20 }).next()", "InvalidOperation 'limit' is not part of a query*")]
    [InlineData("(await h.map('of values')).increment('a', { stock: undefined })", "InvalidOperation 'amounts.stock' is undefined: *")]
    [InlineData("h.map('of values', { version: true })", "InvalidOperation 'version' is to be the name of a property, such as '_rev'")]
    [InlineData("h.map('misspelled', { privat: true })", "InvalidOperation 'privat' is not an option of this call, which has *")]
    [InlineData("h.map('mistyped', { private: 'true' })", "InvalidOperation 'private' is to be true or false")]
    [InlineData("h.map('swapped', { Pirvate: true })", "InvalidOperation 'Pirvate' is not an option of this call*")]
    [InlineData("h.map('as in .NET', { isPrivate: true })", "InvalidOperation 'isPrivate' is not an option of this call*")]
    [InlineData("h.text('no object', 'private')", "InvalidOperation the options are to be an object*")]
    [InlineData("h.space('governed space', { governedBy: h.keyId, requires: { all: 'write' } })", "InvalidOperation 'governedBy' does not apply to a space*")]
    [InlineData("h.meet(a)", "Unsupported two peers of one page meet only where each is opened with keep: false")]
    [InlineData("a.meet(h)", "Unsupported two peers of one page meet only where each is opened with keep: false")]
    [InlineData("h.set()", "InvalidOperation 'name' is to be a text")]
    [InlineData("h.connect('nonsense')", "InvalidOperation 'nonsense' is not a peer address: expected KEYID@ws://HOST:PORT")]
    [InlineData("hhs.open({ keep: false, runtime: 'nowhere' })", "Failed the runtime does not load from *")]
    public async Task An_invalid_call_throws_an_HhsError_with_a_code_and_an_explanation(string call, string expected)
    {
        var page = await PageAsync();
        string error = await page.EvaluateFunctionAsync<string>($$"""async () => { await h.set('of numbers'); try { await {{call}}; } catch (e) { return e instanceof hhs.HhsError ? `${e.code} ${e.message}` : `no HhsError: ${e}`; } }""");
        Assert.Matches($"^{Regex.Escape(expected).Replace("\\*", ".*", StringComparison.Ordinal)}$", error);
    }

    // All in one page: to start the runtime takes longer than any of this.
    private async Task<IPage> PageAsync()
    {
        if (_page is not null) return _page;
        _page = await chromium.OpenAsync(await chromium.StartAsync());
        await _page.EvaluateFunctionAsync("async () => { [window.h, window.a, window.b] = await Promise.all([hhs.open(), hhs.open({ keep: false }), hhs.open({ keep: false })]); a.meet(b); }");
        return _page;
    }

    private static IPage? _page;

    [GeneratedRegex(@"^export (interface|class) (?<name>\w+).*\{\r?\n(?<body>(.*\r?\n)*?)\}", RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"^  (?<name>\w+)(<.*>)?\(", RegexOptions.Multiline)]
    private static partial Regex Method();
}
