using System.Text.Json;
using Hhs.Browser.Tests.Chromium;
using Hhs.Groups;
using Hhs.Model;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The frame of a group's app, and its sentences for the library's troubles, warnings and errors.</summary>
[Trait("Category", "Long")]
public sealed class WordingTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Theory]
    [InlineData("object dp5V0nhi: all is well")]
    [InlineData("by Cyra, d43b913d115f417e, taken 1")]
    [InlineData("The Sealer is away")]
    [InlineData("not final")]
    [InlineData("Ann (abcdef)")]
    public void The_check_of_a_page_finds_ids_and_the_words_of_the_library(string text) =>
        Assert.NotNull(ClubLanguage.FindJargon(text, "abcdefghijklmnopqrstuvwxyzabcdefghijklmnopq="));

    [Fact(Timeout = Hang.Test)]
    public async Task Each_trouble_warning_and_error_has_a_clubs_sentence_and_six_screens_fit_an_iPhone()
    {
        var browser = await chromium.StartAsync();
        await using var app = new CoopApp();
        app.Edits["/app/main.js"] = SixScreens;
        app.Start();
        var ann = await Neighbour.VisitAsync(browser, app.Address);
        await ann.FoundAsync("Ann");
        await ann.SeesAsync("Nothing yet");
        await ann.SeesAllSavedAsync();

        await ShowTroublesAsync(ann);
        await ShowWarningsAndErrorsAsync(ann);
        await TellNamesakesApartAsync(ann);
        await DeleteItemsByTheAppsTransactionsAsync(ann);
        await SortNamesBeyondThePageAsync(ann);

        await ann.Page.SetUserAgentAsync("Mozilla/5.0 (iPhone; CPU iPhone OS 17_0 like Mac OS X)");
        await ann.OpenAsync("Settings");
        await ann.SeesAsync("Add to Home Screen");
        await ann.SeesAsync("counts as another device");
        Assert.Equal(1, await ann.Page.EvaluateExpressionAsync<int>("new Set([...document.querySelectorAll('nav a')].map(tab => tab.offsetTop)).size"));
        Assert.Equal(390, await ann.Page.EvaluateExpressionAsync<int>("document.documentElement.scrollWidth"));

        await ann.Page.EvaluateExpressionAsync("navigator.standalone = true; dispatchEvent(new Event('focus'))");
        await ann.NoLongerSeesAsync("Add to Home Screen");
    }

    // These troubles need a lying member or a broken server, so the page gets them from a replaced status.
    private static async Task ShowTroublesAsync(Neighbour ann)
    {
        await ann.Page.EvaluateFunctionAsync("""
            async kinds => {
              const { space, me } = group, status = await space.status();
              const troubles = kinds.map(kind => ({ kind, text: `The sealer ${me} is ${kind}`, people: [me, me], doubts: [kind] }));
              window.calls = [];
              for (const call of ['reload', 'endDoubts']) space[call] = async seen => calls.push(seen?.doubts ?? call);
              space.status = async () => ({ ...status, unsealed: 2, troubles });
              dispatchEvent(new Event('focus'));
            }
            """, [Enum.GetNames<GroupTroubleKind>().Select(JsonNamingPolicy.CamelCase.ConvertName).ToArray()]);
        await ann.SeesAsync("2 waiting");
        await ann.SeesAsync("It came from Ann", within: "Your copy of the group may be wrong");
        await ann.SeesAsync("The group lets Ann in again", within: "A removal was undone");
        await ann.SpeaksPlainlyAsync();
        await ann.ClickAsync("Load the newest copy");
        await ann.ClickAsync("Share my changes");
        await ann.UntilAsync("() => calls.join() === 'reload,doubts'");
        await ann.Page.EvaluateExpressionAsync("delete group.space.status; dispatchEvent(new Event('focus'))");
        await ann.SeesAllSavedAsync();
    }

    private static async Task ShowWarningsAndErrorsAsync(Neighbour ann)
    {
        await ann.Page.EvaluateFunctionAsync("""
            async () => {
              const { addWarning } = await import('/group-app/troubles.js');
              addWarning(`object dp5V0nhi: the rollback of transaction ${group.me} is not final, and a new transaction resembles it, so both can count`);
              addWarning(`object dp5V0nhi: its snapshot was not saved, so the next start is slower: ${group.me}`);
            }
            """);
        await ann.SeesAsync("An earlier change of yours may still go through");
        await ann.SpeaksPlainlyAsync();

        string[] codes = [.. Enum.GetNames<RejectCode>(), "Unknown", "Closed", "Cleared", "Dropped", "SignedOut", "Failed"];
        string[] sentences = await ann.Page.EvaluateFunctionAsync<string[]>("""
            async codes => {
              const [{ messageOf }, { HhsError }] = [await import('/group-app/sentences.js'), await import('/hhs.js')];
              const refusals = [
                group.map('Posts').put('x', { colour: 'red' }), group.transact([['Posts', 'update', group.newKey(), { text: 'x' }]]),
                group.space.remove(group.me), group.space.takeOver({ words: (await group.hhs.words()).split(/\s+/, 2).join(' ') }),
                group.map('People').put('x', { name: 'Bob' }), group.map('Tools').put(group.newKey(), { by: group.me, at: 1e15, name: 'Saw' }),
              ];
              const failures = await Promise.all(refusals.map(call => call.catch(failure => failure)));
              return [...failures, ...codes.map(code => new HhsError(code, `the relay ${group.me} has failed`))].map(messageOf);
            }
            """, [codes]);
        Assert.All(sentences, sentence => Assert.Null(ClubLanguage.FindJargon(sentence)));
        Assert.Contains("adopt new rules", sentences[0], StringComparison.Ordinal);
        Assert.Equal(
            [
                "This no longer exists.", "A group needs an owner. First make another member an owner.",
                "A recovery phrase has 24 words, and you have typed 2.", "Choose only your own name.", "That number is too large.",
            ],
            sentences[1..6]);
    }

    // The first member has renamed herself, so the order of admission must not give her the plain name.
    private static async Task TellNamesakesApartAsync(Neighbour ann)
    {
        string[] written = ["ANN\u3164", "Ann", "\u0410nn", "Ann (no. 2)", "Bob", "A former member", "Cyr\u03B1", "Zoë", "Gus (treasurer)", "Bo (no. l)"];
        string[] shown = await ann.Page.EvaluateFunctionAsync<string[]>("""
            async written => {
              const { displayNames } = await import('/group-app/names.js');
              const members = written.map((_, index) => ({ person: `p${index}` }));
              const people = new Map(written.map((name, index) => [`p${index}`, { name }]));
              const everybody = [...members, { person: 'erased' }];
              const names = displayNames({ people, members, roster: { people: everybody } });
              return everybody.map(({ person }) => names.get(person).shown);
            }
            """, [written]);
        Assert.Equal(
            [
                "ANN\u1160 (no. 1)", "Ann (no. 2)", "\u0410nn (no. 3)", "Ann no. 2 (no. 4)", "Bob", "A former member (no. 6)", "Cyr\u03B1 (no. 7)", "Zoë",
                "Gus (treasurer)", "Bo no. l", "A former member",
            ],
            shown);
    }

    // Each post can only go after the next one, so each pass deletes one. The app keeps the first post, and only edits it.
    private static async Task DeleteItemsByTheAppsTransactionsAsync(Neighbour ann)
    {
        string kept = await ann.Page.EvaluateFunctionAsync<string>("""
            async () => {
              const { deleteItems } = await import('/group-app/own-items.js');
              const keys = [...'abcdefghijk'].map(letter => `${letter}:${group.me}`);
              await group.transact(keys.map(key => ['Posts', 'put', key, { by: group.me, at: 1, text: 'Hello' }]));
              async function deleteItem(_, map, key, { text }) {
                if (key === keys[0]) return [[map, 'update', key, { text: `${text}!` }]];
                const next = keys[keys.indexOf(key) + 1];
                return next && await group.map(map).get(next) ? [[map, 'update', key, { at: 2 }]] : undefined;
              }
              const kept = await deleteItems(group, { deleteItem }, group.me, ['Posts']);
              return [...kept.map(({ count, reason }) => `${count}: ${reason}`), (await group.map('Posts').get(keys[0])).text].join(' ');
            }
            """);
        Assert.Equal("1: The app keeps this. 2: Edit only your own text. Hello!", kept);
    }

    private static async Task SortNamesBeyondThePageAsync(Neighbour ann) =>
        Assert.Equal("awl|Äxte|Drill|Show more", await ann.Page.EvaluateFunctionAsync<string>("""
            async () => {
              const names = ['Saw', 'Drill', 'Äxte', 'Vice', 'Hammer', 'awl'];
              await group.space.transact({ do: names.map(name => ['Tools', 'put', group.newKey(), { by: group.me, name }]) });
              const draw = async ({ name }) => Object.assign(document.createElement('p'), { textContent: name });
              return (await group.list('Tools', { orderBy: 'name', take: 3 }, draw)).map(element => element.textContent).join('|');
            }
            """));

    private const string SixScreens = """
        import { h, start } from '../group-app.js';

        const screen = group => h('p.empty', {}, (window.group = group) && 'Nothing yet');
        start({ name: 'coop', screens: { News: screen, Events: screen, Minutes: screen, Photos: screen, Boats: screen, Training: screen } });
        """;
}
