using System.Text.Json;
using System.Text.Json.Nodes;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Login;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>The calls of a check with <see cref="CheckOptions.OncePerWrite"/>, and the feed of its family.</summary>
public sealed class OncePerWriteTests : OncePerWriteFixture
{
    [Fact(Timeout = Hang.Test)]
    public async Task Each_write_of_a_backlog_with_many_refusals_is_checked_once_in_order_with_the_last_accepted_value_as_seen()
    {
        await LeaveWithAsync("a");
        var (expected, accepted) = (new List<string>(), "old");
        for (int i = 0; i < 30; i++)
        {
            string note = i % 3 == 0 ? $"{i}" : $"bad{i}";
            await SetNoteAsync(OnDevice, "a", note);
            expected.Add($"edit a note:{accepted}>{note}");
            if (i % 3 == 0) accepted = note;
        }
        Check = change => Task.FromResult(change.After!.Note!.StartsWith("bad", StringComparison.Ordinal) ? "No." : null);

        Assert.Equal(expected, await ReturnAsync());
        Assert.Equal(30, Calls.DistinctBy(call => call.WriteId).Count());
        Assert.Empty(Ann.Heard.OfType<LoginMessage.Held>());
        Assert.Equal(Calls.Where((_, i) => i % 3 == 0).Select(call => call.WriteId), (await ReadFeedAsync()).Select(change => change.WriteId));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_check_and_the_feed_get_each_write_as_its_author_made_it_whatever_the_server_has_done_meanwhile()
    {
        await LeaveWithAsync("changed", "cleared", "counted", "equal", "gone", "kept", "twice");
        foreach (string key in (string[])["changed", "equal", "gone"]) await SetNoteAsync(OnDevice, key, "mine");
        await SetNoteAsync(OnDevice, "cleared", null);
        await OnDevice.UpdateAsync("counted", row => row with { Count = row.Count + 2 });
        await OnDevice.RemoveAsync("kept");
        await OnDevice.RemoveAsync("twice");
        await OnDevice.PutAsync("both", new("mine"));
        await SetNoteAsync(OnDevice, "both", "later");
        foreach (string key in (string[])["changed", "kept"]) await SetNoteAsync(OnServer, key, "theirs");
        await SetNoteAsync(OnServer, "equal", "mine");
        await OnServer.UpdateAsync("counted", row => row with { Count = row.Count + 10 });
        await OnServer.RemoveAsync("gone");
        await OnServer.RemoveAsync("twice");
        await OnServer.PutAsync("both", new("theirs", "theirs"));

        string[] expected =
        [
            "edit changed note:old>mine", "edit equal note:old>mine", "edit gone note:old>mine", "edit cleared note:old>", "edit counted count:0>2",
            "remove kept", "remove twice", "add both note:>mine", "edit both note:mine>later",
        ];
        Assert.Equal(expected, await ReturnAsync());
        Assert.Equal(["kept", "twice"], Calls.Where(call => call.IsRemoved).Select(call => call.Key));
        var feed = await ReadFeedAsync();
        Assert.Equal(expected, feed.Select(Describe));
        Assert.Equal(Calls.Select(call => (call.UserId, call.WriteId)), feed.Select(change => (change.UserId, change.WriteId)));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_write_is_not_checked_again_if_the_server_changes_its_item_during_the_check()
    {
        await LeaveWithAsync("a");
        await SetNoteAsync(OnDevice, "a", "mine");
        Check = async change =>
        {
            await OnServer.UpdateAsync("a", row => row with { Status = $"call {Calls.Count}" });
            return null;
        };
        Assert.Equal(["edit a note:old>mine"], await ReturnAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task The_other_items_of_a_partly_refused_write_come_again_with_the_same_id_before_any_later_write()
    {
        await LeaveWithAsync("a");
        await OnDevice.PutAsync([new("b", new("good")), new("c", new("bad"))]);
        await SetNoteAsync(OnDevice, "c", "corrected");

        Assert.Equal(["add b note:>good", "add c note:>bad", "add b note:>good", "add c note:>corrected"], await ReturnAsync());
        Assert.Equal([3, 1], Calls.CountBy(call => call.WriteId!).Select(id => id.Value));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_undo_is_a_write_of_its_own_and_goes_without_a_call_if_its_write_was_refused()
    {
        await LeaveWithAsync("a");
        var writer = new Writer();
        Func<Task>[] steps = [() => SetNoteAsync(OnDevice, "a", "bad"), () => SetNoteAsync(OnDevice, "a", "new"), () => OnDevice.RemoveAsync("a")];
        foreach (var step in steps)
        {
            await writer.DoAsync(step);
            await writer.UndoAsync();
        }
        Assert.Equal(["edit a note:old>bad", "edit a note:old>new", "edit a note:new>old", "remove a", "add a note:>old"], await ReturnAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_form_has_seen_the_value_with_which_it_was_opened_and_a_resolved_conflict_the_value_that_was_shown()
    {
        await LeaveWithAsync("a");
        var form = (await OnDevice.GetAsync("a"))!;
        await SetNoteAsync(OnServer, "a", "theirs");
        await ReturnAsync();
        await Eventually.Holds(async () => (await OnDevice.GetAsync("a"))!.Note == "theirs", "the server's note has arrived");
        await OnDevice.SaveAsync("a", form with { Note = "mine" });
        string shown = (await OnDevice.GetAsync("a"))!.Note!, hidden = shown == "mine" ? "theirs" : "mine";
        await OnDevice.ResolveAsync(Assert.Single(await OnDevice.ConflictsAsync()), 0);

        await Ann.SavedAsync(Name);
        Assert.Equal(["edit a note:old>mine", $"edit a note:{shown}>{hidden}"], Calls.Select(Describe));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_map_of_JsonObject_takes_nulls_big_numbers_nested_values_and_attachments()
    {
        Change<JsonObject>? last = null;
        await using var server = await new TeamServer
        {
            Collections = hhs => hhs.AddMaps<JsonObject>("boards").Check(Remember, new() { OncePerWrite = true }),
        }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var (map, file) = (await ann.MapAsync<JsonObject>("boards/a"), await ann.AttachAsync());
        var row = JsonNode.Parse("""{"big":9007199254740993,"deep":{"a":[1,null]},"none":null,"price":1.10,"tiny":1e-7}""")!.AsObject();
        row["file"] = JsonSerializer.SerializeToNode(file);
        await map.PutAsync("a", row);
        Assert.Empty((await ann.SavedAsync()).Refused);
        var written = last!.Written.ToDictionary(property => property.Name, property => property.Value);
        Assert.Equal(["big", "deep", "file", "none", "price", "tiny"], written.Keys);
        Assert.Equal(("9007199254740993", """{"a":[1,null]}""", "1.10"), ($"{written["big"]}", $"{written["deep"]}", $"{written["price"]}"));
        Assert.Equal((JsonValueKind.Null, file.Id), (written["none"].ValueKind, written["file"].Deserialize<Actors.Attachments.Attachment>()!.Id));

        (row["file"], row["none"]) = (null, 5);
        await map.PutAsync("a", row);
        Assert.Empty((await ann.SavedAsync()).Refused);
        Assert.Equal(["file", "none"], last.Written.Select(property => property.Name));

        string? Remember(Change<JsonObject> change)
        {
            last = change;
            return null;
        }
    }

    [Fact]
    public void Only_a_map_can_be_checked_once_for_each_write()
    {
        var lists = new ServiceCollection().AddHhs(_ => { }).AddLists<Row>("steps");
        Assert.Contains("no map", Assert.Throws<InvalidOperationException>(() => lists.Check(string? () => null, new() { OncePerWrite = true })).Message);
    }

    [Fact]
    public void A_change_survives_JSON_with_its_write_and_one_from_an_earlier_release_equals_a_new_one()
    {
        var change = new Change<string>("rows/a", "key", "ann", "old", "new");
        Assert.Equal(change, JsonSerializer.Deserialize<Change<string>>("""{"Name":"rows/a","Key":"key","UserId":"ann","Before":"old","After":"new"}"""));
        WrittenProperty property = new("note", JsonElement.Parse("1"), JsonElement.Parse("null")) { IsSeenErased = true };
        string json = JsonSerializer.Serialize(change with { WriteId = "id", IsEdit = true, Written = [property] });
        Assert.Equal(json, JsonSerializer.Serialize(JsonSerializer.Deserialize<Change<string>>(json)));
    }
}
