using System.Text.Json;
using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>The part of samples/Coop that every group's app has: group-app.js.</summary>
[Trait("Category", "Long")]
public sealed class GroupTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task A_link_on_a_second_device_adds_no_member_and_the_phrase_replaces_a_lost_device()
    {
        var phones = await chromium.StartAsync();
        var tablets = await chromium.StartAsync();
        await using var app = new CoopApp();
        app.Start();
        var phone = await Neighbour.VisitAsync(phones, app.Address);
        await phone.FoundAsync("Ann");
        await phone.OpenAsync("Settings");
        await phone.SeesAsync("This browser has agreed to keep your data");
        string words = await phone.WriteDownPhraseAsync();
        await phone.OpenAsync("Members");
        string link = await phone.InviteAsync();

        var tablet = await Neighbour.VisitAsync(tablets, link);
        await tablet.SeesButtonsAsync("You are invited", "Join the group", "I am a member on another device");
        await tablet.PressAsync("I am a member on another device");
        await tablet.TypeAsync("Your recovery phrase", words);
        Assert.DoesNotContain(words, await tablet.Page.EvaluateExpressionAsync<string>("JSON.stringify(sessionStorage)"), StringComparison.Ordinal);
        await tablet.AddDeviceAsync(words);
        Assert.Equal("", await tablet.Page.EvaluateExpressionAsync<string>("location.hash"));
        Assert.Equal(1, await tablet.RunAsync<int>("return (await space.members()).length;"));

        await tablet.OpenAsync("Settings");
        await tablet.ClickAsync("This one is lost");
        await tablet.SubmitAsync("Remove the device", new { words });
        await phone.SeesAsync("This device was removed");
        await phone.SpeaksPlainlyAsync();
        await tablet.OpenAsync("Forum");
        await tablet.SubmitAsync("Post", new { text = "I have a tablet" });
        await tablet.SeesFinalAsync("I have a tablet");

        app.Disconnect();
        await tablet.SeesAsync("Offline");
        await tablet.OpenAsync("Settings");
        await tablet.Page.EvaluateExpressionAsync("window.confirm = question => (window.asked = question).startsWith('Delete all')");
        await tablet.ClickAsync("Sign out");
        await tablet.UntilAsync("() => window.asked?.includes('your other devices list this one') && idleControl('Sign out')");
        Assert.False(await tablet.RunAsync<bool>("return (await hhs.devices())[0].isSignedOut;"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_visitor_with_an_own_group_joins_by_a_link_and_neither_bad_items_nor_a_namesake_go_unnoticed()
    {
        var anns = await chromium.StartAsync();
        var bobs = await chromium.StartAsync();
        await using var app = new CoopApp();
        app.Start();
        var (ann, bob) = (await Neighbour.VisitAsync(anns, app.Address), await Neighbour.VisitAsync(bobs, app.Address));
        await bob.FoundAsync("Bob");
        await bob.OpenAsync("Members");
        await bob.SeesAsync("Bob owner");

        await ann.FoundAsync("Ann");
        await JoinAfterADeadLinkAsync(ann, bob);
        await PostPhotosAsync(ann, bob);
        await ExportAsync(ann, bob);
        await WriteBadItemsAsync(ann, bob);
        await ClearANameAsync(ann, bob);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_developer_sees_her_mistakes_while_she_turns_the_app_into_another_and_a_full_or_lost_relay_is_shown()
    {
        var browser = await chromium.StartAsync();
        await using var app = new CoopApp { RelayQuota = "128 KiB" };
        app.Start();
        app.Edits["/app/main.js"] = "\nstart(;";
        var ann = await Neighbour.VisitAsync(browser, app.Address);
        await ann.SeesAsync("app/main.js, line 2");

        app.Edits["/app/main.js"] = ExpensesApp;
        app.Edits["/rules.json"] = ExpensesRules.Replace("People", "Persons", StringComparison.Ordinal);
        await ann.ReloadFromSiteAsync();
        await ann.FoundAsync("Ann");
        await ann.SeesAsync("rules.json needs this map");
        app.Edits.TryRemove("/rules.json", out _);
        await ann.FoundAsync("Ann");
        await ann.SeesAsync("Total: 0");

        app.Edits["/rules.json"] = ExpensesRules.Replace("after.cents", "after.cent", StringComparison.Ordinal);
        await ann.ReloadFromSiteAsync();
        await ann.SeesAsync("Shares", within: "rules.json has a mistake");
        app.Edits["/rules.json"] = ExpensesRules;
        await ann.ReloadFromSiteAsync();
        await ann.ClickAsync("Adopt these rules");
        await ann.NoLongerSeesAsync("This site has new rules");
        await ann.SubmitAsync("Split", new { cents = "250" });
        await ann.SeesAsync("Total: 250 Ann owes Ann 250");
        await ann.SeesButtonsAsync("Ann owes", "Double");
        await ann.ClickAsync("Correct");
        await ann.UntilAsync("() => Boolean(window.corrected)");
        Assert.Equal("""{"payer":"gone","debtors":["gone"]}""", await ann.Page.EvaluateExpressionAsync<string>("JSON.stringify(corrected)"));

        await ann.RunAsync<object>("""
            for (let count = 0; count < 5; count++) await space.map('Shares').add({ payer: me, debtor: me, cents: 1, note: 'x'.repeat(40_000) });
            """);
        await ann.SeesAsync("no room", within: "The server is full");
        await ann.SubmitAsync("Split", new { cents = "1" });
        await ann.SeesAsync("not sent");
        await ann.OpenAsync("Members");
        await ann.SeesButtonsAsync("A link admits");
        app.Disconnect();
        await ann.SeesButtonsAsync("The server cannot be reached", "Reload");
        await ann.SpeaksPlainlyAsync();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task After_Invite_the_Tab_key_leads_to_the_new_link()
    {
        var browser = await chromium.StartAsync();
        await using var app = new CoopApp();
        app.Start();
        var ann = await Neighbour.VisitAsync(browser, app.Address);
        await ann.FoundAsync("Ann");
        await ann.OpenAsync("Members");

        await ann.PressAsync("Invite");
        await ann.SeesButtonsAsync("A link admits", "Copy", "Close all links");
        await ann.Page.Keyboard.PressAsync("Tab");

        Assert.Equal("Invitation link", await ann.Page.EvaluateExpressionAsync<string>("document.activeElement.getAttribute('aria-label')"));
    }

    private static async Task JoinAfterADeadLinkAsync(Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Members");
        string dead = await ann.InviteAsync();
        await ann.ClickAsync("Close all links");
        string link = await ann.InviteAsync();   // The relay then has the revocation too.

        await bob.GoToAsync(dead);
        await bob.SeesAsync("Bob", within: "Your groups in this browser");
        await bob.JoinAsync("Bob");
        await bob.SeesAsync("This link does not work");
        await bob.SubmitAsync("Open the link", new { link });
        await bob.SeesAsync("You are invited");
        Assert.NotEqual(link, await bob.Page.EvaluateExpressionAsync<string>("location.href"));
        await bob.JoinAsync("ANN\u3164");
        await ann.SeesAsync("This name appears twice", within: "Ann (no. 1) owner");
        await ann.SeesAsync("(no. 2) member");
        await ann.SpeaksPlainlyAsync();
        await bob.OpenAsync("Settings");
        await bob.ClickAsync("Change your name");
        await bob.SubmitAsync("Save the name", new { name = "Bob" });
        await ann.SeesAsync("Bob member");
    }

    private static async Task PostPhotosAsync(Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Forum");
        await bob.OpenAsync("Forum");
        await ann.SubmitAsync("Post", new { text = "  " });
        await ann.SeesAsync("Fill in");
        await ann.OpenAsync("Polls");
        await ann.NoLongerSeesAsync("Fill in");
        await ann.OpenAsync("Forum");
        await ann.ChoosePhotoAsync(isReadable: false);
        await ann.SubmitAsync("Post", new { text = "Broken" });
        await ann.SeesAsync("This browser cannot read it");
        await ann.ChoosePhotoAsync();
        await ann.SubmitAsync("Post", new { text = "Our garden (https://forum.example/garden)." });

        await bob.SeesPhotoAsync();
        Assert.Equal("https://forum.example/garden", await bob.Page.EvaluateExpressionAsync<string>("document.querySelector('.text a').href"));
        Assert.Equal(0, await bob.RunAsync<int>("""
            const [post] = (await space.map('Posts').all()).values();
            return (await hhs.attachment(post.photo)).here;
            """));
    }

    // Bob has only the preview.
    private static async Task ExportAsync(Neighbour ann, Neighbour bob)
    {
        var whole = await ExportOfAsync(ann);
        var photo = Assert.Single(whole.GetProperty("maps").GetProperty("Posts").EnumerateObject()).Value.GetProperty("photo");
        Assert.StartsWith("data:image/png;base64,", FileIn(whole, photo));

        await bob.RunAsync<object>("await hhs.goOnline(false);");
        await bob.SeesAsync("Offline");
        await bob.UntilAsync("() => controls().find(control => textOf(control).startsWith('Save the photo')).click() ?? true");
        await bob.SeesAsync("That needs a connection");
        var partial = await ExportOfAsync(bob);
        await bob.SeesAsync("The export lacks 1 of 1 files in full size");
        Assert.StartsWith("data:image/jpeg;base64,", FileIn(partial, photo.GetProperty("preview")));
        Assert.StartsWith("Our garden", Assert.Single(partial.GetProperty("missing").EnumerateArray()).GetProperty("name").GetString());
        await bob.RunAsync<object>("await hhs.goOnline();");

        static string? FileIn(JsonElement export, JsonElement file) =>
            export.GetProperty("files").GetProperty(file.GetProperty("attachment").GetString()!).GetString();
    }

    private static async Task<JsonElement> ExportOfAsync(Neighbour member)
    {
        await member.OpenAsync("Settings");
        await member.Page.EvaluateExpressionAsync("""
            HTMLAnchorElement.prototype.click = async function () {
              delete HTMLAnchorElement.prototype.click;
              window.saved = await (await fetch(this.href)).text();
            };
            """);
        await member.ClickAsync("Export with files");
        await member.UntilAsync("() => Boolean(window.saved)");
        return JsonElement.Parse(await member.Page.EvaluateExpressionAsync<string>("saved"));
    }

    // A vote's key contains its poll's key, so no vote for the first poll can even be checked.
    private static async Task WriteBadItemsAsync(Neighbour ann, Neighbour bob)
    {
        await bob.RunAsync<object>("""
            const poll = { by: me, at: 1, question: 'When?', options: ['Monday', 'Friday'], isOpen: true };
            await space.transact({ do: [
              ['Polls', 'put', 'x'.repeat(70) + me, poll],
              ['Polls', 'put', me, poll],
              ['Posts', 'put', me, { by: me, at: 9e14, text: 'Always on top' }],
              ['Posts', 'put', `1${me}`, { by: me, at: 1, text: 'No reference', photo: { size: 1, attachment: { toString: 1 } } }],
              ['Posts', 'put', `2${me}`, { by: me, at: 1, text: 'No picture', photo: await hhs.attach(new Blob(['x'], { type: 'image/png' })) }],
            ] });
            """);
        await ann.OpenAsync("Forum");
        await ann.SeesAsync("No reference This photo cannot be shown");
        await ann.SeesAsync("No picture This photo cannot be shown");
        await ann.NoLongerSeesAsync("Always on top");
        await ann.ClickAsync("Dated in the future");
        await ann.SeesAsync("Always on top");
        await ann.OpenAsync("Polls");
        await ann.SeesAsync("This item cannot be shown");
        await ann.SeesAsync("When? Monday");
    }

    private static async Task ClearANameAsync(Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Members");
        await ann.ClickAsync("Make moderator", within: "Ann owner");
        await ann.TypeAsync("Search", "BO");
        await ann.NoLongerSeesAsync("Ann owner");
        await ann.ClickAsync("Clear the name");
        await bob.SubmitAsync("Save the name", new { name = "Bob" }, within: "Tell the others your name");
    }

    private const string ExpensesRules = """
        { // Shared expenses
          "amend": { "Only an owner changes the rules.": "right == 'own'" },
          "maps": {
            "People": { "fields": { "name": "string" }, "add": { "Choose only your own name.": "key == author" } },
            "Shares": { "fields": { "payer": "string", "debtor": "string", "cents": "int", "note": "string?" }, "edit": {},
              "add": { "End the key with your id.": "key.endsWith(author)", "A share is positive.": "after.cents > 0" } },
          } }
        """;

    private const string ExpensesApp = """
        import { field, form, h, start } from '../group-app.js';

        start({ name: 'coop', screens: { Expenses: expenses } });

        async function expenses(group) {
          const shares = [...(await group.map('Shares').all()).values()];
          const split = ({ payer, debtors, cents }) =>
            group.transact(debtors.map(debtor => ['Shares', 'put', group.newKey(), { payer, debtor, cents }]));
          return h('section', {},
            form('Split', split,
              field('input', 'cents', 'Cents for each', { type: 'number' }),
              group.chooseMember('payer', 'Paid by'),
              group.chooseMembers('debtors', 'For')),
            h('h2', {}, 'Total: ', shares.reduce((sum, share) => sum + share.cents, 0)),
            group.list('Shares', {}, (share, key) => h('article', {},
              `${group.nameOf(share.debtor)} owes ${group.nameOf(share.payer)} ${share.cents}`,
              group.action('Keep', [['Shares', 'update', key, { cents: share.cents }]]),
              group.action('Double', [['Shares', 'update', key, { cents: 2 * share.cents }]]))),
            form('Correct', values => { window.corrected = values; },
              group.chooseMember('payer', 'Paid by', { value: 'gone' }),
              group.chooseMembers('debtors', 'For', { value: ['gone'] })));
        }
        """;
}
