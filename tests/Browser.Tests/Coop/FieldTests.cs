using Hhs.Browser.Tests.Chromium;
using PuppeteerSharp;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The fields and marks of a group's app, at a phone's width.</summary>
[Trait("Category", "Long")]
public sealed class FieldTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_select_and_a_textarea_show_the_value_that_a_screen_gives_them() =>
        Assert.Equal(["Alto", "Alto Bass", "Bring pencils."], await RunAsync<string[]>("""
            const options = () => voices.map(voice => h('option', {}, voice));
            await draw(form('Save', () => {},
              h('select', { name: 'voice', value: 'Alto' }, options()),
              h('select', { name: 'parts', multiple: true, value: ['Alto', 'Bass'] }, options()),
              h('textarea', { name: 'note', value: 'Bring pencils.' })));
            return ['voice', 'parts', 'note'].map(name => new FormData(document.forms[0]).getAll(name).join(' '));
            """));

    [Fact(Timeout = Hang.Test)]
    public async Task A_choice_starts_empty_follows_its_item_and_keeps_a_value_that_is_no_longer_offered() =>
        Assert.Equal(
            ["invalid: |Soprano|Alto|Bass", "Alto: Soprano|Alto|Bass", "Tenor: Soprano|Alto|Bass|Tenor", "Bass: |Soprano|Alto|Bass"],
            await RunAsync<string[]>("""
                const shown = [];
                for (const attributes of [{}, { value: 'Alto' }, { value: 'Tenor' }, { value: 'Bass', required: false }]) {
                  await draw(form('Save', () => {}, field('select', 'voice', 'Voice', { options: voices, ...attributes })));
                  const { voice } = document.forms[0].elements;
                  shown.push(`${voice.checkValidity() ? voice.value : 'invalid'}: ${[...voice.options].map(option => option.text).join('|')}`);
                }
                return shown;
                """));

    [Fact(Timeout = Hang.Test)]
    public async Task A_field_beside_another_is_wide_enough_for_its_date_file_or_choice() =>
        Assert.Empty(await RunAsync<string[]>("""
            const fields = ['date', 'datetime-local', 'month', 'week'].map(type => field('input', type, 'When', { type }));
            fields.push(photoField(), field('select', 'part', 'Part', { options: ['Second soprano, upper line'] }));
            await draw(fields.map(one => form('Add', () => {}, one, field('input', 'place', 'Place'))));
            return [...document.forms].map(({ elements: [control] }) => control).filter(control => {
              const shown = control.offsetWidth;
              control.style.cssText = 'position: absolute; width: max-content';
              return shown < control.offsetWidth;
            }).map(control => control.name);
            """));

    [Fact(Timeout = Hang.Test)]
    public async Task A_textarea_shows_all_lines_of_a_short_text_and_leaves_room_for_the_button_of_a_long_one()
    {
        int[] sizes = await RunAsync<int[]>("""
            const note = 'Breathe after bar 12, and not before the entry of the altos.\nSofter in the Sanctus.\n\nBring pencils.';
            await draw([note, note.repeat(50)].map(value => form('Save', () => {}, field('textarea', 'text', 'Note', { value }))));
            const [short, long] = document.querySelectorAll('textarea');
            return [short.scrollHeight - short.clientHeight, long.form.offsetHeight];
            """);
        Assert.Equal(0, sizes[0]);
        Assert.InRange(sizes[1], 1, Height);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_mark_is_as_wide_as_its_text_and_the_count_of_waiting_writes_takes_no_room_before_it_appears()
    {
        int[] widths = await RunAsync<int[]>("""
            await draw(h('article', {}, h('span.badge.pending', {}, 'not saved yet')),
              h('div.row', {}, h('h1.grow', {}, 'Choir'), h('div.state', {}, h('span.backlog', {}, '1 not sent'))));
            for (const animation of document.getAnimations()) Object.assign(animation, { playbackRate: 0, currentTime: 0 });
            return ['.badge', '.state'].map(part => document.querySelector(part).offsetWidth);
            """);
        Assert.InRange(widths[0], 1, Width / 2);
        Assert.Equal(0, widths[1]);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_field_shows_a_stored_time_in_the_users_zone() =>
        Assert.Equal(["2027-03-01T19:30", "2027-03-01T19:30", "2027-03-01T14:00", ""], await RunAsync<string[]>("""
            const values = ['2027-03-01T14:00:00.000Z', new Date('2027-03-01T14:00:00Z'), '2027-03-01T14:00', null];
            await draw(values.map(value => form('Save', () => {}, field('input', 'start', 'Start', { type: 'datetime-local', value }))));
            return [...document.forms].map(({ elements }) => elements.start.value);
            """));

    [Fact(Timeout = Hang.Test)]
    public async Task A_history_shows_the_first_amount_and_time_of_an_item() =>
        Assert.Equal(["Amount: 5.10", "Amount: 4.50", "Due: Mar 1, 2027, 7:30 PM", "Match fee"], await RunAsync<string[]>("""
            const added = { amount: 4.5, at: 1803909600000, due: '2027-03-01T14:00:00.000Z', what: 'Match fee' };
            const writes = [{ before: added, after: { ...added, amount: 5.1 } }, { after: added }]
              .map(change => ({ author: 'ann', changes: [{ map: 'Fees', key: 'a', ...change }] }));
            const rules = JSON.stringify({ maps: { Fees: { fields: { amount: 'decimal(2)' } } } });
            const group = { rules, people: new Map(), personRow: () => '', space: { map: () => ({ history: async () => writes }) } };
            const { itemHistory } = await import('/group-app/item-history.js');
            const fold = await itemHistory(group, 'Fees', 'a');
            fold.open = true;
            await new Promise(resolve => fold.addEventListener('toggle', resolve));
            return [...(await itemHistory(group, 'Fees', 'a')).querySelectorAll('.quote')].map(quote => quote.textContent.replace(/\s/g, ' '));
            """));

    [Fact(Timeout = Hang.Test)]
    public async Task The_refusal_of_a_value_in_the_wrong_form_names_its_field() =>
        Assert.Equal("The group’s rules expect another kind of value for “start”.", await RunAsync<string>("""
            const { reasonText } = await import('/group-app/sentences.js');
            return reasonText("the item does not fit Events: the property 'start' is declared as time, but is a string");
            """));

    private async Task<T> RunAsync<T>(string statements)
    {
        var page = await ChromiumFixture.NewPageAsync(await chromium.StartAsync());
        await using var sources = await Site.StartAsync(folder: Checkout.At("src/Tab/wwwroot"));
        await page.SetViewportAsync(new() { Width = Width, Height = Height });
        await page.EmulateTimezoneAsync("Asia/Kolkata");
        await page.GoToAsync($"{sources.Address}blank.html");
        await page.AddStyleTagAsync(new AddTagOptions { Path = Checkout.At("src/Tab/wwwroot/group-app/style.css") });
        return await page.EvaluateFunctionAsync<T>($$"""
            async () => {
              document.body.innerHTML = '<main id="page"></main><div id="error" hidden><p></p><button></button></div>';
              const modules = await Promise.all(['controls', 'dom', 'drafts', 'photos'].map(name => import(`/group-app/${name}.js`)));
              const { field, form, h, patchPage, photoField } = Object.assign({}, ...modules);
              const draw = async (...children) => patchPage(document.getElementById('page'), await h('div', {}, children));
              const voices = ['Soprano', 'Alto', 'Bass'];
              {{statements}}
            }
            """);
    }

    private const int Width = 390, Height = 760;
}
