namespace Hhs.Hosting.Tests.Login;

/// <summary>A replay keeps its write's id, and never presents a value of the server as one that its author saw.</summary>
public sealed class SeenValueTests : OncePerWriteFixture
{
    [Theory(Timeout = Hang.Test)]
    [InlineData("forgotten"), InlineData("new key")]
    public async Task After_a_replay_onto_newer_entries_only_the_values_that_the_server_has_changed_are_unknown(string cause)
    {
        await LeaveWithAsync("a", "b", "c");
        await OnDevice.PutAsync([new("a", new("first")), new("b", new("first"))]);
        await SetNoteAsync(OnDevice, "a", "second");
        await SetNoteAsync(OnDevice, "b", "second");
        await OnDevice.UpdateAsync("a", row => row with { Status = "done" });
        await OnDevice.UpdateAsync("c", row => row with { Count = row.Count + 2 });
        await SetNoteAsync(OnServer, "a", "theirs");
        await OnServer.UpdateAsync("c", row => row with { Count = row.Count + 10 });
        await ForceReplayAsync(cause);

        await ReturnAsync();
        await Eventually.Holds(() => Calls.Any(call => call.Key == "c"), "the last write is checked");
        string[] expected =
            ["edit a note:?>first", "edit b note:old>first", "edit a note:?>second", "edit b note:first>second", "edit a status:>done", "edit c count:10>12"];
        Assert.Equal(expected, Calls.Select(Describe));
        Assert.Equal([2, 1, 1, 1, 1], Calls.CountBy(call => call.WriteId!).Select(id => id.Value));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("forgotten"), InlineData("new key")]
    public async Task A_write_whose_check_has_failed_keeps_its_id_in_a_replay(string cause)
    {
        await LeaveWithAsync("a");
        await SetNoteAsync(OnDevice, "a", "mine");
        await FailOnceAsync();
        await Ann.LeaveAsync();
        await ForceReplayAsync(cause);
        Check = _ => Task.FromResult<string?>(null);

        await ReturnAsync();
        await Eventually.Holds(async () => (await OnServer.GetAsync("a"))!.Note == "mine", "the write is saved");
        Assert.Equal("edit a note:old>mine", Assert.Single(Calls.Select(Describe).Distinct()));
        Assert.Equal(Assert.Single(Calls.Select(call => call.WriteId).Distinct()), Assert.Single(await ReadFeedAsync()).WriteId);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_edit_of_an_item_that_the_server_has_removed_does_not_become_an_addition_with_a_new_key()
    {
        await LeaveWithAsync("a");
        await SetNoteAsync(OnDevice, "a", "first");
        await SetNoteAsync(OnDevice, "a", "second");
        await OnServer.RemoveAsync("a");
        await ForceReplayAsync("new key");

        await ReturnAsync();
        await Eventually.Holds(() => Calls.Count >= 2, "both writes are checked");
        Assert.Equal([true, true], Calls.Select(call => call.IsEdit));
    }

    [Theory(Timeout = Hang.Test)]
    [InlineData("forgotten"), InlineData("new key")]
    public async Task The_removal_of_a_row_that_has_left_the_map_is_rejected_in_a_replay(string cause)
    {
        await LeaveWithAsync("Visit:1", "plain", "last");
        await OnDevice.RemoveAsync("Visit:1");
        await OnDevice.RemoveAsync("plain");
        await SetNoteAsync(OnDevice, "last", "mine");
        await Task.WhenAll(OnServer.RemoveAsync("Visit:1"), OnServer.RemoveAsync("plain"));
        await ForceReplayAsync(cause);

        await ReturnAsync();
        await Eventually.Holds(() => Calls.Any(call => call.Key == "last"), "the last write is checked");
        await Eventually.Holds(async () => (await Ann.SavedAsync(Name)).Refused.Count > 0, "a write is rejected");
        Assert.Equal("Visit:1", Assert.Single((await Ann.SavedAsync(Name)).Refused).Key);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_value_that_was_hidden_by_a_refused_write_does_not_count_as_seen_by_the_next_write()
    {
        // Hashes decide which value is shown, so there are enough items for some to show the device's own.
        string[] keys = [.. Enumerable.Range(10, 30).Select(number => $"{number}")];
        await LeaveWithAsync(keys);
        foreach (string key in keys) await Task.WhenAll(SetNoteAsync(OnDevice, key, "bad"), SetNoteAsync(OnServer, key, "theirs"));
        var check = Check;
        await FailOnceAsync();
        await Eventually.Holds(async () => (await OnDevice.ConflictsAsync()).Count == keys.Length, "the server's notes have arrived");
        string[] hiding = [.. (await OnDevice.WhereAsync(row => row.Note, "bad")).Keys];
        Assert.NotEmpty(hiding);
        foreach (string key in hiding) await SetNoteAsync(OnDevice, key, "next");
        await Ann.LeaveAsync();
        Check = check;

        var expected = hiding.Select(key => $"edit {key} note:?>next");
        Assert.Equal(expected, (await ReturnAsync()).Where(call => call.EndsWith("next", StringComparison.Ordinal)));
    }

    // Connects the device while the app's database is down.
    private async Task FailOnceAsync()
    {
        Check = _ => throw new IOException("the database is down");
        await Ann.ComeBackAsync(Server);
        await Eventually.Holds(() => !Calls.IsEmpty, "the check has failed");
    }

    private async Task ForceReplayAsync(string cause)
    {
        await Server.AllGoneAsync("ann");
        if (cause == "forgotten")
        {
            await Family.ForgetHistoryAsync("a");
            return;
        }
        // Another device takes Ann's only place, which retires the first one's key.
        await using (var other = await UserDevice.LogInAsync(Server, "ann")) await other.MapAsync<Row>(Name);
        await Server.AllGoneAsync("ann");
    }
}
