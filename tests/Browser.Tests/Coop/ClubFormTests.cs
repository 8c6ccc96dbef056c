using Hhs.Browser.Tests.Chromium;

namespace Hhs.Browser.Tests.Coop;

/// <summary>Two members edit the same items in an app whose author has not thought of that.</summary>
[Trait("Category", "Long")]
public sealed class ClubFormTests(ChromiumFixture chromium) : IClassFixture<ChromiumFixture>
{
    [Fact(Timeout = Hang.Test)]
    public async Task No_form_loses_the_edit_of_another_member_online_after_a_reload_or_offline()
    {
        await using var app = new CoopApp();
        app.Deploy(ClubApp.Screens, ClubApp.Rules);
        var members = await app.GatherAsync(chromium, "Ann", "Bob");
        var (ann, bob) = (members[0], members[1]);

        await EditMinutesAsync(app, ann, bob);
        await EditEachKindOfFieldAsync(ann, bob);
        await SaveSlowlyAsync(ann, bob);
        await EditCopyAsync(ann, bob);
        await EditOfflineAsync(app, ann, bob);
    }

    private static async Task EditMinutesAsync(CoopApp app, Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Minutes");
        await bob.OpenAsync("Minutes");
        await ann.ClickAsync("New minutes");
        await ann.SubmitAsync("Add", new { title = "January", text = "1. Fees\n2. Regatta" });
        await TypeMinutesAsync(bob, "1. Fees\n2. Regatta: 12 June");
        await SaveMinutesAsync(ann, "1. Fees: 120 euros\n2. Regatta");
        await bob.SeesAsync("120 euros");
        await bob.ClickAsync("Save");
        await ann.SeesAsync("1. Fees: 120 euros 2. Regatta: 12 June");
        await bob.SeesAsync("1. Fees: 120 euros 2. Regatta: 12 June");

        await TypeMinutesAsync(bob, "1. Fees: 120 euros\n2. Regatta: 19 June");
        await bob.Page.GoToAsync("about:blank");
        await SaveMinutesAsync(ann, "1. Fees: 90 euros\n2. Regatta: cancelled");
        await bob.Page.GoToAsync($"{app.Address}/#minutes");
        await bob.SeesAsync("Regatta: cancelled");
        await bob.ClickAsync("Edit");
        await bob.ClickAsync("Save");
        await bob.SeesAsync("Choose what to keep");
        await bob.SeesAsync("1. Fees: 90 euros 2. Regatta: cancelled", within: "Another member or device has also changed “Minutes”");
        await bob.ClickAsync("Keep both");
        await bob.ClickAsync("Save");
        await ann.SeesAsync("1. Fees: 90 euros 2. Regatta: cancelled 2. Regatta: 19 June");
    }

    private static async Task EditEachKindOfFieldAsync(Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Boats");
        await bob.OpenAsync("Boats");
        // Each drawing gives this field another initial value, which is nobody's edit.
        await ann.TypeAsync("New boat", "Swift");
        string initial = await ann.Page.EvaluateExpressionAsync<string>("fieldOf('New boat').defaultValue");
        await ann.UntilAsync("initial => dispatchEvent(new Event('focus')) && fieldOf('New boat').defaultValue !== initial", initial);
        await ann.ClickAsync("Add the boat");

        await bob.ClickAsync("Save");   // without a change
        await bob.TextInAsync("Name");
        Assert.True(await bob.Page.EvaluateExpressionAsync<bool>("document.getElementById('error').hidden"));

        // Bob changes all fields and changes them back, so the browser no longer lets them follow their defaults.
        await EnterAsync(bob, new { name = "x", seats = "9", keeper = "Bob", shed = "West", isReady = true });
        await EnterAsync(bob, new { name = "Swift", seats = "2", keeper = "Ann", shed = "North", isReady = false, fee = "2.5", crew = "Bob" });
        await EnterAsync(ann, new { name = "Swallow", seats = "4", keeper = "Bob", shed = "South", isReady = true, crew = "Ann" });
        await ann.ClickAsync("Save");
        await bob.SeesAsync("Swallow, no note, 4, 1.5, true, Bob, Ann, South");
        await bob.ClickAsync("Save");
        await ann.SeesAsync("Swallow, no note, 4, 2.5, true, Bob, Ann+Bob, South");
        await bob.SeesAsync("4, 2.5");

        await EnterAsync(bob, new { seats = "8", shed = "West" });
        await EnterAsync(ann, new { seats = "6", shed = "North" });
        await ann.ClickAsync("Save");
        await bob.SeesAsync("Swallow, no note, 6");
        await bob.ClickAsync("Save");
        await bob.SeesAsync("Their version: North", within: "has also changed “Shed”");
        await bob.ClickAsync("Keep mine", within: "has also changed “Shed”");
        await bob.ClickAsync("Keep theirs", within: "has also changed “Seats”");
        await bob.ClickAsync("Save");
        await ann.SeesAsync("Swallow, no note, 6, 2.5, true, Bob, Ann+Bob, West");
    }

    // Ann's edits arrive between Bob's click and his write, as they can while a form attaches a photo.
    private static async Task SaveSlowlyAsync(Neighbour ann, Neighbour bob)
    {
        await bob.SeesAsync("Ann+Bob, West");
        await bob.Page.EvaluateExpressionAsync("window.gate = new Promise(open => { window.openGate = open; }), null");
        await EnterAsync(bob, new { seats = "3" });
        await bob.ClickAsync("Save");
        await EnterAsync(ann, new { seats = "5", name = "Tern" });
        await ann.ClickAsync("Save");
        await bob.SeesAsync("Tern, no note, 5");
        await bob.Page.EvaluateExpressionAsync("openGate()");
        await bob.SeesAsync("Another member or device has just changed this.");
        await bob.ClickAsync("Save");
        await bob.ClickAsync("Keep mine");
        await bob.ClickAsync("Save");
        await ann.SeesAsync("Tern, no note, 3");
    }

    private static async Task EditCopyAsync(Neighbour ann, Neighbour bob)
    {
        await bob.SeesAsync("Tern, no note, 3");
        await bob.ClickAsync("Rename");
        await bob.TypeAsync("New name", "Gull");
        await EnterAsync(ann, new { name = "Heron" });
        await ann.ClickAsync("Save");
        await bob.SeesAsync("Heron, no note");
        await bob.ClickAsync("Set the name");
        await bob.SeesAsync("Their version: Heron");
        await bob.ClickAsync("Keep mine");
        await bob.ClickAsync("Set the name");
        await ann.SeesAsync("Gull, no note");
    }

    private static async Task EditOfflineAsync(CoopApp app, Neighbour ann, Neighbour bob)
    {
        await ann.OpenAsync("Events");
        await ann.ClickAsync("New event");
        await ann.SubmitAsync("Add", new { title = "Outing", when = "2027-01-10T09:00", places = "1" });
        await bob.OpenAsync("Events");
        await bob.SeesAsync("0 of 1");
        await app.WorkOfflineAsync(bob, async () =>
        {
            await bob.ClickAsync("Sign up");
            await bob.SeesAsync("1 of 1");
            await bob.OpenAsync("Boats");
            await EnterAsync(bob, new { note = "Oiled" });
            await bob.ClickAsync("Save");
            await bob.SeesAsync("Gull, Oiled");
            await bob.OpenAsync("Minutes");
            await SaveMinutesAsync(bob, "1. Fees: 90 euros\n2. Regatta: 19 June");
            await bob.NoLongerSeesAsync("cancelled");
        }, ann);
        await ann.ClickAsync("Sign up");
        await ann.SeesAsync("1 of 1");
        await ann.OpenAsync("Minutes");
        await SaveMinutesAsync(ann, "1. Fees: 95 euros\n2. Regatta: cancelled\n2. Regatta: 19 June");
        await ann.OpenAsync("Boats");
        await EnterAsync(ann, new { seats = "7" });
        await ann.ClickAsync("Save");
        await ann.SeesAsync("Gull, no note, 7");
        await ann.SeesAllSavedAsync();

        await bob.Page.GoToAsync($"{app.Address}/#events");
        await ann.SeesAsync("Gull, Oiled, 7");
        await bob.SeesAsync("Your entry for “Outing” not saved This event is full. Dismiss");
        await bob.SeesAsync("Your change to “January” not saved Another member or device has changed this first. 1. Fees: 90 euros 2. Regatta: 19 June");
        await bob.SeesButtonsAsync("Your change to “January”", "Edit again", "Dismiss");
        await bob.ClickAsync("Join the waiting list");
        await bob.SeesFinalAsync("Waiting list");
        await bob.SpeaksPlainlyAsync();

        await bob.ClickAsync("Edit again");
        await bob.ClickAsync("Save");
        await bob.NoLongerSeesAsync("Your change to");
        await ann.OpenAsync("Minutes");
        await ann.SeesAsync("1. Fees: 95 euros 2. Regatta: 19 June");
        await bob.UntilAsync("() => !JSON.stringify([localStorage, sessionStorage]).includes('\\\\\"base')");
    }

    private static Task TypeMinutesAsync(Neighbour member, string text) => member.UntilAsync("""
        value => {
          const field = document.querySelector('article details form:not([aria-busy]) textarea');
          if (!field) return false;
          field.closest('details').open = true;
          field.focus();
          return Object.assign(field, { value }).dispatchEvent(new Event('input', { bubbles: true }));
        }
        """, text);

    private static async Task SaveMinutesAsync(Neighbour member, string text)
    {
        await TypeMinutesAsync(member, text);
        await member.ClickAsync("Save");
        await member.UntilAsync("text => document.querySelector('.screen p.text').textContent === text && !document.querySelector('[aria-busy]')", text);
    }

    // An option or a box is named by its text.
    private static Task EnterAsync(Neighbour member, object values) => member.UntilAsync("""
        values => {
          const form = idleControl('Save')?.form;
          if (!form) return false;
          for (const [name, value] of Object.entries(values)) {
            const fields = [...form.querySelectorAll(`[name=${name}]`)], [field] = fields;
            if (typeof value === 'boolean') field.checked = value;
            else if (fields.length > 1) fields.find(box => textOf(box.labels[0]) === value).checked = true;
            else field.value = field.options ? [...field.options].find(option => option.text === value).value : value;
            field.dispatchEvent(new Event('input', { bubbles: true }));
          }
          return true;
        }
        """, values);
}
