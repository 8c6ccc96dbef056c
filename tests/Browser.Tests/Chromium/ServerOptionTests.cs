using static Hhs.Browser.Tests.Chromium.CheckedSite;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>A page with a login gives options for a collection that its server creates.</summary>
[Trait("Category", "Long")]
public sealed class ServerOptionTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>, IAsyncDisposable
{
    private readonly CheckedSite _site = new(chromium);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact(Timeout = Hang.Test)]
    public async Task A_collection_of_the_server_refuses_protections_and_warns_of_other_options() => await RunAsync(await _site.LogInAsync("ann"), """
        await use('map', 'boards');
        const ignored = { capabilities: ['write'], forOriginals: true, initial: {}, original: 'newest', seed: 's', title: 'Boards' };
        for (const [option, value] of Object.entries(ignored)) {
          const warnings = [];
          console.warn = warning => warnings.push(warning);
          await h.map('boards/a', { [option]: value });
          same(await failureOf(h.maps('boards', { [option]: value })), await failureOf(h.maps('boards')));
          same([option, warnings.filter(warning => warning.includes(`'${option}' is not an option`)).length], [option, 2]);
        }
        const refused = { governedBy: h.keyId, requires: {} };
        for (const [option, value] of [...Object.entries(refused), ['privat', true]]) {
          for (const failure of [await failureOf(h.map('boards/a', { [option]: value })), await failureOf(h.maps('boards', { [option]: value }))]) {
            same([failure, failure.startsWith(`InvalidOperation: '${option}' is not an option of 'boards`)], [failure, true]);
          }
        }
        same(await failureOf(h.map('boards/a', { private: false, invitation: '', withItems: true, seed: undefined, version: '_rev' })), 'done');
        same(String(await (await h.counter('visits', { local: true, initial: 7 })).all()), '7');

        for (const options of [{ local: true }, { rules: [() => true] }, { rules: false }]) {
          same(await failureOf(h.maps('boards', options)), await failureOf(h.maps('boards')));
          same(await failureOf(h.map('form', { local: true, ...options })), 'done');
          if (!options.local) same(await failureOf(h.map('boards/a', options)), 'done');
        }
        same((await failureOf(h.maps('boards', { private: true }))).includes('local'), false);
        same((await failureOf(h.group('club', { rules: Promise.resolve('{}') }))).includes("'rules' is to be"), true);
        """);
}
