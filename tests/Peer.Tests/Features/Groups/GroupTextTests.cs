using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Tests;
using Hhs.Groups;
using Hhs.Model.Dag;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Shared text in apps with real stores and a relay. The first test has the sample of docs/peer-to-peer/shared-text.md.</summary>
public sealed class GroupTextTests : Clubs
{
    private const string HouseRules = """
        { "maps": { "Agenda": {
          "fields": { "title": "string", "notes": "text", "isClosed": "bool" }, "add": {}, "remove": {},
          "edit": { "The minutes are closed.": "!before.isClosed || !('notes' in changed)" } } } }
        """;

    private sealed record Topic(string Title, string Notes, bool IsClosed = false);

    private sealed record House(MapMember<Topic> Agenda);

    [Fact(Timeout = Hang.Test)]
    public async Task Typing_and_a_saved_string_merge_and_reach_a_stream_and_a_cursor()
    {
        var (house, ofBob, _, _, _) = await StartAsync("");
        var bobs = await NotesOfAsync(ofBob);

        TextHandle notes = await house.TextAsync(h => h.Agenda, "roof", a => a.Notes);
        await notes.InsertAsync(0, "The roof leaks.");

        await using var typing = notes.Typing();   // writes after a pause
        await typing.InsertAsync(15, " Ann calls a roofer.");

        await HasAsync(bobs, "The roof leaks. Ann calls a roofer.");
        var cursor = await bobs.CursorAsync(9, stickToNext: true, Cancel);
        var shown = await bobs.EditAsync(Position.Empty, [], cancel: Cancel);
        await house.Map(h => h.Agenda).PutAsync("roof", new("Roof", "The old roof leaks. Ann calls a roofer."), Cancel);
        Assert.Equal([new(4, 0, "old ")], (await bobs.ChangesAsync(shown.Version, Cancel).FirstAsync(Cancel)).Splices);
        var edit = await bobs.EditAsync(shown.Version, [new(16, 3, "Bob")], cancel: Cancel);

        Assert.Equal([new(4, 0, "old ")], edit.Splices);
        Assert.Equal(13, await bobs.IndexOfAsync(cursor, Cancel));
        await HasAsync(notes, "The old roof leaks. Bob calls a roofer.");
        await RefusedAsync("do not declare 'title' as a text", () => house.TextAsync(h => h.Agenda, "roof", a => a.Title, Cancel));
        await Assert.ThrowsAnyAsync<HhsException>(() => notes.AuthorsAsync(cancel: Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Offline_typing_is_one_write_that_outlasts_a_restart_and_applies_across_an_erasure()
    {
        var (house, _, ann, bob, relay) = await StartAsync("Eve lives at Elm Street. The roof leaks.");
        await bob.DisposeAsync();
        await using (var offline = StartOffline("bob"))
        {
            var away = await OpenHouseAsync(offline);
            await TypeAsync(await NotesOfAsync(away), 24, " Sadly.");
            Assert.Equal(1, (await away.StatusAsync(Cancel)).Unsealed);
        }

        await (await NotesOfAsync(house)).DeleteAsync(0, 24, Cancel);
        await Eventually.Holds(() => house.IsFinalAsync(h => h.Agenda, "roof", Cancel), "the deletion is final");
        await house.ForgetAsync(Cancel);
        Assert.DoesNotContain("Elm", await StoredBaseAsync(ann, house), StringComparison.Ordinal);
        await ann.DisposeAsync();

        await HasAsync(await NotesOfAsync(await OpenHouseAsync(Start("bob", relay))), " Sadly. The roof leaks.");
        await HasAsync(await NotesOfAsync(await OpenHouseAsync(Start("ann", relay))), " Sadly. The roof leaks.");
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Typing_that_the_rules_refuse_later_is_one_entry_of_the_review_and_can_be_retried()
    {
        var (house, _, _, bob, relay) = await StartAsync("Roof:");
        await bob.DisposeAsync();
        await using (var offline = StartOffline("bob"))
        {
            var notes = await NotesOfAsync(await OpenHouseAsync(offline));
            await notes.InsertAsync(5, " it leeks", Cancel);
            await notes.DeleteAsync(11, 3, Cancel);
            await notes.InsertAsync(11, "aks", Cancel);
        }
        await FinalAsync(house.TransactAsync((h, tx) => tx.Put(h.Agenda, "roof", new("Roof", "Roof:", IsClosed: true)), Cancel));

        var ofBob = await OpenHouseAsync(Start("bob", relay));
        var lost = (await ofBob.WatchReviewAsync(Cancel).FirstAsync(all => all is [{ Account.IsFinal: true }], Cancel))[0];

        Assert.Equal([" it leaks"], lost.Typed);
        Assert.Equal("Roof: it leaks", lost.ItemsOf(h => h.Agenda)["roof"].Notes);
        Assert.Contains("The minutes are closed.", lost.Reason, StringComparison.Ordinal);
        await ofBob.Map(h => h.Agenda).PutAsync("roof", new("Roof", "Roof:"), Cancel);
        await FinalAsync(lost.RetryAsync(Cancel));
        await HasAsync(await NotesOfAsync(house), "Roof: it leaks");
        Assert.Empty(await ofBob.ReviewAsync(cancel: Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_item_whose_text_is_longer_than_other_values_may_be_can_still_be_saved()
    {
        var house = await Start("ann").Groups.OpenAsync<House>("house", HouseRules, cancel: Cancel);
        var agenda = house.Map(h => h.Agenda);
        await agenda.PutAsync("roof", new("Roof", ""), Cancel);
        await (await NotesOfAsync(house)).InsertAsync(0, new('a', 100_000), Cancel);

        await agenda.PutAsync("roof", new("The roof", new string('a', 100_000) + "!"), Cancel);

        var topic = (await house.ReadAsync(h => h.Agenda, Cancel))["roof"];
        Assert.Equal(("The roof", 100_001), (topic.Title, topic.Notes.Length));
        await RefusedAsync("65,536", () => agenda.PutAsync("roof", topic with { Title = topic.Notes }, Cancel));
        await RefusedAsync("131,072", async () => await (await NotesOfAsync(house)).InsertAsync(0, new('b', 40_000), Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_revert_puts_an_item_with_a_long_text_back()
    {
        var house = await Start("ann").Groups.OpenAsync<House>("house", HouseRules, cancel: Cancel);
        var agenda = house.Map(h => h.Agenda);
        await agenda.PutAsync("roof", new("Roof", ""), Cancel);
        await (await NotesOfAsync(house)).InsertAsync(0, new('語', 131_072), Cancel);
        await FinalAsync(house.TransactAsync((h, tx) => tx.Remove(h.Agenda, "roof"), Cancel));

        await FinalAsync(house.RevertAsync((await house.HistoryAsync(h => h.Agenda, "roof", cancel: Cancel))[0], Cancel)!);

        Assert.Equal(new("Roof", new('語', 131_072)), await agenda.GetAsync("roof", Cancel));
        await RefusedAsync("131,072", () => agenda.PutAsync("door", new("Door", new('a', 131_073)), Cancel));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_that_is_sent_again_after_a_restart_is_written_once()
    {
        const string Stamp = "AAAAAAAA";
        await using (var first = Start("ann"))
        {
            var house = await first.Groups.OpenAsync<House>("house", HouseRules, cancel: Cancel);
            await house.Map(h => h.Agenda).PutAsync("roof", new("Roof", "leaks"), Cancel);
            var before = await NotesOfAsync(house);
            await before.EditAsync((await before.EditAsync(Position.Empty, [], cancel: Cancel)).Version, [new(0, 0, "It ")], null, Stamp, Cancel);
            await before.InsertAsync(8, "!", Cancel);
        }
        var notes = await NotesOfAsync(await OpenHouseAsync(Start("ann")));
        var shown = (await notes.EditAsync(Position.Empty, [], cancel: Cancel)).Version;

        var again = await notes.EditAsync(shown, [new(0, 0, "It ")], null, Stamp, Cancel);

        Assert.Equal(("It leaks!", shown), (await notes.TextAsync(cancel: Cancel), again.Written));
    }

    private async Task<(IGroup<House> OfAnn, IGroup<House> OfBob, HhsPeer Ann, HhsPeer Bob, HhsNode Relay)> StartAsync(string notes)
    {
        var relay = await StoringRelayAsync();
        var (ann, bob) = (Start("ann", relay), Start("bob", relay));
        var ofAnn = await ann.Groups.OpenAsync<House>("house", HouseRules, cancel: Cancel);
        await FinalAsync(ofAnn.TransactAsync((h, tx) => tx.Put(h.Agenda, "roof", new("Roof", notes)), Cancel));
        var ofBob = await bob.Groups.JoinAsync<House>("house", await ofAnn.InviteAsync(MemberRight.Write, cancel: Cancel), Cancel);
        await Eventually.Holds(async () => (await ofBob.ReadFinalAsync(h => h.Agenda, Cancel)).Count == 1, "Bob has the topic");
        return (ofAnn, ofBob, ann, bob, relay);
    }

    private HhsPeer StartOffline(string name) => new() { Folder = FolderOf(name), Connect = _ => throw new IOException("offline") };

    private static Task<IGroup<House>> OpenHouseAsync(HhsPeer device) => device.Groups.OpenAsync<House>("house", cancel: Cancel);

    private static Task<TextHandle> NotesOfAsync(IGroup<House> house) => house.TextAsync(h => h.Agenda, "roof", a => a.Notes, Cancel);

    private static Task HasAsync(TextHandle text, string expected) => Eventually.Holds(async () => await text.TextAsync(cancel: Cancel) == expected, expected);

    private static async Task TypeAsync(TextHandle text, int index, string letters)
    {
        var version = (await text.EditAsync(Position.Empty, [], cancel: Cancel)).Version;
        foreach (char letter in letters) version = (await text.EditAsync(version, [new(index++, 0, $"{letter}")], cancel: Cancel)).Version;
    }

    private static Task<string> StoredBaseAsync(HhsPeer device, IGroup<House> house) => device.Opened.Loop.GetAsync(() =>
    {
        var parts = ((GroupMachine)((Loop.FullCopyDriver)device.Opened.Replicas.GetOrOpen(house.Id)).Machine.Group!.Machine).Context!.Replica.Parts;
        return Encoding.UTF8.GetString(BaseCodec.Write(parts.Loader.Origin!.TryLoad(parts.Logs.Files)!));
    });
}
