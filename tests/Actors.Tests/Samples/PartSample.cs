using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Actors.Tests.Samples;

/// <summary>The samples of docs/peer-to-peer/partial-sync.md.</summary>
public sealed class PartSample
{
    private sealed record Contact(string Town);

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_of_a_log_holds_its_last_ten_records()
    {
        await using var desk = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var diary = await desk.LogAsync("diary");
        for (int i = 0; i < 30; i++) await diary.AppendAsync($"day {i}");
        var id = diary.Object.Id;

        await using var phone = await HhsNode.StartAsync(new HhsSettings { Peers = [desk.Address()] });
        var recent = new LogHandle(await phone.Parts.TakeAsync(id, "last 10", trusted: [desk.KeyId]));
        int count = await recent.CountAsync();                       // of all records: 30
        foreach (var record in await recent.RecordsAsync(skip: count - 10)) Console.WriteLine(record.Value);
        await recent.AppendAsync("written on the train");            // offline, too

        var rests = (await recent.Object.StatusAsync()).Part;        // null where all of the object is here
        Console.WriteLine($"{rests?.Holds}, as {rests?.ClaimedBy} said at {rests?.TakenAt}");

        Assert.Equal((30, "last 10"), (count, rests?.Holds));
        await phone.Parts.DropAsync(id);
        Assert.Empty(await phone.Parts.ListAsync());
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_partial_copy_of_a_map_joined_by_invitation_reads_only_its_key_range()
    {
        await using var desk = await HhsNode.StartAsync(new HhsSettings { Listen = [new Uri("ws://127.0.0.1:0")] });
        var all = desk.Map<Contact>("contacts");
        await all.PutAsync("ann", new Contact("Bern"));
        await all.PutAsync("zoe", new Contact("Lima"));
        string invitation = await all.InviteAsync();

        await using var phone = await HhsNode.StartAsync(new HhsSettings());
        var contacts = phone.Map<Contact>("contacts");
        await contacts.JoinPartAsync(invitation, "items a..f");
        Assert.Equal("Bern", (await contacts.GetAsync("ann"))?.Town);
        await Assert.ThrowsAsync<HhsException>(() => contacts.GetAsync("zoe"));
    }
}
